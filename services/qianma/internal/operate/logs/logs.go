// Package logs is `qianma logs`, which merges the tails of several processes' logs by time. It reads them through the
// supervisors, so it also works for a process that is down.
package logs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/ops"
	"qianma/services/qianma/internal/province"
)

const (
	readMax     = 10 * time.Second
	followEvery = 2 * time.Second
)

// Command is `qianma logs`.
type Command struct {
	ops.Pick
	Lines  uint          `short:"n" help:"Show this many lines, the newest. At most the last MiB of each log is read." default:"50"`
	Since  time.Duration `help:"Only lines newer than this, such as 10m." placeholder:"DURATION"`
	Level  string        `help:"Only lines of this level or above: ${enum}." enum:"debug,info,warn,error" default:"debug"`
	Grep   string        `help:"Only lines that contain this text." placeholder:"TEXT"`
	Follow bool          `short:"f" help:"Keep printing new lines."`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	data, err := ops.DataOf(c.Flags)
	if err != nil {
		return err
	}
	c.All = true // the default; names and other flags narrow it
	names, err := c.Resolve(data)
	if err != nil {
		return err
	}
	hosts, err := fleet.Open(province.Layout(data))
	if err != nil {
		return err
	}
	r := &reader{layout: province.Layout(data), hosts: hosts, names: names, cursors: make([]cursor, len(names))}
	entries, err := r.next(ctx)
	entries = c.filter(entries)
	show(out, entries[uint(len(entries))-min(c.Lines, uint(len(entries))):])
	if !c.Follow {
		return err
	}
	return c.follow(ctx, out, r, err)
}

// follow prints new entries until ctx ends. err is the error of the previous read. A repeated error is printed once.
func (c *Command) follow(ctx context.Context, out *term.Output, r *reader, err error) error {
	var entries []entry
	lastError := ""
	for {
		if err != nil && err.Error() != lastError {
			lastError = err.Error()
			fmt.Fprintln(out.Err, "qianma:", problem.From(err).Message)
		}
		if !clock.Wait(ctx, clock.Real, followEvery) {
			return nil
		}
		entries, err = r.next(ctx)
		show(out, c.filter(entries))
	}
}

func (c *Command) filter(entries []entry) []entry {
	var level slog.Level
	_ = level.UnmarshalText([]byte(c.Level)) // the flag parser has validated the level
	return slices.DeleteFunc(entries, func(e entry) bool {
		tooOld := c.Since > 0 && time.Since(e.at) > c.Since
		return tooOld || e.level < level || !strings.Contains(e.text, c.Grep)
	})
}

func show(out *term.Output, entries []entry) {
	for _, e := range entries {
		out.Printf("%s %-5s %s  %s\n", term.Time(e.at), e.level, e.process, e.text)
	}
}

type reader struct {
	layout  province.Layout
	hosts   *fleet.Fleet // nil on one machine
	names   []string
	cursors []cursor
}

// next returns the entries that are new since the last call, even if some logs cannot be read.
func (r *reader) next(ctx context.Context) ([]entry, error) {
	ctx, cancel := context.WithTimeout(ctx, readMax)
	defer cancel()
	logs, errs := make([][]entry, len(r.names)), make([]error, len(r.names))
	var wg sync.WaitGroup
	for i, name := range r.names {
		wg.Go(func() {
			var tail string
			if tail, errs[i] = r.tail(ctx, name); errs[i] == nil {
				logs[i] = r.cursors[i].advance(name, tail)
			}
		})
	}
	wg.Wait()
	entries := slices.Concat(logs...)
	slices.SortStableFunc(entries, func(a, b entry) int { return a.at.Compare(b.at) })
	var unread []string
	for i, err := range errs {
		if err != nil {
			unread = append(unread, r.names[i])
		}
	}
	if len(unread) > 0 {
		return entries, problem.Wrap(errors.Join(errs...), problem.Unavailable, "the logs of "+province.And(unread)+" could not be read", "qianma status shows which hosts are unreachable")
	}
	return entries, nil
}

func (r *reader) tail(ctx context.Context, name string) (string, error) {
	if r.hosts == nil {
		return control.Tail(filepath.Join(r.layout.Logs(), name+".log")), nil
	}
	host, err := r.hosts.HostOf(name)
	if err != nil {
		return "", err
	}
	return host.Log(ctx, name)
}
