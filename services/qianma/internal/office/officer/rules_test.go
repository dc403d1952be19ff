package officer

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// TestADraftBecomesTheNextVersion: what is in force begins a draft, the comparison names what
// was changed in it, and it is published from the day that is asked for.
func TestADraftBecomesTheNextVersion(t *testing.T) {
	var published map[string]any
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			if err := json.NewDecoder(r.Body).Decode(&published); err != nil {
				t.Error(err)
			}
			_, _ = io.WriteString(w, `{"rows":[]}`)
			return
		}
		_, _ = io.WriteString(w, `{"rule_sets":[{"ref":"guizhou@0","state":"past","rule_set":{"version":0}},
			{"ref":"guizhou@7","state":"in_force","rule_set":{"version":7,"validity":{"hours":72},"shorten":{"entrant":0}}}]}`)
	}))
	defer s.Close()
	at := options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
	var b bytes.Buffer
	out := term.New(&b, &b)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(execute(t, &showRules{options: at, RuleSet: inForce}, out))
	draft := filepath.Join(t.TempDir(), "draft.json")
	must(os.WriteFile(draft, bytes.Replace(b.Bytes(), []byte("72"), []byte("48"), 1), 0o600))
	b.Reset()
	must(execute(t, &compareRules{options: at, From: inForce, To: draft}, out))
	if got := b.String(); !strings.Contains(got, "validity.hours") || !strings.Contains(got, "48") || !strings.Contains(got, "shorten.entrant") || strings.Contains(got, "version") {
		t.Errorf("%s", got)
	}
	must(execute(t, &publishRules{options: at, signerFlags: signerFlags{"wang", "li", "520000"}, File: draft, From: "2022-11-11 00:00"}, out))
	rules, _ := published["rule_set"].(map[string]any)
	if rules["version"] != 8.0 || rules["effective_from"] != "2022-11-10T16:00:00Z" || rules["shorten"] != nil || published["approver"] != "li" {
		t.Errorf("%v", published)
	}
	if rules["measures"] == nil || !strings.Contains(b.String(), "using 24 hours") {
		t.Errorf("no interval between tests was added and announced: %v\n%s", rules, &b)
	}
}

func TestADraftGetsATestIntervalUnlessItStatesOne(t *testing.T) {
	for measures, want := range map[string]string{
		`null`: `{"spacetime":{"hours_apart":24,"order":{`,
		`{"entrant":{},"spacetime":{"order":"own"}}`: `{"entrant":{},"spacetime":{"hours_apart":24,"order":"own"}}`,
		`{"spacetime":{"hours_apart":0}}`:            `{"spacetime":{"hours_apart":0}}`,
		`[]`:                                         `[]`,
	} {
		draft := map[string]json.RawMessage{"measures": json.RawMessage(measures)}
		changed := addTestInterval(draft)
		if got := string(draft["measures"]); !strings.HasPrefix(got, want) || changed != (got != measures) {
			t.Errorf("%s: got %s (changed: %t), want %s", measures, got, changed, want)
		}
	}
}

func TestACallingOffIsNotShownAsPast(t *testing.T) {
	at := refusing(t, http.MethodPost, "invalid", `{"rule_sets":[{"ref":"guizhou@1","state":"taken_back","effective_from":"2022-11-10T16:00:00Z"},
		{"ref":"guizhou@2","state":"past","effective_from":"2022-11-10T16:00:00Z","rule_set":{"takes_back":"guizhou@1"}}]}`)
	var b bytes.Buffer
	if err := execute(t, &showRules{options: at}, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "calls off guizhou@1") || strings.Contains(b.String(), "past") {
		t.Errorf("%v: %s", err, &b)
	}
}
