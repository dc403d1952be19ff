package state

import (
	"bytes"
	"encoding/binary"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/mishap"
)

// speculation holds the result of the leader's validation of an entry that is not committed yet,
// including its folded facts. It is separate from the state: none of it is in the store, in a view
// or in a snapshot.
type speculation struct {
	machine   machine.Machine // validates: the FSM's own machine, or an unobserved machine with the same rules
	shared    bool            // machine is the FSM's own
	tx        *tx             // the folded writes, as an overlay on the store
	entry     uint64          // nonce of the entry; 0: there is none
	allFolded bool            // Fold accepted every fact of the entry
	keys      map[[16]byte]struct{}
	calls     []byte // the entry's encoded calls
	repeats   []bool // for each call, whether its key was already known
	since     int    // entries since the last sample
}

func newSpeculation(m machine.Machine, t *tx) speculation {
	a := speculation{machine: m, shared: true, tx: t.twin(), keys: map[[16]byte]struct{}{}}
	if o, ok := m.(machine.Observed); ok {
		a.machine = o.Unobserved()
		a.shared = a.machine == m
	}
	return a
}

// dropSpeculation discards the speculative result, and resets the machine if it may have cached
// some of it.
func (f *FSM) dropSpeculation() {
	if f.spec.entry == 0 {
		return
	}
	f.spec.entry = 0
	if f.spec.shared {
		f.machine.Reset()
	}
}

// useSpeculation reuses the writes that were folded when an entry was validated, instead of folding
// its facts again. The caller must have checked that the state is unchanged since the validation.
// It returns false if the writes cannot be reused, for example because this batch already has
// writes.
func (f *FSM) useSpeculation(entry uint64) bool {
	a := &f.spec
	if a.entry != entry || !a.allFolded || !a.shared || len(f.tx.written) > 0 {
		f.dropSpeculation()
		return false
	}
	a.entry = 0
	err := f.tx.end()
	f.tx, a.tx = a.tx, f.tx
	f.tx.fail(err)
	return true
}

// Judge validates proposals, and returns an entry with their facts and the outcome of each command.
// size is the approximate size of the proposals. No entry with facts may be in flight, because it
// could change the outcome.
func (f *FSM) Judge(stamp int64, nonce uint64, proposals []*machine.Proposal, size int) ([]byte, error) {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if f.stopped != nil {
		return nil, ErrStopped
	}
	h := f.Header(kindJudged, stamp, nonce)
	checked := f.isSampled()
	if checked {
		size = 2*size + sampleHead
	}
	entry := f.judge(&h, h.Append(make([]byte, 0, size+judgedHead)), proposals)
	if checked {
		entry = f.appendSample(entry, proposals)
	}
	if err := f.spec.tx.end(); err != nil {
		f.halt(err)
		return nil, ErrStopped
	}
	return entry, nil
}

// isSampled reports whether the next entry carries its commands too.
func (f *FSM) isSampled() bool {
	a := &f.spec
	a.since++
	if a.since < f.cfg.Sample || f.cfg.Build == ([16]byte{}) {
		return false
	}
	a.since = 0
	return true
}

func (f *FSM) judge(h *Header, dst []byte, proposals []*machine.Proposal) []byte {
	a := &f.spec
	f.dropSpeculation()
	if !a.shared {
		a.machine.Reset() // other facts have been folded since its last validation
	}
	a.tx.begin(f.gen.db)
	a.entry, a.allFolded = h.Nonce, true
	clear(a.keys)
	a.calls, a.repeats = a.calls[:0], a.repeats[:0]
	head := len(dst)
	dst = append(dst, make([]byte, judgedHead)...)
	for _, p := range proposals {
		dst = f.judgeCall(h.stamp, dst, p)
	}
	binary.BigEndian.PutUint32(dst[head:], uint32(len(dst)-head-judgedHead))
	binary.BigEndian.PutUint32(dst[head+4:], uint32(len(a.calls)))
	return append(dst, a.calls...)
}

// judgeCall appends the facts of one proposal to dst, and its outcome to the calls. If the
// idempotency key is already known, only the key is recorded: the original receipt is looked up
// when the entry is applied.
func (f *FSM) judgeCall(at int64, dst []byte, p *machine.Proposal) []byte {
	a := &f.spec
	flags := byte(0)
	if p.Key != ([16]byte{}) {
		flags = flagKeyed
		_, known := a.keys[p.Key]
		if !known {
			_, known, _ = f.receipt(a.tx, p.Key) // the tx records an error, which stops this node
			a.keys[p.Key] = struct{}{}
		}
		if known {
			flags |= flagRepeat
		}
	}
	a.calls, a.repeats = append(a.calls, flags), append(a.repeats, flags&flagRepeat != 0)
	if flags&flagKeyed != 0 {
		a.calls = append(append(a.calls, p.Key[:]...), p.Body[:]...)
	}
	rows := f.rows[:0]
	if flags&flagRepeat == 0 {
		for _, command := range p.Commands {
			var row machine.Row
			row, dst = f.judgeOne(at, dst, command)
			rows = append(rows, row)
		}
	}
	a.calls = AppendRows(a.calls, rows)
	f.rows = rows
	return dst
}

// judgeOne validates one command, and folds and appends the fact that it becomes. The rules see the
// command in its final place in the entry, because most facts are identical to their command.
func (f *FSM) judgeOne(at int64, dst, command []byte) (machine.Row, []byte) {
	a, before := &f.spec, len(dst)
	dst = fact.AppendFact(dst, command)
	placed := dst[len(dst)-len(command):]
	row, data := f.validate(a.machine, a.tx, at, placed)
	if data != nil && mishap.JudgeFact.Omitted() {
		row, data = machine.Row{Status: machine.Duplicate}, nil
	}
	if data == nil {
		return row, dst[:before]
	}
	if len(data) != len(placed) || &data[0] != &placed[0] {
		dst = fact.AppendFact(dst[:before], bytes.Clone(data))
		data = dst[len(dst)-len(data):]
	}
	a.tx.savepoint()
	if safeFold(a.machine, a.tx, data) != nil {
		a.tx.rollback()
		a.machine.Reset()
		a.allFolded = false
	}
	return row, dst
}
