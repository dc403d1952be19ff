package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/loadtest"
	"qianma/loadtest/cost"
)

// memoryMiB are the settings at full size. With them both carriers fit into 24 GiB.
var memoryMiB = map[string]int{
	catalog.Nucleic: 512, catalog.Display: 512, catalog.MiddleStore: 768, catalog.CodeServer: 256, catalog.Vaccine: 256, catalog.Backbone: 256,
}

func sizeFlags() []any {
	flags := []any{"--access", "enforce"}
	for subsystem, mib := range memoryMiB {
		flags = append(flags, "--memory", fmt.Sprintf("%s=%d", subsystem, mib))
	}
	return flags
}

const (
	// bulkMax bounds the operations whose duration grows with the size of the province.
	bulkMax = 4 * time.Hour

	// Disk for both carriers, with room for compactions.
	bytesOfLogs        = 4e9 // raft and JetStream, which stop growing
	bytesPerTest       = 900
	bytesPerWavePerson = 2000 // a test, a third of a task and an eighth of a list's row

	stageTests = "loading tests"
)

func (p *proof) keptData() string { return filepath.Join(p.kept, "data") }

// withKeptProvince starts the scale's province, loads the tests that it lacks, runs f, and stops it.
func (r *stepRun) withKeptProvince(ctx context.Context, f func(*checkpoint) error) (err error) {
	k, err := openCheckpoint(r.kept, time.Now())
	if err != nil {
		return err
	}
	return r.whileKeptRuns(ctx, sizeFlags(), func() error {
		parts := (r.residents + r.partPeople - 1) / r.partPeople
		if err := k.resume(stageTests, parts*r.testsEach, r.say, func(n int) error { return r.loadPart(ctx, k, n%parts, parts) }); err != nil {
			return err
		}
		if err := r.awaitEqual(ctx); err != nil {
			return err
		}
		return f(k)
	})
}

// whileKeptRuns starts the kept province, runs f, and stops the province.
func (r *stepRun) whileKeptRuns(ctx context.Context, flags []any, f func() error) (err error) {
	r.inKept = true
	defer func() {
		_, stuck := r.command(context.WithoutCancel(ctx), "down")
		r.inKept, err = false, errors.Join(err, stuck)
	}()
	_, _ = r.command(ctx, "down") // a run that was killed has left it running
	if _, err := r.command(context.WithoutCancel(ctx), append([]any{"up", "--detach", "--wait", commandMax}, flags...)...); err != nil {
		return err
	}
	return f()
}

// loadPart tests one part of the people once. If it is interrupted and repeated, some have an extra test.
func (r *stepRun) loadPart(ctx context.Context, k *checkpoint, part, parts int) error {
	const inFlight = 16
	firstTube, err := k.reserveTubes(2 * r.residents)
	if err != nil {
		return err
	}
	pace := fmt.Sprint("--closed=", inFlight*parts)
	if r.fillRate > 0 {
		pace = fmt.Sprintf("--rate=%.0f", r.fillRate*float64(parts))
	}
	l, err := r.load(ctx, "preload", "--people", r.residents, "--part", part, "--parts", parts, "--tube-base", firstTube,
		pace, "--positive", 0, "--shared", "--patience", readyMax, "--timeout", readyMax/4, "--tries", 100)
	if err != nil {
		return err
	}
	if people := r.residents / parts; l.Acked < int64(people) {
		return fmt.Errorf("only %d of %d tests were acknowledged: see %s", l.Acked, people, l.dir)
	}
	return os.RemoveAll(l.dir)
}

// checkRoom returns an error if the disk cannot hold the province.
func (p *proof) checkRoom() error {
	if p.residents == 0 {
		return nil
	}
	needed := int64(p.residents*p.testsEach) * bytesPerTest
	needed += min(needed, bytesOfLogs)
	if slices.ContainsFunc(p.steps, func(s step) bool { return s.name == "december" }) {
		needed += int64(p.residents) * bytesPerWavePerson
	}
	p.say("the province takes up to %s, and is kept in %s: a later run resumes there", gigabytes(needed), p.kept)
	return checkDisk(p.out, "the province", needed-diskUse(p.kept))
}

func checkDisk(dir, what string, needed int64) error {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(dir, &disk); err != nil {
		return err
	}
	if free := int64(disk.Bavail) * int64(disk.Bsize); free < needed {
		return fmt.Errorf("%s needs another %s, and %s are free: make room, name another disk with OUT, or load fewer PEOPLE", what, gigabytes(needed), gigabytes(free))
	}
	return nil
}

// diskUse adds up the files below a directory. Those that vanish meanwhile are left out.
func diskUse(dir string) (bytes int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}

func gigabytes(bytes int64) string { return fmt.Sprintf("%.2f GB", float64(bytes)/1e9) }

// await calls check until it returns nil, and says twice a minute what is still missing.
func (r *stepRun) await(ctx context.Context, interval, limit time.Duration, check func() error) error {
	start := time.Now()
	for said := start; ; {
		err := check()
		if err == nil {
			return nil
		}
		if time.Since(start) > limit || !clock.Wait(ctx, clock.Real, interval) {
			return fmt.Errorf("after %s: %w", time.Since(start).Round(time.Second), err)
		}
		if time.Since(said) > 30*time.Second {
			r.say("  waiting: %s", oneLine(err))
			said = time.Now()
		}
	}
}

// awaitEqual returns when every process is ready and all replicas hold the same facts.
func (r *stepRun) awaitEqual(ctx context.Context) error {
	return r.await(ctx, time.Second, bulkMax, func() error {
		if err := r.ready(ctx); err != nil {
			return err
		}
		_, err := r.command(ctx, "verify", "--wait", time.Minute)
		return err
	})
}

// settle waits up to settleMax for the province to be idle. After a bulk upload, stores compact for minutes.
func (r *stepRun) settle(ctx context.Context) error {
	if r.trial {
		return r.rest(ctx)
	}
	busy := r.await(ctx, time.Second, r.settleMax, func() error {
		note, err := loadtest.Rest(ctx, loadtest.System{Processes: cost.Supervisor(r.data())}, false)
		if note != "" {
			return errors.New("the province is busy with background work")
		}
		return err
	})
	if busy != nil && ctx.Err() == nil {
		r.note(oneLine(busy))
	}
	return ctx.Err()
}

// process is a row of qianma processes.
type process struct {
	Name, Subsystem, State, HTTP, Dir string
	PID, Restarts                     int
	RSS                               int64
}

func (r *stepRun) processes(ctx context.Context) ([]process, error) {
	var list struct{ Processes []process }
	err := r.decode(ctx, &list, "processes")
	return list.Processes, err
}

func (r *stepRun) lastProcess(ctx context.Context, subsystem string) (process, error) {
	all, err := r.processes(ctx)
	for _, p := range slices.Backward(all) {
		if p.Subsystem == subsystem {
			return p, nil
		}
	}
	return process{}, errors.Join(fmt.Errorf("found no process of %s", subsystem), err)
}
