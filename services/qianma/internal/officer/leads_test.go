package officer

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/term"
)

// Goal: a close contact is not looked for under a milder reason, which they would get once found.
func TestARowOfAnotherReasonBecomesNoLead(t *testing.T) {
	for name, table := range map[string]string{
		"a cell":    "姓名,手机号码,人员类别\n王,13985550001,时空伴随\n李,13985550002,密接\n",
		"a heading": "姓名,手机号码\n王,13985550001\n二、密接人员（共1人）\n李,13985550002\n",
		"a tick":    "姓名,手机号码,是否密接\n王,13985550001,否\n李,13985550002,是\n",
	} {
		sent := make(chan string, 1)
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				body, _ := io.ReadAll(r.Body)
				sent <- string(body)
			}
			_, _ = io.WriteString(w, `{"reason":"spacetime","accepted":1}`)
		}))
		t.Cleanup(s.Close)
		c := &leadsOfList{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, List: "f_1", Urgency: "normal", File: filepath.Join(t.TempDir(), "leads.csv")}
		if err := os.WriteFile(c.File, []byte(table), 0o600); err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		if err := c.Run(t.Context(), term.New(&b, &b)); err == nil || len(sent) == 0 || !strings.Contains(b.String(), "1 rows cannot be used") {
			t.Errorf("%s: %v\n%s", name, err, &b)
		} else if got, want := strings.TrimSpace(<-sent), `{"rows":[{"list":"f_1","name":"王","phone":"13985550001","urgency":"normal"}]}`; got != want {
			t.Errorf("%s: sent %s", name, got)
		}
	}
}
