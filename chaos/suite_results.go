package chaos

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"qianma/chaos/report"
	"qianma/loadtest/baseline"
	loads "qianma/loadtest/report"
)

// command returns the command that repeats the suite.
func (c *Suite) command() string {
	command := fmt.Sprintf("qianma drill suite %s --seed %d", c.Name, c.Seed)
	if len(c.Only) > 0 {
		command += " --only " + strings.Join(c.Only, ",")
	}
	return command
}

// beginResults measures the machine, before the suite's first province runs on it.
// A suite on a running province keeps no results for the manual, because that province may be on other machines.
func (c *Suite) beginResults(ctx context.Context) error {
	if c.Data != "" {
		return nil
	}
	speed, err := baseline.Measure(ctx, []string{"drill", "baseline"}, 2*time.Second)
	if err != nil {
		return fmt.Errorf("measuring the baseline server: %w", err)
	}
	c.results = &loads.RunTable{Command: c.command(), Commit: loads.Commit(), Start: time.Now(), Baselines: []float64{speed}, Rows: map[string]map[string]string{}}
	return nil
}

// keepResult saves the results after each drill, so that an interrupted suite can still be published.
func (c *Suite) keepResult(r *report.Report) error {
	if c.results == nil || !r.Measured() {
		return nil
	}
	c.results.Machine, c.results.Rows[r.Name] = r.Machine, r.Cells()
	return c.results.Save(c.Report)
}

// publish writes this run's results into the manual, if that was asked for.
func (c *Suite) publish(stdout io.Writer) error {
	if c.Publish == "" {
		return nil
	}
	pages, err := c.results.Publish(c.Publish)
	if err == nil {
		fmt.Fprintf(stdout, "published %s; changed pages: %v\n", loads.Several(int64(len(c.results.Rows)), "row"), pages)
	}
	return err
}
