package drill

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"qianma/chaos/agent"
	"qianma/cluster/exercise"
	"qianma/cluster/problem"
	"qianma/cluster/registry"
	"qianma/internal/admin"
)

// lock prevents concurrent drills: a file lock covers this machine, and a lock in etcd covers other machines. Only the
// file lock is required, so a drill runs even if etcd is, or becomes, unreachable.
type lock struct {
	file  *os.File
	reg   *registry.Registry
	held  *registry.Lock
	Notes []string
}

const lockName = "drill"

// etcdMax bounds the wait for the lock in etcd. It exceeds lockTTL, so that a lock expires whose holder could not
// release it while etcd was unreachable. A drill does not wait for an etcd that does not answer at all.
const (
	lockTTL = 15 * time.Second
	etcdMax = lockTTL + 5*time.Second
)

func takeLock(ctx context.Context, w *admin.World) (*lock, error) {
	path := agent.At(w.Data).Lock()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		who, _ := io.ReadAll(io.LimitReader(f, 64))
		f.Close()
		return nil, problem.New(problem.Conflict, "another drill runs on this province (pid "+strings.TrimSpace(string(who))+")", "wait for it, or: qianma drill abort")
	}
	l := &lock{file: f}
	if err := errors.Join(f.Truncate(0), writeAt(f, strconv.Itoa(os.Getpid())+"\n")); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	if err := l.lockInEtcd(ctx, w); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func writeAt(f *os.File, s string) error {
	_, err := f.WriteAt([]byte(s), 0)
	return err
}

// lockInEtcd takes the lock in the first carrier's etcd. It returns an error only if another drill holds the lock.
func (l *lock) lockInEtcd(ctx context.Context, w *admin.World) error {
	var err error
	if l.reg, err = exercise.OpenRegistry(w.Data, w.Topology, w.Topology.Carriers[0]); err != nil {
		l.note("the lock in etcd was not taken, so only drills on this machine are kept apart: " + err.Error())
		return nil
	}
	bounded, cancel := context.WithTimeout(ctx, etcdMax)
	defer cancel()
	l.held, err = l.reg.Lock(bounded, lockName, lockTTL)
	if problem.From(err) != nil && problem.From(err).Code == problem.Conflict {
		return fmt.Errorf("another drill runs on this province: %w", err)
	}
	if err != nil {
		l.note("the lock in etcd was not taken, because etcd is away: " + err.Error())
	}
	return nil
}

func (l *lock) note(text string) { l.Notes = append(l.Notes, text) }

// Close releases both locks. If etcd is unreachable, the lease there expires by itself.
func (l *lock) Close() error {
	if l.held != nil {
		l.held.Release()
	}
	var err error
	if l.reg != nil {
		err = l.reg.Close()
	}
	return errors.Join(err, l.file.Close())
}
