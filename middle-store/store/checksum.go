package store

import (
	"bytes"
	"context"
	"errors"

	"qianma/cluster/checksum"
	"qianma/middle-store/fold"
)

// pinned is a checksum.Snapshot of the rows.
type pinned struct {
	rows   *rows
	leave  func()
	basis  checksum.Basis
	terms  *agreed
	native bool
}

// Pin takes a snapshot for a checksum. Store.Close waits until the snapshot is closed. Stores can be compared
// only after the same sweep, so Pin starts any postponed sweep.
func (s *Store) Pin() (checksum.Snapshot, error) {
	leave, err := s.enter()
	if err != nil {
		return nil, err
	}
	s.orders.agree(s.cfg.Shards) // computed before taking mu, so that writes rarely wait for it
	s.mu.Lock()
	defer s.mu.Unlock()
	p := &pinned{leave: leave, terms: s.orders.agree(s.cfg.Shards), native: s.native}
	p.basis = checksum.Basis{Marks: checksum.OfMarks(s.Marks()), Aside: s.aside.Load(), Sweeping: s.isSweepOwed(p.terms)}
	if p.basis.Sweeping {
		s.sweeps.hurried.Store(true)
		s.sweeps.poke()
	}
	if p.rows, err = s.newRows(); err != nil {
		leave()
		return nil, err
	}
	return p, nil
}

func (p *pinned) Basis() checksum.Basis { return p.basis }

func (p *pinned) Close() error {
	defer p.leave()
	return p.rows.close()
}

func (p *pinned) Sum(ctx context.Context) (out checksum.Sums, err error) {
	if p.basis.Sweeping { // the sum would not be compared, and the sweep waits for this snapshot
		return out, nil
	}
	all, err := p.rows.table(nil, nil)
	if err != nil {
		return out, err
	}
	var commonRows, newerRows checksum.Tables
	var last []byte
	walk, prefixes := &throttled{rows: all, ctx: ctx}, append(bytes.Split([]byte(fold.Tables), nil), []byte(keyErasure))
	for _, prefix := range prefixes {
		for ok := walk.SeekGE(prefix); ok && bytes.HasPrefix(walk.Key(), prefix); ok = walk.Next() {
			key := walk.Key()
			shared := fold.Common(key, p.terms.At != 0)
			if shared != nil && !bytes.Equal(shared, last) {
				commonRows.Add(shared, walk.Value())
				last = append(last[:0], shared...)
			}
			if len(shared) < len(key) {
				newerRows.Add(key, walk.Value())
			}
		}
	}
	if out.Rows, out.Uneven = commonRows.Rows(), p.terms.Uneven; p.native {
		out.Newer = newerRows.Rows()
	}
	err = p.rows.sweep(ctx, p.terms.Terms, func(key []byte, _ bool) bool { out.Due.Add(key, nil); return true })
	return out, errors.Join(err, all.close())
}
