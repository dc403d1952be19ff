package apply

import (
	"fmt"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/deploy/sizing"
)

// Sizing holds the flags with which plan sizes a province instead of listing changes.
type Sizing struct {
	Population     *int `help:"Print the hosts, memory, disks and proxies for so many people, and read no file. With another sizing flag alone, the file's population is used." placeholder:"N"`
	TestsPerDay    *int `help:"Size for so many tests a day. Default: half the population." placeholder:"N"`
	TestsPerSecond *int `help:"Size for this peak rate of tests. Default: six times the average." placeholder:"N"`
	CodesPerSecond *int `help:"Size for this peak rate of codes. Default: 30,000 for 38 million people." placeholder:"N"`
	RetentionDays  *int `help:"Size for tests that are kept so long. Default: 30." placeholder:"N"`
}

// asLoad validates the flags. The file is read only if they name no population.
func (s Sizing) asLoad(file string) (l sizing.Load, err error) {
	for _, flag := range []struct {
		name        string
		value, into *int
	}{
		{"population", s.Population, &l.People},
		{"tests-per-day", s.TestsPerDay, &l.TestsPerDay},
		{"tests-per-second", s.TestsPerSecond, &l.TestsPerSecond},
		{"codes-per-second", s.CodesPerSecond, &l.CodesPerSecond},
		{"retention-days", s.RetentionDays, &l.RetentionDays},
	} {
		if flag.value == nil {
			continue
		}
		if *flag.value < 1 || *flag.value > inventory.PopulationMax {
			return l, problem.New(problem.Invalid, fmt.Sprintf("--%s must be from 1 to %d", flag.name, inventory.PopulationMax), "correct the flag, or leave it out")
		}
		*flag.into = *flag.value
	}
	if l.People == 0 {
		f, err := inventory.Load(file)
		if err != nil && !problem.Is(err, problem.NotFound) {
			return l, err
		}
		if err != nil || f.Population == 0 {
			return l, problem.New(problem.Invalid, "sizing needs a population, and "+file+" gives none", "add one to that file, or add a flag such as --population 38000000")
		}
		l.People = f.Population
	}
	if least := l.TestsPerSecondMin(); s.TestsPerSecond != nil && l.TestsPerSecond < least {
		return l, problem.New(problem.Invalid, fmt.Sprintf("a day's tests need a peak of at least %d a second", least), "raise --tests-per-second, or lower --tests-per-day")
	}
	return l, nil
}

func (s Sizing) print(out *term.Output, file string, asJSON bool) error {
	load, err := s.asLoad(file)
	if err != nil {
		return err
	}
	size := sizing.Of(load)
	if asJSON {
		return out.JSON(struct {
			sizing.Size
			Notes []string `json:"notes"`
		}{size, sizing.Basis})
	}
	out.Table([]string{"FIGURE", "CALCULATED"}, size.Rows())
	for _, note := range sizing.Basis {
		out.Println("note: " + note)
	}
	return nil
}
