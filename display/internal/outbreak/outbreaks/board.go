package outbreaks

import (
	"context"
	"slices"
	"sync/atomic"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/service/core"
)

// Reading is an immutable snapshot of the diseases, and of all past and current outbreaks.
type Reading struct {
	Diseases  Diseases
	Outbreaks []*Outbreak
	Period    Period

	notEnded []*Outbreak // the outbreaks that no decision has ended
	digest   displaypb.ID
}

// Board caches the replica's Reading in memory. It is safe for concurrent use.
type Board struct {
	core   *core.Core
	recent *core.Recent[*Reading]
	last   atomic.Pointer[Reading]
}

// NewBoard returns a board that loads its reading on first use.
func NewBoard(c *core.Core) *Board {
	b := &Board{core: c}
	b.recent = core.NewRecent(c, b.In)
	return b
}

// In returns the reading in a reader of shard 0. It reuses the cached reading if the stored digest is
// unchanged.
func (b *Board) In(reader machine.Reader) *Reading {
	digest := digestOf(reader)
	if last := b.last.Load(); last != nil && last.digest == digest {
		return last
	}
	r := &Reading{Diseases: readDiseases(reader), Outbreaks: readOutbreaks(reader), digest: digest}
	r.Period = periodOf(r.Outbreaks)
	r.notEnded = slices.DeleteFunc(slices.Clone(r.Outbreaks), func(o *Outbreak) bool { return o.Ended })
	if fallible, ok := reader.(interface{ Err() error }); !ok || fallible.Err() == nil {
		b.last.Store(r)
	}
	return r
}

// Recent returns a reading that is at most a second old, without taking a lock. Requests for health codes use
// it. It returns nil if no read has succeeded yet.
func (b *Board) Recent(now int64) *Reading {
	r := b.recent.Get(now)
	if r == nil && b.core.ReadLocal(shard, func(reader machine.Reader) { r = b.In(reader) }) != nil {
		return nil
	}
	return r
}

// Known returns the replica's current reading, or nil if the read fails. known is false if the reading may be
// incomplete because the replica is catching up.
func (b *Board) Known() (r *Reading, known bool) {
	known = !b.core.IsUnknown(shard)
	if b.core.ReadLocal(shard, func(reader machine.Reader) { r = b.In(reader) }) != nil {
		return nil, false
	}
	return r, known
}

var errCatchingUp = problem.New(problem.Unavailable, "this display is catching up, and may not hold all diseases and outbreaks; nothing was done", "try again, or ask another display")

// Newest returns a reading with every acknowledged write, if a quorum is available to confirm that. It fails
// while the replica is catching up, because the reading might lack outbreaks.
func (b *Board) Newest(ctx context.Context) (r *Reading, err error) {
	if b.core.IsUnknown(shard) {
		return nil, errCatchingUp
	}
	err = b.core.ReadNewest(ctx, shard, func(v machine.View) { r = b.In(v) })
	return r, err
}

// Any reports whether match returns true for any outbreak in force.
func (r *Reading) Any(now int64, match func(*Outbreak) bool) bool {
	for _, o := range r.notEnded {
		if o.InForce(now) && match(o) {
			return true
		}
	}
	return false
}

// InForce returns the outbreaks that are in force.
func (r *Reading) InForce(now int64) []*Outbreak {
	return slices.DeleteFunc(slices.Clone(r.notEnded), func(o *Outbreak) bool { return !o.InForce(now) })
}

// CovidEverywhere reports whether COVID-19 is declared for the whole province.
func (r *Reading) CovidEverywhere(now int64) bool {
	return r.Any(now, func(o *Outbreak) bool { return o.Disease == disease.Covid && o.Division == "" })
}

// HasOther reports whether a disease other than COVID-19 has an outbreak anywhere.
func (r *Reading) HasOther(now int64) bool {
	return r.Any(now, func(o *Outbreak) bool { return o.Disease != disease.Covid })
}

// HasOther calls Reading.HasOther on a recent reading. Without a reading it returns true, the safe assumption.
func (b *Board) HasOther(now int64) bool {
	r := b.Recent(now)
	return r == nil || r.HasOther(now)
}

// Reach returns the longest disease.File.Reach, in milliseconds, among the diseases with an outbreak in force.
func (b *Board) Reach(now int64) (term int64) {
	r := b.Recent(now)
	for i := 0; r != nil && i < len(r.notEnded); i++ {
		if d := r.Diseases.Find(r.notEnded[i].Disease); r.notEnded[i].InForce(now) && d != nil && d.File != nil {
			term = max(term, d.File.Reach())
		}
	}
	return term
}
