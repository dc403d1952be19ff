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

// TestACheckGivesNoOldAnswer: whatever an earlier check left, everybody is asked about
// again, and no whole number stands in the answers.
func TestACheckGivesNoOldAnswer(t *testing.T) {
	asked, colour := 0, "green"
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Rows []json.RawMessage }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			t.Error(err)
		}
		var out []string
		for i := range in.Rows {
			out = append(out, fmt.Sprintf(`{"row":%d,"colour":%q,"level":"green","reasons":["never_tested"],"nucleic":"none"}`, i, colour))
		}
		asked += len(in.Rows)
		fmt.Fprintf(w, `{"codes":[%s]}`, strings.Join(out, ","))
	}))
	defer s.Close()
	dir := t.TempDir()
	table, answers := filepath.Join(dir, "group.csv"), filepath.Join(dir, "answers.csv")
	if err := os.WriteFile(table, []byte("姓名,证件号码\n王,11010519491231002X\n李,520199201506121000\n张,520199199109094072\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := Check{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, File: table, Out: answers}
	run := func() []string {
		t.Helper()
		if err := execute(t, &c, term.New(t.Output(), t.Output())); err != nil {
			t.Fatal(err)
		}
		raw, err := os.ReadFile(answers)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Split(strings.TrimSpace(string(raw)), "\n")
	}
	whole := run()
	if len(whole) != 4 || asked != 2 || whole[1] != "1,11************002X,green,green,never_tested,none,,0," || !strings.Contains(whole[2], "rounded") {
		t.Fatalf("asked about %d:\n%s", asked, strings.Join(whole, "\n"))
	}
	var printed strings.Builder
	piped := c
	piped.Out = "-"
	if err := execute(t, &piped, term.New(&printed, t.Output())); err != nil || printed.String() != strings.Join(whole, "\n")+"\n" {
		t.Fatalf("--out -: %v\n%s", err, &printed)
	}
	colour = "red"
	cut := strings.Join(whole[:3], "\n") + "\n3,52**"
	for _, left := range [][2]string{{answers, strings.Join(whole, "\n") + "\n"}, {answers, cut}, {answers + pendingSuffix, cut}} {
		if err := os.WriteFile(left[0], []byte(left[1]), 0o600); err != nil {
			t.Fatal(err)
		}
		if again := strings.Join(run(), "\n"); again != strings.ReplaceAll(strings.Join(whole, "\n"), "green,green", "red,green") {
			t.Fatalf("after %q:\n%s", left, again)
		}
	}
	if err := os.WriteFile(table, []byte("姓名,证件号码\n张,520199199109094072\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if other := run(); len(other) != 2 || !strings.HasPrefix(other[1], "1,52************4072,red") {
		t.Fatalf("of another table: %q", other)
	}
	if err := os.WriteFile(answers, []byte("something else\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if execute(t, &c, term.New(t.Output(), t.Output())) == nil {
		t.Fatal("another file was written over")
	}
}
