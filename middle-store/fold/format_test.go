package fold_test

import (
	"encoding/hex"
	"fmt"
	"os"
	"reflect"
	"slices"
	"sort"
	"strings"
	"testing"

	"qianma/middle-store/fold"
	"qianma/middle-store/middlestorepb"
	"qianma/nucleic/nucleicpb"
)

// SeekGE makes an iterator a fold.Walker of the rows with its prefix.
func (it *iterator) SeekGE(key []byte) bool {
	it.at = sort.SearchStrings(it.keys, string(key)) - 1
	return it.Next()
}

// Goal: the rows that release 0.3 adds to format 2 keep their bytes and their meaning.
// Method: the sample has a key and its value on each line, and is never rewritten.
func TestRowsOfRelease03AreRead(t *testing.T) {
	const next = noon + 20*hour
	bound := nucleicpb.Registered{Tube: tubeName(7), Person: person(2), Pool: nucleicpb.PoolSingle, SampledAt: next}
	written := folded(t, registered(1, 7, noon, single), registered(3, 7, next, single), resulted(7, 1, nucleicpb.OutcomePositive, next+6*hour),
		corrected(7, func(c *nucleicpb.Corrected) { c.Person, c.Rebind = person(3), bound.Append(nil) }),
		resulted(8, 1, nucleicpb.OutcomeInvalid, noon))
	sample, err := os.ReadFile("testdata/rows-0.3.txt")
	if err != nil {
		t.Fatal(err)
	}
	stored := newMem()
	for line := range strings.Lines(string(sample)) {
		k, v, _ := strings.Cut(strings.TrimSpace(line), " ")
		key, _ := hex.DecodeString(k)
		value, _ := hex.DecodeString(v)
		stored.Set(key, value)
	}
	stored.Set([]byte("t\x0852010017\x0a\x06\x00\x00\x00\x01"+string(person(3))+"\x80\x00\x01\x7f\x43\xa2\x8a\x00"), nil) // the date of the void
	if !reflect.DeepEqual(written, stored) {
		t.Errorf("the rows are %x, and were %x", written.rows, stored.rows)
	}
	if got := askMany(stored, 6, 1, 2); got[0].Status != middlestorepb.StatusPending || got[1].Status != middlestorepb.StatusPositive {
		t.Errorf("by row t 8 the first use is %v, the second %v", got[0].Status, got[1].Status)
	}
	var index []string
	fold.Positives(stored.iterator(), 0, "", func(at int64, tube []byte) bool {
		index = append(index, fmt.Sprintf("%s after %d h", tube, (at-noon)/hour))
		return true
	})
	if want := []string{"52010018 after 0 h", "52010017 after 26 h"}; !slices.Equal(index, want) {
		t.Errorf("rows x are %q, want %q", index, want)
	}
}

func TestASpanKeepsItsPool(t *testing.T) {
	const row = "t\x0852010017\x05\x00\x53\xb9\xb0\x0a"
	if _, ok := folded(t, registered(2, 7, noon)).rows[row]; !ok {
		t.Errorf("a swab of a pool leaves no row %x", row)
	}
	stored := folded(t, registered(1, 7, noon, single), resulted(7, 1, nucleicpb.OutcomeNegative, noon+6*hour))
	stored.Set([]byte(row), nil)
	if got := ask(stored, 1).Tubes[0]; got.Pool != 10 {
		t.Errorf("a single negative beside it is %+v", got)
	}
}
