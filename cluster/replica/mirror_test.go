package replica

import (
	"errors"
	"log/slog"
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/checksum"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

// A mirror that took facts before they expired sweeps by itself, and ends with a replica's sums.
func TestAMirrorKeepsWhatAReplicaKeeps(t *testing.T) {
	t.Parallel()
	home, disk := diaries(t, "unicom"), vfs.NewCrashableMem()
	for i, who := range "abcd" {
		home.leader().put(t, toyCommand(uint64(i+1), string(who)))
	}
	o, _ := home.leader().Own(0)
	open := func(fs vfs.FS) *Mirror {
		m, err := OpenMirror(Config{Subsystem: o.Subsystem, Dir: "mirror", FS: fs, Machine: func(int) machine.Machine { return diary{} }, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := m.Close(); err != nil {
				t.Error(err)
			}
		})
		return m
	}
	follow := func(m *Mirror) {
		blocks, err := home.leader().Blocks(0, o, m.Marks()[o].Seq, 1<<20)
		if err = errors.Join(err, m.Fold(t.Context(), blocks)); err != nil {
			t.Fatal(err)
		}
	}
	sums := func(pin func(int) (checksum.Snapshot, error)) checksum.Sums {
		snap, err := pin(0)
		if err != nil {
			t.Fatal(err)
		}
		all, err := snap.Sum(t.Context())
		if err = errors.Join(err, snap.Close()); err != nil {
			t.Fatal(err)
		}
		return all
	}
	m := open(disk)
	hasFirstFact := func() bool {
		v, err := m.View(0)
		if err != nil {
			t.Fatal(err)
		}
		defer v.Close()
		_, found := v.Get(toyCommand(1, "a"))
		return found
	}
	before := hasFirstFact()
	follow(m)
	if before || !hasFirstFact() {
		t.Error("views do not follow a fold")
	}
	home.leader().put(t, append(retentiontest.Votes(100, retention.Horizons{retention.Tests: 2}), retention.Erasure{Until: 99, Person: retention.Person{'c'}}.Fact())...)
	home.sweptTo(o, "bd")
	follow(m)
	until(t, "the mirror has swept and purged", func() bool { return !hasFirstFact() && m.shards[0].fsm.Purged() > 0 })

	restarted := open(disk.CrashClone(vfs.CrashCloneCfg{}))
	if got, want := sums(restarted.Pin), sums(home.leader().Pin); !reflect.DeepEqual(got, want) {
		t.Errorf("after a crash the mirror has %+v, and the replica %+v", got, want)
	}

	broken := disk.CrashClone(vfs.CrashCloneCfg{})
	file, err := broken.Create("mirror/shard-0/CURRENT", vfs.WriteCategoryUnspecified)
	if err != nil || file.Close() != nil {
		t.Fatal(err)
	}
	if marks := open(broken).Marks(); len(marks) != 0 {
		t.Errorf("a damaged mirror claims to hold %v", marks)
	}
}
