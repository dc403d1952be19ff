package main

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"os"
	"runtime"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/display/displaypb"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// again decodes bytes and encodes what it read.
type again func(raw []byte) ([]byte, error)

// coders are those of every contract. One decoder takes all facts of a subsystem; what
// is asked and answered has a decoder for each message.
var coders = map[string]again{
	"display": func(raw []byte) ([]byte, error) {
		f, err := displaypb.Decode(raw)
		if err != nil {
			return nil, err
		}
		return displaypb.Append(nil, f), nil
	},
	"nucleic": func(raw []byte) ([]byte, error) {
		var f nucleicpb.Fact
		_, err := f.Decode(raw)
		return f.Append(nil), err
	},
	"vaccine": func(raw []byte) ([]byte, error) {
		f, err := vaccinepb.Decode(raw)
		return f.Append(nil), err
	},
	"middlestore.ChangesRequest":         message[middlestorepb.ChangesRequest],
	"middlestore.ChangesResponse":        message[middlestorepb.ChangesResponse],
	"middlestore.CheckpointCloseRequest": message[middlestorepb.CheckpointCloseRequest],
	"middlestore.CheckpointOpenRequest":  message[middlestorepb.CheckpointOpenRequest],
	"middlestore.CheckpointOpenResponse": message[middlestorepb.CheckpointOpenResponse],
	"middlestore.CheckpointReadRequest":  message[middlestorepb.CheckpointReadRequest],
	"middlestore.CheckpointReadResponse": message[middlestorepb.CheckpointReadResponse],
	"middlestore.LookupRequest":          message[middlestorepb.LookupRequest],
	"middlestore.LookupResponse":         message[middlestorepb.LookupResponse],
	"middlestore.PeopleRequest":          message[middlestorepb.PeopleRequest],
	"middlestore.Person":                 message[middlestorepb.Person],
}

func message[T any, P interface {
	*T
	Append([]byte) []byte
	Decode([]byte) error
}](raw []byte) ([]byte, error) {
	var m T
	err := P(&m).Decode(raw)
	return P(&m).Append(nil), err
}

// sample is a message whose bytes are on disks and on their way: they never change.
type sample struct {
	name string
	raw  []byte
	fact bool // raw is a message within a message
	again
}

// samples are the files in testdata: every message of every contract, filled, filled
// with long texts and negative numbers, and empty. Releases have written these bytes,
// so nothing ever writes the files anew.
func samples(t testing.TB) (all []sample) {
	t.Helper()
	for _, file := range []string{"display", "middlestore", "nucleic", "vaccine"} {
		f, err := os.Open("testdata/" + file + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		for lines := bufio.NewScanner(f); lines.Scan(); {
			name, text, _ := strings.Cut(lines.Text(), " ")
			raw, err := hex.DecodeString(text)
			if err != nil {
				t.Fatal(err)
			}
			name = file + "." + name
			decode, fact := coders[file]
			if !fact {
				decode = coders[name]
			}
			all = append(all, sample{name, raw, fact, decode})
		}
	}
	return all
}

// TestBytesStayAsTheyAre: a fact is known by the digest of its bytes.
func TestBytesStayAsTheyAre(t *testing.T) {
	for _, s := range samples(t) {
		if got, err := s.again(s.raw); err != nil || !bytes.Equal(got, s.raw) {
			t.Errorf("%s: %v\nwas    %x\nis now %x", s.name, err, s.raw, got)
		}
	}
}

// bad are faults that stand by themselves behind a message.
var bad = map[string][]byte{
	"number without an end":   bytes.Repeat([]byte{0xff}, 11),
	"length without an end":   append([]byte{15<<3 | 2}, bytes.Repeat([]byte{0xff}, 11)...),
	"length of 4 GiB":         protowire.AppendVarint([]byte{15<<3 | 2}, 1<<32),
	"length of 2^63":          protowire.AppendVarint([]byte{15<<3 | 2}, 1<<63),
	"group":                   {15<<3 | 3, 15<<3 | 4},
	"groups within groups":    bytes.Repeat([]byte{15<<3 | 3}, 1<<16),
	"end of a group":          {15<<3 | 4},
	"wire type 7":             {15<<3 | 7},
	"field 0":                 {0, 0},
	"first field, wrong type": {1<<3 | 5, 0, 0, 0, 0},
}

// TestBadInputIsRefused appends each fault to every message, and to its last embedded
// one, and cuts every message short.
func TestBadInputIsRefused(t *testing.T) {
	for _, s := range samples(t) {
		for what, fault := range bad {
			if out, err := s.again(append(bytes.Clone(s.raw), fault...)); err == nil {
				t.Errorf("%s and a %s were taken for %x", s.name, what, out)
			}
			if !s.fact {
				continue
			}
			num, _, n := protowire.ConsumeTag(s.raw)
			if body, m := protowire.ConsumeBytes(s.raw[n:]); m == len(s.raw)-n {
				raw := protowire.AppendTag(nil, num, protowire.BytesType)
				if _, err := s.again(protowire.AppendBytes(raw, append(bytes.Clone(body), fault...))); err == nil {
					t.Errorf("%s with a %s inside was taken", s.name, what)
				}
			}
		}
		for n := 1; n < len(s.raw); n++ {
			if out, err := s.again(s.raw[:n]); err == nil && !bytes.Equal(out, s.raw[:n]) {
				t.Fatalf("%s cut after %d bytes was taken for %x", s.name, n, out)
			}
		}
	}
}

// FuzzDecoders gives every decoder anything. What it takes it must write in a form
// that stays the same, and whatever comes, the memory it asks for is bounded by the
// length of the input.
func FuzzDecoders(f *testing.F) {
	for _, s := range samples(f) {
		f.Add(s.raw)
		for _, fault := range bad {
			f.Add(append(bytes.Clone(s.raw), fault...))
		}
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		for name, decode := range coders {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			first, err := decode(raw)
			runtime.ReadMemStats(&after)
			if took := after.TotalAlloc - before.TotalAlloc; took > 1<<20+256*uint64(len(raw)) {
				t.Fatalf("%s took %d bytes of memory for %d", name, took, len(raw))
			}
			if err != nil {
				continue
			}
			if second, err := decode(first); err != nil || !bytes.Equal(first, second) {
				t.Fatalf("%s: %v\nfirst  %x\nsecond %x", name, err, first, second)
			}
		}
	})
}
