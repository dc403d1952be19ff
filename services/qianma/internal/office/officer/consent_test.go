package officer

import (
	"bytes"
	"fmt"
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

// both is the query of a write that waits for both carriers.
const both = "?ack=replicated&wait=5s"

// answering is a display that answers each path and query with a text, and keeps the last body.
func answering(t *testing.T, answers map[string]string) (options, *string) {
	body := new(string)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, _ := io.ReadAll(r.Body)
		*body = string(raw)
		answer, ok := answers[r.URL.RequestURI()]
		if !ok {
			t.Errorf("asked for %s", r.URL.RequestURI())
		}
		fmt.Fprint(w, answer)
	}))
	t.Cleanup(s.Close)
	return options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, body
}

func TestAGroupsCheckHasPassOrAsk(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/groups/check": `{"rows":[{"row":0,"result":"ask"},{"row":1,"code":"consent_missing","message":"no consent"}]}`})
	table := filepath.Join(t.TempDir(), "class.csv")
	if err := os.WriteFile(table, []byte("姓名,证件号码\n王,11010519491231002X\n张,520199199109094072\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var said bytes.Buffer
	c := Check{options: at, File: table, Group: true}
	if err := execute(t, &c, term.New(&said, &said)); err != nil {
		t.Fatal(err)
	}
	raw, _ := os.ReadFile(c.Out)
	if !strings.HasSuffix(string(raw), "1,11************002X,ask,,,,,,\n2,52************4072,,,,,,,no consent\n") || !strings.Contains(said.String(), "1 ask") {
		t.Errorf("%s%s", raw, &said)
	}
}

// Goal: who reads only the totals, or that nobody has changed, learns that the data was old.
func TestACheckSaysHowManyAnswersAreOld(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/groups/check": `{"rows":[{"row":0,"result":"pass","stale":true}]}`})
	table := filepath.Join(t.TempDir(), "class.csv")
	if err := os.WriteFile(table, []byte("姓名,证件号码\n王,11010519491231002X\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, changed := range []bool{false, true} {
		var said bytes.Buffer
		c := Check{options: at, File: table, Group: true, Changed: changed}
		if err := execute(t, &c, term.New(&said, &said)); err != nil || !strings.Contains(said.String(), "out of date for 1 of them") {
			t.Errorf("--changed=%v: %v: %s", changed, err, &said)
		}
	}
}

func TestAConsentNamesItsParties(t *testing.T) {
	at, body := answering(t, map[string]string{"/v1/consents" + both: `{"accepted":1}`})
	c := consentGive{parties: parties{options: at, Who: "E1234567", documentFlags: documentFlags{"passport", "KOR"}, Guardian: "p_a"}, Evidence: "form 12"}
	if err := execute(t, &c, term.New(io.Discard, io.Discard)); err != nil {
		t.Fatal(err)
	}
	if want := `{"document":{"kind":"passport","number":"E1234567","country":"KOR"},"evidence":"form 12","guardian":{"person":"p_a"}}`; strings.TrimSpace(*body) != want {
		t.Error(*body)
	}
}

// Goal: small counts are added up over the pages before they are hidden, and no total tells them.
func TestFiguresHideSmallCountsInTotalsToo(t *testing.T) {
	const page = `{"people":%d,"least":10,"next":%q,"figures":[{"division":"520103","colour":"green","people":6}%s]}`
	at, _ := answering(t, map[string]string{
		"/v1/figures?exact=true":           fmt.Sprintf(page, 7, "p_a", `,{"division":"520103","colour":"red","people":1}`),
		"/v1/figures?after=p_a&exact=true": fmt.Sprintf(page, 6, "", ""),
	})
	var said bytes.Buffer
	c := Figures{options: at, Least: 10, Output: "text"}
	if err := execute(t, &c, term.New(&said, &said)); err != nil {
		t.Fatal(err)
	}
	if got := said.String(); !strings.Contains(got, "<10") || !strings.Contains(got, "12 people") || !strings.Contains(got, "red at least 1,") {
		t.Error(got)
	}
}

func TestAConsentThatNobodyCanUseIsNotSaidToCount(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/consents" + both: `{"accepted":1,"rows":[{"code":"holder_unknown","message":"nobody can use it"}]}`})
	var said bytes.Buffer
	c := consentGive{parties: parties{options: at, Who: "p_a", Community: "chenn"}}
	if err := execute(t, &c, term.New(&said, &said)); err != nil || !strings.HasPrefix(said.String(), "nobody can use it") {
		t.Errorf("%v after %s", err, &said)
	}
}

func TestAConsentThatHasEndedAtOneCarrierSaysSo(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/consents/end" + both: `{"accepted":1,"receipt":{"level":"committed"}}`})
	var said bytes.Buffer
	c := consentEnd{parties{options: at, Who: "p_a", Community: "chen"}}
	if err := execute(t, &c, term.New(&said, &said)); err != nil || !strings.Contains(said.String(), "the other carrier") {
		t.Errorf("%v after %s", err, &said)
	}
}
