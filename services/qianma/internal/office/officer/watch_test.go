package officer

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// TestAWatchedGroupTellsWhoHasChanged: each round is compared with the last whole one, and
// all of its cells are new, also of those whose colour is as before.
func TestAWatchedGroupTellsWhoHasChanged(t *testing.T) {
	red, doses := -1, 2 // row of a request whose member is red; doses of everybody
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Rows []json.RawMessage }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			t.Error(err)
		}
		var out []string
		for i := range in.Rows {
			is, why := "green", "negative_valid"
			if i == red {
				is, why = "red", "close_contact"
			}
			out = append(out, fmt.Sprintf(`{"row":%d,"colour":%q,"level":%q,"reasons":[%q],"nucleic":"negative","hours_since_sampling":5,"doses":%d}`, i, is, is, why, doses))
		}
		fmt.Fprintf(w, `{"codes":[%s]}`, strings.Join(out, ","))
	}))
	defer s.Close()
	dir := t.TempDir()
	table, answers := filepath.Join(dir, "group.csv"), filepath.Join(dir, "answers.csv")
	if err := os.WriteFile(table, []byte("姓名,证件号码\n王,11010519491231002X\n李,110101199003070011\n张,520199199109094072\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := Check{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, File: table, Out: answers, Changed: true}
	run := func() string {
		t.Helper()
		if err := execute(t, &c, term.New(t.Output(), t.Output())); err != nil {
			t.Fatal(err)
		}
		raw, err := os.ReadFile(answers)
		if err != nil {
			t.Fatal(err)
		}
		return string(raw)
	}
	first := run()
	if strings.Count(first, ",green,") != 3 {
		t.Fatalf("%s", first)
	}
	red, doses = 1, 3
	second := run()
	changes, err := os.ReadFile(strings.TrimSuffix(answers, ".csv") + ".changes.csv")
	if err != nil || string(changes) != strings.Join(changeHead, ",")+"\n2,11************0011,green,red,red,close_contact,\n" {
		t.Fatalf("%s, %v", changes, err)
	}
	if strings.Count(second, ",green,") != 2 || !strings.Contains(second, "\n1,11************002X,green,green,negative_valid,negative,5,3,\n") {
		t.Fatalf("%s", second)
	}
	// The next round is cut short behind the red member, who is green again by the one after it.
	red = -1
	cut := strings.Join(strings.SplitAfter(second, "\n")[:3], "")
	if err := os.WriteFile(answers+pendingSuffix, []byte(cut+"3,52"), 0o600); err != nil {
		t.Fatal(err)
	}
	if third := run(); strings.Count(third, ",green,") != 3 {
		t.Fatal(third)
	}
	if changes, err = os.ReadFile(strings.TrimSuffix(answers, ".csv") + ".changes.csv"); err != nil || strings.Count(string(changes), "\n") != 2 || !strings.Contains(string(changes), "red,green") {
		t.Fatalf("%s, %v", changes, err)
	}
}
