package state

import (
	"encoding/binary"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/raftlog"
)

// words are rules that hold each command once.
type words struct{}

func (words) Decide(r machine.Reader, _ int64, command []byte) machine.Decision {
	if _, held := r.Get(command); held {
		return machine.Decision{Status: machine.Duplicate}
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

func (words) Fold(tx machine.Tx, fact []byte) error { tx.Set(fact, []byte{1}); return nil }
func (words) Reset()                                {}
func (words) Sought() []byte                        { return []byte("s") }

// driven is a state whose entries a test writes.
type driven struct {
	*FSM
	t       *testing.T
	index   uint64
	stopped error
	close   func()
}

func drive(t *testing.T) *driven {
	t.Helper()
	d := openOn(t, vfs.NewMem())
	d.enter(d.Header(KindGenesis, 1, 1), binary.BigEndian.AppendUint64(nil, 1))
	return d
}

// openOn opens the state that a disk holds. It is closed when the test ends, or before.
func openOn(t *testing.T, disk vfs.FS) *driven {
	t.Helper()
	d := &driven{t: t}
	cache := pebble.NewCache(1 << 20)
	log := slog.New(slog.DiscardHandler)
	f, err := Open(Config{
		Carrier: "unicom", Subsystem: "words", FS: disk, Dir: "state", Failure: raftlog.NewFailure(log, nil), Cache: cache, MemTable: 1 << 20,
		Machine: words{}, Facts: prometheus.NewCounter(prometheus.CounterOpts{Name: "facts"}), Log: log,
		IsLocal: func(uint64) bool { return true }, Changed: func() {}, Doubt: func(uint64) {}, Stop: func(err error) { d.stopped = err },
	})
	if err != nil {
		t.Fatal(err)
	}
	d.FSM = f
	d.close = sync.OnceFunc(func() {
		if err := f.Close(time.Minute); err != nil {
			t.Error(err)
		}
		cache.Unref()
	})
	t.Cleanup(d.close)
	return d
}

// enter applies one entry.
func (d *driven) enter(h Header, payload []byte) any {
	d.t.Helper()
	d.index++
	return d.Apply(&raft.Log{Index: d.index, Term: 1, Type: raft.LogCommand, Data: append(h.Append(nil), payload...)})
}

// propose has every replica judge a command, as format 0 does.
func (d *driven) propose(h Header, command string) any {
	d.t.Helper()
	return d.enter(h, AppendProposal(nil, &machine.Proposal{Commands: [][]byte{[]byte(command)}}))
}

// Goal: a replica that holds other facts than its leader stops, and applies nothing more.
func TestDivergenceStops(t *testing.T) {
	d := drive(t)
	if out, ok := d.propose(d.Header(KindPropose, 2, 2), "a").([]Outcome); !ok || out[0].Receipt.First != 1 {
		t.Fatalf("%+v", out)
	}
	h := d.Header(KindPropose, 3, 3)
	h.Held.Digest[0]++
	if answer := d.propose(h, "b"); answer != ErrStopped || !errors.Is(d.stopped, fact.ErrDivergent) {
		t.Errorf("answer %v, stopped because of %v", answer, d.stopped)
	}
	if _, found, err := d.Peek([]byte("b")); found || err != nil {
		t.Errorf("the fact behind the contradiction was taken: %v, %v", found, err)
	}
}

// Goal: a state keeps its level though a build of the first release has written to it.
// Method: such a build writes its record of a state again, and no other key beside it.
func TestTheLevelOutlivesAnOlderBuild(t *testing.T) {
	d := drive(t)
	want := Level{Format: FormatNewest}
	if d.enter(d.Header(KindLevel, 2, 2), want.Append(nil)); d.Meta().Level != want {
		t.Fatalf("%+v", d.Meta())
	}
	if err := d.gen.db.Set([]byte{spaceMeta}, d.ledger.meta.append(nil)[:1+7*8], pebble.NoSync); err != nil {
		t.Fatal(err)
	}
	led, err := loadLedger(d.gen.db)
	if err != nil || led.Level != want || led.Index != d.ledger.Index {
		t.Errorf("%+v, %v", led.meta, err)
	}
}
