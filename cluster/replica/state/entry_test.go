package state

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/compress/s2"

	"qianma/cluster/machine"
)

// Goal: what is compressed comes back, and nothing that claims to be larger than an
// entry may be is unpacked.
func TestCompressedPayloads(t *testing.T) {
	h := Header{Kind: KindPropose, stamp: 1}
	rng := rand.New(rand.NewPCG(1, 1))
	for _, size := range []int{0, 1, compressMin, 4 << 10, 1 << 20} {
		for _, dense := range []bool{false, true} {
			payload := bytes.Repeat([]byte("ab"), size/2)
			for i := range payload {
				if dense {
					payload[i] = byte(rng.Uint32())
				}
			}
			entry := Compress(append(h.Append(nil), payload...))
			got, rest, err := DecodeEntry(entry)
			if err != nil || got != h || !bytes.Equal(rest, payload) {
				t.Errorf("%+v with %d bytes became %+v with %d, %v", h, len(payload), got, len(rest), err)
			}
			if small := len(entry) < HeaderSize+len(payload); small == (dense || size < compressMin) {
				t.Errorf("%d bytes, dense %v, took %d", size, dense, len(entry)-HeaderSize)
			}
		}
	}
	huge := s2.Encode(nil, make([]byte, compressMax+1)) //lint:ignore SA1019 S2 is the stored format
	if _, err := decompress(huge); !errors.Is(err, errEntry) {
		t.Errorf("%d bytes that unpack to %d: %v", len(huge), compressMax+1, err)
	}
	if _, err := decompress([]byte{0xff, 0xff, 0xff, 0xff, 0x0f, 1}); !errors.Is(err, errEntry) {
		t.Errorf("a length without content: %v", err)
	}
}

// Goal: entries that were written once are read for ever. Method: one as this format
// was first written.
func TestGoldenJudgedEntry(t *testing.T) {
	raw, err := hex.DecodeString("000000060000002a" + // sizes of the facts and the calls
		"026162" + "026364" + // "ab", "cd"
		"01" + "000102030405060708090a0b0c0d0e0f" + "101112131415161718191a1b1c1d1e1f" + // a key and a body
		"03" + "020100" + "0102" + "00" + // three rows: two accepted, one duplicate
		"00" + "00") // a call without a key or rows
	if err != nil {
		t.Fatal(err)
	}
	facts, calls, rest, err := splitJudged(raw)
	if err != nil || len(rest) != 0 || string(facts) != "\x02ab\x02cd" {
		t.Fatalf("facts %q, rest %q, %v", facts, rest, err)
	}
	one, calls, err := nextJudged(calls)
	if err != nil || one.facts != 2 || one.key[15] != 15 || one.body[0] != 16 || one.flags != flagKeyed {
		t.Errorf("first call %+v, %v", one, err)
	}
	rows, _, err := DecodeRows(one.rows)
	if want := []machine.Row{{Status: machine.Accepted}, {Status: machine.Accepted}, {Status: machine.Duplicate}}; err != nil || !slices.Equal(rows, want) {
		t.Errorf("rows %v, %v", rows, err)
	}
	if one, calls, err = nextJudged(calls); err != nil || one.facts != 0 || one.flags != 0 || len(calls) != 0 {
		t.Errorf("second call %+v, %v", one, err)
	}
}

// Goal: receipts survive the form in which they are stored.
func TestStoredReceipts(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 1))
	for i := range 100 {
		rows := make([]machine.Row, rng.IntN(20))
		for j := range rows {
			rows[j] = machine.Row{Status: machine.Status(1 + rng.IntN(2))}
			if rng.IntN(5) == 0 {
				rows[j] = machine.Row{Status: machine.Rejected, Code: "tube_full"}
			}
		}
		s := storedReceipt{body: [16]byte{byte(i)}, origin: uint32(i), first: rng.Uint64() >> 1, rows: rows}
		s.last = s.first + uint64(rng.IntN(9))
		got, err := decodeStoredReceipt(s.append(nil))
		if err != nil || fmt.Sprint(got) != fmt.Sprint(s) {
			t.Fatalf("%+v became %+v, %v", s, got, err)
		}
	}
}

func FuzzEntry(f *testing.F) {
	p := machine.Proposal{Key: [16]byte{1}, Commands: [][]byte{{1, 2}, {}, {3}}}
	h := Header{Kind: KindPropose, stamp: 1, Nonce: 2}
	f.Add(AppendProposal(h.Append(nil), &p))
	f.Add(Compress(append(h.Append(nil), make([]byte, compressMin)...)))
	f.Fuzz(func(t *testing.T, raw []byte) {
		_, payload, err := DecodeEntry(raw)
		if _, calls, _, err := splitJudged(payload); err == nil {
			for len(calls) > 0 && err == nil {
				_, calls, err = nextJudged(calls)
			}
		}
		for err == nil && len(payload) > 0 {
			var one proposal
			if one, payload, err = NextProposal(payload); err == nil {
				q := one.Proposal()
				if again, _, err := NextProposal(AppendProposal(nil, &q)); err != nil || again.count != one.count {
					t.Fatalf("%v does not round-trip: %v", q, err)
				}
			}
		}
	})
}

func FuzzStored(f *testing.F) {
	f.Add((&storedReceipt{rows: []machine.Row{{Status: 2, Code: "c"}}}).append(nil))
	f.Fuzz(func(t *testing.T, raw []byte) {
		_, _ = decodeChain(0, raw)
		_ = new(meta).decode(raw)
		if s, err := decodeStoredReceipt(raw); err == nil {
			if again, err := decodeStoredReceipt(s.append(nil)); err != nil || fmt.Sprint(again) != fmt.Sprint(s) {
				t.Fatalf("%+v does not round-trip", s)
			}
		}
	})
}

// Format 5 differs from format 4 only in the stored level.
func TestTheStoredLevelOfRelease05(t *testing.T) {
	sample := []byte{0, 0, 0, 5, 0, 0, 0, 3}
	var l Level
	l.decode(sample)
	if l != (Level{Format: FormatRelease05, Rules: 3}) || !bytes.Equal(l.Append(nil), sample) {
		t.Errorf("%+v", l)
	}
}
