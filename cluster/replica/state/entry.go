package state

import (
	"encoding/binary"
	"errors"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
)

// Kind is the type of an entry in the raft log. The numbers are on disk: they never change.
type Kind byte

const (
	KindGenesis     Kind = 1 // payload: incarnation
	KindPropose     Kind = 2 // payload: proposals
	KindIngest      Kind = 3 // payload: blocks
	KindRotate      Kind = 4 // payload: the generation of keys to end
	KindReincarnate Kind = 5 // payload: the incarnation to end, the one to begin
	KindLevel       Kind = 6 // payload: a level
	kindJudged      Kind = 7 // payload: facts, and the outcome of each command (judged.go)
	KindSweep       Kind = 8 // payload: a Sweep
)

// Header precedes every payload.
type Header struct {
	Kind  Kind
	stamp int64  // the proposer's time
	Nonce uint64 // lets the proposer recognise its own entry
	// A mark of the group's own origin that the proposer held. A replica that has a different
	// digest at this mark has diverged, and stops.
	incarnation uint64
	Held        fact.Mark
}

// markTakenOver marks a judged entry that `recover` has placed after the end of its origin. The
// entry is applied although it names no position in the new origin.
func (h *Header) markTakenOver() { h.incarnation, h.Held = 0, fact.Mark{} }

func (h *Header) isTakenOver() bool { return h.incarnation == 0 }

// Bounds of a proposal and of a fact.
const (
	MaxCommands = 1 << 14
	maxFact     = 4 << 20
)

const HeaderSize = 1 + 8 + 8 + 8 + 8 + len(fact.Digest{})

var errEntry = errors.New("replica: malformed log entry")

func (h *Header) Append(dst []byte) []byte {
	dst = append(dst, byte(h.Kind))
	dst = binary.BigEndian.AppendUint64(dst, uint64(h.stamp))
	dst = binary.BigEndian.AppendUint64(dst, h.Nonce)
	dst = binary.BigEndian.AppendUint64(dst, h.incarnation)
	dst = binary.BigEndian.AppendUint64(dst, h.Held.Seq)
	return append(dst, h.Held.Digest[:]...)
}

func decodeHeader(p []byte) (h Header, payload []byte, err error) {
	if len(p) < HeaderSize {
		return h, nil, errEntry
	}
	h.Kind = Kind(p[0])
	h.stamp = int64(binary.BigEndian.Uint64(p[1:]))
	h.Nonce = binary.BigEndian.Uint64(p[9:])
	h.incarnation = binary.BigEndian.Uint64(p[17:])
	h.Held.Seq = binary.BigEndian.Uint64(p[25:])
	copy(h.Held.Digest[:], p[33:])
	return h, p[HeaderSize:], nil
}

// A proposal in an entry (and in a forwarded call): a flag, the key and body digests if it has
// them, the number of commands, and the length-prefixed commands.
const flagKeyed = 1

func AppendProposal(dst []byte, p *machine.Proposal) []byte {
	if p.Key != ([16]byte{}) {
		dst = append(dst, flagKeyed)
		dst = append(dst, p.Key[:]...)
		dst = append(dst, p.Body[:]...)
	} else {
		dst = append(dst, 0)
	}
	dst = binary.AppendUvarint(dst, uint64(len(p.Commands)))
	for _, c := range p.Commands {
		dst = binary.AppendUvarint(dst, uint64(len(c)))
		dst = append(dst, c...)
	}
	return dst
}

// ProposalSize returns an upper bound on the bytes that AppendProposal adds.
func ProposalSize(p *machine.Proposal) int {
	n := 1 + 32 + binary.MaxVarintLen32
	for _, c := range p.Commands {
		n += binary.MaxVarintLen32 + len(c)
	}
	return n
}

// proposal is a decoded proposal whose commands are walked in place.
type proposal struct {
	key, body [16]byte
	keyed     bool
	count     int
	commands  []byte
}

// NextProposal reads one proposal from the front of p.
func NextProposal(p []byte) (out proposal, rest []byte, err error) {
	if len(p) == 0 || p[0] > flagKeyed {
		return out, nil, errEntry
	}
	out.keyed, p = p[0] == flagKeyed, p[1:]
	if out.keyed {
		if len(p) < 32 {
			return out, nil, errEntry
		}
		copy(out.key[:], p)
		copy(out.body[:], p[16:])
		p = p[32:]
	}
	n, w := binary.Uvarint(p)
	if w <= 0 || n > MaxCommands {
		return out, nil, errEntry
	}
	out.count, p = int(n), p[w:]
	out.commands = p
	for range out.count {
		if _, p, err = nextCommand(p); err != nil {
			return out, nil, err
		}
	}
	out.commands = out.commands[:len(out.commands)-len(p)]
	return out, p, nil
}

// nextCommand reads one command; the slice aliases p.
func nextCommand(p []byte) (command, rest []byte, err error) {
	n, w := binary.Uvarint(p)
	if w <= 0 || n > uint64(len(p)-w) {
		return nil, nil, errEntry
	}
	return p[w : w+int(n) : w+int(n)], p[w+int(n):], nil
}

// Proposal converts p back to a machine.Proposal. The commands alias the payload.
func (p *proposal) Proposal() machine.Proposal {
	out := machine.Proposal{Key: p.key, Body: p.body, Commands: make([][]byte, p.count)}
	rest := p.commands
	for i := range out.Commands {
		out.Commands[i], rest, _ = nextCommand(rest)
	}
	return out
}
