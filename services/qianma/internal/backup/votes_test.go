package backup

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
)

// displays tell their votes, or fail.
type displays map[string]error

func (d displays) Call(_ context.Context, process, _ string, _ []byte) ([]byte, error) {
	if process == "emptied" {
		return []byte(`{}`), nil
	}
	return []byte(`{"now":1}`), d[process]
}

func (d displays) backupRun(t *testing.T) *backupRun {
	k, _ := begin(t).backupRun()
	k.calls, k.answered, k.w = d, map[string]bool{}, &admin.World{Topology: &topology.Topology{}}
	for name := range d {
		k.answered[name] = true
		k.w.Topology.Processes = append(k.w.Topology.Processes, topology.Process{Name: name, Subsystem: catalog.Governor})
	}
	return k
}

func TestARestorePausesWhereTheVotesWereUnknown(t *testing.T) {
	busy, old := problem.New(problem.Overloaded, "busy", "wait"), problem.New(problem.Unsupported, "no such method", "upgrade")
	for name, c := range map[string]struct {
		asked  displays
		pauses bool
	}{
		"none tells":         {displays{"a": busy, "b": busy}, true},
		"one has no votes":   {displays{"a": busy, "emptied": nil}, true},
		"none has votes":     {displays{"emptied": nil}, false},
		"one tells":          {displays{"a": busy, "b": nil}, true},
		"an earlier release": {displays{"a": busy, "b": old}, false},
		"no display runs":    {displays{}, false},
	} {
		k, b := c.asked.backupRun(t), &Backup{Taken: dayOf(0)}
		k.readRetention(t.Context(), new(Backup))
		check(t, k.recordRetention(b, new(Backup)))
		if pauses := b.pause(fact.Origin{Subsystem: catalog.Governor}) != 0; pauses != c.pauses {
			t.Errorf("%s: %+v", name, b.Retention)
		}
	}
}

func TestAPolicyPublishedDuringABackupEndsNoPause(t *testing.T) {
	k, b, o := displays{"a": nil}.backupRun(t), &Backup{Taken: dayOf(0)}, fact.Origin{Subsystem: catalog.Governor}
	published := time.Now().UnixMilli()
	k.readRetention(t.Context(), new(Backup))
	check(t, k.recordRetention(b, new(Backup)))
	if !b.pause(o).Pauses(published) {
		t.Errorf("expiry goes on after the restore of %+v", b.Retention)
	}
	var stored Backup
	check(t, json.Unmarshal([]byte(`{"retention":{"now":1,"surveyed":2}}`), &stored))
	if stored.pause(o) != 2 {
		t.Errorf("%+v", stored.Retention)
	}
}

func TestARestorePausesWhereADisplayWasStillFilling(t *testing.T) {
	o := fact.Origin{Carrier: "a", Subsystem: catalog.Governor}
	for _, swept := range []bool{false, true} {
		pieces := []Piece{{Contents: Contents{Compacted: swept}}}
		k, b := displays{"emptied": nil}.backupRun(t), &Backup{Taken: dayOf(0), Origins: map[string]Chain{o.String(): {Pieces: pieces}}}
		k.readRetention(t.Context(), new(Backup))
		check(t, k.recordRetention(b, new(Backup)))
		if pauses := b.pause(o) != 0; pauses != swept {
			t.Errorf("swept: %t, pauses: %t", swept, pauses)
		}
	}
}
