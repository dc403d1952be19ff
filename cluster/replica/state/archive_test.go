package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Goal: a directory arrives as it was sent, with the size that was announced,
// and a stream that was cut or changed anywhere is refused.
func TestArchive(t *testing.T) {
	fs := vfs.NewMem()
	rng := rand.New(rand.NewPCG(3, 1))
	want := map[string][]byte{}
	fs.MkdirAll("from", 0o755)
	for i := range 6 {
		data := make([]byte, rng.IntN(5000)*(i%3))
		for j := range data {
			data[j] = byte(rng.Uint32())
		}
		name := fmt.Sprintf("%06d.sst", i)
		f, _ := fs.Create("from/"+name, vfs.WriteCategoryUnspecified)
		f.Write(bytes.Clone(data)) // the memory file system may scribble over what it was given
		f.Close()
		want[name] = data
	}
	r, size, err := pack(fs, "from")
	if err != nil {
		t.Fatal(err)
	}
	raw, err := io.ReadAll(r)
	if err != nil || int64(len(raw)) != size {
		t.Fatalf("%d bytes, announced %d, %v", len(raw), size, err)
	}
	r.Close()
	if err := new(partial).unpack(fs, "to", bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	for name, data := range want {
		f, err := fs.Open("to/" + name)
		if err != nil {
			t.Fatal(err)
		}
		got, _ := io.ReadAll(f)
		f.Close()
		if !bytes.Equal(got, data) {
			t.Fatalf("%s changed on the way", name)
		}
	}
	for i := range 200 {
		bad := bytes.Clone(raw)
		if i%2 == 0 {
			bad = bad[:rng.IntN(len(bad))]
		} else {
			bad[rng.IntN(len(bad))] ^= 1 << rng.IntN(8)
		}
		if err := new(partial).unpack(fs, fmt.Sprint("bad", i), bytes.NewReader(bad)); !errors.Is(err, errArchive) {
			t.Fatalf("a damaged stream: %v", err)
		}
	}
	if err := new(partial).unpack(fs, "long", bytes.NewReader(append(bytes.Clone(raw), 0))); !errors.Is(err, errArchive) {
		t.Fatalf("a stream that goes on: %v", err)
	}
}

func FuzzArchive(f *testing.F) {
	f.Add(archiveHead([]archiveFile{{name: "x"}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if len(raw) > 1<<16 {
			return
		}
		if err := new(partial).unpack(vfs.NewMem(), "to", bytes.NewReader(raw)); err == nil && len(raw) < len(archiveMagic)+32 {
			t.Fatal("a stream too short to have a checksum was accepted")
		}
	})
}

// Goal: a state of any number of files arrives, and a number that is only claimed takes no memory.
func TestArchiveOfManyFiles(t *testing.T) {
	const files = 1<<16 + 1
	fs := vfs.NewMem()
	fs.MkdirAll("from", 0o755)
	for i := range files {
		f, _ := fs.Create(fmt.Sprintf("from/%06d.sst", i), vfs.WriteCategoryUnspecified)
		f.Close()
	}
	r, _, err := pack(fs, "from")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	err = new(partial).unpack(fs, "to", r)
	if names, _ := fs.List("to"); err != nil || len(names) != files {
		t.Fatalf("%d files arrived: %v", len(names), err)
	}
	claim := binary.AppendUvarint([]byte(archiveMagic), 1<<60)
	if err := new(partial).unpack(fs, "claimed", bytes.NewReader(claim)); !errors.Is(err, errArchive) {
		t.Fatalf("files that never come: %v", err)
	}
}
