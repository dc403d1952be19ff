package chaos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"qianma/chaos/drill"
	"qianma/chaos/internal/tour"
	"qianma/chaos/report"
	"qianma/cluster/catalog"
	"qianma/loadtest/baseline"
	"qianma/loadtest/console"
)

// Tour is `qianma tour`.
type Tour struct {
	Rate   float64 `help:"Tests a second. 0: 10,000, or what this machine allows." default:"0"`
	Report string  `help:"Directory for the picture and the reports." default:"./tour-report" type:"path" placeholder:"DIR"`
	Plant  string  `help:"Plant a fault, to see the tour fail: lose-tests or codes-wait." enum:",lose-tests,codes-wait" default:"" placeholder:"FAULT"`
}

// Help returns the text that --help prints beside the flags.
func (*Tour) Help() string {
	return `Starts a temporary province, runs booths and phones against it, and kills a carrier, the testing cluster and the middle stores in turn. Then it reads every test back, and removes the province. It touches no other province.

Exit codes: 0 every promise passed; 1 a promise of speed or availability failed; 2 a promise about data failed; 3 the tour could not start; 4 it was interrupted.`
}

// Validate is called by kong.
func (c *Tour) Validate() error {
	if inRange := c.Rate >= tour.RateMin && c.Rate <= tour.RateMax; c.Rate != 0 && !inRange {
		return fmt.Errorf("--rate is %g: it must be from %d to %d, or 0 for what this machine allows", c.Rate, tour.RateMin, tour.RateMax)
	}
	return nil
}

// Run runs the tour, and prints its promises.
func (c *Tour) Run(ctx context.Context, k *kong.Context) error {
	stdout := k.Stdout
	n := &narrator{screen: console.New(stdout), width: min(console.Width(stdout), 100)}
	res, err := c.play(ctx, n, k.Stderr)
	switch {
	case res != nil:
	case ctx.Err() != nil:
		return verdictError{report.Aborted, "the tour was interrupted"}
	case errors.As(err, new(verdictError)):
		return err
	default:
		return verdictError{report.Refused, "the tour could not start: " + err.Error()}
	}

	fmt.Fprintln(stdout)
	console.PrintObjectives(stdout, append([]console.Objective{{What: "PROMISE", Value: "MEASURED", Limit: "LIMIT"}}, res.Rows()...))
	fmt.Fprintln(stdout)
	for _, note := range res.Notes() {
		n.say(note)
	}
	n.say("Tour: " + res.Headline() + ".")
	if err := res.Save(c.Report); err != nil {
		return err
	}
	fmt.Fprintf(stdout, "picture: %s\n         %s\n", filepath.Join(c.Report, tour.PageFile), filepath.Join(c.Report, tour.PictureFile))
	if res.Verdict == report.Held {
		return nil
	}
	var failed []string
	for _, p := range res.Failed() {
		failed = append(failed, fmt.Sprintf("%q", p.Says))
	}
	return verdictError{res.Verdict, "the tour failed: " + strings.Join(failed, ", ")}
}

