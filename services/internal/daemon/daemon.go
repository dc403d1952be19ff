// Package daemon is the main function that all daemons share. It reads the configuration that --config names, runs the
// service until a signal or a fatal error, and shuts it down gracefully.
package daemon

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"qianma/cluster/footprint"
	"qianma/cluster/monitor"
	"qianma/cluster/node"
	"qianma/cluster/pace"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/alerts"
	"qianma/internal/domain/divisions"
	"qianma/internal/provincefiles"
	"qianma/services/internal/memory"
)

// Service is a running daemon. Wait returns nil when ctx ends, or an error if the process must stop. Close is safe to
// call in both cases.
type Service interface {
	Wait(ctx context.Context) error
	Close() error
}

// Exit codes of a daemon.
const (
	exitOK    = 0
	exitFault = 1 // it could not start, or had to stop: the log says why
	exitUsage = 2
)

// Main runs a daemon and never returns.
func Main[S Service](name, purpose string, open func(node.Config) (S, error)) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, name, purpose, os.Args[1:], os.Stderr, func(c node.Config) (Service, error) { return open(c) })
	stop()
	os.Exit(code)
}

func run(ctx context.Context, name, purpose string, args []string, out io.Writer, open func(node.Config) (Service, error)) int {
	flags := flag.NewFlagSet(name, flag.ContinueOnError)
	flags.SetOutput(out)
	path := flags.String("config", "", "the process's configuration: a JSON `file`, as qianma up writes it")
	version := flags.Bool("version", false, "print the version and leave")
	flags.Usage = func() {
		fmt.Fprintf(out, "%s: %s\n\nusage: %s --config FILE\n\n", name, purpose, name)
		flags.PrintDefaults()
		fmt.Fprintf(out, "\nIt stops in order on SIGTERM. It leaves with status 1 when it cannot go on\n(its disk failed, its data is damaged) and says why on standard error.\n")
	}
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return exitOK
	case err != nil:
		return exitUsage
	case *version:
		fmt.Fprintln(out, node.Build())
		return exitOK
	case *path == "":
		flags.Usage()
		return exitUsage
	}
	cfg, err := node.Load(*path)
	if err != nil {
		fmt.Fprintf(out, "%s: %v\n", name, err)
		return exitUsage
	}
	if err := serve(ctx, cfg, open); err != nil {
		fmt.Fprintf(out, "%s: %s\n", cfg.Name, exitMessage(err))
		return exitFault
	}
	return exitOK
}

func serve(ctx context.Context, cfg node.Config, open func(node.Config) (Service, error)) error {
	footprint.Settle(footprint.Config{Procs: cfg.Procs, HeapMiB: memory.SoftLimit(cfg.Subsystem, cfg.MemoryMiB)})
	pace.Start(filepath.Join(filepath.Dir(cfg.Topology), "serving"))
	cfg.Alerts = alerts.Rules(cfg.Subsystem)
	cfg.Diagnose = func(now time.Time, t *topology.Topology, look monitor.Look) any { return alerts.Judge(now, t, look) }
	own, err := provincefiles.Read(cfg.Secrets, cfg.Division)
	if err != nil {
		return err
	}
	if own.Divisions != nil {
		divisions.SetOwn(own.Divisions)
	}
	return runUntilStopped(ctx, cfg, open)
}

// stopLimit bounds the graceful shutdown after a fatal error.
const stopLimit = 10 * time.Second

// runUntilStopped opens, runs and closes a service. After a fatal error it returns within stopLimit,
// because a store on a failed disk can block both opening and closing, and only a new process recovers.
func runUntilStopped(ctx context.Context, cfg node.Config, open func(node.Config) (Service, error)) error {
	failed, fail := context.WithCancelCause(context.Background())
	defer fail(nil)
	cfg.Stopping = fail
	stopped := make(chan error, 1)
	go func() {
		s, err := open(cfg)
		if err == nil {
			err = errors.Join(s.Wait(ctx), s.Close())
		}
		stopped <- err
	}()
	select {
	case err := <-stopped:
		return err
	case <-failed.Done():
	}
	select {
	case err := <-stopped:
		return err
	case <-time.After(stopLimit):
		return context.Cause(failed)
	}
}

// exitMessage formats the error that ended a daemon as one line, which `qianma status` shows.
func exitMessage(err error) string {
	words := strings.ReplaceAll(err.Error(), "\n", "; ")
	if p := problem.From(err); p.Code != problem.Internal && p.Fix != "" {
		words += "; what to do: " + p.Fix
	}
	return words
}
