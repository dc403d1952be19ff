package appeals

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/decisions"
	"qianma/display/internal/kinds"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/internal/rowset"
	"qianma/display/rules"
)

// versionDetails is the version of the rules from which an appeal says what it is against.
const versionDetails = 6

// maxAgainst bounds each kind of thing that one appeal is against: a release names the
// references of its restrictions too.
const maxAgainst = rules.MaxNamed / 2

// Kinds are the kinds of fact of this package. Appeals and answers are those of package rules.
var Kinds = []*kinds.Kind{kinds.Declare(kinds.Of[*displaypb.AppealDetailed]{
	Since: versionDetails, About: kinds.Person, Signers: machine.OnePerson, Retention: machine.Forever,
	Judge: judgeDetail,
	Fold: func(c kinds.Change, f *displaypb.AppealDetailed) {
		key := detailKey(f.Person, f.Appeal)
		if held, ok := c.Tx.Get(key); !ok || bytes.Compare(c.Fact, held) < 0 {
			c.Tx.Set(key, c.Fact)
		}
	},
})}

// detailKey is 'A', person, appeal; it holds the AppealDetailed.
func detailKey(p displaypb.Person, appeal displaypb.ID) []byte {
	return slices.Concat([]byte{'A'}, p[:], appeal[:])
}

func judgeDetail(c *kinds.Command, f *displaypb.AppealDetailed) (machine.Status, string) {
	if _, held := c.Get(detailKey(f.Person, f.Appeal)); held {
		return machine.Duplicate, ""
	}
	if most := max(len(f.Restrictions), len(f.Tests), len(f.Joins)); most == 0 || most > maxAgainst {
		return machine.Rejected, rules.CodeNoNames
	}
	if rules.AppealOf(c.Reader, f.Person, f.Appeal) == nil {
		return machine.Rejected, rules.CodeAppealUnknown
	}
	return machine.Accepted, ""
}

// Appeal is an appeal with its details.
type Appeal struct {
	*rules.Appeal
	detail *displaypb.AppealDetailed // nil: it was made under older rules
}

// Each calls fn with the appeals of a shard, or of one document, until fn returns false.
func Each(r machine.Reader, of displaypb.Person, fn func(Appeal) bool) {
	rules.EachAppeal(r, of, func(x *rules.Appeal) bool {
		a := Appeal{Appeal: x}
		if raw, ok := r.Get(detailKey(x.Fact.Person, x.ID)); ok {
			f, _ := displaypb.Decode(raw) // it was decoded before it was stored
			a.detail, _ = f.(*displaypb.AppealDetailed)
		}
		return fn(a)
	})
}

// ofPerson is the appeals under all documents of a person.
func ofPerson(snap *office.Snapshot, p identity.Person) (all []Appeal, err error) {
	for _, document := range snap.Documents(p) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return nil, err
		}
		Each(v, displaypb.Person(document), func(a Appeal) bool {
			all = append(all, a)
			return true
		})
	}
	return all, nil
}

func (a Appeal) person() identity.Person { return identity.Person(a.Fact.Person) }

func (a Appeal) urgent() bool { return a.detail != nil && a.detail.Urgent }

// Due is when an open appeal has to be answered.
func (a Appeal) Due() int64 {
	within := 48 * time.Hour
	if a.urgent() {
		within = time.Hour
	} else if len(a.Division) > 6 { // a township or a village
		within = 24 * time.Hour
	}
	return a.Since + within.Milliseconds()
}

// against is what the appeal is against. Of one without details that is worked out from the
// facts that were dated up to its time.
func (a Appeal) against(snap *office.Snapshot) (*displaypb.AppealDetailed, error) {
	if a.detail != nil {
		return a.detail, nil
	}
	if a.Fact.Restriction != (displaypb.ID{}) {
		return &displaypb.AppealDetailed{Restrictions: []displaypb.ID{a.Fact.Restriction}}, nil
	}
	v, err := snap.ViewOf(a.person())
	if err != nil {
		return nil, err
	}
	then, out := snap.Office.NewState(), new(displaypb.AppealDetailed)
	then.Lists, then.Until = snap.Office.Lists.AsOf(a.Fact.At), a.Fact.At
	then.Read(v, a.Fact.Person)
	for i := range then.Held {
		if h := &then.Held[i]; core.InForce(h, a.Fact.At) {
			out.Restrictions = append(out.Restrictions, h.ID)
		}
	}
	return out, nil
}

// history is the rows of a person under all documents.
type history struct {
	states []*rules.State
	rows   []rules.Held // also those that are not in force: a named row's edition may have been withdrawn since
	lists  *core.Lists
	now    int64
}

func historyOf(snap *office.Snapshot, p identity.Person) *history {
	states := snap.StatesOf(p)
	return &history{states, references.Rows(states), snap.Office.Lists, snap.At}
}

// held are the rows that were put in force, and fit.
func (x *history) held(fits func(*rules.Held) bool) (out []*rules.Held) {
	for _, s := range x.states {
		for i := range s.Held {
			if fits(&s.Held[i]) {
				out = append(out, &s.Held[i])
			}
		}
	}
	return out
}

// anyNamed reports whether one of the named rows fits.
func (x *history) anyNamed(named []displaypb.ID, fits func(was *rules.Held) bool) bool {
	return slices.ContainsFunc(x.rows, func(was rules.Held) bool { return slices.ContainsFunc(named, was.Is) && fits(&was) })
}

// following are the named restrictions and what other editions make of them, ended or not, unless they are
// released. Nor does an appeal against a new event reach back to the event that this has replaced.
func (x *history) following(named []displaypb.ID) []*rules.Held {
	return x.held(func(h *rules.Held) bool {
		return h.ReleasedAt == 0 && x.anyNamed(named, func(was *rules.Held) bool {
			return was.ID == h.ID || x.follows(h, was) && (h.Fact.At >= was.Fact.At || x.follows(was, h)) && !x.resumes(h, was)
		})
	})
}

