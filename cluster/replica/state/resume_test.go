package state

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// receiver is a replica's side of transfers.
type receiver struct {
	*FSM
	t     *testing.T
	fs    vfs.FS
	tries int
}

func newReceiver(t *testing.T) *receiver {
	fs := vfs.NewMem()
	return &receiver{FSM: &FSM{snaps: newSnapshots(&store{fs: fs})}, t: t, fs: fs}
}

func (r *receiver) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// stream is the snapshot of some files that a leader would send now.
func (r *receiver) stream(files map[string]string) []byte {
	fs := vfs.NewMem()
	r.must(fs.MkdirAll("from", 0o700))
	for name, text := range files {
		r.must(unpackFile(fs, "from/"+name, int64(len(text)), strings.NewReader(text), nil))
	}
	p, _, err := pack(fs, "from")
	r.must(err)
	offer, _ := r.Offer()
	size, err := p.leaveOut(r.t.Context(), offer)
	r.must(err)
	raw, err := io.ReadAll(p)
	if r.must(err); int64(len(raw)) != size {
		r.t.Fatalf("%d bytes, announced as %d", len(raw), size)
	}
	return raw
}

func (r *receiver) take(stream []byte) error {
	r.tries++
	return r.snaps.receive(fmt.Sprint("to/", r.tries), 7, bytes.NewReader(stream))
}

func (r *receiver) refuses(stream []byte) {
	r.t.Helper()
	if err := r.take(stream); !errors.Is(err, errArchive) {
		r.t.Fatalf("a bad stream: %v", err)
	}
}

// holds wants some files on the disk, in one directory.
func (r *receiver) holds(want map[string]string) {
	r.t.Helper()
	got := map[string]string{}
	dirs, err := r.fs.List("to")
	r.must(err)
	for _, dir := range dirs {
		names, err := r.fs.List("to/" + dir)
		r.must(err)
		for _, name := range names {
			f, err := r.fs.Open("to/" + dir + "/" + name)
			r.must(err)
			raw, err := io.ReadAll(f)
			r.must(errors.Join(err, f.Close()))
			got[name] = string(raw)
		}
	}
	if len(dirs) > 1 || !maps.Equal(got, want) {
		r.t.Fatalf("%v hold %q, want %q", dirs, got, want)
	}
}

var (
	earlier = map[string]string{"1": "stays as it is", "2": "is compacted", "3": "one store's", "4": "", "5": "the last"}
	later   = map[string]string{"1": "stays as it is", "3": "the other's", "4": "", "5": "the last", "6": "is new"}
)

// Goal: wherever two transfers break or are damaged, the third brings exactly the leader's files.
func TestATransferResumesAfterAnyFault(t *testing.T) {
	for at := range 250 {
		for _, spoil := range []func([]byte) []byte{
			func(b []byte) []byte { return b[:at%len(b)] },
			func(b []byte) []byte { b[at%len(b)] ^= 1; return b },
		} {
			r := newReceiver(t)
			r.refuses(spoil(r.stream(earlier)))
			r.refuses(spoil(r.stream(later)))
			r.must(r.take(r.stream(later)))
			r.must(r.snaps.dropPartial(7))
			r.holds(later)
		}
	}
}

func TestWhatHasArrivedIsKeptUntilTheLogOvertakesIt(t *testing.T) {
	r := newReceiver(t)
	whole := r.stream(earlier)
	if !bytes.HasPrefix(whole, []byte("qianma state 1\n")) {
		t.Error("release 0.2 cannot read a whole snapshot")
	}
	r.refuses(whole[:bytes.Index(whole, []byte("compacted"))])
	r.refuses(whole[:3])
	r.must(r.snaps.dropPartial(6))
	rest := r.stream(later)
	if !bytes.HasPrefix(rest, []byte("qianma state 2\n\x05\x011\x0e\x01")) || bytes.Contains(rest, []byte(later["1"])) {
		t.Errorf("it resumes with %q", rest)
	}
	r.must(r.snaps.dropPartial(7))
	r.refuses(rest)
	r.holds(nil)
}

func TestATransferStartsAgainIfAKeptFileIsGone(t *testing.T) {
	r := newReceiver(t)
	whole := r.stream(earlier)
	r.refuses(whole[:len(whole)-1])
	r.must(r.fs.Remove("to/1/3"))
	r.refuses(r.stream(earlier))
	r.must(r.take(r.stream(earlier)))
	r.holds(earlier)
}
