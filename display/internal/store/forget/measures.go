package forget

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// measureOf returns the Lifetime of the restriction, list row or imposed measure in an entry. For other
// entries it returns the zero value.
func measureOf(e stored.Entry) kinds.Lifetime {
	switch e.Tag {
	case stored.TagRestricted, stored.TagProposed:
		return kinds.LifetimeOf(stored.MeasureIn(e))
	case stored.TagImposed:
		if f, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value); ok {
			return kinds.LifetimeOf(f)
		}
	}
	return kinds.Lifetime{}
}

func termOf(e stored.Entry) int64 { return measureOf(e).Term }

// Measured computes retention.Erasure.Measured for an erasure of p up to the time until, or later. It
// returns the time of p's newest measure whose term runs beyond until, or 1 if there is none.
func Measured(r machine.Reader, p displaypb.Person, until int64) int64 {
	newest := int64(1)
	for e := range stored.RecordOf(r, p).All() {
		if termOf(e) <= until {
			continue
		}
		newest = max(newest, measureOf(e).At)
		if e.Tag == stored.TagProposed {
			newest = max(newest, timeIn(e.Value[idSize:]))
		}
	}
	return newest
}

// PeriodFrom returns the latest time at which f's retention period can start. It considers what can keep f
// from expiring: the person's stored measures, the answers to their appeals, and the acts on a lead.
func PeriodFrom(r machine.Reader, f displaypb.Body) int64 {
	from := kinds.LifetimeOf(f).Until
	for e := range stored.RecordOf(r, displaypb.PersonOf(f)).All() {
		from = max(from, kinds.LifetimeOf(stored.MeasureIn(e)).Until)
	}
	if p := displaypb.PersonOf(f); p != (displaypb.Person{}) { // an appeal stays as long as its answers
		rules.EachAppeal(r, p, func(a *rules.Appeal) bool {
			for i := range a.Answers {
				from = max(from, a.Answers[i].At)
			}
			return true
		})
	}
	if lead, ok := f.(*displaypb.Lead); ok {
		for _, act := range rules.TaskOf(r, lead.List, lead.Person).Acts {
			from = max(from, act.At)
		}
	}
	return from + kinds.ApprovalTime // the fact's proposal is kept this much longer
}

// eventDigest returns a digest by which a row is recognised on any list. It covers the person, office and
// cause, and stated, which is the row's last contact or start. If stated is 0, it covers the evidence
// instead.
func eventDigest(f *displaypb.Restricted, stated int64) displaypb.ID {
	text := fmt.Appendf(nil, "%x %s %d %d ", f.Person[:], territory.Office(f.Source), f.Cause, stated)
	if stated == 0 {
		text = append(text, displaypb.Redacted(f.Evidence)...)
	}
	return displaypb.IDOf(text)
}

// eventDigests returns both digests of a row: by its date, and by its evidence.
func eventDigests(f *displaypb.Restricted) []displaypb.ID {
	return []displaypb.ID{eventDigest(f, cmp.Or(f.LastContact, f.From)), eventDigest(f, 0)}
}

// eventPrefix begins the keys of the erased rows with a digest. Each key continues with a row's id, and its
// value is the end of that row's term.
func eventPrefix(digest displaypb.ID) []byte { return append([]byte{spaceErased}, digest[:]...) }

func foldErased(c kinds.Change, f *displaypb.RowErased) {
	rowset.FoldErased(c.Tx, f)
	for _, digest := range f.Events {
		c.Tx.Set(append(eventPrefix(digest), f.Row[:]...), binary.BigEndian.AppendUint64(nil, uint64(f.Until)))
	}
}

// RepeatsErased reports whether f repeats an erased row of the same office, whether that row is only hidden
// or already swept. r reads the person's shard. stated is f's last contact or start. If it is 0, f is a
// repeat only when it is sent within the erased row's term.
func RepeatsErased(r machine.Reader, e retention.Erasure, f *displaypb.Restricted, stated int64) bool {
	r = unhidden(r)
	digest := eventDigest(f, stated)
	var until int64 // the latest end of an erased row with the digest
	for entry := range stored.RecordOf(r, f.Person).All() {
		old, ok := stored.MeasureIn(entry).(*displaypb.Restricted)
		if !ok {
			continue
		}
		undatedReport := entry.Tag == stored.TagRestricted && event.ByRule(old) && stated == 0
		leavesDigest := entry.Tag == stored.TagProposed || undatedReport
		if leavesDigest && e.Covers(old.At, old.Until) && slices.Contains(eventDigests(old), digest) {
			until = max(until, old.Until)
		}
	}
	r.Scan(eventPrefix(digest), stored.After(eventPrefix(digest)), func(_, value []byte) bool {
		until = max(until, timeIn(value))
		return true
	})
	withinTerm := until > f.At
	sameDatedEvent := until > 0 && stated != 0
	return withinTerm || sameDatedEvent
}

// RepeatsErasedMeasure reports whether body imposes a measure for another disease that was erased before. r
// reads the person's shard.
func RepeatsErasedMeasure(r machine.Reader, body displaypb.Body) bool {
	f, ok := body.(*displaypb.MeasureImposed)
	if !ok {
		return false
	}
	r, digest := unhidden(r), disease.IDOf(f)
	for e := range stored.RecordOf(r, f.Person).All() {
		if e.Tag == stored.TagImposed {
			old, ok := stored.DatedFact[*displaypb.MeasureImposed](e.Value)
			if ok && disease.IDOf(old) == digest && erasedIn(r).covers(kinds.LifetimeOf(old)) {
				return true
			}
		}
	}
	return wasSwept(r, digest)
}

// WasErased reports whether a fact under prefix is erased but still stored, or a sweep has replaced it by digest.
func WasErased(r machine.Reader, prefix []byte, digest displaypb.ID) bool {
	var lifetimes []kinds.Lifetime
	r = unhidden(r)
	r.Scan(prefix, stored.After(prefix), func(_, fact []byte) bool {
		f, _ := displaypb.Decode(fact) // it was decoded before it was stored
		lifetimes = append(lifetimes, kinds.LifetimeOf(f))
		return true
	})
	return slices.ContainsFunc(lifetimes, erasedIn(r).covers) || wasSwept(r, digest)
}

func wasSwept(r machine.Reader, digest displaypb.ID) (found bool) {
	r.Scan(eventPrefix(digest), stored.After(eventPrefix(digest)), func(_, _ []byte) bool { found = true; return false })
	return found
}

// unhidden returns a reader that includes erased people if r is or wraps a view from Replica, and otherwise r.
func unhidden(r machine.Reader) machine.Reader {
	if v, ok := r.(interface{ Unhidden() machine.Reader }); ok {
		return v.Unhidden()
	}
	return r
}