// follows reports whether a row is an edition of another. One with another cause and a graver level is a
// new decision, and so is a later event.
func (x *history) follows(h, was *rules.Held) bool {
	return continues(&h.Fact, &was.Fact) && !x.laterEvent(h, was)
}

// resumes reports whether a row of another edition tells of an event that a new one, was, had replaced.
func (x *history) resumes(h, was *rules.Held) bool {
	f, old := &h.Fact, &was.Fact
	return old.Reference != "" && decisions.SameReference(f, old) && (h.List != was.List || h.List == displaypb.ID{}) && len(x.held(func(before *rules.Held) bool {
		first := &before.Fact
		return first.At < old.At && decisions.SameReference(first, old) && decisions.SameEvent(f, true, first) && !decisions.SameEvent(old, true, first) && !x.follows(was, before)
	})) > 0
}

// gaveWay reports whether the event that a row had replaced is in force again.
func (x *history) gaveWay(was *rules.Held) bool {
	return len(x.held(func(h *rules.Held) bool { return core.InForce(h, x.now) && x.resumes(h, was) })) > 0
}

// standing are those of them that have not ended.
func (x *history) standing(named []displaypb.ID) []*rules.Held {
	out := slices.DeleteFunc(x.following(named), func(h *rules.Held) bool { return h.End() <= x.now })
	return out[:min(len(out), maxAgainst)]
}

// lifted is what an acceptance releases: what stands, and the rows of a restriction of which nothing does. That
// may return, when it is extended, or the edition or the rules that ended it are taken back. A row that gave way is left:
// its release would end the earlier event too.
func (x *history) lifted(named []displaypb.ID) []*rules.Held {
	out := x.standing(named)
	for id := range slices.Chunk(named, 1) {
		if len(x.standing(id)) == 0 {
			out = append(out, slices.DeleteFunc(x.following(id), func(h *rules.Held) bool { return slices.Contains(out, h) || x.gaveWay(h) })...)
		}
	}
	return out[:min(len(out), maxAgainst)]
}

// laterEvent reports whether a row that is not of the same file is about a new event. One of a list is
// if it begins later, for the same cause or an exposure: an edition keeps the beginning of whatever it
// continues. A single one needs other evidence or a lead too. Any later one is if it has another cause at the same level,
// or at a milder one without taking the earlier row's place, other than a milder exposure.
func (x *history) laterEvent(h, was *rules.Held) bool {
	f, old, listed := &h.Fact, &was.Fact, h.List != displaypb.ID{}
	if listed && (h.List == was.List || rowset.SameFile(x.lists, h.List, was.List)) {
		return false
	}
	anew := f.From > old.From && (listed && !x.beganUnaware(h, was) || !listed && (f.Evidence != old.Evidence || cmp.Or(h.Matched, was.Matched) != displaypb.ID{}))
	if f.Cause == old.Cause {
		return anew
	}
	other := !decisions.MilderExposure(f.Cause, old.Cause) && (f.Level == old.Level || f.Level < old.Level && x.apart(h, was))
	return f.At > old.At && (anew && decisions.IsExposure(f.Cause) || other)
}

// apart reports whether a row did not take the place of an earlier one: its edition has that one's cause too,
// or a new event of another cause came between them.
func (x *history) apart(h, was *rules.Held) bool {
	old := &was.Fact
	return len(x.held(func(third *rules.Held) bool {
		f := &third.Fact
		if !decisions.SameReference(f, old) || f.At <= old.At {
			return false
		}
		if f.Cause == old.Cause {
			return third.List == h.List && h.List != displaypb.ID{}
		}
		return f.At < h.Fact.At && f.Level >= old.Level && !decisions.MilderExposure(f.Cause, old.Cause)
	})) > 0
}

// beganUnaware reports whether a row has its beginning from an edition that said what an earlier row says while
// that still waited. It could inherit nothing, and so began at its own upload.
func (x *history) beganUnaware(h, was *rules.Held) bool {
	if was.List == (displaypb.ID{}) {
		return false
	}
	approved, old := x.lists.Find(was.List, true).Approved, &was.Fact
	return approved != nil && slices.ContainsFunc(x.rows, func(first rules.Held) bool {
		f := &first.Fact
		return decisions.SameReference(f, old) && f.From == h.Fact.From && f.From == f.At && f.At <= approved.At &&
			f.Cause == old.Cause && (f.Until <= old.Until || f.Until-f.From == old.Until-old.From)
	})
}

// laterEvents are the restrictions that are such to one of the named, and no edition of another. Those that were
// sent after it count though they are not in force: they may have yet to begin, or be the first edition of one that is.
func (x *history) laterEvents(named []displaypb.ID) []displaypb.ID {
	meant := x.following(named)
	return idsOf(x.held(func(h *rules.Held) bool {
		return h.ReleasedAt == 0 && !slices.Contains(meant, h) && x.anyNamed(named, func(was *rules.Held) bool {
			return (core.InForce(h, x.now) || h.Fact.At > was.Fact.At) && continues(&h.Fact, &was.Fact) && x.laterEvent(h, was)
		})
	}))
}

func idsOf(rows []*rules.Held) (ids []displaypb.ID) {
	for _, h := range rows {
		ids = append(ids, h.ID)
	}
	return ids
}

func continues(f, was *displaypb.Restricted) bool {
	return f.Reference != "" && decisions.Under(f, was.Source, was.Reference) && (f.Cause == was.Cause || f.Level <= was.Level)
}
