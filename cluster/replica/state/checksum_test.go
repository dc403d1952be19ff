package state

import (
	"errors"
	"reflect"
	"testing"

	"qianma/cluster/checksum"
	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/retention/retentiontest"
)

// fading are words of which "old" expires.
type fading struct{ words }

func (m fading) Fold(tx machine.Tx, data []byte) error {
	if retention.Is(data) {
		return retention.Fold(tx, data)
	}
	return m.words.Fold(tx, data)
}

func (fading) Dated([]byte) (retention.Class, int64)                    { return retention.Tests, 1 }
func (fading) Forget(tx machine.Tx, _ *retention.Terms, data, _ []byte) { tx.Delete(data) }

func (fading) Keep(_ machine.Reader, _ *retention.Terms, data []byte) []byte {
	if string(data) == "old" {
		return nil
	}
	return data
}

// threeWords is a state with a block for each.
func threeWords(t *testing.T) (*driven, []fact.Block) {
	d := drive(t)
	d.machine = fading{}
	for _, word := range []string{"a", "old", "c"} {
		d.propose(d.Header(KindPropose, 2, 2), word)
	}
	blocks, err := d.Blocks(d.own, 0, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	return d, blocks
}

func (d *driven) checksum() (checksum.Basis, checksum.Sums) {
	d.t.Helper()
	snap, err := d.Pin(fading{})
	if err != nil {
		d.t.Fatal(err)
	}
	basis := snap.Basis()
	sums, err := snap.Sum(d.t.Context())
	if err = errors.Join(err, snap.Close()); err != nil {
		d.t.Fatal(err)
	}
	return basis, sums
}

// Goal: sums change with what a store holds, and not with how its blocks are cut.
func TestSumsFindWhatWasPlanted(t *testing.T) {
	d, b := threeWords(t)
	_, want := d.checksum()
	at := func(seq uint64) string { return string(seqKey(spaceBlock, 0, seq)) }
	all := func(_ uint64, data []byte) []byte { return data }
	merged, _ := b[0].Compact(all)
	second, _ := b[1].Compact(all)
	merged.Extend(&second, 1<<20)
	emptied, _ := b[1].Compact(func(uint64, []byte) []byte { return nil })
	b[2].Body[1]++
	for name, c := range map[string]struct {
		keys           map[string][]byte
		equal, damaged bool
	}{
		"merged blocks":   {map[string][]byte{at(1): merged.Append(nil), at(2): nil}, true, false},
		"a wrong row":     {map[string][]byte{"ua": {2}}, false, false},
		"a missing row":   {map[string][]byte{"ua": nil}, false, false},
		"a missing fact":  {map[string][]byte{at(2): emptied.Append(nil)}, false, false},
		"a missing block": {map[string][]byte{at(2): nil}, false, true},
		"a wrong fact":    {map[string][]byte{at(3): b[2].Append(nil)}, false, true},
	} {
		d, _ := threeWords(t)
		d.begin()
		for key, value := range c.keys {
			if d.tx.fail(d.batch.Delete([]byte(key), nil)); value != nil {
				d.tx.fail(d.batch.Set([]byte(key), value, nil))
			}
		}
		if err := d.commit(); err != nil {
			t.Fatal(err)
		}
		if _, got := d.checksum(); reflect.DeepEqual(got, want) != c.equal || (got.Damage != nil) != c.damaged {
			t.Errorf("with %s: %+v; without: %+v", name, got, want)
		}
	}
}

func TestSumsTellOfASweep(t *testing.T) {
	d, _ := threeWords(t)
	for _, vote := range retentiontest.Votes(9, retention.Horizons{retention.Tests: 5}) {
		d.propose(d.Header(KindPropose, 3, 3), string(vote))
	}
	if basis, sums := d.checksum(); !basis.Sweeping || sums.Due.Count != 1 {
		t.Errorf("before it: %+v, %+v", basis, sums)
	}
	d.enter(d.Header(KindSweep, 4, 4), Sweep{Origin: d.own.String(), Last: 3}.Payload())
	v, _ := d.View()
	defer v.Close()
	d.enter(d.Header(KindSweep, 5, 5), Sweep{Ends: retention.TermsOf(v).Round()}.Payload())
	if basis, sums := d.checksum(); basis.Sweeping || sums.Due.Count != 0 || sums.Facts[d.own.String()].Count != 2 || sums.Damage != nil {
		t.Errorf("after it: %+v, %+v", basis, sums)
	}
}
