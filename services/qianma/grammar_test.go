package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func TestAVerbIsParsedWithoutTheOtherVerbs(t *testing.T) {
	whole := model(t)
	for _, verb := range whole.Children {
		if slices.Contains(needFullGrammar, verb.Name) {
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

// Goal: kong finds a command's client only when the command runs, so check that every command can provide it.
func TestCommandsGetTheirClient(t *testing.T) {
	takers, providers := 0, map[string]string{"*officer.Client": "ProvideClient", "*access.connection": "ProvideConnection"}
	for _, leaf := range kong.Must(new(commands), kong.Vars{"version": version}).Model.Leaves(false) {
		command := leaf.Target.Addr()
		for parameter := range command.MethodByName("Run").Type().Ins() {
			if provider, provided := providers[parameter.String()]; provided {
				takers++
				if !command.MethodByName(provider).IsValid() {
					t.Errorf("%s cannot provide its %s", leaf.Path(), parameter)
				}
			}
		}
	}
	if takers == 0 {
		t.Error("no command takes a client")
	}

	display := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"suppliers":[{"name":{"zh":"railway","en":"railway"}}]}`)
	}))
	defer display.Close()
	var said strings.Builder
	if run([]string{"suppliers", "list", "--data", t.TempDir(), "--endpoint", "unicom/display=" + display.URL}, &said, &said) != 0 || !strings.Contains(said.String(), "railway") {
		t.Errorf("qianma suppliers list said: %s", &said)
	}
}
