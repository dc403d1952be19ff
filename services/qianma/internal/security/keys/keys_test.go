package keys

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/cluster/seal"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Goal: names that were sealed before a rotation are read after it, by a display that ran
// on and by one that starts, and the list tells the keys apart.
func TestNamesOutliveTheirKey(t *testing.T) {
	h := newProvince(t)
	key := filepath.Join(h.Secrets(), "contact.key")
	running, err := seal.Load(key)
	if err != nil {
		t.Fatal(err)
	}
	who, name := []byte("p_1"), "王小明"
	before, sealed := running.Seal([]byte(name), who)
	flags := province.Flags{Data: string(h.Layout)}
	say := func(run func(*term.Output) error) string {
		t.Helper()
		var text bytes.Buffer
		if err := run(&term.Output{Out: &text, Err: &text}); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}
	say(func(out *term.Output) error { return (&rotateCommand{Flags: flags, Names: true}).Run(t.Context(), out) })
	after, _ := running.Seal([]byte(name), who)
	if after == before {
		t.Errorf("names are still sealed with %s", after)
	}
	started, err := seal.Load(key)
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range []*seal.Ring{running, started} {
		if got, err := v.Open(before, sealed, who); err != nil || string(got) != name {
			t.Errorf("a name of before: %v", err)
		}
	}
	list := say((&listCommand{flags}).Run)
	if !strings.Contains(list, after+"  seals names") || !strings.Contains(list, before+"  opens names that it sealed") {
		t.Errorf("listed:\n%s", list)
	}
	if err := (&rotateCommand{Flags: flags, Names: true, Distrust: true}).Run(t.Context(), nil); err == nil {
		t.Error("--names --distrust was taken")
	}
}

func newProvince(t *testing.T) *province.Home {
	h, err := province.OpenHome(t.TempDir(), province.Wish{}, func(map[string]string) (map[string]bool, error) { return nil, nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })
	return h
}

func TestTheListHasEveryKey(t *testing.T) {
	h := newProvince(t)
	var list bytes.Buffer
	err := (&listCommand{province.Flags{Data: string(h.Layout)}}).Run(&term.Output{Out: &list})
	keys, _ := h.Layout.Fingerprints()
	for _, want := range slices.Concat(keys.Passes, keys.Tokens, []string{keys.Person, "signs QR tokens", "trusted CA"}) {
		if err != nil || !strings.Contains(list.String(), want) {
			t.Errorf("the list lacks %s (%v):\n%s", want, err, &list)
		}
	}
}

func TestDistrustCountsTheGrantsAndEndsNoneUnasked(t *testing.T) {
	h := newProvince(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := `{"grants": [{"state": "enrolled"}, {"state": "revoked"}], "next": "b"}`
		if r.URL.Query().Get("after") == "b" {
			page = `{"grants": [{"state": "granted"}, {"state": "ended"}]}`
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(page))
	}))
	defer server.Close()
	var said bytes.Buffer
	flags := province.Flags{Data: string(h.Layout), Endpoint: []string{"unicom/display=" + server.URL}}
	err := (&rotateCommand{Flags: flags, Distrust: true}).Run(t.Context(), &term.Output{Out: &said})
	keys, _ := h.Layout.Fingerprints()
	if err == nil || len(keys.Distrusted) > 0 || !strings.Contains(said.String(), "all 2 grants") {
		t.Errorf("%d keys are distrusted (%v), after:\n%s", len(keys.Distrusted), err, &said)
	}
}
