//go:build system && !race

package modeltest

import (
	"flag"
	"os"
	"testing"

	"qianma/chaos/internal/compare"
)

// The script chaos/compare copies this file into the older tree.

var (
	correctionsFile = flag.String("corrections", "", "the file of accepted differences; without it, none is accepted and no floor applies")
	differencesFile = flag.String("differences", os.DevNull, "the file to which every difference is written")
	accept          = flag.Bool("accept", false, "rewrite the file of accepted differences")
)

// floors are how many routes must give a real answer, and not only refusals. Raise them when more routes do.
var floors = map[compare.Suite]int{compare.Requests: 170, compare.Data: 55}

func listedCorrections() compare.Corrections {
	if *correctionsFile == "" {
		return nil
	}
	return must(compare.ParseCorrections(string(must(os.ReadFile(*correctionsFile)))))
}

// conclude fails the test unless the report has exactly the accepted differences.
func conclude(t *testing.T, suite compare.Suite, report *compare.Report) {
	t.Log(report.Summary())
	check(os.WriteFile(*differencesFile, []byte(report.Differences()), 0o644))
	if err := report.CheckFloor(floors[suite]); err != nil && *correctionsFile != "" {
		t.Error(err)
	}
	if *accept && !t.Failed() {
		check(os.WriteFile(*correctionsFile, []byte(report.Accept(listedCorrections()).String()), 0o644))
	}
	if err := report.Check(listedCorrections()); err != nil {
		t.Errorf("%v\n\n%s has every difference. If they are intended, run make compare-%s ACCEPT=1, and write the reasons into corrections.txt.", err, *differencesFile, suite)
	}
}
