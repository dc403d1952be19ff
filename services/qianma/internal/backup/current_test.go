package backup

import (
	"path/filepath"
	"testing"

	"qianma/cluster/problem"
	sealing "qianma/cluster/seal"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

func TestARestoreFailsWithoutTheBackupsKeys(t *testing.T) {
	w := begin(t)
	h, _ := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	older := province.Layout(t.TempDir())
	backup := func() *opened {
		w.backupState(h)
		_, err := w.id.install(older)
		check(t, err)
		o, err := openBackup(w.f, "", older, "")
		check(t, err)
		return o
	}
	first := backup()
	check(t, first.seed(older), sealing.Rotate(filepath.Join(h.Secrets(), nameKey)), first.checkKeysPresent(h.Layout))
	if err := backup().checkKeysPresent(older); !problem.Is(err, problem.Conflict) {
		t.Errorf("into a directory from before a rotation: %v", err)
	}
}

func TestABackupThatNoSupervisorAnswersFails(t *testing.T) {
	k := &backupRun{hosts: make([]fleet.Holding, 2)}
	if err := k.checkSupervisorsReached(); !problem.Is(err, problem.Unavailable) {
		t.Error(err)
	}
	k.hosts[1].Answers = true
	check(t, k.checkSupervisorsReached(), new(backupRun).checkSupervisorsReached())
}

func TestABackupNotesWhatBothCarriersHold(t *testing.T) {
	h, _ := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	k := &backupRun{w: &admin.World{Data: string(h.Layout), Topology: h.Topology}, hosts: make([]fleet.Holding, 2)}
	check(t, k.noteHeld(map[string]holders{
		origin:               {admin.Mark{Seq: 3}, []string{"unicom-nucleic-1", "mobile-nucleic-1"}, nil},
		"mobile/nucleic/0/1": {admin.Mark{Seq: 3}, []string{"mobile-nucleic-1", "mobile-nucleic-2"}, nil},
	}))
	if held, err := topology.HeldBeside(h.Layout.Topology()).Facts(); len(held) != 1 || held[origin] != 1 {
		t.Errorf("%v, %v", held, err)
	}
}
