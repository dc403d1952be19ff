package officer

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

func TestPositivesNamesTheOldestTubeAndAnIncompleteCount(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"division":%q,"tubes":2,"overdue":1,"positives_unknown":true,"tubes_to_check":40,"states":[
			{"state":"stray","tubes":2,"overdue":1,"oldest":{"tube":"T7","division":"520103","since":"2022-09-05T03:15:00Z"}},
			{"state":"called","tubes":0,"overdue":0}]}`, r.URL.Query().Get("division"))
	}))
	defer s.Close()
	var printed strings.Builder
	c := Positives{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, Division: "520100"}
	if err := execute(t, &c, term.New(&printed, t.Output())); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(strings.Fields(printed.String()), " ")
	for _, want := range []string{"stray 2 1 T7 520103", "called 0 0 - - -", "520100: 2 in all, 1 overdue", "left to check: 40"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from:\n%s", want, printed.String())
		}
	}
}
