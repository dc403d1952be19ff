package apply

import (
	"regexp"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
)

func TestPlanSizesAPopulationWithoutAFile(t *testing.T) {
	var said strings.Builder
	plan := Plan{Sizing: Sizing{Population: new(38_000_000), TestsPerSecond: 10_000}}
	if err := plan.Run(t.Context(), term.New(&said, t.Output())); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`Hosts per carrier.* 6\n`, `IOPS per host +9,000`, `note: measured, with 38 million .* restore`, `note: assumed: .*IOPS`} {
		if !regexp.MustCompile(want).MatchString(said.String()) {
			t.Errorf("no %s in\n%s", want, &said)
		}
	}
	for _, bad := range []Sizing{{Population: new(0)}, {Population: new(1 << 30)}, {TestsPerDay: 5}, {Population: new(5), RetentionDays: -1}} {
		if err := (&Plan{Sizing: bad}).Run(t.Context(), term.New(&said, t.Output())); !problem.Is(err, problem.Invalid) {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

func TestAFileThatIsTooSmallForItsPopulationIsNoted(t *testing.T) {
	for more, want := range map[string]map[string]bool{
		"": {"too small": false},
		"population: 38000000\nmemory: {middlestore: 6144}": {
			"hosts with nucleic at mobile, if each has 8 cores: 1 instead of 4": true,
			"memory of nucleic: 320 instead of 1024":                            true,
			"memory of middlestore":                                             false,
			"shards of nucleic":                                                 false,
		},
		"population: 100000000": {"shards of nucleic: 4 instead of 5": true},
	} {
		r, err := applied(t, Command{Folders: true}, t.TempDir(), more)
		for text, noted := range want {
			if err != nil || strings.Contains(strings.Join(r.Notes, "\n"), text) != noted {
				t.Errorf("%q: %q noted: want %v in %q: %v", more, text, noted, r.Notes, err)
			}
		}
	}
	if _, err := applied(t, Command{Folders: true}, t.TempDir(), "population: -1"); !problem.Is(err, problem.Invalid) {
		t.Errorf("a negative population: %v", err)
	}
}
