package state

import (
	"encoding/binary"
	"errors"
	"fmt"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
)

// A judged entry consists of the size of its facts, the size of its calls, the length-prefixed
// facts, and the calls. Each call has its flags, its key and body digest if it is keyed, and its
// rows in the encoding of receipts. The rows determine how many of the facts belong to the call. A
// build ignores any bytes after the calls that it does not understand.
const judgedHead = 4 + 4

// flagRepeat says that the leader knew the key: there are no rows.
const flagRepeat = 2

// ErrStale is the response to an entry that was validated before another change was committed. Such
// an entry has no effect.
var ErrStale = errors.New("replica: the entry was judged on an older state")

// judgedCall is one call of a judged entry.
type judgedCall struct {
	key, body [16]byte
	flags     byte
	rows      []byte // in the encoding of receipts
	facts     int    // how many commands became facts
}

func splitJudged(p []byte) (facts, calls, rest []byte, err error) {
	if len(p) < judgedHead {
		return nil, nil, nil, errEntry
	}
	f, c := uint64(binary.BigEndian.Uint32(p)), uint64(binary.BigEndian.Uint32(p[4:]))
	p = p[judgedHead:]
	if f+c > uint64(len(p)) {
		return nil, nil, nil, errEntry
	}
	return p[:f], p[f : f+c], p[f+c:], nil
}

// nextJudged reads one call from the front of p.
func nextJudged(p []byte) (out judgedCall, rest []byte, err error) {
	if len(p) == 0 || p[0] > flagKeyed|flagRepeat {
		return out, nil, errEntry
	}
	out.flags, p = p[0], p[1:]
	if out.flags&flagKeyed != 0 {
		if len(p) < 32 {
			return out, nil, errEntry
		}
		copy(out.key[:], p)
		copy(out.body[:], p[16:])
		p = p[32:]
	}
	if out.facts, rest, err = countFacts(p); err != nil {
		return out, nil, err
	}
	out.rows = p[:len(p)-len(rest)]
	return out, rest, nil
}

// applyJudged applies an entry that the leader has validated. Every replica stores the same facts,
// even if its own rules would have decided differently.
func (f *FSM) applyJudged(h *Header, p []byte) (any, error) {
	c := f.ownChain()
	if c == nil {
		return nil, errors.New("a judged entry stands before genesis")
	}
	facts, calls, rest, err := splitJudged(p)
	if err != nil {
		return nil, err
	}
	stateChanged := h.incarnation != f.ledger.incarnation || h.Held != c.mark
	if stateChanged && !h.isTakenOver() {
		f.dropSpeculation()
		return ErrStale, nil
	}
	local := f.cfg.IsLocal(h.Nonce)
	w := blockWriter{f: f, chain: c, stamp: h.stamp, next: c.mark.Seq + 1, folded: f.useSpeculation(h.Nonce)}
	var check *sample
	if !w.folded && !local {
		check = f.sampleOf(rest)
	}
	differs := f.differs.Load()
	var out []Outcome
	for len(calls) > 0 {
		var one judgedCall
		if one, calls, err = nextJudged(calls); err != nil {
			return nil, err
		}
		var res Outcome
		if res, facts, err = f.applyCall(&w, &one, facts, check, local); err != nil {
			return nil, err
		}
		if local {
			out = append(out, res)
		}
	}
	if err := w.seal(); err != nil {
		return nil, err
	}
	if f.differs.Load() != differs {
		f.cfg.Doubt(h.Nonce)
	}
	if !local {
		return nil, nil
	}
	return out, nil
}

// applyCall applies one call. rest holds the facts of the following calls.
func (f *FSM) applyCall(w *blockWriter, one *judgedCall, facts []byte, check *sample, local bool) (res Outcome, rest []byte, err error) {
	known := false
	if one.flags&flagKeyed != 0 {
		if res, known, err = f.repeated(one); err != nil {
			return res, nil, err
		}
	}
	if known && one.facts > 0 && w.folded {
		return res, nil, fmt.Errorf("%w: a key became known while its entry was under way", ErrDamaged)
	}
	if known { // committed under this key already
		facts, err = f.skip(one, facts, check)
		return res, facts, err
	}
	first := w.next
	if check != nil {
		facts, err = f.addChecked(w, check, one, facts)
	} else {
		facts, err = w.addAll(one.facts, facts)
	}
	if err != nil {
		return res, nil, err
	}
	last := w.next - 1
	if w.next == first {
		first, last = 0, 0
	}
	if one.flags&flagKeyed != 0 {
		f.storeReceipt(one.key, storedReceipt{body: one.body, origin: w.chain.id, first: first, last: last, encoded: one.rows})
	}
	if !local {
		return res, facts, nil
	}
	res.Receipt = machine.Receipt{Origin: w.chain.name, First: first, Last: last, Level: machine.Committed}
	res.Receipt.Rows, _, err = DecodeRows(one.rows)
	return res, facts, err
}

// skip passes over the facts of a call, and over its commands.
func (f *FSM) skip(one *judgedCall, facts []byte, check *sample) (rest []byte, err error) {
	for range one.facts {
		if _, facts, err = nextCommand(facts); err != nil {
			return nil, err
		}
	}
	if check == nil {
		return facts, nil
	}
	rows, _, err := DecodeRows(one.rows)
	for range rows {
		if err == nil {
			_, check.commands, err = nextCommand(check.commands)
		}
	}
	return facts, err
}

// repeated looks up the key of a call; known means that the call must not be applied.
func (f *FSM) repeated(one *judgedCall) (res Outcome, known bool, err error) {
	s, known, err := f.receipt(f.tx, one.key)
	switch {
	case err != nil:
		return res, false, err
	case known && s.body != one.body:
		return Outcome{Refused: problem.KeyReused}, true, nil
	case known:
		res, err = f.replay(&s)
		return res, true, err
	case one.flags&flagRepeat != 0: // its generation ended in between
		return Outcome{Refused: problem.Unavailable}, true, nil
	}
	return res, false, nil
}
