package officer

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// TestHistoryIsToldForPeopleAndSpreadsheets: one row a minute for people, and one a count
// for a spreadsheet, in which nothing runs as a formula.
func TestHistoryIsToldForPeopleAndSpreadsheets(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("step") != "1h" || r.FormValue("division") != "520103" {
			t.Errorf("%s", r.URL)
		}
		_, _ = io.WriteString(w, `{"least":10,"rows":[{"at":"2022-03-01T12:00:00Z","as_of":"2022-03-01T11:59:00Z","counts":[
			{"division":"520103","what":"red","reason":"close_contact","count":12},{"division":"520103","what":"red","reason":"=1+1","count":30}]}]}`)
	}))
	defer s.Close()
	show := func(form string) string {
		t.Helper()
		var b bytes.Buffer
		c := Figures{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, Output: form, History: true, historyFlags: historyFlags{Step: "1h", Division: "520103"}}
		if err := execute(t, &c, term.New(&b, &b)); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	if got := show("text"); !strings.Contains(got, "2022-03-01 20:00") || !strings.Contains(got, " 42 ") {
		t.Errorf("%s", got)
	}
	want := "at,as_of,division,what,reason,count\n2022-03-01 20:00,2022-03-01 19:59,520103,red,close_contact,12\n2022-03-01 20:00,2022-03-01 19:59,520103,red,'=1+1,30\n"
	if got := show("csv"); got != want {
		t.Errorf("%s", got)
	}
}
