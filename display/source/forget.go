package source

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/retention"
	pb "qianma/middle-store/middlestorepb"
)

// Hide sets the function that returns the time up to which a person is erased. Answers for codes then omit
// the erased data, even if they come from the copy or from a store that lacks the erasure.
func (s *Source) Hide(erasedUntil func(pb.PersonID) int64) { s.erased.Store(&erasedUntil) }

func (s *Source) erasedUntil(person pb.PersonID) int64 {
	if until := s.erased.Load(); until != nil {
		return (*until)(person)
	}
	return 0
}

func (s *Source) hide(person pb.PersonID, a Answer) Answer {
	if until := s.erasedUntil(person); until > 0 && a.Person != nil {
		a.Person = without(a.Person, until, func(int64) bool { return false }, func(pb.Assay) bool { return false })
	}
	return a
}

// isWhollyErased reports whether the person is erased, and the answer has nothing from after that.
func (s *Source) isWhollyErased(person pb.PersonID, a *Answer) bool {
	return isEmpty(a.Person) && s.erasedUntil(person) > 0
}

// without returns p without its erased data and expired tests. It returns p itself if nothing is removed.
func without(p *pb.Person, erased int64, expired func(sampledAt int64) bool, outbreakOver func(pb.Assay) bool) *pb.Person {
	dropsTube := func(t pb.Tube) bool { return retention.Hidden(erased, t.SampledAt, t.Outlives) || expired(t.SampledAt) }
	isErasedDose := func(d pb.Dose) bool { // a dose is dated at the start of its day in China
		return retention.Hidden(erased, int64(d.Day)*retention.Day-retention.Day/3, d.Outlives)
	}
	allDosesErased := p.HasDoses && isErasedDose(pb.Dose{Day: p.Doses.LastDay}) && !slices.ContainsFunc(p.Doses.Doses, func(d pb.Dose) bool { return !isErasedDose(d) })
	immunisations := immunisationsAfter(p.Immunisations, erased)
	dropsAssay := func(a pb.Assay) bool {
		return outbreakOver(a) || dropsTube(pb.Tube{SampledAt: a.SampledAt, Outlives: a.Outlives})
	}
	dropsDoses := allDosesErased || len(immunisations.Doses) != len(p.Immunisations.Doses) ||
		slices.ContainsFunc(p.Doses.Doses, isErasedDose)
	if !dropsDoses && !slices.ContainsFunc(p.Assays, dropsAssay) && !slices.ContainsFunc(p.Tubes, dropsTube) {
		return p
	}
	out := pb.Person{Tubes: slices.DeleteFunc(slices.Clone(p.Tubes), dropsTube), Cut: p.Cut}
	out.Assays, out.AssaysCut = slices.DeleteFunc(slices.Clone(p.Assays), dropsAssay), p.AssaysCut
	out.Immunisations, out.HasImmunisations = immunisations, p.HasImmunisations
	if len(out.Tubes) > 0 {
		out.Status, out.MoreTubes = p.Status, p.MoreTubes
	}
	if !allDosesErased {
		out.HasDoses, out.Doses = p.HasDoses, p.Doses
		out.Doses.Doses = slices.DeleteFunc(slices.Clone(p.Doses.Doses), isErasedDose)
		if n := len(out.Doses.Doses); n < len(p.Doses.Doses) {
			out.Doses.Count = min(p.Doses.Count, uint32(n))
		}
	}
	return &out
}

func isEmpty(p *pb.Person) bool {
	return len(p.Tubes)+len(p.Assays)+len(p.Immunisations.Doses) == 0 && !p.HasDoses
}

// Sweep returns a step function that removes erased people and expired tests from the last-known copy, and
// then purges them from disk. No step may be running when the copy is closed. assaysFrom gives, for each
// disease, the time before which its assays have expired with their outbreak.
func (s *Source) Sweep(t *retention.Terms, assaysFrom map[string]int64) func(context.Context) (done bool, err error) {
	if s.cfg.Copy == nil {
		return func(context.Context) (bool, error) { return true, nil }
	}
	return s.cfg.Copy.store.sweepSteps(t, assaysFrom)
}

func (c *pebbleCopy) sweepSteps(t *retention.Terms, assaysFrom map[string]int64) func(context.Context) (done bool, err error) {
	next := []byte{recordKey}
	return func(ctx context.Context) (bool, error) {
		c.sweeping.Lock()
		defer c.sweeping.Unlock()
		if err := c.failure(); err != nil {
			return true, err
		}
		if next == nil {
			return true, c.purge(ctx)
		}
		after, err := c.sweep(t, assaysFrom, next)
		if err == nil {
			next = after
		}
		return false, err
	}
}

// sweepStep is how many records are read while the writer waits.
const sweepStep = 2048

// sweep rewrites up to sweepStep records, starting at from. It returns the key to continue at, or nil at the end.
func (c *pebbleCopy) sweep(t *retention.Terms, assaysFrom map[string]int64, from []byte) (next []byte, err error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.behind() {
		return from, nil
	}
	it, err := c.db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: []byte{recordKey + 1}})
	if err != nil {
		return nil, err
	}
	b := c.db.NewBatch()
	var resp pb.LookupResponse
	for n, ok := 0, it.First(); ok && err == nil; n, ok = n+1, it.Next() {
		if n == sweepStep {
			next = bytes.Clone(it.Key())
			break
		}
		if resp.Decode(it.Value()) != nil || len(resp.Persons) != 1 {
			err = b.Delete(it.Key(), nil)
			continue
		}
		who := retention.Person(it.Key()[len(it.Key())-len(pb.PersonID{}):])
		erased, expired := t.ErasedUntil(who), func(at int64) bool { return t.Expires(retention.Tests, who, at) }
		outbreakOver := func(a pb.Assay) bool {
			return a.SampledAt < assaysFrom[a.Disease] && !t.Preserves(retention.Tests, who, a.SampledAt, a.SampledAt)
		}
		switch remaining := without(&resp.Persons[0], erased, expired, outbreakOver); {
		case (erased > 0 || len(resp.Persons[0].Assays) > 0) && isEmpty(remaining), len(remaining.Tubes)+len(remaining.Assays) == 0 && expired(resp.AnsweredAt):
			err = b.Delete(it.Key(), nil)
		case remaining != &resp.Persons[0]:
			err = b.Set(it.Key(), encode(remaining, &resp), nil)
		}
	}
	c.unflushedBytes += b.Len()
	return next, errors.Join(err, it.Close(), c.db.Apply(b, pebble.NoSync), b.Close())
}

// purge also removes the earlier versions of records, and the generations that were dropped.
func (c *pebbleCopy) purge(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error)
	go func() { done <- c.pace.Purge(ctx, c.db) }()
	select {
	case err := <-done:
		return err
	case <-c.broken():
		cancel()
		return <-done
	}
}
