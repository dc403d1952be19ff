package state

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/checksum"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
)

// pinned is a checksum.Snapshot of a state. Receipts are left out: each carrier has its own.
type pinned struct {
	*view
	rules    machine.Machine
	ledger   *ledger
	terms    *retention.Terms
	throttle checksum.Throttle
}

// Pin takes a snapshot to be summed. The snapshot needs its own instance of the rules.
func (f *FSM) Pin(rules machine.Machine) (checksum.Snapshot, error) {
	v, err := f.View()
	if err != nil {
		return nil, err
	}
	p := &pinned{view: v.(*view), rules: rules, terms: retention.TermsOf(v)}
	if p.ledger, err = loadLedger(p.snap); err != nil {
		return nil, errors.Join(err, v.Close())
	}
	return p, nil
}

func (p *pinned) Basis() checksum.Basis {
	_, forgets := p.rules.(retention.Forgetter)
	round, marks := p.terms.Round(), p.ledger.marks()
	return checksum.Basis{
		Marks: checksum.OfMarks(marks), Aside: p.ledger.Aside,
		Sweeping: forgets && round != "" && round != p.ledger.Swept.Round && p.terms.Reached(marks),
	}
}

func (p *pinned) Sum(ctx context.Context) (out checksum.Sums, err error) {
	out.Facts = map[string]checksum.Sum{}
	for _, c := range p.ledger.chains {
		if err := p.sumChain(ctx, c, &out); err != nil {
			return out, err
		}
	}
	var tables checksum.Tables
	add := tables.Add
	p.Scan(nil, nil, func(key, value []byte) bool {
		p.sumRow(key, value, add)
		err = p.throttle.Read(ctx, len(key)+len(value))
		return err == nil
	})
	out.Rows, out.Uneven = tables.Rows(), p.terms.Uneven
	return out, errors.Join(err, p.Err())
}

// sumRow sums a row unchanged if the rules panic on it, so that it shows as a difference.
func (p *pinned) sumRow(key, value []byte, add func(key, value []byte)) {
	defer func() {
		if recover() != nil {
			add(key, value)
		}
	}()
	if m, ok := p.rules.(machine.Canonical); ok {
		m.CanonicalRows(key, value, add)
	} else {
		add(key, value)
	}
}

// sumChain hashes the blocks of a chain anew, and sums the facts that are left in them.
func (p *pinned) sumChain(ctx context.Context, c *chain, into *checksum.Sums) error {
	it, err := p.snap.NewIter(&pebble.IterOptions{LowerBound: seqKey(spaceBlock, c.id, 0), UpperBound: seqKey(spaceBlock, c.id+1, 0)})
	if err != nil {
		return err
	}
	var at fact.Mark
	var sum checksum.Sum
	var address [8]byte
	for it.First(); it.Valid() && err == nil; it.Next() {
		b, unread := decodeBlock(it.Value())
		if unread != nil || b.Origin != c.origin || b.First != at.Seq+1 || b.Prev != at.Digest {
			break
		}
		at, err = b.Mark(), b.Facts(func(seq uint64, data []byte) bool {
			if retention.Is(data) { // the votes that count are in the rows, and a replaced vote may be deleted at any time
				if _, erasure := retention.DecodeErasure(data); !erasure {
					return true
				}
			}
			binary.BigEndian.PutUint64(address[:], seq)
			if sum.Add(address[:], data); p.due(data) {
				into.Due.Add(address[:], data)
			}
			return true
		})
		err = errors.Join(err, p.throttle.Read(ctx, len(b.Body)))
	}
	if at != c.mark || it.Valid() {
		into.Damage = append(into.Damage, fmt.Sprintf("the blocks of %s do not match their digests near fact %d", c.name, at.Seq))
	}
	into.Facts[c.name] = sum
	return errors.Join(err, it.Error(), it.Close())
}

// due reports whether a sweep would change a fact.
func (p *pinned) due(data []byte) bool {
	m, forgets := p.rules.(retention.Forgetter)
	if !forgets || p.terms.At == 0 || retention.Is(data) {
		return false
	}
	defer func() {
		if recover() != nil { // a sweep keeps such a fact
			m.Reset()
		}
	}()
	mayChange := p.terms.ErasedSum != 0 || p.terms.Horizons.Passed(m.Dated(data))
	return mayChange && !bytes.Equal(m.Keep(p.view, p.terms, data), data)
}
