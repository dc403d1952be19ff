package fact

import (
	"encoding/hex"
	"errors"
	"fmt"
	"testing"
)

// threeBlocks are facts 1 to 9 of a chain, each its own number.
func threeBlocks() (blocks []Block) {
	var at Mark
	for range 3 {
		b := Block{Origin: Origin{"u", "n", 0, 1}, First: at.Seq + 1, Count: 3, Stamp: 7, Prev: at.Digest}
		for i := range uint64(3) {
			b.Body = AppendFact(b.Body, fmt.Append(nil, b.First+i))
		}
		blocks, at = append(blocks, b), b.Mark()
	}
	return blocks
}

// evenOnes is those three as one compacted block.
func evenOnes(t *testing.T) (all Block) {
	for i, b := range threeBlocks() {
		c, err := b.Compact(func(seq uint64, f []byte) []byte { return [][]byte{f, nil}[seq%2] })
		if i == 0 {
			all = c
		} else if err != nil || all.Extend(&b, 100) || all.Extend(&c, 1) || !all.Extend(&c, 100) || all.Extend(&c, 100) {
			t.Fatalf("block %d joins only once, compacted, and where it fits: %v", i, err)
		}
	}
	return all
}

func TestACompactedBlockServesEveryHolder(t *testing.T) {
	blocks, all := threeBlocks(), evenOnes(t)
	for at, want := range map[Mark]string{{}: "2=2 4=4 6=6 8=8 ", blocks[0].Mark(): "4=4 6=6 8=8 ", blocks[1].Mark(): "8=8 "} {
		rest, got := all.After(at), ""
		rest, _, err := Decode(rest.Append(nil))
		err = errors.Join(err, all.Follows(at), rest.Facts(func(seq uint64, f []byte) bool { got += fmt.Sprintf("%d=%s ", seq, f); return true }))
		if err != nil || got != want || rest.First != at.Seq+1 || rest.Prev != at.Digest || rest.Mark() != blocks[2].Mark() {
			t.Errorf("after %d: %q from %d, %v", at.Seq, got, rest.First, err)
		}
	}
	if err := all.Follows(blocks[2].Mark()); err != ErrRepeat {
		t.Errorf("at its end: %v", err)
	}
	if err := all.Follows(Mark{Seq: 9}); err != ErrDivergent {
		t.Errorf("at its end, with another digest: %v", err)
	}
}

func TestFactsOutsideACompactedBlockAreRefused(t *testing.T) {
	for _, body := range []string{"\x0a\x01x", "\x00\x01x", "\x02\x01x\x02\x01y", "\x02\x05x", "\x02"} {
		b := evenOnes(t)
		b.Body = []byte(body)
		if _, _, err := Decode(b.Append(nil)); err != ErrCorrupt {
			t.Errorf("%q: %v", body, err)
		}
	}
}

func TestTheFormatOfCompactedBlocksStays(t *testing.T) {
	b := evenOnes(t)
	b.End = Digest{0xee}
	const zeros = "00000000000000000000000000000000000000000000000000000000000000"
	const sample = "020175016e" + "0000" + "0000000000000001" + "0000000000000001" + "00000009" + "0000000000000007" + "00" + zeros +
		"0000000c" + "ee" + zeros + "020132040134060136080138"
	if got := hex.EncodeToString(b.Append(nil)); got != sample {
		t.Error(got)
	}
}

func TestMergedFactsKeepTheirStamp(t *testing.T) {
	b := evenOnes(t)
	next := Block{Origin: b.Origin, First: 10, Count: 1, Stamp: 8, End: Digest{1}}
	if b.Extend(&next, 100) {
		t.Error("facts moved to a later time")
	}
	if b.Body = nil; !b.Extend(&next, 100) || b.Stamp != 8 {
		t.Error("an empty block stays apart")
	}
}
