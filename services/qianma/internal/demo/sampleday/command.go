package sampleday

import (
	"fmt"
	"time"

	"qianma/internal/domain/moment"
	"qianma/internal/domain/synthetic"
)

// Command is `qianma sample-day`.
type Command struct {
	People   int    `help:"Number of people, at most 10,000,000." default:"20000"`
	Seed     uint64 `help:"The same seed, people and day give the same files." default:"1"`
	Out      string `help:"Directory to write to." required:"" type:"path" placeholder:"DIR"`
	Day      string `help:"The day, as 2022-01-10 (UTC+8); default: yesterday." placeholder:"DATE"`
	Format   string `help:"csv, or xlsx as booths keep their lists." enum:"csv,xlsx" default:"csv"`
	Encoding string `help:"Of csv: utf-8 or gb18030." enum:"utf-8,gb18030" default:"utf-8"`
}

// Run writes the files and says what is in them.
func (c *Command) Run() error {
	day := time.Now().In(moment.Zone).AddDate(0, 0, -1)
	if c.Day != "" {
		var err error
		if day, err = time.ParseInLocation(time.DateOnly, c.Day, moment.Zone); err != nil {
			return fmt.Errorf("--day %s: write it as 2022-01-10", c.Day)
		}
	}
	plan := Plan{People: c.People, Seed: c.Seed, Day: day, GB18030: c.Encoding == "gb18030", Workbooks: c.Format == "xlsx"}
	s, err := Write(c.Out, plan)
	if err != nil {
		return err
	}
	ext := plan.extension()
	fmt.Printf(`%s: %d people in %d households, sampled on %s
  registrations%s  %d rows in %d tubes
  results%s        %d rows: %d tubes positive, %d tubes without a result, %d results without a registration
  doses%s          %d rows
next:  qianma upload registrations %s/registrations%s
note:  nobody in it can exist, so only qianma figures --division %s counts them
`, c.Out, s.People, s.Households, day.Format(time.DateOnly), ext, s.Registrations, s.Tubes,
		ext, s.Results, s.Positive, s.Missing, s.Stray, ext, s.Doses, c.Out, ext, synthetic.Prefecture)
	return nil
}
