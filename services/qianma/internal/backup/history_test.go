package backup

import (
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Goal: as many other facts at the same addresses pass neither for backed up nor for restored.
func TestOtherFactsOfTheSameNumber(t *testing.T) {
	w := begin(t)
	w.s.grow(5)
	w.backup()
	other := &store{}
	other.grow(5)
	k, last := w.backupRun()
	if _, err := k.copyChain(t.Context(), origin, last.Origins[origin], other.holders()); !problem.Is(err, problem.Conflict) {
		t.Errorf("backup: %v", err)
	}
	check(t, checkSameHistory(t.Context(), w.s, "a", w.s.blocks[3]))
	if err := checkSameHistory(t.Context(), other, "a", w.s.blocks[3]); !problem.Is(err, problem.Conflict) {
		t.Errorf("restore: %v", err)
	}
}

func TestAListIsNoVerification(t *testing.T) {
	c := Command{Folder: t.TempDir(), List: true, Verify: true}
	if err := c.Run(t.Context(), term.New(t.Output(), t.Output())); !problem.Is(err, problem.Invalid) {
		t.Error(err)
	}
}

// Goal: a restore fails whose revocations no process has.
func TestRecordsThatNobodyTakes(t *testing.T) {
	h, _ := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	o, err := openBackup(folder{directory("testdata/0.3")}, "", h.Layout, "testdata/0.3/backup.key")
	check(t, err)
	w, err := admin.Open(string(h.Layout))
	check(t, err)
	defer w.Close()
	w.Topology.Processes = nil
	if err := o.finish(t.Context(), term.New(t.Output(), t.Output()), w); !problem.Is(err, problem.Conflict) {
		t.Error(err)
	}
}

func TestARestoreToNoCarrier(t *testing.T) {
	c := Restore{Data: t.TempDir(), Folder: "testdata/0.3", Key: "testdata/0.3/backup.key", Carrier: "mobil"}
	if err := c.Run(t.Context(), term.New(t.Output(), t.Output())); !problem.Is(err, problem.Invalid) {
		t.Error(err)
	}
}

// Goal: before the facts are back, a backup is taken only where it has them from the one before, and says so.
func TestABackupDuringARestore(t *testing.T) {
	l := province.Layout(t.TempDir())
	o, err := openBackup(folder{directory("testdata/0.2")}, "", l, "testdata/0.2/backup.key")
	check(t, err)
	check(t, o.seed(l))
	k := &backupRun{w: &admin.World{Data: string(l)}}
	if err := k.compareRestore(&Backup{}, nil); !problem.Is(err, problem.Conflict) {
		t.Errorf("into a new folder: %v", err)
	}
	if err := k.compareRestore(o.Backup, nil); err != nil || len(k.notes) != 1 || !strings.Contains(k.notes[0], " 3 facts") {
		t.Errorf("into the same folder: %q, %v", k.notes, err)
	}
}
