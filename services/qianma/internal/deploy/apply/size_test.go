package apply

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
)

// planned runs plan with a command line.
func planned(t *testing.T, args ...string) (string, error) {
	var plan Plan
	parser, err := kong.New(&plan)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse(args); err != nil {
		t.Fatal(err)
	}
	var said strings.Builder
	err = plan.Run(t.Context(), term.New(&said, t.Output()))
	return said.String(), err
}

func TestPlanSizesAPopulationWithoutAFile(t *testing.T) {
	said, err := planned(t, "--population=38000000", "--tests-per-second=10000")
	for _, want := range []string{`Hosts per carrier.* 6\n`, `IOPS per host +10,000`, `note: measured, with 38 million .* restore`, `note: measured, .* disk operations`} {
		if !regexp.MustCompile(want).MatchString(said) {
			t.Errorf("no %s in\n%s%v", want, said, err)
		}
	}
}

func TestPlanRefusesAnImpossibleLoad(t *testing.T) {
	for args, want := range map[string]string{
		"--population=0":                                            "--population",
		"--population=1000000000":                                   "--population",
		"--tests-per-day=5":                                         "needs a population",
		"--population=5 --retention-days=-1":                        "--retention-days",
		"--population=5 --retention-days=0":                         "--retention-days",
		"--population=5 --tests-per-day=0":                          "--tests-per-day",
		"--population=5 --tests-per-second=0":                       "--tests-per-second",
		"--population=5 --codes-per-second=0":                       "--codes-per-second",
		"--population=38000000 --tests-per-second=219":              "at least 220",
		"--population=5 --tests-per-day=86401 --tests-per-second=1": "at least 2",
	} {
		_, err := planned(t, strings.Fields(args)...)
		if !problem.Is(err, problem.Invalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", args, err, want)
		}
	}
	if _, err := planned(t, "--population=38000000", "--tests-per-second=220"); err != nil {
		t.Errorf("the day's average: %v", err)
	}
}

func TestPlanTakesThePopulationFromTheFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "province.yaml")
	example := regexp.MustCompile(`(?m)^population:.*$`).ReplaceAllString(inventory.Example, "")
	write := func(more string) {
		if err := os.WriteFile(file, []byte(example+more), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("\npopulation: 38000000\n")
	want, _ := planned(t, "--population=38000000", "--tests-per-second=10000")
	if got, err := planned(t, "--tests-per-second=10000", file); got != want || err != nil {
		t.Errorf("%v\n%s", err, got)
	}
	if got, err := planned(t, "--population=6000000", file); !strings.Contains(got, "6,000,000") {
		t.Errorf("the flag does not override the file: %v\n%s", err, got)
	}
	write("")
	if _, err := planned(t, "--tests-per-second=10000", file); !problem.Is(err, problem.Invalid) {
		t.Errorf("a file without a population: %v", err)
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
		"population: 100000000": {"shards of nucleic: 4 instead of 6": true},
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
