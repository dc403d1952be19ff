package state

import (
	"errors"
	"fmt"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// Outcome is the result of one proposal.
type Outcome struct {
	Receipt machine.Receipt
	Refused problem.Code // why nothing was done; "" on success
}

// propose validates each proposal's commands in order, and commits their facts as one block, or
// several if they exceed a block's bounds. Every replica does this until the group reaches
// FormatJudged.
func (f *FSM) propose(h *Header, p []byte) (any, error) {
	c := f.ownChain()
	if c == nil {
		return nil, errors.New("a proposal stands before genesis")
	}
	local := f.cfg.IsLocal(h.Nonce)
	w := blockWriter{f: f, chain: c, stamp: h.stamp, next: c.mark.Seq + 1}
	var out []Outcome
	for len(p) > 0 {
		var one proposal
		var err error
		if one, p, err = NextProposal(p); err != nil {
			return nil, err
		}
		res, err := f.applyProposal(&w, &one, local)
		if err != nil {
			return nil, err
		}
		if local {
			out = append(out, res)
		}
	}
	if err := w.seal(); err != nil {
		return nil, err
	}
	if !local {
		return nil, nil
	}
	return out, nil
}

func (f *FSM) applyProposal(w *blockWriter, p *proposal, local bool) (Outcome, error) {
	if p.keyed {
		s, known, err := f.receipt(f.tx, p.key)
		switch {
		case err != nil:
			return Outcome{}, err
		case known && s.body != p.body:
			return Outcome{Refused: problem.KeyReused}, nil
		case known:
			return f.replay(&s)
		}
	}
	rows := f.rows[:0]
	if local {
		rows = make([]machine.Row, 0, p.count)
	}
	first, before := w.next, w.next
	rest := p.commands
	for range p.count {
		var command []byte
		command, rest, _ = nextCommand(rest)
		row, err := f.applyCommand(w, command)
		if err != nil {
			return Outcome{}, err
		}
		if local || p.keyed {
			rows = append(rows, row)
		}
	}
	if !local {
		f.rows = rows
	}
	last := w.next - 1
	if w.next == before {
		first, last = 0, 0
	}
	if p.keyed {
		f.storeReceipt(p.key, storedReceipt{body: p.body, origin: w.chain.id, first: first, last: last, rows: rows})
	}
	return Outcome{Receipt: machine.Receipt{Origin: w.chain.name, First: first, Last: last, Level: machine.Committed, Rows: rows}}, nil
}

func (f *FSM) replay(s *storedReceipt) (Outcome, error) {
	if int(s.origin) >= len(f.ledger.chains) {
		return Outcome{}, errReceipt
	}
	return Outcome{Receipt: machine.Receipt{
		Origin: f.ledger.chains[s.origin].name, First: s.first, Last: s.last,
		Level: machine.Committed, Replayed: true, Rows: s.rows,
	}}, nil
}

// receipt looks a key up in the batch and, through t, in the current and the previous generation.
func (f *FSM) receipt(t *tx, key [16]byte) (s storedReceipt, known bool, err error) {
	if raw, ok := f.recent[key]; ok {
		s, err = decodeStoredReceipt(raw)
		return s, true, err
	}
	if !f.keys.mayContain(&key) {
		return s, false, nil
	}
	oldest := f.ledger.Generation
	if oldest > 1 {
		oldest--
	}
	for g := f.ledger.Generation; g >= oldest; g-- {
		f.scratch = appendReceiptKey(f.scratch[:0], g, key)
		if raw, ok := t.lookup(f.scratch); ok {
			s, err = decodeStoredReceipt(raw)
			return s, true, err
		}
	}
	return s, false, t.err
}

func (f *FSM) storeReceipt(key [16]byte, s storedReceipt) {
	n := len(f.receiptBuf)
	f.receiptBuf = s.append(f.receiptBuf)
	raw := f.receiptBuf[n:len(f.receiptBuf):len(f.receiptBuf)]
	f.scratch = appendReceiptKey(f.scratch[:0], f.ledger.Generation, key)
	f.tx.fail(f.batch.Set(f.scratch, raw, nil))
	f.recent[key] = raw
	f.keys.add(&key)
}

// applyCommand validates one command and folds the fact it became.
func (f *FSM) applyCommand(w *blockWriter, command []byte) (machine.Row, error) {
	row, fact := f.validate(f.machine, f.tx, w.stamp, command)
	if fact == nil {
		return row, nil
	}
	return row, w.add(fact)
}

// validate runs the rules on one command. It returns the row for the receipt, and the fact that the
// command becomes, or nil.
func (f *FSM) validate(m machine.Machine, r machine.Reader, at int64, command []byte) (machine.Row, []byte) {
	d := f.decide(m, r, at, command)
	switch d.Status {
	case machine.Accepted, machine.Conflicts:
		if len(d.Fact) == 0 || len(d.Fact) > maxFact {
			return machine.Row{Status: machine.Rejected, Code: string(problem.TooLarge)}, nil
		}
	case machine.Duplicate, machine.Rejected:
		d.Fact = nil
	default:
		d = machine.Decision{Status: machine.Rejected, Code: string(problem.Internal)}
	}
	if len(d.Code) > maxCode {
		d.Code = d.Code[:maxCode]
	}
	return machine.Row{Status: d.Status, Code: d.Code}, d.Fact
}

// decide recovers from a panic in the rules, which would otherwise crash every replica on the same
// entry, at every start.
func (f *FSM) decide(m machine.Machine, r machine.Reader, at int64, command []byte) (d machine.Decision) {
	defer func() {
		if r := recover(); r != nil {
			f.cfg.Log.Error("the rules panicked on a command", "panic", fmt.Sprint(r))
			m.Reset()
			d = machine.Decision{Status: machine.Rejected, Code: string(problem.Internal)}
		}
	}()
	return m.Decide(r, at, command)
}

// fold applies one fact, or quarantines it if Fold fails. A quarantined fact stays in its block
// without effect, is counted, and is tried again when the store is next opened.
func (f *FSM) fold(c *chain, seq uint64, fact []byte) error {
	f.tx.savepoint()
	err := safeFold(f.machine, f.tx, fact)
	if err == nil {
		return nil
	}
	f.tx.rollback()
	f.machine.Reset()
	f.ledger.Aside++
	f.cfg.Log.Warn("a fact was set aside", "origin", c.name, "seq", seq, "error", err)
	return f.batch.Set(seqKey(spaceAside, c.id, seq), nil, nil)
}

func safeFold(m machine.Machine, t machine.Tx, fact []byte) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the rules panicked: %v", r)
		}
	}()
	return m.Fold(t, fact)
}
