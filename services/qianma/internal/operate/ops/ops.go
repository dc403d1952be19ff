// Package ops has the commands that act on a running province: down, processes, kill, stop, start, restart, pause,
// resume, hold and release. The supervisor does the work, and responds once the operating system shows the result.
package ops

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// callTimeout is slightly longer than the supervisor's own timeout for a call.
const callTimeout = 65 * time.Second

// Pick has the arguments and flags that select processes.
type Pick struct {
	province.Flags
	Names     []string `arg:"" optional:"" name:"process" help:"Names, such as unicom-nucleic-1."`
	Carrier   string   `help:"All processes of this carrier." placeholder:"NAME"`
	Subsystem string   `help:"All processes of this subsystem." placeholder:"NAME"`
	All       bool     `help:"All processes."`
}

// selectors converts the flags to selectors. An empty selection is an error, so that no command affects all
// processes by accident.
func (p Pick) selectors() ([]control.Selector, error) {
	if len(p.Names) == 0 && p.Carrier == "" && p.Subsystem == "" && !p.All {
		return nil, problem.New(problem.Invalid, "no process was named", "name processes, or use --carrier, --subsystem or --all")
	}
	if len(p.Names) == 0 {
		return []control.Selector{{Carrier: p.Carrier, Subsystem: p.Subsystem}}, nil
	}
	var out []control.Selector
	for _, name := range p.Names {
		out = append(out, control.Selector{Name: name, Carrier: p.Carrier, Subsystem: p.Subsystem})
	}
	return out, nil
}

