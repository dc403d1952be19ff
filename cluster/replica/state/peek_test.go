package state

import (
	"encoding/binary"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Goal: the Bloom filter hides no row from Peek, whether the row was written in this run or
// an earlier one, and it spares the store the question about a row that nobody wrote.
// Method: a row that is put into the store behind the filter's back shows who was asked.
func TestPeekAsksTheFilterFirst(t *testing.T) {
	disk, long := vfs.NewMem(), strings.Repeat("s", 100)
	d := openOn(t, disk)
	d.enter(d.Header(KindGenesis, 1, 1), binary.BigEndian.AppendUint64(nil, 1))
	d.propose(d.Header(KindPropose, 2, 2), "s-earlier")
	d.close()

	d = openOn(t, disk)
	d.index = d.led.Index
	for end := time.Now().Add(time.Minute); !d.tx.known.isFilled(); runtime.Gosched() {
		if time.Now().After(end) {
			t.Fatal("the filter was never filled")
		}
	}
	for i, key := range []string{"s-now", long, "other table"} {
		d.propose(d.Header(KindPropose, 3, uint64(3+i)), key)
	}
	if err := d.gen.db.Set(append([]byte{spaceUser}, "s-unseen"...), []byte{1}, pebble.NoSync); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]bool{"s-earlier": true, "s-now": true, long: true, "other table": true, "s-unseen": false, "": false} {
		if _, found, err := d.Peek([]byte(key)); found != want || err != nil {
			t.Errorf("%q: found %v, want %v: %v", key, found, want, err)
		}
	}
}
