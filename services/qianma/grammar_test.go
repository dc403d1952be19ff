package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func TestAVerbIsParsedWithoutTheOtherVerbs(t *testing.T) {
	whole := model(t)
	for _, verb := range whole.Children {
		if slices.Contains(describesAll, verb.Name) {
			continue
		}
		part := kong.Must(grammarFor([]string{verb.Name}), kong.Name("qianma")).Model
		if len(part.Children) != 1 || part.Children[0].Summary() != verb.Summary() {
			t.Errorf("%s: %d verbs, beginning with %q", verb.Name, len(part.Children), part.Children[0].Summary())
		}
		if len(part.Flags) != len(whole.Flags) {
			t.Errorf("%s: %d global flags, want %d", verb.Name, len(part.Flags), len(whole.Flags))
		}
	}
}

func TestSuggestionsAndTheManualKnowAllVerbs(t *testing.T) {
	for _, args := range []string{"restorr", "complete resto", "manual man"} {
		var out strings.Builder
		if run(strings.Fields(args), &out, &out); !strings.Contains(out.String(), "restore") {
			t.Errorf("qianma %s does not mention restore:\n%s", args, &out)
		}
	}
}
