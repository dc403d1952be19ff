package replica

import (
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Goal: a read replica's log is never continued by another group's, and goes only when that has its facts.
func TestAReadReplicaOutlivesItsVoters(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "ab")
	w.layout = Layout{Peers: []string{"a"}, Nonvoters: []string{"b"}}
	a, b := w.start("a"), w.start("b")
	for i := range uint64(10) {
		b.put(t, toyCommand(i, "old"))
	}
	w.equal()
	own, _ := a.Own(0)
	blocks, err := a.Blocks(0, own, 0, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	b.doomed = true
	a.shut()
	w.disks["a"] = vfs.NewCrashableMem()
	a = w.start("a")
	a.put(t, toyCommand(20, "new"))
	if err := a.AddMember(ctxFor(t), 0, "b"); err == nil || !strings.Contains(err.Error(), "earlier group") || b.group0().isCoveredBy("a") {
		t.Fatalf("with facts that the new group lacks: %v", err)
	}
	if err := a.Ingest(ctxFor(t), 0, blocks); err != nil {
		t.Fatal(err)
	}
	until(t, "the read replica to end", b.dying.Load)
	b.shut()
	w.start("b").put(t, toyCommand(21, "forwarded"))
	w.equal()
}

// The sample is what release 0.3 leaves in the log store of an orphan.
func TestAStoredOrphanMarkBeginsAnotherLife(t *testing.T) {
	t.Parallel()
	w := newPlaced(t, "a")
	w.layout = Layout{Peers: []string{"a"}}
	a := w.start("a")
	was := a.Replica.life
	if err := a.Replica.disk.Set("orphan", []byte{1}); err != nil {
		t.Fatal(err)
	}
	a.shut()
	if w.start("a").Replica.life == was {
		t.Error("the directory was not set aside")
	}
}
