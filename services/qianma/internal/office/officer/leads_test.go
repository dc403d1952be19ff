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

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Goal: a close contact is not looked for under a milder reason, which they would get once found.
func TestARowOfAnotherReasonBecomesNoLead(t *testing.T) {
	for name, table := range map[string]string{
		"a cell":    "姓名,手机号码,人员类别\n王,13985550001,时空伴随\n李,13985550002,密接\n",
		"a heading": "姓名,手机号码\n王,13985550001\n二、密接人员（共1人）\n李,13985550002\n",
		"a note":    "姓名,手机号码,备注\n王,13985550001,\n李,13985550002,密接\n",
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
		if err := execute(t, c, term.New(&b, &b)); err == nil || len(sent) == 0 || !strings.Contains(b.String(), "1 rows cannot be used") {
			t.Errorf("%s: %v\n%s", name, err, &b)
		} else if got, want := strings.TrimSpace(<-sent), `{"rows":[{"list":"f_1","name":"王","phone":"13985550001","urgency":"normal"}]}`; got != want {
			t.Errorf("%s: sent %s", name, got)
		}
	}
}

// Goal: the rows that a list has refused, or that its table rules out, do not come back as leads.
func TestOnlyRowsWithoutADocumentBecomeLeads(t *testing.T) {
	sent := make(chan string, 1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			body, _ := io.ReadAll(r.Body)
			sent <- string(body)
		}
		_, _ = io.WriteString(w, `{"reason":"close_contact","accepted":3}`)
	}))
	t.Cleanup(s.Close)
	c := &leadsOfList{options: options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}, List: "f_1", Urgency: "normal", File: filepath.Join(t.TempDir(), "leads.csv")}
	table := `姓名,身份证号,手机号码,最后接触日期,备注
赵,"=""11010519491231002X""",13985550001,2022-01-01,
钱,,13985550002,,已排除
孙,1.10105E+17,13985550003,,两次阴性后解除
李,110105194912310021,13985550004,,
周,,13985550005,2022-01-01,
吴,"=""440524198001010013""",,,
`
	if err := os.WriteFile(c.File, []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := execute(t, c, term.New(&b, &b)); err != nil || len(sent) == 0 {
		t.Fatalf("%v\n%s", err, &b)
	}
	body := <-sent
	for name, want := range map[string]bool{"赵": false, "钱": false, "孙": true, "李": true, "周": true} {
		if strings.Contains(body, name) != want {
			t.Errorf("%s is a lead: want %v in %s", name, want, body)
		}
	}
	for _, want := range []string{"line 2 is omitted", "line 3 is omitted", "line 7 is omitted", "look at line 6"} {
		if !strings.Contains(b.String(), want) || strings.Count(b.String(), "look at line") != 1 {
			t.Errorf("want %q in\n%s", want, &b)
		}
	}
}

// Goal: two people who share a telephone do not become one task unsaid.
func TestRowsThatAreOneLeadAreNamed(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{"reason":"close_contact"}`, "/v1/leads/batch" + both: `{}`})
	for header, named := range map[string]bool{"名字": false, "称呼": true} {
		c := &leadsOfList{options: at, List: "f_1", File: filepath.Join(t.TempDir(), "leads.csv")}
		if err := os.WriteFile(c.File, []byte(header+",手机号码\n王,13985550001\n李,13985550001\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		if err := execute(t, c, term.New(&b, &b)); err != nil || strings.Contains(b.String(), "line 3: it has the telephone of line 2") != named {
			t.Errorf("%s: %v\n%s", header, err, &b)
		}
	}
}

func TestAGraverColourOfALeadIsPointedOutInAnyColumn(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{"reason":"spacetime"}`, "/v1/leads/batch" + both: `{}`})
	for header, cell := range map[string]string{"备注": "赋红码", "现状": "红码"} {
		c := &leadsOfList{options: at, List: "f_1", File: filepath.Join(t.TempDir(), "leads.csv")}
		if err := os.WriteFile(c.File, []byte("姓名,手机号码,"+header+"\n王,13985550001,黄码\n李,13985550002,"+cell+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		if err := execute(t, c, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "look at line 3") || strings.Contains(b.String(), "look at line 2") {
			t.Errorf("%s: %v\n%s", header, err, &b)
		}
	}
}

func TestLeadsAtOneCarrierAreCalledSo(t *testing.T) {
	file := filepath.Join(t.TempDir(), "leads.csv")
	if err := os.WriteFile(file, []byte("姓名,手机号码\n王,13985550001\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for level, warned := range map[string]bool{"committed": true, "replicated": false} {
		at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{}`, "/v1/leads/batch" + both: `{"accepted":1,"receipts":[{"level":"` + level + `"}]}`})
		var b bytes.Buffer
		err := execute(t, &leadsOfList{options: at, List: "f_1", File: file}, term.New(&b, &b))
		if err != nil || strings.Contains(b.String(), "is known to hold this") != warned {
			t.Errorf("%s: %v\n%s", level, err, &b)
		}
	}
}

func TestALeadMayHaveTwoTelephones(t *testing.T) {
	at, sent := answering(t, map[string]string{"/v1/lists/f_1": `{}`, "/v1/leads/batch" + both: `{}`})
	for _, cell := range []string{"13800000044/13800000045", "13800000044 13800000045"} {
		c := &leadsOfList{options: at, List: "f_1", File: filepath.Join(t.TempDir(), "leads.csv")}
		if err := os.WriteFile(c.File, []byte("姓名,手机号码\n王,"+cell+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := execute(t, c, term.New(io.Discard, io.Discard)); err != nil || !strings.Contains(*sent, `"note":"`+cell+`","phone":"13800000044"`) {
			t.Errorf("%v: %s", err, *sent)
		}
	}
}
