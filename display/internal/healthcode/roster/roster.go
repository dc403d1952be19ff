package roster

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/readahead"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Roster reads people's restrictions beside their tests.
type Roster struct {
	core  *core.Core
	codes *code.Handler
	index *Index
}

// New returns a roster. The caller must notify the index of changed records.
func New(c *core.Core, codes *code.Handler, index *Index) *Roster { return &Roster{c, codes, index} }

// Record is a person's stored state and tests. It is valid only until the callback returns.
type Record struct {
	Person identity.Person
	Reader machine.Reader // of the person's shard
	rules.State
	Tested // read only where tests can end a restriction
}

// Tested is a person's tests under all joined documents.
type Tested struct {
	Tests        []colour.Test // newest first
	TestsUnknown bool          // Tests may be incomplete
}

// TestedOf copies the tests of an evaluated code.
func TestedOf(c *code.Evaluation) Tested {
	return Tested{slices.Clone(c.Input.Tests), !c.Input.Known || c.Input.LastKnown || c.Input.Cut}
}

// Freed reports whether tests had ended a restriction at a moment.
func Freed(f *displaypb.Restricted, tests []colour.Test, at int64) bool {
	ends := core.EndingOf(f)
	return ends.Reached(tests, at)
}

// Restricts reports whether a restriction holds at a moment.
func (r *Record) Restricts(h *rules.Held, at int64) bool {
	return core.InForce(h, at) && !Freed(&h.Fact, r.Tests, at)
}

// peoplePerLookup is how many people's tests are fetched at once.
const peoplePerLookup = 256

// Each calls fn with the record of each person, in their order, until fn returns false. It is fastest if
// the people are sorted.
func (r *Roster) Each(ctx context.Context, people iter.Seq[identity.Person], fn func(*Record) bool) (err error) {
	views := make([]machine.View, r.core.Proposer.Shards())
	defer func() {
		for _, v := range views {
			if v != nil {
				err = cmp.Or(err, v.Close())
			}
		}
	}()
	r.core.RuleSets.Refresh()
	records, lists := make([]Record, 0, peoplePerLookup), r.core.Lists.Batch()
	flush := func() bool {
		r.readTests(ctx, records)
		for i := range records {
			if ctx.Err() != nil || !fn(&records[i]) {
				return false
			}
		}
		records, lists = records[:0], r.core.Lists.Batch()
		return true
	}
	for p := range people {
		shard := r.core.ShardOf(p)
		if views[shard] == nil {
			if views[shard], _, err = r.core.Intake.View(ctx, shard); err != nil {
				return err
			}
			views[shard] = readahead.New(views[shard])
		}
		records = records[:len(records)+1] // reuses the buffers of an earlier record
		rec := &records[len(records)-1]
		rec.Person, rec.Reader, rec.Tested = p, views[shard], Tested{}
		rec.Lists, rec.Editions = lists, r.core.RuleSets
		rec.Read(rec.Reader, displaypb.Person(p))
		if len(records) == peoplePerLookup && !flush() {
			return ctx.Err()
		}
	}
	flush()
	return ctx.Err()
}

// readTests fills in the tests of people whose restrictions tests can end. It includes everybody with a linked
// document, because that document may have such a restriction.
func (r *Roster) readTests(ctx context.Context, records []Record) {
	now := r.core.Now()
	byTests := func(h rules.Held) bool { return stored.EndsByTests(&h.Fact) && h.Fact.Until > now }
	var people []identity.Person
	var indexes []int
	for i := range records {
		if rec := &records[i]; len(rec.Joins) > 0 || slices.ContainsFunc(rec.Held, byTests) || slices.ContainsFunc(rec.Waiting, byTests) {
			people, indexes = append(people, rec.Person), append(indexes, i)
		}
	}
	for i, tests := range r.Tests(ctx, people) {
		records[indexes[i]].Tested = tests
	}
}

// Tests returns the tests of each person, in the order of people.
func (r *Roster) Tests(ctx context.Context, people []identity.Person) []Tested {
	now, all := r.core.Now(), slices.Repeat([]Tested{{TestsUnknown: true}}, len(people))
	if len(people) > 0 {
		_ = r.codes.EvaluateMany(ctx, people, now, func(i int, c *code.Evaluation) { // an error leaves TestsUnknown set
			c.Judge(now, r.core.Division, "")
			all[i] = TestedOf(c)
		})
	}
	return all
}

// Home returns the division that follows up a restricted person. It is the first that is known of:
//
//  1. the address in the list's row;
//  2. where the person lived when the restriction began (core.Began);
//  3. where a lead found the person;
//  4. the imposing office.
//
// A household register comes after a lead, and after a county that restricts the person as a case: both have met
// the person. Other provinces and unknown counties are ignored. The code of a city or province can only narrow the office.
func Home(c *core.Core, r machine.Reader, s *rules.State, h *rules.Held) (string, error) {
	return homeBy(c, c.Knows, r, s, cluesOf(r, s, h))
}

// clues holds the details of a restriction from which Home derives the person's home. Unchanged versions of a row have
// equal clues.
type clues struct {
	person                 displaypb.Person
	office, address, found string // the imposing office, the address in the list's row, and where a lead found the person
	isCase                 bool
	began                  int64
}

func cluesOf(r machine.Reader, s *rules.State, h *rules.Held) clues {
	clue := clues{person: h.Fact.Person, office: h.Fact.Source, found: foundIn(r, s, h), isCase: core.IsCase(h.Fact.Cause), began: core.Began(s, h)}
	if h.List != (displaypb.ID{}) {
		clue.address = rowDivision(r, s, h)
	}
	return clue
}

