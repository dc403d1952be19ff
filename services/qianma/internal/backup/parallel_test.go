package backup

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"qianma/cluster/fact"
	"qianma/services/qianma/internal/province"
)

func TestShardsAreRestoredTogetherAfterExpiryIsPaused(t *testing.T) {
	f, err := openFolder(t.Context(), "testdata/0.3-facts")
	if err != nil {
		t.Fatal(err)
	}
	b, err := openBackup(f, "", province.Layout(t.TempDir()), "testdata/0.3-facts/backup.key")
	if err != nil {
		t.Fatal(err)
	}
	all := func(fact.Origin) bool { return true }
	synctest.Test(t, func(t *testing.T) {
		var running, facts atomic.Int64
		proceed, done := make(chan struct{}), make(chan error)
		go func() {
			done <- walkShards(t.Context(), f, b.Backup, b.id, all, func(_ context.Context, _ fact.Origin, blocks []fact.Block) error {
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
		if synctest.Wait(); running.Load() < 2 {
			t.Errorf("%d shards are loaded after the pause", running.Load())
		}
		close(proceed)
		if err := <-done; err != nil || uint64(facts.Load()) != b.Facts() {
			t.Errorf("%d of %d facts: %v", facts.Load(), b.Facts(), err)
		}
	})
	refused := errors.New("refused")
	err = walkShards(t.Context(), f, b.Backup, b.id, all, func(_ context.Context, o fact.Origin, _ []fact.Block) error {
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
		})
		if err != nil || polls != 200 {
			t.Errorf("after %d polls: %v", polls, err)
		}
		for want, fault := range map[string]error{"lacks 7 facts": nil, "is unreachable": errors.New("connection refused")} {
			err := awaitBacklog(t.Context(), time.Second, func() (backlog, error) { return backlog{facts: 7}, fault })
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
}
