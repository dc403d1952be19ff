package daemon

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"qianma/cluster/compaction"
	"qianma/cluster/node"
)

// survivor is a logger that goes on after Fatalf, as that of every daemon does.
type survivor struct{}

func (survivor) Infof(string, ...any)  {}
func (survivor) Errorf(string, ...any) {}
func (survivor) Fatalf(string, ...any) {}

// Goal: opening a store on a full disk returns, and the same process opens it once there is room.
// Method: the disk fills at each write of the opening in turn, for a store with and without a log.
// An abandoned opening leaves goroutines, so this test is not in package compaction, which looks for leaks.
func TestOpenReturnsOnAFullDisk(t *testing.T) {
	for _, disableWAL := range []bool{false, true} {
		for room := int64(0); ; room++ {
			var left atomic.Int64
			fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if op.Kind == errorfs.OpFileWrite && left.Add(-1) < 0 {
					return syscall.ENOSPC
				}
				return nil
			}))
			open := func(writes int64) (*pebble.DB, error) {
				left.Store(writes)
				db, _, err := compaction.Open("store", &pebble.Options{FS: fs, DisableWAL: disableWAL, Logger: survivor{}})
				left.Store(1 << 40)
				return db, err
			}
			db, err := open(1 << 40)
			if err != nil {
				t.Fatal(err)
			}
			err = errors.Join(db.Set([]byte("flushed"), nil, pebble.NoSync), db.Flush(), db.Set([]byte("logged"), nil, pebble.NoSync), db.Close())
			if err != nil {
				t.Fatal(err)
			}

			db, refusal := open(room)
			if refusal != nil {
				if !errors.Is(refusal, syscall.ENOSPC) {
					t.Errorf("with room for %d writes: %v", room, refusal)
				}
				if db, err = open(1 << 40); err != nil {
					t.Fatalf("after %v, with room again: %v", refusal, err)
				}
			}
			key := map[bool]string{false: "logged", true: "flushed"}[disableWAL]
			_, closer, err := db.Get([]byte(key))
			if err != nil {
				t.Fatalf("after %v, the key %s: %v", refusal, key, err)
			}
			if err := errors.Join(closer.Close(), db.Close()); err != nil {
				t.Fatal(err)
			}
			if refusal == nil {
				if room == 0 {
					t.Error("the store opened without any room")
				}
				break
			}
		}
	}
}

func TestAProcessThatHangsOnAFailedDiskExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hang := make(chan struct{})
		defer close(hang)
		err := runUntilStopped(t.Context(), node.Config{}, func(cfg node.Config) (Service, error) {
			cfg.Stopping(syscall.ENOSPC)
			<-hang
			return nil, errors.New("the test is over")
		})
		if !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("the process left with %v", err)
		}
	})
}
