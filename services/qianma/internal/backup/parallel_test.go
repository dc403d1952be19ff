package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/fact"
)

func TestShardsAreRestoredTogetherAfterExpiryIsPaused(t *testing.T) {
	const shards = 12
	trial := begin(t)
	trial.s.grow(10)
	b := trial.backup()
	b.Origins["unicom/display/0/1"] = b.Origins[origin]
	for shard := range shards {
		b.Origins[fmt.Sprintf("mobile/nucleic/%d/1", shard)] = b.Origins[origin]
	}
	all := func(fact.Origin) bool { return true }
	synctest.Test(t, func(t *testing.T) {
		var running, facts atomic.Int64
		proceed, done := make(chan struct{}), make(chan error)
		go func() {
			done <- walkShards(t.Context(), trial.f, b, trial.id, all, func(_ context.Context, _ fact.Origin, blocks []fact.Block) error {
				running.Add(1)
				defer running.Add(-1)
				<-proceed
				for _, block := range blocks {
					facts.Add(int64(block.Count))
				}
				return nil
			})
		}()
		if synctest.Wait(); running.Load() != 1 {
			t.Errorf("%d shards are loaded before the pause", running.Load())
		}
		proceed <- struct{}{}
		if synctest.Wait(); running.Load() != shards {
			t.Errorf("%d shards are loaded after the pause", running.Load())
		}
		close(proceed)
		if err := <-done; err != nil || uint64(facts.Load()) != b.Facts() {
			t.Errorf("%d of %d facts: %v", facts.Load(), b.Facts(), err)
		}
	})
	refused := errors.New("refused")
	err := walkShards(t.Context(), trial.f, b, trial.id, all, func(_ context.Context, o fact.Origin, _ []fact.Block) error {
		if shardOf(o) != governingShard {
			t.Errorf("%s is loaded although the pause has failed", o)
		}
		return refused
	})
	if !errors.Is(err, refused) {
		t.Errorf("got %v", err)
	}
}

func TestARestoreWaitsWhileAProcessMakesProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		polls := uint64(0)
		err := awaitBacklog(t.Context(), time.Second, func() (backlog, error) {
			polls++
			return backlog{facts: 100 - min(100, polls), preparing: polls >= 100 && polls < 200}, nil
		}, func(string) {})
		if err != nil || polls != 200 {
			t.Errorf("after %d polls: %v", polls, err)
		}
		for want, fault := range map[string]error{"lacks 7 facts": nil, "is unreachable": errors.New("connection refused")} {
			err := awaitBacklog(t.Context(), time.Second, func() (backlog, error) { return backlog{facts: 7}, fault }, func(string) {})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}

// Goal: a restore says what it waits for, and does not wait for hours for a store that dies while it compacts.
func TestARestoreReportsALongWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []string
		ask := func() (backlog, error) {
			switch len(lines) {
			case 0:
				return backlog{facts: 7, preparing: true}, nil
			case 1:
				return backlog{preparing: true}, nil
			}
			return backlog{}, errors.New("connection refused")
		}
		err := awaitBacklog(t.Context(), time.Second, ask, func(state string) { lines = append(lines, state) })
		if len(lines) != 2 || lines[0] != "lacks 7 facts" || !strings.HasPrefix(lines[1], "has all facts") {
			t.Errorf("reported %q", lines)
		}
		if err == nil || !strings.Contains(err.Error(), "is unreachable") {
			t.Errorf("got %v for a store that is down", err)
		}
	})
}
