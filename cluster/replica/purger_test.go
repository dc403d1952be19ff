package replica

import (
	"bytes"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

// daysAhead is the machine's clock, put ahead.
type daysAhead struct {
	clock.Clock
	days atomic.Int64
}

func (c *daysAhead) Now() time.Time { return c.Clock.Now().AddDate(0, 0, int(c.days.Load())) }

// filesWith finds what is too short to be compressed.
func filesWith(fs vfs.FS, path, text string) (found []string) {
	if info, err := fs.Stat(path); err == nil && info.IsDir() {
		names, _ := fs.List(path)
		for _, name := range names {
			found = append(found, filesWith(fs, fs.PathJoin(path, name), text)...)
		}
	} else if f, err := fs.Open(path); err == nil {
		defer f.Close()
		if raw, _ := io.ReadAll(f); bytes.Contains(raw, []byte(text)) {
			return []string{path}
		}
	}
	return found
}

// One follower is away during the sweep and the cut, and the other restarts between them.
func TestSweptFactsLeaveTheFilesOfAQuietGroup(t *testing.T) {
	t.Parallel()
	now := &daysAhead{Clock: clock.Real}
	w := three(t, func(c *Config) { c.Clock, c.Machine = now, func(int) machine.Machine { return diary{} } })
	w.leader().put(t, toyCommand(1, "old secret"), toyCommand(9, "young secret"))
	w.equal()
	o, _ := w.leader().Own(0)
	sweep := func(day int64) {
		now.days.Store(day)
		w.leader().put(t, retentiontest.Votes(100+day*retention.Day, retention.Horizons{retention.Tests: 5})...)
		w.sweptTo(o, "y")
		for _, n := range w.up() {
			until(t, "the state to be purged", func() bool { return n.group0().fsm.Purged() == n.group0().fsm.Swept() })
		}
	}
	gone := func() {
		for _, n := range w.up() {
			until(t, "the log to be purged", func() bool { return !n.Status()[0].Purged.IsZero() })
			if left := filesWith(w.disks[n.name], "data", "old secret"); len(left) > 0 || len(filesWith(w.disks[n.name], "data", "young secret")) == 0 {
				t.Fatalf("%s has lost the young fact, or has the old one in %v", n.name, left)
			}
		}
	}
	away := w.follower()
	away.shut()
	healthy := w.follower()
	holds := func(dir, name string) bool {
		names, _ := w.disks[healthy.name].List("data/" + healthy.name + dir)
		return slices.Contains(names, name)
	}
	if err := w.disks[healthy.name].MkdirAll("data/"+healthy.name+"/damaged/log", 0o700); err != nil {
		t.Fatal(err)
	}
	sweep(0)
	if len(filesWith(w.disks[healthy.name], "data/"+healthy.name+"/log", "old secret")) == 0 {
		t.Error("the log was cut before its time")
	}
	healthy.shut()
	if w.start(healthy.name).group0().fsm.Purged() == 0 {
		t.Error("a restart purges the state again")
	}
	now.days.Store(1)
	gone()
	w.start(away.name)
	sweep(2)
	if !holds("", damagedDir) {
		t.Error("damaged data went before its time")
	}
	sweep(3)
	gone()
	until(t, "damaged data to go", func() bool { return !holds("", damagedDir) })
	if !holds("/shard-0", "state-000000") {
		t.Error("a healthy follower was sent a snapshot")
	}
	w.equal()
}
