package province

import (
	"encoding/json"
	"os"
	"testing"

	"qianma/cluster/problem"
)

// modeOfStart opens a province as `qianma up` does, and returns the access mode that a process gets.
func modeOfStart(t *testing.T, dir string, w Wish, running ...string) (string, error) {
	t.Helper()
	h, err := OpenHome(dir, w, func(map[string]string) (map[string]bool, error) {
		found := map[string]bool{}
		for _, name := range running {
			found[name] = true
		}
		return found, nil
	})
	if err != nil {
		return "", err
	}
	defer h.Close()
	p := h.Topology.Select("unicom", "display")[0]
	must(t, h.Prepare(p))
	raw, err := os.ReadFile(h.Config(p))
	must(t, err)
	var c config
	must(t, json.Unmarshal(raw, &c))
	return c.Access, nil
}

func TestAProvinceObservesOnlyForTheStartThatAsks(t *testing.T) {
	dir := t.TempDir()
	start := func(w Wish, want string) {
		t.Helper()
		if mode, err := modeOfStart(t, dir, w); mode != want {
			t.Errorf("%+v: access is %q, want %s: %v", w, mode, want, err)
		}
	}
	start(Wish{}, "enforce")
	start(Wish{Observe: true}, "observe")
	if _, err := modeOfStart(t, dir, Wish{}, "unicom-display-1"); !problem.Is(err, problem.Conflict) {
		t.Errorf("a process that observes is adopted: %v", err)
	}
	start(Wish{}, "enforce")

	plan, err := Layout(dir).ReadPlan()
	must(t, err)
	for _, plan.Access = range []string{"", "observe"} { // as release 0.6 stored it
		must(t, replaceJSON(Layout(dir).Plan(), plan))
		start(Wish{}, "enforce")
	}
}

func TestOnlyAProvinceOnLoopbackObserves(t *testing.T) {
	for _, w := range []Wish{{Host: map[string]string{"mobile": "192.0.2.1"}}, {NetNS: map[string]string{"mobile": "m"}}, {Links: Namespaces}} {
		w.Observe = true
		l := Layout(t.TempDir())
		if _, err := loadPlan(l, w); !problem.Is(err, problem.Invalid) {
			t.Errorf("%+v: %v", w, err)
		}
		if _, err := l.ReadPlan(); err == nil {
			t.Errorf("%+v: the refused settings are stored", w)
		}
	}
}
