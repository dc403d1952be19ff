package status

import (
	"errors"
	"os"
	"strings"
	"testing"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/province"
)

// Goal: a province that lacks facts which it has had, or whose restore is not finished, is not
// healthy and says why.
func TestMissingFactsAndUnfinishedRestores(t *testing.T) {
	const origin = "unicom/display/0/1"
	for _, c := range []struct {
		name             string
		noted, restoring bool
		expected         string
		holds            uint64
		want             string
	}{
		{name: "new"},
		{name: "whole", noted: true, expected: `"` + origin + `":5`, holds: 5},
		{name: "emptied", noted: true, want: "has had: facts of display are missing"},
		{name: "seen from elsewhere", expected: `"` + origin + `":5`, holds: 4, want: "has had: facts of display are missing"},
		{name: "cut short", restoring: true, expected: `"` + origin + `":5`, holds: 4, want: "restore is not finished: facts of display"},
		{name: "facts alone", restoring: true, holds: 5, want: "restore is not finished: grants"},
	} {
		l := province.Layout(t.TempDir())
		var err error
		if c.noted {
			err = topology.HeldBeside(l.Topology()).Note(origin)
		}
		if c.restoring {
			err = errors.Join(os.Mkdir(string(l.Seed()), 0o700), l.Inherit(province.Plan{Name: "x"}))
		}
		if err != nil {
			t.Fatal(err)
		}
		r := Report{Processes: []Process{{Subsystem: "display", Ready: true, Marks: Marks{origin: {Seq: c.holds}}, Status: []byte(`{"expected":{` + c.expected + `}}`)}}}
		r.readDirectory(string(l))
		r.evaluate()
		if what, _ := r.Incomplete(); !strings.Contains(what, c.want) || (what == "") != (c.want == "") || r.Healthy != (c.want == "") {
			t.Errorf("%s: healthy: %t, %q", c.name, r.Healthy, what)
		}
	}
}
