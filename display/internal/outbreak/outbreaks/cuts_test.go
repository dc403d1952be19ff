package outbreaks

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"qianma/display/displaypb"
	"qianma/display/internal/disease"
)

// made is a decision with what its carrier held.
type made struct {
	*displaypb.OutbreakDecided
	knew  []*displaypb.OutbreakDecided
	began int64 // the outbreak that it meant
}

// bounds says whether the manual demands an outbreak at a time, and whether it allows one.
func bounds(history []made, at int64) (must, may bool) {
	for _, f := range history {
		if f.At > at || at >= f.Until {
			continue
		}
		met, known := false, false
		for _, end := range history {
			if end.Act == actEnded && end.At <= at {
				met, known = met || end.At > f.began, known || f.At == 0 || slices.Contains(end.knew, f.OutbreakDecided)
			}
		}
		must, may = must || !met, may || !known
	}
	return must, may
}

func TestDecisionsMeetAfterCuts(t *testing.T) {
	for seed := range uint64(500) {
		r, id := rand.New(rand.NewPCG(seed, 0)), []string{"measles", disease.Covid}[seed%2]
		var sides [2][]*displaypb.OutbreakDecided
		var all []*displaypb.OutbreakDecided
		var history []made
		var now int64
		var story string
		var places Period
		nucleic := map[string]span{} // it forgets no id, and keeps the highest revision of each
		if id == disease.Covid {
			history = []made{{OutbreakDecided: &displaypb.OutbreakDecided{Until: unending}}}
		}
		tell := func(facts []*displaypb.OutbreakDecided) (held []*Outbreak, last *Outbreak) {
			facts = slices.Clone(facts)
			r.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
			if held = replayDecisions(id, "520000", facts); len(held) == 0 {
				return nil, &Outbreak{}
			}
			for _, s := range spansOf(held)[id] {
				if old, known := nucleic[s.ID]; !known || s.DecidedAt > old.DecidedAt {
					nucleic[s.ID] = s
				}
			}
			if p := periodOf(held); p.Revision > places.Revision {
				places = p
			}
			return held, held[len(held)-1]
		}
		for range 3 {
			for range 1 + r.IntN(7) {
				now += 1 + r.Int64N(6)
				side := r.IntN(2)
				_, last := tell(sides[side])
				f := &displaypb.OutbreakDecided{Act: actRenewed, Follows: uint32(len(sides[side])), At: now, Until: now + 1 + r.Int64N(20), Source: "520000"}
				began := last.From
				if !last.InForce(now) {
					f.Act, began = actDeclared, now
				} else if f.Until <= last.Until {
					f.Act, f.Until = actEnded, 0
				}
				if f.Act != actDeclared {
					f.DeclaredAt = last.declaredAt()
				}
				history, all = append(history, made{f, sides[side], began}), append(all, f)
				sides[side] = append(sides[side], f)
				story += fmt.Sprintf("\n%d: carrier %d %s, until %d", now, side, f.Act, f.Until)
				if _, last = tell(sides[side]); last.Until != max(now, f.Until) {
					t.Fatalf("seed %d: the last decision leaves the end at %d%s", seed, last.Until, story)
				}
			}
			sides[0], sides[1], story = slices.Clone(all), slices.Clone(all), story+"\nhealed"
			held, last := tell(all)
			if places != periodOf(held) {
				t.Fatalf("seed %d: places has %v, display %v%s", seed, places, periodOf(held), story)
			}
			spans := slices.Collect(maps.Values(nucleic))
			for at := range now + 22 {
				is := slices.ContainsFunc(held, func(o *Outbreak) bool { return o.From <= at && at < o.Until })
				told := slices.ContainsFunc(spans, func(s span) bool { return s.From <= at && at < s.Until })
				must, may := bounds(history, at)
				if must && !is || is && !may || is != told || at >= now && is != last.InForce(at) {
					t.Fatalf("seed %d, at %d: in force %t, must %t, may %t, at nucleic %t%s", seed, at, is, must, may, told, story)
				}
			}
		}
	}
}

func TestAnEndingNamesItsOutbreak(t *testing.T) {
	end := &displaypb.OutbreakDecided{Act: actEnded, Follows: 3, At: 60, DeclaredAt: 10}
	held := replayDecisions("measles", "520103", []*displaypb.OutbreakDecided{
		{Act: actDeclared, At: 10, Until: 100},
		{Act: actEnded, Follows: 1, At: 20, DeclaredAt: 10}, {Act: actDeclared, Follows: 2, At: 30, Until: 200},
		{Act: actRenewed, Follows: 1, At: 40, Until: 110, DeclaredAt: 10}, {Act: actRenewed, Follows: 2, At: 50, Until: 120, DeclaredAt: 10}, end, // behind a cut
	})
	if len(held) != 2 || held[0].Until != 20 || !held[1].InForce(199) {
		t.Errorf("%d outbreaks, and the last is %+v", len(held), held[len(held)-1])
	}
	if stored := displaypb.Append(nil, end); !bytes.HasSuffix(stored, []byte("\x1a\x05ended\x20\x03\x50\x3c\x58\x0a")) {
		t.Errorf("it is stored as %x", stored)
	}
}
