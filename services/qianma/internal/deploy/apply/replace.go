package apply

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"qianma/cluster/exercise"
	"qianma/cluster/problem"
	"qianma/internal/alerts"
	"qianma/internal/domain/textfile"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Replace is `qianma replace`.
type Replace struct {
	Name    string `arg:"" help:"The host whose place is taken, as province.yaml calls it."`
	Address string `arg:"" help:"IP address or name of the machine that takes it."`
	Command
}

// Run writes the new address into the file, and applies it. If apply fails before changing anything, Run restores
// the file.
func (c *Replace) Run(ctx context.Context, out *term.Output) error {
	raw, err := os.ReadFile(c.File)
	if err != nil {
		return problem.Wrap(err, problem.NotFound, "there is no "+c.File, "name the file of the province behind the address")
	}
	text, err := textfile.Decode(raw)
	if err != nil {
		return err
	}
	next, err := inventory.Readdress(text, c.Name, c.Address)
	if err != nil {
		return err
	}
	if _, err := inventory.Parse(c.File, next); err != nil {
		return err
	}
	if err := province.Replace(c.File, next, 0o644); err != nil {
		return err
	}
	c.Yes = true
	err = c.Command.Run(ctx, out)
	if err != nil && !c.begun { // nothing was changed, so restore the file
		return errors.Join(err, province.Replace(c.File, raw, 0o644))
	}
	return err
}

// warnOfSilence prints a warning if the silence for Prometheus's alerts could not be written. The command continues,
// because it may be repairing an outage.
func warnOfSilence(out *term.Output, err error) {
	if err != nil {
		out.Println("warning: Prometheus is not told about this maintenance: " + err.Error())
	}
}

// Drain is `qianma drain`.
type Drain struct {
	Name string `arg:"" help:"The host, as province.yaml calls it."`
	Data string `help:"Directory that the province is run from." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Undo bool   `help:"Start its processes again."`
}

// Run stops a host's processes, front ends before stores, or starts them with --undo. They remain voters, because
// they are expected to return.
func (c *Drain) Run(ctx context.Context, out *term.Output) error {
	f, err := fleet.Open(province.Layout(c.Data))
	if err != nil {
		return err
	}
	if f == nil || f.Host(c.Name) == nil {
		return problem.New(problem.NotFound, "the province has no host "+c.Name, "qianma plan lists its hosts")
	}
	host := f.Hosts[slices.IndexFunc(f.Hosts, func(h province.Host) bool { return h.Name == c.Name })]
	verb := control.Start
	if !c.Undo {
		verb = control.Stop
		p, err := province.Find(c.Data)
		if err != nil {
			return err
		}
		if err := checkQuorum(status.Insist(ctx, p), host.Processes...); err != nil {
			return err
		}
	}
	maintenance := alerts.Maintenance{Data: c.Data, Carrier: host.Carrier, Host: host.Name}
	names := restartOrder(status.Report{}, slices.Clone(host.Processes))
	if c.Undo {
		warnOfSilence(out, maintenance.End())
		defer c.announce(ctx, out, host, time.Time{}) // announce after the start: the host may run its carrier's only etcd
	} else {
		warnOfSilence(out, maintenance.Begin())
		c.announce(ctx, out, host, time.Now().Add(alerts.SilenceLimit))
		slices.Reverse(names)
	}
	for _, name := range names {
		if _, err := f.Host(c.Name).DoEach(ctx, control.Selector{Name: name}, verb); err != nil {
			return err
		}
	}
	if c.Undo {
		out.Println("the processes of " + c.Name + " are starting")
		return nil
	}
	out.Println("nothing runs on " + c.Name + "; bring it back with: qianma drain --undo " + c.Name)
	return nil
}

// announce tells the processes when the drain ends, because /ops cannot read the data directory.
func (c *Drain) announce(ctx context.Context, out *term.Output, host province.Host, end time.Time) {
	if err := exercise.AnnounceDrain(ctx, c.Data, host.Address, end); err != nil {
		out.Println("warning: /ops may not know whether " + host.Name + " is drained; run this command again once etcd answers: " + err.Error())
	}
}
