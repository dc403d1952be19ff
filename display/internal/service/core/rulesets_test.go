package core

import (
	"log/slog"
	"testing"

	"qianma/display/displaypb"
	"qianma/display/rules"
	"qianma/display/source"
)

func TestARuleSetOfANewerBuildIsUnknownFromItsDay(t *testing.T) {
	const now = 1_646_136_000_000
	s := newRuleSets(&Config{Changes: new(Changes), Source: new(source.Source)})
	read := ruleSetsSnapshot{at: now, basis: Basis{AsOf: now}}
	read.parse([]rules.Published{{Fact: displaypb.RuleSetPublished{Version: 1, EffectiveFrom: now + 500, Document: []byte(`{"new":1}`)}}}, slog.New(slog.DiscardHandler))
	s.last.Store(&read)
	for after, want := range map[int64]bool{499: true, 500: false} {
		if _, on := s.Current(now + after); on.Known() != want {
			t.Errorf("after %d ms known is %v", after, on.Known())
		}
	}
}