// homeBy is Home with a custom test of whether a division is known.
func homeBy(c *core.Core, knows func(string) bool, r machine.Reader, s *rules.State, clue clues) (string, error) {
	office, wasMetThere := clue.office, clue.isCase
	if clue.address != "" && knows(clue.address) && inProvince(c, clue.address, office) {
		if core.NamesCounty(clue.address) {
			return clue.address, nil
		}
		office = narrowed(office, clue.address)
	}
	if core.NamesCounty(clue.found) && knows(clue.found) && SameProvince(clue.found, office) {
		office, wasMetThere = clue.found, true
	}
	return homeAtBy(c, knows, r, s, clue.person, clue.began, office, wasMetThere)
}

// inProvince reports whether a division in an office's list lies in this province.
func inProvince(c *core.Core, division, office string) bool {
	province := cmp.Or(c.Division, office)
	return SameProvince(division, province) || !rules.IsDivision(province)
}

// rowDivision is a faster rules.RowDivision. Rows are stored by list, so a pass over people would read them in
// random order. The address in a person's newest row is also stored by person, and is read from there.
func rowDivision(r machine.Reader, s *rules.State, h *rules.Held) string {
	if isNewestRow(s, h) {
		if division, at := stored.ListedHome(r, h.Fact.Person); at == h.Fact.At {
			return division
		}
	}
	return rules.RowDivision(r, h)
}

// isNewestRow reports whether all of the person's other rows were sent before h.
func isNewestRow(s *rules.State, h *rules.Held) bool {
	for _, rows := range [...][]rules.Held{s.Held, s.Waiting, s.Otherwise, s.TakenOff} {
		for i := range rows {
			if other := &rows[i]; other.Row != h.Row && other.Fact.At >= h.Fact.At {
				return false
			}
		}
	}
	return true
}

// narrowed returns inside if it lies within division, and otherwise division.
func narrowed(division, inside string) string {
	if SameProvince(division, inside) && colour.Within(inside, division) {
		return inside
	}
	return division
}

// HomeAt returns where a person lived at the given time according to their applications, or else home, which
// is where they were swabbed. The first later application can only narrow the result, so nobody leaves a worklist
// by applying again. If the document had no application by then, HomeAt reads the linked documents. If such a
// read fails, HomeAt returns its best guess with the error.
func HomeAt(c *core.Core, r machine.Reader, s *rules.State, p displaypb.Person, at int64, home string) (string, error) {
	return homeAtBy(c, c.Knows, r, s, p, at, home, true)
}

// homeAtBy is HomeAt with a custom test of whether a division is known. wasMetThere says that the person was met in home.
func homeAtBy(c *core.Core, knows func(string) bool, r machine.Reader, s *rules.State, p displaypb.Person, at int64, home string, wasMetThere bool) (_ string, err error) {
	var known residence.Sources // the applications up to at
	var metIn, laterHome string // laterHome is from the first later application
	if wasMetThere && core.NamesCounty(home) && knows(home) {
		metIn = home
	}
	read := func(r machine.Reader, p displaypb.Person) {
		rules.EachApplication(r, p, func(a *displaypb.CitizenApplied, _ displaypb.ID) {
			switch {
			case !knows(a.Division):
			case !core.NamesCounty(a.Division):
				home = narrowed(home, a.Division)
			case a.At <= at:
				known.Add(c, a)
			default:
				laterHome = cmp.Or(laterHome, a.Division)
			}
		})
	}
	if read(r, p); !known.IsStated() && len(s.Joins) > 0 {
		joined := c.Joined(identity.Person(p), s, core.Basis{})
		err = joined.Err
		for _, other := range joined.Persons {
			err = cmp.Or(err, c.ReadLocal(c.ShardOf(other), func(r machine.Reader) { read(r, displaypb.Person(other)) }))
			if known.IsStated() {
				break
			}
		}
	}
	if before := known.Home(metIn).Division; SameProvince(before, home) {
		home = before
	}
	if laterHome != "" && colour.Within(laterHome, home) {
		home = laterHome
	}
	return home, core.Unread(err)
}

// SameProvince reports whether two divisions lie in one province.
func SameProvince(a, b string) bool { return len(a) >= 2 && len(b) >= 2 && a[:2] == b[:2] }

// foundIn returns the division in which a lead found the person, or "". If h is a list's row,
// the lead is the newest that was matched before the row under the same reference.
func foundIn(r machine.Reader, s *rules.State, h *rules.Held) string {
	match := h
	if h.List != (displaypb.ID{}) {
		match = cmp.Or(newestMatchBefore(s, h), h)
	}
	if match.Matched == (displaypb.ID{}) {
		return ""
	}
	return stored.RecordOf(r, h.Fact.Person).FoundIn(match.Matched, match.Row)
}

// newestMatchBefore returns the newest matched lead that precedes row and has its reference, or nil.
func newestMatchBefore(s *rules.State, row *rules.Held) (newest *rules.Held) {
	for _, restrictions := range [...][]rules.Held{s.Held, s.Waiting} {
		for i := range restrictions {
			h := &restrictions[i]
			isEarlierMatch := h.Matched != (displaypb.ID{}) && h.Fact.At < row.Fact.At
			if !isEarlierMatch || !event.SameReference(&row.Fact, &h.Fact) {
				continue
			}
			if newest == nil || h.Fact.At > newest.Fact.At {
				newest = h
			}
		}
	}
	return newest
}
