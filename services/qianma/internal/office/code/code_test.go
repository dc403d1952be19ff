package code

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/display/token"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

const person = "p_bgoefkg2s3gd5xzqqxl7am3ux4"

// display answers as a node that knows one document, under both names.
func display(t *testing.T, keys []byte) string {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/persons/resolve", func(w http.ResponseWriter, r *http.Request) {
		raw, _ := io.ReadAll(r.Body)
		if !strings.Contains(string(raw), `"number":"520103199003074514"`) {
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = io.WriteString(w, `{"code":"invalid_document","message":"the number cannot be","fix":"check it"}`)
			return
		}
		_, _ = io.WriteString(w, `{"person":"`+person+`","doubtful":false}`)
	})
	mux.HandleFunc("GET /v1/code", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, `{"person":"`+r.FormValue("person")+`","colour":"green","level":"green","word":"绿码","known":false}`)
	})
	mux.HandleFunc("GET /v1/keys", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(keys) })
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

func at(urls ...string) province.Flags {
	var f province.Flags
	for i, u := range urls {
		f.Endpoint = append(f.Endpoint, province.Carriers[i]+"/display="+u)
	}
	return f
}

// output is what do prints.
func output(t *testing.T, do func() error) (string, error) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	old := os.Stdout
	os.Stdout = w
	said := make(chan string)
	go func() { raw, _ := io.ReadAll(r); said <- string(raw) }()
	err = do()
	os.Stdout = old
	w.Close()
	return <-said, err
}

// TestShowTakesEitherName: a pseudonym and a document's number, as they come.
func TestShowTakesEitherName(t *testing.T) {
	url := display(t, nil)
	for _, c := range []showCommand{{Who: person}, {Who: "520103199003074514"}, {Person: person}, {Number: "520103199003074514"}} {
		c.Flags = at(url, url)
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		out, err := output(t, func() error { return c.Run(t.Context(), term.New(os.Stdout, os.Stderr)) })
		if err != nil || !strings.Contains(out, "unicom: GREEN  绿码 (level green)  "+person) || !strings.Contains(out, "mobile: GREEN") || !strings.Contains(out, "no record") {
			t.Errorf("%+v: %q, %v", c, out, err)
		}
	}
	for _, c := range []showCommand{{}, {Who: person, Number: "520103199003074514"}} {
		if c.Validate() == nil {
			t.Errorf("%+v names nobody, or two", c)
		}
	}
}

