package core

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
)

// metFormat encodes one colour.Ending in Restricted.Met: Negatives, After, Apart, Pools and By.
//
// An ending is a condition under which negative tests end a restriction early. Met lists the endings of
// earlier editions that the person had already met, separated by spaces. So a new edition that asks for
// more tests does not restrict a freed person again.
const metFormat = "%d,%d,%d,%t,%d"

// OwnEnding returns the ending that f itself states, or the zero value if it states none.
func OwnEnding(f *displaypb.Restricted) colour.Ending {
	if f.Negatives == 0 {
		return colour.Ending{}
	}
	return colour.Ending{Negatives: int(f.Negatives), After: cmp.Or(f.NegativesAfter, f.From), Apart: int64(f.HoursApart) * time.Hour.Milliseconds(), Pools: f.PoolsCount}
}

// EndingOf returns f's own ending, with each of MetEndings chained to it as an alternative.
func EndingOf(f *displaypb.Restricted) colour.Ending {
	ends := OwnEnding(f)
	ends.Term = f.Until
	for _, met := range MetEndings(f) {
		met.Or, ends.Or = ends.Or, &met
	}
	return ends
}

// MetEndings decodes f.Met: the endings of earlier editions that tests had met.
func MetEndings(f *displaypb.Restricted) (all []colour.Ending) {
	for text := range strings.FieldsSeq(f.Met) {
		if e, ok := parseMet(text); ok {
			all = append(all, e)
		}
	}
	return all
}

// parseMet reads metFormat without allocating: it runs for each code.
func parseMet(text string) (colour.Ending, bool) {
	ok := true
	field := func() (s string) {
		s, text, _ = strings.Cut(text, ",")
		return s
	}
	number := func() int64 {
		n, err := strconv.ParseInt(field(), 10, 64)
		ok = ok && err == nil
		return n
	}
	e := colour.Ending{Negatives: int(number()), After: number(), Apart: number(), Pools: field() == "true", By: number()}
	return e, ok
}

// SetMetEndings encodes the endings into f.Met.
func SetMetEndings(f *displaypb.Restricted, all []colour.Ending) {
	texts := make([]string, len(all))
	for i, e := range all {
		texts[i] = fmt.Sprintf(metFormat, e.Negatives, e.After, e.Apart, e.Pools, e.By)
	}
	f.Met = strings.Join(texts, " ")
}