// Resolve returns the names of the picked processes.
func (p Pick) Resolve(data string) (names []string, err error) {
	selectors, err := p.selectors()
	if err != nil {
		return nil, err
	}
	t, err := topology.Load(province.Layout(data).Topology())
	if err != nil {
		return nil, err
	}
	for _, s := range selectors {
		before := len(names)
		for _, process := range t.Processes {
			if s.Match(process.Name, process.Carrier, process.Subsystem) {
				names = append(names, process.Name)
			}
		}
		if len(names) == before {
			return nil, problem.New(problem.NotFound, "no process matches "+s.String(), "qianma processes lists names, carriers and subsystems")
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// client returns the supervisor of the selected province.
func client(f province.Flags) (fleet.Supervisor, error) {
	data, err := DataOf(f)
	if err != nil {
		return nil, err
	}
	return fleet.Find(data)
}

// DataOf returns the data directory of the province that the flags select.
func DataOf(f province.Flags) (string, error) {
	data := f.Data
	if f.Endpoints != "" {
		p, err := f.Find(context.Background())
		if err != nil {
			return "", err
		}
		data = p.Data
	}
	if data == "" || len(f.Endpoint) > 0 {
		return "", problem.New(problem.Invalid, "this command needs the province's supervisor, and endpoints do not name it", "run the command where the province's data directory is, with --data DIR")
	}
	if _, err := os.Stat(province.Layout(data).Topology()); errors.Is(err, os.ErrNotExist) {
		return "", problem.New(problem.NotFound, "there is no province in "+data, "name its directory with --data DIR, or make one with: qianma up --data "+data)
	}
	return data, nil
}

// applyVerb applies a verb to the selected processes, and prints their new states.
func applyVerb(ctx context.Context, out *term.Output, pick Pick, v control.Verb) error {
	c, err := client(pick.Flags)
	if err != nil {
		return err
	}
	sels, err := pick.selectors()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var errs []error
	for _, sel := range sels {
		ps, err := c.DoEach(ctx, sel, v)
		errs = append(errs, err)
		for _, p := range ps {
			out.Printf("%s  %s\n", p.Name, Words(out, p))
		}
	}
	return errors.Join(errs...)
}

// Words formats a process's state, with the reason if it is not running.
func Words(out *term.Output, p control.Process) string {
	tone := map[control.State]term.Tone{
		control.Ready: term.Good, control.Starting: term.Warn, control.Unready: term.Warn, control.Stopping: term.Warn,
		control.Paused: term.Bad, control.Backoff: term.Bad, control.Held: term.Bad,
	}[p.State]
	s := out.Paint(tone, string(p.State))
	if p.PID != 0 {
		return s
	}
	if p.Reason != "" {
		s += " (" + p.Reason + ")"
	}
	return s
}

// These commands return once the process is in the requested state.
type (
	// Kill ends processes as a crash would.
	Kill struct {
		Pick
		Hold bool `help:"Also keep them from being started again, until 'qianma release'."`
	}
	// Stop stops processes gracefully. They stay down.
	Stop struct{ Pick }
	// Start starts processes immediately.
	Start struct{ Pick }
	// Restart stops and starts.
	Restart struct{ Pick }
	// Pause freezes processes with SIGSTOP.
	Pause struct{ Pick }
	// Resume continues paused processes.
	Resume struct{ Pick }
)

func (c *Kill) Run(ctx context.Context, out *term.Output) error {
	if c.Hold {
		if err := (&Hold{Pick: c.Pick}).Run(ctx, out); err != nil {
			return err
		}
	}
	return applyVerb(ctx, out, c.Pick, control.Kill)
}

func (c *Stop) Run(ctx context.Context, out *term.Output) error {
	defer warnOfLostQuorums(ctx, out, c.Flags)
	return applyVerb(ctx, out, c.Pick, control.Stop)
}

func (c *Start) Run(ctx context.Context, out *term.Output) error {
	return applyVerb(ctx, out, c.Pick, control.Start)
}

func (c *Restart) Run(ctx context.Context, out *term.Output) error {
	return applyVerb(ctx, out, c.Pick, control.Restart)
}

func (c *Pause) Run(ctx context.Context, out *term.Output) error {
	return applyVerb(ctx, out, c.Pick, control.Pause)
}

func (c *Resume) Run(ctx context.Context, out *term.Output) error {
	return applyVerb(ctx, out, c.Pick, control.Resume)
}

// Hold suspends automatic restarts.
type Hold struct {
	Pick
	For time.Duration `help:"End the hold by itself after this time." placeholder:"DURATION"`
}

func (c *Hold) Run(ctx context.Context, out *term.Output) error {
	return updateHolds(ctx, out, c.Pick, func(ctx context.Context, cl fleet.Supervisor, sel control.Selector) ([]control.Hold, error) {
		return cl.Hold(ctx, sel, c.For)
	})
}

// Release ends holds.
type Release struct{ Pick }

func (c *Release) Run(ctx context.Context, out *term.Output) error {
	return updateHolds(ctx, out, c.Pick, func(ctx context.Context, cl fleet.Supervisor, sel control.Selector) ([]control.Hold, error) {
		return cl.Release(ctx, sel)
	})
}

// updateHolds calls do for each selector, and prints the remaining holds.
func updateHolds(ctx context.Context, out *term.Output, pick Pick,
	do func(context.Context, fleet.Supervisor, control.Selector) ([]control.Hold, error)) error {
	c, err := client(pick.Flags)
	if err != nil {
		return err
	}
	sels, err := pick.selectors()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var left []control.Hold
	for _, sel := range sels {
		if left, err = do(ctx, c, sel); err != nil {
			return err
		}
	}
	out.Println(HoldWords(left))
	return nil
}

// HoldWords describes the holds on automatic restarts.
func HoldWords(holds []control.Hold) string {
	if len(holds) == 0 {
		return "no restarts are held off"
	}
	s := "restarts held off:"
	for _, h := range holds {
		s += " " + h.String()
		if !h.Until.IsZero() {
			s += fmt.Sprintf(" (until %s)", term.Time(h.Until))
		}
	}
	return s
}

// Processes lists the supervised processes.
type Processes struct {
	province.Flags
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

func (c *Processes) Run(ctx context.Context, out *term.Output) error {
	cl, err := client(c.Flags)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	r, err := cl.Processes(ctx, control.Selector{})
	if err != nil {
		return err
	}
	if c.Output == "json" {
		enc := json.NewEncoder(out.Out)
		enc.SetIndent("", "  ")
		return enc.Encode(r)
	}
	var rows [][]string
	for _, p := range r.Processes {
		rows = append(rows, []string{p.Name, Words(out, p), Count(p.PID), Count(p.Restarts), Ago(p.Since), Mebibytes(p.RSS), Cores(p)})
	}
	out.Table([]string{"PROCESS", "STATE", ">PID", ">RESTARTS", ">FOR", ">MIB", ">CORES"}, rows)
	out.Println()
	out.Println(HoldWords(r.Holds))
	return nil
}

// Count formats a number for a table, with a dash for zero.
func Count[T ~int | ~int64 | ~uint64](n T) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprint(n)
}

// Ago formats the time since t in at most two units, such as 3h05m.
func Ago(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	d := max(0, time.Since(t))
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%ds", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm%02ds", int(d.Minutes()), int(d.Seconds())%60)
	case d < 48*time.Hour:
		return fmt.Sprintf("%dh%02dm", int(d.Hours()), int(d.Minutes())%60)
	}
	return fmt.Sprintf("%dd%02dh", int(d.Hours())/24, int(d.Hours())%24)
}

// Mebibytes formats a byte count as rounded MiB, with a dash for zero.
func Mebibytes(n int64) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprint((n + 1<<19) >> 20)
}

// Cores formats a process's CPU usage, in cores.
func Cores(p control.Process) string {
	if p.PID == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", p.CPU)
}
