package province

import (
	"testing"

	"qianma/cluster/problem"
)

func TestTheMemorySettingIsKeptAndSetsTheLimit(t *testing.T) {
	dir := t.TempDir()
	open := func(settings map[string]int) (*Home, error) {
		return OpenHome(dir, Wish{Memory: settings}, func(map[string]string) (map[string]bool, error) { return nil, nil })
	}
	first, err := open(map[string]int{"display": 4096})
	if err != nil {
		t.Fatal(err)
	}
	first.Close()
	for _, bad := range []map[string]int{{"dispaly": 512}, {"display": 4}} {
		if _, err := open(bad); !problem.Is(err, problem.Invalid) {
			t.Fatalf("%v: %v", bad, err)
		}
	}
	h, err := open(map[string]int{"backbone": 1500})
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	for subsystem, want := range map[string]int64{"display": 8704, "backbone": 3000, "vaccine": 2048} {
		p := h.Topology.Select("unicom", subsystem)[0]
		if err := h.Prepare(p); err != nil {
			t.Fatal(err)
		}
		if got := h.MemoryLimit(p, 32<<10) >> 20; got != 16<<10 {
			t.Errorf("%s is limited to %d MiB of a host with 32 GiB", subsystem, got)
		}
		if got := h.MemoryLimit(p, 2<<10) >> 20; got != want {
			t.Errorf("%s is limited to %d MiB, want %d", subsystem, got, want)
		}
	}
}
