//go:build system

package systemtest

import (
	"maps"
	"strings"
	"testing"
)

// TestReadersComeAndGo adds a display without a vote and two middle stores by the file, has the
// new stores carry everybody, and removes them again. Codes stay the same, and nobody restarts.
func TestReadersComeAndGo(t *testing.T) {
	if testing.Short() {
		t.Skip("applies three files: make readers")
	}
	const shards = "{nucleic: 1, vaccine: 1}"
	f := newFarm(t)
	f.apply(shards, 3, 2)
	h := writeHistory(f.world)
	h.remember(f.world)
	firstHost := f.data + "-0"
	asBefore := func() {
		for n := 1; n < oldPeople; n++ {
			h.awaitSameCode(f.world, n)
		}
	}
	change := func(hosts, stores int) {
		before := f.pids(firstHost)
		f.apply(shards, hosts, stores)
		if after := f.pids(firstHost); !maps.Equal(before, after) {
			t.Errorf("the first host ran %v, and runs %v", before, after)
		}
		asBefore()
	}
	change(4, 4)
	f.must("stop", "unicom-middlestore-1", "unicom-middlestore-2")
	asBefore()
	h.void(f.world, 0)
	var receipt any
	f.post("unicom-display-4", "/v1/restrictions", map[string]any{"document": residentOf(0).whole(), "reason": "close_contact",
		"evidence": "flight 7", "source": "520100"}, &receipt)
	f.approveRestriction("unicom-display-4", h.persons[0])
	eventually(t, "the display without a vote shows the restriction", func() bool {
		var a answer
		f.get("unicom-display-4", "/v1/code?person="+h.persons[0], &a)
		return strings.Contains(a.gist(), "close_contact") && !a.Data.Stale
	})
	f.must("start", "unicom-middlestore-1", "unicom-middlestore-2")
	change(3, 2)
	f.equal()
}
