package apply

import (
	"fmt"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/deploy/sizing"
)

// Sizing holds the flags with which plan sizes a province instead of reading a file.
type Sizing struct {
	Population     *int `help:"Print the hosts, memory, disks and proxies for so many people, and read no file." placeholder:"N"`
	TestsPerDay    int  `help:"With --population: tests a day. Default: half the population." placeholder:"N"`
	TestsPerSecond int  `help:"With --population: the peak rate of tests. Default: six times the average." placeholder:"N"`
	CodesPerSecond int  `help:"With --population: the peak rate of codes. Default: 30,000 for 38 million people." placeholder:"N"`
	RetentionDays  int  `help:"With --population: how long tests are kept. Default: 30." placeholder:"N"`
}

func (s Sizing) print(out *term.Output, asJSON bool) error {
	if s.Population == nil || *s.Population < 1 || *s.Population > inventory.PopulationMax {
		return problem.New(problem.Invalid, fmt.Sprintf("sizing needs a population from 1 to %d", inventory.PopulationMax), "add it, such as --population 38000000")
	}
	for _, n := range []int{s.TestsPerDay, s.TestsPerSecond, s.CodesPerSecond, s.RetentionDays} {
		if n < 0 || n > inventory.PopulationMax {
			return problem.New(problem.Invalid, fmt.Sprintf("%d is no possible rate or period", n), "correct the flag, or leave it out")
		}
	}
	size := sizing.Of(sizing.Load{People: *s.Population, TestsPerDay: s.TestsPerDay, TestsPerSecond: s.TestsPerSecond, CodesPerSecond: s.CodesPerSecond, RetentionDays: s.RetentionDays})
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
