package apply

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// unicom are the lines that give twoHosts so many hosts of nucleic there.
func unicom(hosts int) (lines string) {
	for n := 2; n <= hosts; n++ {
		lines += fmt.Sprintf("  u%d: {carrier: unicom, address: 127.9.9.%d, runs: [nucleic]}\n", n, 10+n)
	}
	return lines
}

// having is the directory of a province that has run; of release 0.2, it has no maps.
func having(t *testing.T, more string, release02 bool) province.Layout {
	t.Helper()
	l := province.Layout(t.TempDir())
	d, err := drafted(t, l, more)
	if err != nil {
		t.Fatal(err)
	}
	if release02 {
		d.site.Topology.Placements = nil
	}
	if err := errors.Join(d.home.Commit(), l.NoteHeld()); err != nil {
		t.Fatal(err)
	}
	return l
}

func drafted(t *testing.T, l province.Layout, more string) (*draft, error) {
	f, err := inventory.Parse("province.yaml", []byte(twoHosts+more))
	if err != nil {
		return nil, err
	}
	return Source{Data: string(l)}.draft(t.Context(), f, options{folders: true})
}

// TestShardsArePlacedWhenTheFileAsks and not before. Apply begins with the holders that they have.
func TestShardsArePlacedWhenTheFileAsks(t *testing.T) {
	const one, two, twelve = "shards: {nucleic: 1}", "shards: {nucleic: 2}", "shards: {nucleic: 12}"
	for _, c := range []struct {
		name, from, to   string
		release02        bool
		shards, holders  int
		placed           bool
		moves, processes int
	}{
		{"new", unicom(3), unicom(3), false, 4, 3, true, 0, 3},
		{"new, with as many hosts as replicas", unicom(12), unicom(12), false, 4, 3, true, 0, 12},
		{"new, with more hosts", unicom(13), unicom(13), false, 5, 3, true, 0, 13},
		{"a fourth host", unicom(3), unicom(4), false, 4, 3, true, 3, 4},
		{"twelve shards, which the file no longer names", unicom(3) + twelve, unicom(4), false, 12, 3, true, 9, 4},
		{"the fourth leaves", unicom(4) + twelve, unicom(3), false, 12, 3, true, 9, 4},
		{"0.2", unicom(3) + one, unicom(3), true, 1, 3, false, 0, 3},
		{"0.2 with five votes", unicom(5) + two, unicom(5) + two, true, 2, 5, false, 0, 5},
		{"0.2 with fewer votes", unicom(5) + two, unicom(5) + "replicas: 3", true, 2, 5, true, 2, 5},
		{"0.2 with a fourth host", unicom(3) + two, unicom(4) + two, true, 2, 3, true, 1, 4},
	} {
		d, err := drafted(t, having(t, c.from, c.release02), c.to)
		if err != nil {
			t.Fatal(err)
		}
		moves := slices.DeleteFunc(d.changes, func(ch change) bool { return !strings.HasPrefix(ch.What, "shard ") })
		now := d.site.Topology
		m, placed := now.Placement("unicom", "nucleic")
		if placed != c.placed || m.Version > 1 || len(moves) != c.moves || now.ShardsOf("nucleic") != c.shards ||
			len(now.Holders("unicom", "nucleic", 0)) != c.holders || len(now.Select("unicom", "nucleic")) != c.processes {
			t.Errorf("%s: %v, %v", c.name, m, moves)
		}
	}
}

func TestOnlyAFirstPlanSaysHowManyHostsTheShardsFill(t *testing.T) {
	const want = "shards (4) can fill 12 hosts"
	for l, isNew := range map[province.Layout]bool{province.Layout(t.TempDir()): true, having(t, unicom(3), false): false} {
		d, err := drafted(t, l, unicom(3))
		if err != nil {
			t.Fatal(err)
		}
		if notes := strings.Join(d.notes, "\n"); strings.Contains(notes, want) != isNew {
			t.Errorf("new: %v, notes: %s", isNew, notes)
		}
	}
}

func TestAHolderIsNotRenamed(t *testing.T) {
	if _, err := drafted(t, having(t, unicom(3), false), strings.Replace(unicom(3), "u3", "u9", 1)); !problem.Is(err, problem.Conflict) {
		t.Error(err)
	}
}

func TestARestoredProvinceHasTheShardsOfItsBackup(t *testing.T) {
	l := province.Layout(t.TempDir())
	err := errors.Join(os.MkdirAll(string(l.Seed()), 0o700), l.Inherit(province.Plan{Name: "trial", Shards: map[string]int{"vaccine": 4}}))
	d, failed := drafted(t, l, "")
	if errors.Join(err, failed) != nil {
		t.Fatal(err, failed)
	}
	if now := d.site.Topology; now.ShardsOf("nucleic") != 1 || now.ShardsOf("vaccine") != 4 {
		t.Error(now.Shards)
	}
}

func TestAFirstMapWaitsForTheUpgrade(t *testing.T) {
	for i, r := range []status.Report{{Processes: []status.Process{{Version: "0.6+c0ffee1"}}}, {Processes: []status.Process{{Version: "0.5+c0ffee1"}}}, {Upgrading: true}} {
		for _, next := range []topology.Topology{{Placements: []topology.Placement{{}}}, {Processes: []topology.Process{{Nonvoter: true}}}} {
			d := draft{old: &topology.Topology{}, site: province.Site{Topology: &next}, initialStatus: func() *status.Report { return &r }}
			if err := d.refuseOlderBuilds(); (err != nil) != (i > 0) {
				t.Errorf("%+v: %v", r, err)
			}
		}
	}
}

// Goal: --lost skips the moves only where no machine is left that may have a shard.
func TestStoppedHoldersAreNotLost(t *testing.T) {
	for state, want := range map[control.State]bool{control.Stopped: false, control.Unreached: true} {
		r := &status.Report{Supervisor: &status.Supervisor{}, Processes: []status.Process{{State: string(state)}}}
		d := draft{old: &topology.Topology{}, home: &province.Home{Layout: province.Layout(t.TempDir())}, initialStatus: func() *status.Report { return r }}
		if d.hasNoData(rebalance{}, options{lost: true}) != want {
			t.Errorf("a holder that is %s counts as lost: %t", state, !want)
		}
	}
}

// TestRiskGoesByShard has two shards on a to f, and three displays with a vote beside two without.
func TestRiskGoesByShard(t *testing.T) {
	var r status.Report
	for name := range strings.SplitSeq("abcdef", "") {
		r.Processes = append(r.Processes, status.Process{Name: name, Subsystem: "nucleic", Ready: true, Placement: [][]string{{"a", "b", "c"}, {"d", "e", "f"}}})
	}
	for name := range strings.SplitSeq("vwxyz", "") {
		r.Processes = append(r.Processes, status.Process{Name: name, Subsystem: "display", Ready: true, Nonvoter: name >= "y"})
	}
	for taken, refuse := range map[string]bool{"ad": false, "de": true, "xyz": false, "vw": true} {
		if err := checkQuorum(r, strings.Split(taken, "")...); problem.Is(err, Risk) != refuse {
			t.Errorf("without %s: %v", taken, err)
		}
	}
}
