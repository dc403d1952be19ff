package middlestore_test

import (
	"slices"
	"testing"
)

// Goal: a restarted store's first answer has the results that it has missed, even if their carrier is down.
func TestARestartedStoreAnswersOnlyOnceCaughtUp(t *testing.T) {
	const store = "unicom-middlestore-1"
	p := newProvince(t)
	p.openNodes(everyNode...)
	p.commit("mobile-nucleic-1", registered(9, "T8")) // an origin without facts is known only at its carrier
	p.openStores(store)
	for i, tube := range []string{"T1", "T2"} {
		who := byte(i + 1)
		p.commit("unicom-nucleic-1", registered(who, tube))
		p.until("the store has the swab", func() bool { return p.ask(store, who).Status == "pending" })
		p.closeStore(store)
		for range 10 {
			p.commit("unicom-nucleic-1", slices.Repeat([][]byte{registered(9, "T9")}, 1000)...)
		}
		p.commit("unicom-nucleic-1", negative(tube))
		if tube == "T2" {
			p.level("unicom-nucleic-1", "mobile-nucleic-1")
			p.closeNode("unicom-nucleic-1")
		}

		p.openStores(store)
		var first answer
		p.until("the store answers", func() bool { first = p.ask(store, who); return first.Status != "" })
		if first.Status != "negative" {
			t.Errorf("the first answer about %s is %+v", tube, first)
		}
	}
}
