package replica

import (
	"testing"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/member"
	"qianma/cluster/problem"
)

// Goal: a sealed leader commits neither its own writes nor forwarded ones, and goes on afterwards.
func TestASealedProcessTakesNoWrite(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "ab")
	w.layout = Layout{Peers: []string{"a"}, Nonvoters: []string{"b"}}
	place := w.tune
	w.tune = func(c *Config) { place(c); c.Tuning.Leaderless = time.Second } // for so long a forwarded write is tried
	a, b := w.start("a"), w.start("b")
	write := func(n *node, key uint64) error {
		_, err := n.Propose(ctxFor(t), 0, machine.Proposal{Commands: [][]byte{toyCommand(key, "row")}})
		return err
	}
	until(t, "a write", func() bool { return write(b, 1) == nil })
	before := a.dump(t, true)
	if was, err := (member.Seal{For: time.Hour}).Ask(ctxFor(t), b.cfg.Calls, "a"); was || err != nil {
		t.Fatal(was, err)
	}
	for _, n := range []*node{a, b} {
		if err := write(n, 2); !problem.Is(err, problem.Unavailable) || a.dump(t, true) != before {
			t.Errorf("through %s: %v", n.cfg.Name, err)
		}
	}
	if was, err := (member.Seal{}).Ask(ctxFor(t), b.cfg.Calls, "a"); !was || err != nil {
		t.Fatal(was, err)
	}
	until(t, "a write afterwards", func() bool { return write(b, 3) == nil })
}
