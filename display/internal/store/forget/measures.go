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

// measureOf is the life of the restriction, row or imposed measure in an entry; zero: it has none.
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

// Measured is retention.Erasure.Measured for an erasure of a document up to a time, or a later one.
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

// PeriodFrom is from when the period of a fact runs at the latest, by the measures that its person has now.
func PeriodFrom(r machine.Reader, f displaypb.Body) int64 {
	from := kinds.LifetimeOf(f).Until
	for e := range stored.RecordOf(r, f.PersonOf()).All() {
		from = max(from, kinds.LifetimeOf(stored.MeasureIn(e)).Until)
	}
	if p := f.PersonOf(); p != (displaypb.Person{}) { // an appeal stays as long as its answers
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
	return from + kinds.ApprovalTime // for its proposal
}

// eventOf is a digest of what a row says on any list: its last contact or beginning, or else its evidence.
func eventOf(f *displaypb.Restricted, stated int64) displaypb.ID {
	text := fmt.Appendf(nil, "%x %s %d %d ", f.Person[:], territory.Office(f.Source), f.Cause, stated)
	if stated == 0 {
		text = append(text, displaypb.Redacted(f.Evidence)...)
	}
	return displaypb.IDOf(text)
}

func eventsOf(f *displaypb.Restricted) []displaypb.ID {
	return []displaypb.ID{eventOf(f, cmp.Or(f.LastContact, f.From)), eventOf(f, 0)}
}

// eventPrefix, and then the id of an erased row, is the key of that row's end.
func eventPrefix(digest displaypb.ID) []byte { return append([]byte{spaceErased}, digest[:]...) }

func foldErased(c kinds.Change, f *displaypb.RowErased) {
	rowset.FoldErased(c.Tx, f)
	for _, digest := range f.Events {
		c.Tx.Set(append(eventPrefix(digest), f.Row[:]...), binary.BigEndian.AppendUint64(nil, uint64(f.Until)))
	}
}

// RepeatsErased reports whether a row says what an erased one of its office did. r is the person's shard.
// stated is the row's last contact or beginning; without either it is a repeat only within the old term.
func RepeatsErased(r machine.Reader, e retention.Erasure, f *displaypb.Restricted, stated int64) bool {
	r, digest, until := unhidden(r), eventOf(f, stated), int64(0)
	for entry := range stored.RecordOf(r, f.Person).All() {
		old, ok := stored.MeasureIn(entry).(*displaypb.Restricted)
		if !ok {
			continue
		}
		undatedReport := entry.Tag == stored.TagRestricted && event.ByRule(old) && stated == 0
		leavesDigest := entry.Tag == stored.TagProposed || undatedReport
		if leavesDigest && e.Covers(old.At, old.Until) && slices.Contains(eventsOf(old), digest) {
			until = max(until, old.Until)
		}
	}
	r.Scan(eventPrefix(digest), stored.After(eventPrefix(digest)), func(_, value []byte) bool {
		until = max(until, timeIn(value))
		return true
	})
	return until > f.At || until > 0 && stated != 0
}

// RepeatsErasedMeasure reports whether a fact imposes what an erased measure of another disease did. r is the person's shard.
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

// WasErased reports whether a fact under a prefix is erased, or a sweep has left an event in its place.
func WasErased(r machine.Reader, prefix []byte, digest displaypb.ID) bool {
	var lives []kinds.Lifetime
	r = unhidden(r)
	r.Scan(prefix, stored.After(prefix), func(_, fact []byte) bool {
		f, _ := displaypb.Decode(fact) // it was decoded before it was stored
		lives = append(lives, kinds.LifetimeOf(f))
		return true
	})
	return slices.ContainsFunc(lives, erasedIn(r).covers) || wasSwept(r, digest)
}

func wasSwept(r machine.Reader, digest displaypb.ID) (was bool) {
	r.Scan(eventPrefix(digest), stored.After(eventPrefix(digest)), func(_, _ []byte) bool { was = true; return false })
	return was
}

func unhidden(r machine.Reader) machine.Reader {
	if v, ok := r.(*view); ok {
		return v.whole
	}
	return r
}
