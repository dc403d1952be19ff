package node

import "testing"

func TestVotesWaitForTheRestoreOfTheirSubsystem(t *testing.T) {
	p := newPair(t)
	p.open("unicom")
	n, r := p.nodes["unicom-words-1"], p.put("unicom-words-1", "a")
	backup := map[string]uint64{r.Origin: 2, "unicom/other/0/1": 9}
	if p.level(); n.checkRestored(backup) == nil {
		t.Error("one fact of two passes for the backup")
	}
	p.put("unicom-words-1", "b")
	p.level()
	must(t, n.checkRestored(backup))
}
