package officer

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// TestAReportIsAddedUp page after page, of the edition that the first page was of.
func TestAReportIsAddedUp(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		line := `{"division":"520103","level":"red","last":3,"gained":{"close_contact":2},"freed":{"test":1},"now":4}`
		if r.URL.Query().Get("after") == "" {
			fmt.Fprintf(w, `{"edition":"E","last":"L","next":"p_1","lines":[%s],"work":[{"division":"520103","kind":"appeals","open":2,"overdue":1}]}`, line)
			return
		}
		if r.URL.Query().Get("edition") != "E" {
			t.Error("the second page is of another edition")
		}
		fmt.Fprintf(w, `{"edition":"E","last":"L","lines":[%s,{"division":"","level":"orange","last":1,"gained":{},"freed":{"date":1},"now":0}],"work":[]}`, line)
	}))
	defer s.Close()
	run := func(form string) string {
		t.Helper()
		var b bytes.Buffer
		c := Report{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, Hour: 18, Output: form}
		if err := execute(t, &c, term.New(&b, t.Output())); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	const want = "division,level,last,gained_close_contact,freed_date,freed_test,now\n,orange,1,0,1,0,0\n520103,red,6,4,0,2,8\n"
	if got := run("csv"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := run("text"); !strings.Contains(got, "7 at L, 8 at E\n520103 appeals: 2 open, 1 of them overdue\n") {
		t.Errorf("%s", got)
	}
}

// TestNoCellIsAFormula whatever an office has called itself.
func TestNoCellIsAFormula(t *testing.T) {
	var b bytes.Buffer
	if err := writeTable(&b, []string{"a"}, [][]string{{"=1+1"}, {"@SUM(A1)"}, {"＋1"}, {"a=1"}}); err != nil {
		t.Fatal(err)
	}
	if want := "a\n'=1+1\n'@SUM(A1)\n'＋1\na=1\n"; b.String() != want {
		t.Fatalf("%q, want %q", b.String(), want)
	}
}
