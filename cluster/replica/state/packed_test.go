package state

import (
	"strings"
	"testing"

	"qianma/cluster/machine"
)

// Goal: blocks stay as release 0.1 reads them until the format is raised, and a chain of
// both kinds reads whole.
func TestBlocksAreCompressedFromTheirFormatOn(t *testing.T) {
	d := drive(t)
	for i, format := range []uint32{0, FormatJudged, FormatPacked} {
		d.enter(d.Header(KindLevel, 2, 2), Level{Format: format}.Append(nil))
		d.propose(d.Header(KindPropose, 3, 3), strings.Repeat("x", compressMin+i))
		stored, closer, err := d.gen.db.Get(seqKey(spaceBlock, d.ownChain().id, uint64(i+1)))
		if err != nil {
			t.Fatal(err)
		}
		if compressed := len(stored) < compressMin; compressed != (format == FormatPacked) {
			t.Errorf("format %d: %d bytes", format, len(stored))
		}
		closer.Close()
	}
	own, _ := d.Own()
	blocks, err := d.Blocks(own, 0, 1<<20)
	if err != nil || len(blocks) != 3 || blocks[2].Follows(blocks[1].Mark()) != nil || blocks[2].Mark() != d.Marks()[own] {
		t.Errorf("%d blocks, %v", len(blocks), err)
	}
}

// Goal: a block of format 3 is read for ever.
func TestASampleBlock(t *testing.T) {
	const stored = "\x80\x49" + // compressed, 73 bytes
		"\x6c\x01\x01u\x01n\x00\x00\x00\x00\x00\x00\x00\x00\x00\x07\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x01\x00" +
		"\xa6\x01\x00" + "\x08\x02\x01x"
	b, err := decodeBlock([]byte(stored))
	if err != nil || b.Origin.String() != "u/n/0/7" || b.Last() != 1 || string(b.Body) != "\x01x" {
		t.Errorf("%+v, %v", b, err)
	}
}

// layouts are words whose rows say whether they are packed.
type layouts struct {
	words
	packed bool
}

func (l *layouts) UsePacked(packed bool) { l.packed = packed }

func (l *layouts) Fold(tx machine.Tx, fact []byte) error {
	tx.Set(fact, []byte(map[bool]string{true: "packed", false: "plain"}[l.packed]))
	return nil
}

// Goal: the leader holds the rows that its followers fold, also where the format rose
// between its judging and the commit.
func TestRowsAreOfTheFormatAtTheirCommit(t *testing.T) {
	d, rules := drive(t), new(layouts)
	d.machine, d.spec.machine = rules, rules
	for i, want := range []string{"plain", "packed"} {
		entry, err := d.Judge(2, 7, []*machine.Proposal{{Commands: [][]byte{[]byte(want)}}}, 0)
		if err != nil {
			t.Fatal(err)
		}
		d.enter(d.Header(KindLevel, 2, 2), Level{Format: FormatJudged + uint32(i)}.Append(nil))
		h, payload, _ := DecodeEntry(entry)
		d.enter(h, payload)
		if got, _, err := d.Peek([]byte(want)); err != nil || string(got) != want {
			t.Errorf("a row is %q, want %q: %v", got, want, err)
		}
	}
}
