package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/catalog"
)

var (
	killedReady  = &goal{name: "a killed nucleic, middle store or display is ready again", wanted: "10 s", target: 10, atMost: true}
	storeRebuilt = &goal{name: "an emptied middle store is ready again", wanted: "5 minutes", target: 300, atMost: true}
)

// restarts kills one process of each large subsystem, and then empties a middle store.
func (r *stepRun) restarts(ctx context.Context) error {
	return r.withKeptProvince(ctx, func(*checkpoint) error {
		var longest time.Duration
		var slowest string
		for _, subsystem := range []string{catalog.Nucleic, catalog.MiddleStore, catalog.Display} {
			took, err := r.timeUntilReady(ctx, "kill", subsystem)
			if err != nil {
				return err
			}
			if took > longest {
				longest, slowest = took, subsystem
			}
		}
		r.record(killedReady, judgeTime(killedReady, longest, " for "+slowest))
		store, err := r.lastProcess(ctx, catalog.MiddleStore)
		if err != nil {
			return err
		}
		if _, err := r.command(ctx, "stop", store.Name); err != nil {
			return err
		}
		if err := os.RemoveAll(filepath.Join(store.Dir, "store")); err != nil {
			return err
		}
		took, err := r.timeUntilReady(ctx, "start", catalog.MiddleStore)
		if err == nil {
			r.record(storeRebuilt, judgeTime(storeRebuilt, took, ""))
		}
		return err
	})
}

// timeUntilReady kills or starts a subsystem's last process, and waits for its successor.
func (r *stepRun) timeUntilReady(ctx context.Context, verb, subsystem string) (time.Duration, error) {
	before, err := r.lastProcess(ctx, subsystem)
	if err != nil {
		return 0, err
	}
	start := time.Now()
	if _, err := r.command(ctx, verb, before.Name); err != nil {
		return 0, err
	}
	err = r.await(ctx, 200*time.Millisecond, commandMax, func() error {
		if now, err := r.lastProcess(ctx, subsystem); err != nil || now.State == "ready" && now.PID != before.PID {
			return err
		}
		return errors.New(before.Name + " is not ready")
	})
	return time.Since(start), err
}
