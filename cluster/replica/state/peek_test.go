package state

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/machine"
)

// Goal: the Bloom filter hides no row from Peek, whether the row was written in this run or
// an earlier one, and it spares the store the question about a row that nobody wrote.
// Method: a row that is put into the store behind the filter's back shows who was asked.
func TestPeekAsksTheFilterFirst(t *testing.T) {
	d, long := reopenedWith(t, "s-earlier"), strings.Repeat("s", 100)
	for i, key := range []string{"s-now", long, "other table"} {
		d.propose(d.Header(KindPropose, 3, uint64(3+i)), key)
	}
	if err := d.gen.db.Set(append([]byte{spaceUser}, "s-unseen"...), []byte{1}, pebble.NoSync); err != nil {
		t.Fatal(err)
	}
	v := openView(t, d.FSM)
	defer v.Close()
	for key, want := range map[string]bool{"s-earlier": true, "s-now": true, long: true, "other table": true, "s-unseen": false, "": false} {
		if _, found, err := d.Peek([]byte(key)); found != want || err != nil {
			t.Errorf("%q: found %v, want %v: %v", key, found, want, err)
		}
		if _, found := v.Get([]byte(key)); found != want {
			t.Errorf("%q: a view found %v, want %v", key, found, want)
		}
	}
}

// Goal: a prefix scan finds every row, and skips the store if the Bloom filter lacks the prefix.
// Method: write a row directly into the store, bypassing the filter. Only a scan that reaches the store finds it.
func TestAPrefixScanAsksTheFilterFirst(t *testing.T) {
	d := reopenedWith(t, "s-1-a", "s-1-b", "s-2-a")
	for i, key := range []string{"s-3-a", "s-3-a-b"} {
		d.propose(d.Header(KindPropose, 3, uint64(10+i)), key)
	}
	if err := d.gen.db.Set(append([]byte{spaceUser}, "s-unseen-a"...), []byte{1}, pebble.NoSync); err != nil {
		t.Fatal(err)
	}
	v := openView(t, d.FSM)
	defer v.Close()
	for prefix, want := range map[string]int{"s-1-": 2, "s-2-": 1, "s-3-": 2, "s-3-a-": 1, "s-": 6, "s-unseen": 1, "s-unseen-": 0} {
		rows := 0
		v.Scan([]byte(prefix), []byte(prefix+"\xff"), func(_, _ []byte) bool { rows++; return true })
		if rows != want {
			t.Errorf("%q: %d rows, want %d", prefix, rows, want)
		}
	}
}

// reopenedWith returns a state that has loaded its Bloom filter from rows of an earlier run.
func reopenedWith(t *testing.T, keys ...string) *driven {
	disk := vfs.NewMem()
	d := openOn(t, disk)
	d.enter(d.Header(KindGenesis, 1, 1), binary.BigEndian.AppendUint64(nil, 1))
	for i, key := range keys {
		d.propose(d.Header(KindPropose, 2, uint64(2+i)), key)
	}
	d.close()

	d = openOn(t, disk)
	d.index = d.ledger.Index
	for end := time.Now().Add(time.Minute); !d.tx.bloom.isLoaded(); runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatal("the filter was never filled")
		}
	}
	return d
}

func openView(t *testing.T, f *FSM) machine.View {
	v, err := f.View()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// Scans share iterators. Random ranges, nested and ended early, must still read the view's own rows.
func TestScansOfAViewAgreeWithASlice(t *testing.T) {
	d, r := openOn(t, vfs.NewMem()), rand.New(rand.NewPCG(1, 1))
	randomKey := func() string { return fmt.Sprintf("%c%03d", 'a'+r.IntN(3), r.IntN(300)) }
	write := func() string {
		key := randomKey()
		err := d.gen.db.Set(append([]byte{spaceUser}, key...), make([]byte, 500), pebble.NoSync)
		if err == nil && r.IntN(100) == 0 {
			err = d.gen.flush()
		}
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	var keys []string
	for range 400 {
		keys = append(keys, write())
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	v := openView(t, d.FSM)
	defer v.Close()
	var scan func(nested bool)
	scan = func(nested bool) {
		start, end, limit := randomKey(), randomKey(), 1+r.IntN(20)
		var got []string
		v.Scan([]byte(start), []byte(end), func(key, _ []byte) bool {
			if !nested {
				scan(true)
			}
			got = append(got, string(key))
			return len(got) < limit
		})
		want := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return key < start || key >= end })
		if want = want[:min(len(want), limit)]; !slices.Equal(got, want) {
			t.Fatalf("from %s to %s: got %v, want %v", start, end, got, want)
		}
	}
	for range 300 {
		write()
		scan(false)
	}
}