// play runs the drill on a province of its own, and has removed that province when it returns.
func (c *Tour) play(ctx context.Context, n *narrator, stderr io.Writer) (*tour.Result, error) {
	if err := os.MkdirAll(c.Report, 0o755); err != nil {
		return nil, err
	}
	for _, name := range []string{tour.PageFile, tour.PictureFile, tour.ResultFile} { // an aborted tour must not leave an earlier verdict
		if err := os.RemoveAll(filepath.Join(c.Report, name)); err != nil {
			return nil, err
		}
	}
	n.say("The tour takes three minutes, on a temporary province. Ctrl-C cleans up.")
	defer context.AfterFunc(ctx, func() { n.say("Interrupted: cleaning up.") })()
	rate, speed, err := c.chooseRate(ctx, n)
	if err != nil {
		return nil, err
	}
	shards := catalog.Of(catalog.Nucleic).DeployedShards
	n.say(fmt.Sprintf("Starting two carriers, with access control, TLS and %d shards.", shards))
	data, down, err := startProvince(ctx, stderr, "--shards", fmt.Sprintf("%s=%d", catalog.Nucleic, shards))
	if err != nil {
		return nil, err
	}
	defer func() {
		n.screen.Show("", "Removing the province.")
		down()
		n.screen.Show()
	}()

	script := tour.Script{Rate: rate, Plant: tour.Plant(c.Plant)}
	ease := make(chan float64, 1)
	d := script.Drill(ease)
	o, err := runOptions(data, 1, filepath.Join(c.Report, tour.DrillDir))
	if err != nil {
		return nil, err
	}
	o.Again, o.Temporary = fmt.Sprintf("qianma tour --rate %g", rate), true
	o.Reading = n.reading
	o.Live = n.progress
	o.Reached = func(stage drill.Stage, step int) {
		if factor, ends := script.EndsPeak(stage, d.Steps[step]); ends {
			ease <- factor
		}
		if ctx.Err() == nil {
			n.narrate(script.Narrate(stage, d.Steps[step]))
		}
	}
	rep, err := d.Run(ctx, o)
	switch {
	case err != nil || ctx.Err() != nil:
		return nil, errors.Join(err, ctx.Err())
	case !rep.Measured():
		return nil, verdictError{rep.Verdict, fmt.Sprintf("the tour was %s: %s", rep.Verdict, strings.Join(rep.Why, "; "))}
	}
	res := script.Judge(rep)
	res.Baseline, res.Shards = speed, shards
	return res, nil
}

// chooseRate measures the machine's speed, unless a rate was given.
func (c *Tour) chooseRate(ctx context.Context, n *narrator) (rate, speed float64, err error) {
	if c.Rate > 0 {
		return c.Rate, 0, nil
	}
	if speed, err = baseline.Measure(ctx, []string{"drill", "baseline"}, 3*time.Second); err != nil {
		return 0, 0, err
	}
	rate = tour.RateFor(speed)
	allows := "enough for 10,000 tests a second."
	if rate < tour.RateGoal {
		allows = fmt.Sprintf("10,000 tests a second need %s, so this tour sends %s.", console.Count(baseline.ForGoal), console.Count(rate))
	}
	n.say(fmt.Sprintf("A bare HTTP server answers %s requests a second here: %s", console.Count(speed), allows))
	return rate, speed, nil
}

// baselineServer is the process that chooseRate measures.
type baselineServer struct{}

// Run serves until the standard input ends.
func (baselineServer) Run() error {
	baseline.Serve()
	return nil
}

// narrator prints the scenes, with a live line for each carrier.
type narrator struct {
	screen *console.Screen
	width  int

	mu   sync.Mutex
	last drill.Progress
}

const (
	indent = "     "
	// logEvery is the interval at which the carriers' lines are printed if the output is not a terminal.
	logEvery = 5 * time.Second
)

func (n *narrator) say(text string) { n.screen.Say(console.Wrap(text, "", n.width)) }

// narrate prints the heading of a scene, or an event if scene is 0. It first prints the carriers' live lines, so that
// they remain above the text.
func (n *narrator) narrate(scene int, text string) {
	if text == "" {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.screen.Live() && n.last.Carriers != nil {
		n.screen.Show()
		n.screen.Say(strings.Join(carrierLines(n.last), "\n"))
	}
	if scene > 0 {
		n.screen.Say(fmt.Sprintf("\n%d/%d  %s", scene, tour.Scenes, console.Wrap(text, indent, n.width)))
	} else {
		n.screen.Say(indent + "→ " + text)
	}
}

func (n *narrator) progress(p drill.Progress) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.last = p
	if n.screen.Live() {
		n.screen.Show(carrierLines(p)...)
	} else if p.Elapsed%logEvery == 0 {
		n.screen.Say(strings.Join(carrierLines(p), "\n"))
	}
}

func (n *narrator) reading(share float64) { n.screen.Show(indent + console.Bar(share)) }

// carrierLines puts the time before the first carrier's line.
func carrierLines(p drill.Progress) (lines []string) {
	margin := console.Clock(p.Elapsed)
	for _, line := range p.Carriers {
		lines = append(lines, fmt.Sprintf("%-*s%s", len(indent), margin, line))
		margin = ""
	}
	return lines
}
