package replica

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

// diary is a subsystem that forgets. A fact is a toyCommand of a time and a person's initial.
type diary struct{}

func (diary) Reset() {}

func (diary) Decide(_ machine.Reader, _ int64, command []byte) machine.Decision {
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

func (diary) Fold(tx machine.Tx, f []byte) error {
	if retention.Is(f) {
		return retention.Fold(tx, f)
	}
	tx.Set(f[:toySubject+1], nil)
	return nil
}

func (diary) Dated(f []byte) (retention.Class, int64) {
	return retention.Tests, int64(binary.BigEndian.Uint64(f))
}

// Waits says that a question goes once it has its answer.
func (diary) Waits(f []byte) bool { return f[toySubject] == '?' }

func (d diary) Keep(r machine.Reader, t *retention.Terms, f []byte) []byte {
	if _, answered := r.Get(toyCommand(9, "!")[:toySubject+1]); answered && d.Waits(f) {
		return nil
	}
	if class, at := d.Dated(f); t.Drops(class, retention.Person{f[toySubject]}, at) {
		return nil
	}
	return f
}

func (diary) Forget(tx machine.Tx, _ *retention.Terms, f, _ []byte) {
	tx.Delete(f[:toySubject+1])
	if f[toySubject] == '#' {
		panic("a fact like no other")
	}
}

func diaries(t *testing.T, carrier string) *world {
	return three(t, func(c *Config) { c.Carrier, c.Machine = carrier, func(int) machine.Machine { return diary{} } })
}

// sweptTo waits for the sweep of the present terms, and wants these people's facts left everywhere.
func (w *world) sweptTo(o fact.Origin, want string) {
	w.t.Helper()
	for _, n := range w.up() {
		var rows, facts []byte
		until(w.t, "the sweep", func() bool {
			swept := n.group0().fsm.Meta().Swept.Round
			v, err := n.View(ctxFor(w.t), 0, true)
			if err != nil {
				return false
			}
			defer v.Close()
			rows = nil
			v.Scan(nil, []byte{1}, func(k, _ []byte) bool { rows = append(rows, k[toySubject]); return true })
			return swept == retention.TermsOf(v).Round()
		})
		for _, b := range n.chain(o) {
			b.Facts(func(_ uint64, f []byte) bool {
				if !retention.Is(f) {
					facts = append(facts, f[toySubject])
				}
				return true
			})
		}
		if string(rows) != want || string(facts) != want {
			w.t.Fatalf("%s has the rows %q and the facts %q, want %q", n.name, rows, facts, want)
		}
	}
}

func (n *node) chain(o fact.Origin) []fact.Block {
	blocks, err := n.Blocks(0, o, 0, 1<<30)
	if err != nil {
		n.w.t.Fatal(err)
	}
	return blocks
}

// The other carrier has the first block alone while the chain is swept three times.
func TestSweepsCompactTheChain(t *testing.T) {
	t.Parallel()
	home, away := diaries(t, "unicom"), diaries(t, "mobile")
	for i, who := range "abcdefgh#" {
		home.leader().put(t, toyCommand(uint64(i+1), strings.Repeat(string(who), sweepBytes/2)))
	}
	o, _ := home.leader().Own(0)
	whole := home.leader().chain(o)
	if err := away.ingest(whole[:1]); err != nil {
		t.Fatal(err)
	}
	home.leader().put(t, retentiontest.Votes(100, retention.Horizons{retention.Tests: 4}, retention.Preserved{Person: retention.Person{'b'}})...)
	home.sweptTo(o, "bdefgh#")
	home.leader().put(t, retentiontest.Votes(101, retention.Horizons{retention.Tests: 6})...)
	home.sweptTo(o, "fgh#")
	isStuck := func(n *node) bool { return !n.Status()[0].SweepStuck.IsZero() }
	if slices.ContainsFunc(home.up(), isStuck) {
		t.Error("a sweep that left nothing is reported as stuck")
	}
	home.leader().put(t, retention.Erasure{Until: 99, Person: retention.Person{'g'}}.Fact(), retention.Erasure{Until: 99, Person: retention.Person{'#'}}.Fact())
	home.sweptTo(o, "fh#") // the rules panic on the last
	if !slices.ContainsFunc(home.up(), isStuck) {
		t.Error("nobody reports that a fact was left")
	}

	crashed := home.follower()
	crashed.crash()
	home.start(crashed.name) // it replays facts and their sweeps in one batch
	home.sweptTo(o, "fh#")
	var ranges [][2]uint64
	err := home.node(crashed.name).group0().fsm.Compacted(o, 0, func(first, last, _ uint64) bool { ranges = append(ranges, [2]uint64{first, last}); return true })
	if err != nil || !slices.Equal(ranges, [][2]uint64{{1, 5}, {7, 7}, {10, 11}}) {
		t.Errorf("compacted: %v, %v", ranges, err)
	}
	if home.leader().group0().carrier.lostFacts(o, whole[0].Mark()) {
		t.Error("a mark inside a compacted block ends the origin")
	}

	if err := away.ingest(slices.Concat(home.leader().chain(o), whole)); err != nil {
		t.Fatal(err)
	}
	away.sweptTo(o, "fh#")
	if away.leader().Marks(0)[o] != home.leader().Marks(0)[o] {
		t.Error("the carriers' marks differ")
	}
}

func TestTheNextSweepTakesWhatWaited(t *testing.T) {
	t.Parallel()
	w := diaries(t, "unicom")
	w.leader().put(t, toyCommand(1, strings.Repeat("?", 2*sweepBytes)))
	w.leader().put(t, retention.Erasure{Until: 99, Person: retention.Person{'g'}}.Fact())
	w.leader().put(t, retentiontest.Votes(100, nil)...)
	o, _ := w.leader().Own(0)
	w.sweptTo(o, "?")
	w.leader().put(t, toyCommand(9, "!"))
	w.leader().put(t, retentiontest.Votes(100+retention.Day, nil)...)
	w.sweptTo(o, "!")
}
