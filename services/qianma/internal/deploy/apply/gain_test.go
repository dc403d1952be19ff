package apply

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/catalog/catalogtest"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// TestAProvinceOfHostsGainsASubsystem makes the example's province, and drafts it again
// with a later build while its hosts say this or that.
func TestAProvinceOfHostsGainsASubsystem(t *testing.T) {
	dir := t.TempDir()
	source := Source{File: filepath.Join(dir, "province.yaml"), Data: filepath.Join(dir, "data")}
	if err := os.WriteFile(source.File, []byte(inventory.Example), 0o600); err != nil {
		t.Fatal(err)
	}
	declineBackups(t, source.Data)
	if err := (&Command{Source: source, Folders: true}).Run(t.Context(), term.New(t.Output(), t.Output())); err != nil {
		t.Fatal(err)
	}
	was, err := source.load(t.Context(), options{folders: true})
	if err != nil {
		t.Fatal(err)
	}
	placed, _ := place(was.file, was.before)
	catalogtest.Add(t)
	named := strings.ReplaceAll(inventory.Example, "backbone]", "backbone, "+catalogtest.Name+"]")
	for _, c := range []struct {
		name, file, old string // old: a host whose supervisor is of the former build
		unattended      bool
		gains           int
		refused         bool
	}{
		{name: "every host can run it", file: inventory.Example, gains: 6},
		{name: "the file names it", file: named, gains: 6},
		{name: "one host cannot", file: inventory.Example, old: "m2"},
		{name: "a timer applies", file: inventory.Example, unattended: true},
		{name: "the file names it too soon", file: named, old: "m2", refused: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, err := inventory.Parse("province.yaml", []byte(c.file))
			if err != nil {
				t.Fatal(err)
			}
			hosts := map[string]control.Host{}
			for name := range f.Hosts {
				hosts[name] = control.Host{Subsystems: catalog.Names()}
			}
			hosts[c.old] = control.Host{}
			d := &draft{file: f, before: was.before, old: was.old}
			d.includeDefaults()
			if err := d.postponeNewSubsystems(hosts, c.unattended); c.refused != problem.Is(err, problem.Conflict) {
				t.Fatalf("postponing: %v", err)
			}
			if c.refused {
				return
			}
			now, _ := place(f, d.before)
			added := now.Select("", catalogtest.Name)
			if len(added) != c.gains || (len(d.notes) == 0) != (c.gains > 0) || !strings.Contains(strings.Join(d.notes, ""), c.old) {
				t.Errorf("%d processes are added, want %d; notes %q", len(added), c.gains, d.notes)
			}
			for _, p := range placed.Processes {
				if !slices.Contains(now.Processes, p) {
					t.Errorf("%s has changed", p.Name)
				}
			}
			if p, _ := now.Find(province.ProcessName("mobile", catalogtest.Name, 3)); c.gains > 0 && p.HTTP != "10.188.2.13:7158" {
				t.Errorf("the host that lists what it runs has %+v", p)
			}
		})
	}
}

func TestAnOlderProvinceGainsCodeServersThroughItsFile(t *testing.T) {
	older := []topology.Process{{Subsystem: catalog.Display}}
	for name, c := range map[string]struct {
		runs           []topology.Process
		with           string
		servers, notes int
	}{
		"a new province":              {servers: 6},
		"a province that has them":    {runs: append(older, topology.Process{Subsystem: catalog.CodeServer}), servers: 6},
		"an older province":           {runs: older, notes: 1},
		"an older province that asks": {runs: older, with: "with: [codeserver]\n", servers: 6},
	} {
		f, err := inventory.Parse("province.yaml", []byte(c.with+inventory.Example))
		if err != nil {
			t.Fatal(err)
		}
		d := &draft{file: f, old: &topology.Topology{Processes: c.runs}}
		d.includeDefaults()
		placed, _ := place(f, nil)
		if got := len(placed.Select("", catalog.CodeServer)); got != c.servers || len(d.notes) != c.notes {
			t.Errorf("%s gets %d code servers, want %d; notes %q", name, got, c.servers, d.notes)
		}
	}
}