// TestShowSaysWhoIsAtFault: a document that cannot be is not a node that does
// not answer.
func TestShowSaysWhoIsAtFault(t *testing.T) {
	url := display(t, nil)
	wrong := showCommand{Flags: at(url, url), Who: "1234"}
	if _, err := output(t, func() error { return wrong.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); problem.From(err).Code != "invalid_document" {
		t.Errorf("a wrong number: %v", err)
	}
	wrong.Output = "json"
	if out, err := output(t, func() error { return wrong.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); err == nil || !json.Valid([]byte(out)) {
		t.Errorf("a wrong number, as JSON: %q, %v", out, err)
	}
	gone := httptest.NewServer(nil)
	gone.Close()
	nobody := showCommand{Flags: at(gone.URL, gone.URL), Who: person}
	if _, err := output(t, func() error { return nobody.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); problem.From(err).Code != problem.Unavailable {
		t.Errorf("nobody answers: %v", err)
	}
	half := showCommand{Flags: at(gone.URL, url), Who: person}
	if out, err := output(t, func() error { return half.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); err != nil || !strings.Contains(out, "unicom: unavailable") || !strings.Contains(out, "mobile: GREEN") {
		t.Errorf("one carrier answers: %q, %v", out, err)
	}
}

// TestVerify: keys from a file or from a node, the token as a shell may cut it.
func TestVerify(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	if err := token.GenerateKey(dir, "unicom", now.Add(-time.Hour), 24*time.Hour); err != nil {
		t.Fatal(err)
	}
	set := filepath.Join(dir, "keys.json")
	raw, err := os.ReadFile(set)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := token.LoadSigner(filepath.Join(dir, token.PrivateFile("unicom")))
	if err != nil {
		t.Fatal(err)
	}
	signed, err := token.Sign(signer, token.Claims{Kind: token.Online, Issuer: "unicom", Colour: token.Green, Level: 1, Issued: now.Unix(), Expires: now.Add(time.Minute).Unix()})
	if err != nil {
		t.Fatal(err)
	}
	url := display(t, raw)
	for name, c := range map[string]verifyCommand{
		"a file of keys": {verifyKeys: verifyKeys{Keys: set}, Token: []string{signed}},
		"keys of a node": {verifyKeys: verifyKeys{Flags: at(url)}, Token: []string{signed}},
		"cut at spaces":  {verifyKeys: verifyKeys{Keys: set}, Token: strings.Split(signed, " ")},
	} {
		if out, err := output(t, func() error { return c.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); err != nil || !strings.HasPrefix(out, "valid: GREEN, an online code of unicom") {
			t.Errorf("%s: %q, %v", name, out, err)
		}
	}
	paper, err := token.Sign(signer, token.Claims{Kind: token.Offline, Issuer: "unicom", Colour: token.Green, Level: 1, Issued: now.Add(-35 * time.Minute).Unix(), Expires: now.Add(time.Hour).Unix()})
	if err != nil {
		t.Fatal(err)
	}
	old := verifyCommand{verifyKeys: verifyKeys{Keys: set}, Token: []string{paper}}
	if out, err := output(t, func() error { return old.Run(t.Context(), term.New(os.Stdout, os.Stderr)) }); err != nil || !strings.Contains(out, "0 h 35 min ago") {
		t.Errorf("a printed code does not say how old it is: %q, %v", out, err)
	}
	cut := verifyCommand{verifyKeys: verifyKeys{Keys: set}, Token: []string{signed, "MORE"}}
	if err := cut.Run(t.Context(), term.New(os.Stdout, os.Stderr)); err == nil || !strings.Contains(err.Error(), "quotation marks") {
		t.Errorf("a token that the shell broke: %v", err)
	}
	none := verifyCommand{verifyKeys: verifyKeys{Flags: province.Flags{Data: t.TempDir()}}, Token: []string{signed}}
	if err := none.Run(t.Context(), term.New(os.Stdout, os.Stderr)); err == nil || !strings.Contains(err.Error(), "/v1/keys") {
		t.Errorf("no keys: %v", err)
	}
}

// A swab of the early morning belongs to the day on which the person was swabbed.
func TestTimesAreTheProvinces(t *testing.T) {
	if got := term.Timestamp("2022-01-04T22:30:00Z"); got != "2022-01-05 06:30 +08:00" {
		t.Errorf("22:30 in UTC is told as %s", got)
	}
}

// TestAListOfTheDayIsKeptAndAsked: fetched with a network, and asked without.
func TestAListOfTheDayIsKeptAndAsked(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	if err := token.GenerateKey(dir, "unicom", now.Add(-48*time.Hour), 240*time.Hour); err != nil {
		t.Fatal(err)
	}
	signer, err := token.LoadSigner(filepath.Join(dir, token.PrivateFile("unicom")))
	if err != nil {
		t.Fatal(err)
	}
	var list []byte
	asOf := func(at time.Time) {
		l, err := token.NewGateList(signer, "520103", at, []string{"resident:520103199003074514"}, 2)
		if err == nil {
			list, err = json.Marshal(l)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/gate-list", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(list) })
	s := httptest.NewServer(mux)
	defer s.Close()
	file := filepath.Join(dir, "list.json")
	fetch := func() string {
		t.Helper()
		out, err := output(t, func() error {
			return (&gateList{Flags: at(s.URL), Division: "520103", Out: file}).Run(t.Context(), term.New(os.Stdout, os.Stderr))
		})
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	asOf(now)
	if out := fetch(); !strings.Contains(out, "1 people of 520103") || !strings.Contains(out, "2 more are restricted") {
		t.Errorf("%s", out)
	}
	partial := append([]byte(`{"positives_unknown":true,`), list[1:]...)
	if (&gateList{Out: file}).save(term.New(os.Stdout, os.Stderr), partial) == nil {
		t.Error("a list without positives has replaced a whole one")
	}
	check := func(number string) (string, error) {
		c := gateCheck{verifyKeys: verifyKeys{Keys: filepath.Join(dir, token.KeySetFile)}, Number: number, List: file}
		return output(t, func() error { return c.Run(t.Context(), term.New(os.Stdout, os.Stderr)) })
	}
	if out, err := check("5201 0319 9003 0745 14"); err != nil || !strings.HasPrefix(out, "ASK") {
		t.Errorf("somebody on the list: %q, %v", out, err)
	}
	if out, err := check("11010519491231002X"); err != nil || !strings.HasPrefix(out, "not on the list") && !strings.HasPrefix(out, "ASK") {
		t.Errorf("somebody else: %q, %v", out, err)
	}
	asOf(now.Add(-24 * time.Hour))
	err = (&gateList{Flags: at(s.URL), Division: "520103", Out: file}).Run(t.Context(), term.New(os.Stdout, os.Stderr))
	if err == nil || !strings.Contains(err.Error(), "has expired") {
		t.Errorf("fetching yesterday's list: %v", err)
	}
	if out, err := check("520103199003074514"); err != nil || !strings.HasPrefix(out, "ASK") {
		t.Errorf("the list that was there: %q, %v", out, err)
	}
	if err := os.WriteFile(file, list, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := check("520103199003074514"); err == nil || !strings.Contains(err.Error(), "another day") {
		t.Errorf("yesterday's list: %v", err)
	}
}
