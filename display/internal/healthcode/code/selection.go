package code

import (
	"cmp"
	"context"

	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// Selection is a walk over some people of one county. It seeks their entries through the index of
// counties, or scans all entries if that is cheaper or the index is not built yet. No middle store is
// asked about anybody else.
// People of whom only tests or doses are known have no entry, and are never selected.
type Selection struct {
	County  string // people whom the CountyIndex does not link to it may be skipped
	Selects func(*rules.Entry) bool
	Depth   source.Depth    // as in EvaluateAll
	After   identity.Person // the last id that was read, or zero at the beginning

	Scanned   int // entries so far, with seeks counted as entriesPerSeek
	Evaluated int // people so far
}

// CountyIndex gives the ranges of ids that may contain a county's people.
type CountyIndex interface {
	// Narrows reports whether the index is complete, and leaves at most one person in n to read.
	Narrows(county string, n int) bool
	// Next returns the next range of ids to read. The range excludes from and includes last.
	Next(county string, after displaypb.Person) (from, last displaypb.Person, ok bool)
}

// Done reports whether the walk has passed everybody.
func (s *Selection) Done() bool { return s.After == lastPerson }

// PageFull reports whether the walk has cost as much as evaluating the given number of people.
func (s *Selection) PageFull(people int) bool {
	return s.Evaluated+s.Scanned/entriesPerPerson >= people
}

// Costs and limits, measured in scanned entries.
const (
	entriesPerPerson = 25     // the cost of evaluating one person
	entriesPerSeek   = 15     // the cost of seeking a person in one shard
	batchEntries     = 50_000 // the limit of a batch, however few people it has selected
)

// EvaluateSelected is like EvaluateAll, for the next batch of a selection.
func (h *Handler) EvaluateSelected(ctx context.Context, s *Selection, now int64, fn func(who *rules.Entry, c *Evaluation)) error {
	rs := h.RuleSets.Active(now)
	cursor, err := h.openPopulation(ctx, s.After, rs, s.Depth, now)
	if err != nil {
		return err
	}
	defer cursor.close()
	selected := s.nextBatch(cursor)
	if len(selected) == 0 {
		return ctx.Err()
	}
	ids := make([]pb.PersonID, len(selected))
	for i := range selected {
		ids[i] = pb.PersonID(selected[i].Person)
	}
	resp, kind, err := h.Source.ManyToDepth(ctx, ids, cursor.window)
	if err != nil {
		return cmp.Or(ctx.Err(), errNoStore)
	}
	if err := cursor.addOlderTests(ctx, selected, func(i int) *pb.Person { return &resp.Persons[i] }); err != nil {
		return err
	}
	c := evaluations.Get().(*Evaluation)
	defer evaluations.Put(c)
	for i := range selected {
		person := resident{Entry: selected[i], answer: source.Answer{Kind: kind, Person: &resp.Persons[i], Batch: resp}}
		c.Rules = rs
		if cursor.evaluate(ctx, c, &person, now) {
			fn(&person.Entry, c)
			s.Evaluated++
		}
	}
	return ctx.Err()
}

// nextBatch moves the walk on, and returns up to source.Batch selected entries.
func (s *Selection) nextBatch(cursor *population) (selected []rules.Entry) {
	seekCost := entriesPerSeek * len(cursor.shards)
	indexed := cursor.h.Counties != nil && cursor.h.Counties.Narrows(s.County, seekCost)
	for limit := s.Scanned + batchEntries; s.Scanned < limit && !s.Done(); s.After = cursor.until {
		if indexed {
			cursor.seekLocal(s.County)
			s.Scanned += seekCost
		} else {
			cursor.readLocal(lastPerson)
		}
		for i := range cursor.local {
			entry := &cursor.local[i]
			s.Scanned++
			if s.Selects(entry) {
				selected = append(selected, *entry)
			}
			if len(selected) == source.Batch {
				s.After = identity.Person(entry.Person)
				return selected
			}
		}
	}
	return selected
}

// seekLocal calls readLocal for the next range of ids that may have people of a county.
func (r *population) seekLocal(county string) {
	from, last, ok := r.h.Counties.Next(county, displaypb.Person(r.until))
	if !ok {
		r.local, r.until = nil, lastPerson
		return
	}
	r.until = identity.Person(from)
	r.readLocal(identity.Person(last))
}
