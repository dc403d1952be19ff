package upload

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/term"
)

const contacts = "身份证号,人员类别\n110101199003070011,密接\n"

// sendList uploads a table to a stand-in that takes every row, and answers the opening as told.
func sendList(t *testing.T, table, answer string, change func(*listCommand)) (opening, said string, err error) {
	rows := newSite(t)
	withdrawn := ""
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/lists":
			raw, _ := io.ReadAll(r.Body)
			opening = string(raw)
			w.Header().Set("Location", "/v1/lists/f_1")
			fmt.Fprint(w, answer)
		case "/v1/lists/f_1/withdrawal":
			withdrawn = "POST withdrawal"
			fmt.Fprint(w, `{"accepted":1}`)
		case "/v1/lists/f_1":
			fmt.Fprint(w, `{"list":"f_1","state":"waiting","rows":1}`)
		default:
			rows.serve(w, r)
		}
	}))
	defer s.Close()
	dir := t.TempDir()
	put(t, dir, "a.csv", table)
	c := &listCommand{Source: "520103", Reference: "G1", Reason: "密接"}
	c.Files, c.Spool, c.Workers, c.Endpoint = []string{filepath.Join(dir, "a.csv")}, t.TempDir(), 1, []string{"unicom/display=" + s.URL}
	c.Settle = config(c.Spool, rows).Settle
	change(c)
	var b bytes.Buffer
	if err = c.Run(t.Context(), term.New(&b, &b)); err != nil {
		if fmt.Fprintln(&b, err); problem.From(err).Code != problem.Internal {
			fmt.Fprintln(&b, problem.From(err).Fix)
		}
	}
	return opening, b.String() + withdrawn, err
}

func TestNoListIsOpenedForNothing(t *testing.T) {
	for want, c := range map[string]struct {
		table  string
		change func(*listCommand)
	}{
		"no row names the columns": {"a,b\n1,2\n", func(*listCommand) {}},
		"not the code":             {contacts, func(c *listCommand) { c.Territory, c.Preview = "云岩区", true }},
		"lies outside":             {contacts, func(c *listCommand) { c.Territory = "520102" }},
		"what its reason is":       {"身份证号,人员类别,row,code,message,fix\n110101199003070011,确诊,3,invalid,,\n", func(c *listCommand) { c.Reason = "" }},
		"add --source":             {contacts, func(c *listCommand) { c.Source = "" }},
		"add --reason":             {contacts + "110101199003070038,次密接\n", func(c *listCommand) { c.Reason = "" }},
	} {
		if opening, said, err := sendList(t, c.table, `{}`, c.change); err == nil || opening != "" || !strings.Contains(said, want) {
			t.Errorf("no %q: %s\n%s", want, opening, said)
		}
	}
}

// Goal: a list is opened for a row or a lead, and not for a file that has neither.
func TestAListNeedsSomebody(t *testing.T) {
	const head = "姓名,身份证号,手机号,是否解除隔离\n"
	for rows, want := range map[string]string{
		"":                       "no list is opened",
		"甲,1101011990030700,,\n": "a.csv.rejected.csv",
		"甲,110101199003070011,13800138000,是\n": "no list is opened",
		"甲,,13800138000,\n":                    "list f_1",
	} {
		for _, level := range []string{"", "red"} {
			opening, said, _ := sendList(t, head+rows, `{}`, func(c *listCommand) { c.Level = level })
			if (opening != "") != (want == "list f_1") || !strings.Contains(said, want) {
				t.Errorf("%q: no %q: %s\n%s", rows, want, opening, said)
			}
		}
	}
}

func TestThePassAndTheRowsDescribeAList(t *testing.T) {
	dir, part := t.TempDir(), base64.RawURLEncoding.EncodeToString
	put(t, dir, "pass", part([]byte(`{"alg":"EdDSA"}`))+"."+part([]byte(`{"division":"520102","exp":9999999999}`))+".c2ln")
	for _, territory := range []string{"", "520100", "520102", "520102001"} {
		opening, said, err := sendList(t, contacts, `{}`, func(c *listCommand) {
			c.Source, c.Reason, c.Territory, c.Pass = "", "", territory, filepath.Join(dir, "pass")
		})
		if err != nil || !strings.Contains(opening, `"reason":"close_contact","reference":"G1","source":"520102"`) {
			t.Errorf("%s\n%s", opening, said)
		}
	}
}

func TestAnUploadWithRejectedRowsSaysThatItsListWaits(t *testing.T) {
	_, said, err := sendList(t, contacts+"1101011990030700,密接\n", `{}`, func(*listCommand) {})
	if !errors.Is(err, refusedRows{}) || !strings.Contains(said, "qianma list approve f_1") {
		t.Error(said)
	}
}

func TestAnUploadPointsToTheLeadsOfItsFile(t *testing.T) {
	const table = "身份证号,手机号\n110101199003070011,13900000001\n"
	for rows, points := range map[string]bool{"": false, ",13900000002\n": true} {
		if _, said, _ := sendList(t, table+rows, `{}`, func(*listCommand) {}); strings.Contains(said, "qianma list leads f_1") != points {
			t.Errorf("%q: %s", rows, said)
		}
	}
}

func TestAFileThatIsSentAgainSaysThatItUndoesRemovals(t *testing.T) {
	for answer, warns := range map[string]bool{`{"accepted":1}`: false, `{"duplicate":1}`: true} {
		if _, said, err := sendList(t, contacts, answer, func(*listCommand) {}); err != nil || strings.Contains(said, "is on it again") != warns {
			t.Errorf("%s: %s", answer, said)
		}
	}
}

// Goal: a list that was opened for rows which the province all rejects does not stay to wait.
func TestAListThatGotNobodyIsWithdrawn(t *testing.T) {
	const refused = "姓名,身份证号,手机号\nrefuse-me,110101199003070011,\n"
	for name, c := range map[string]struct {
		table, opened string
		withdrawn     bool
	}{
		"all rejected":        {refused, `{"accepted":1}`, true},
		"one taken":           {refused + "乙,110101199003070038,\n", `{"accepted":1}`, false},
		"a lead":              {refused + "乙,,13900000002\n", `{"accepted":1}`, false},
		"an earlier upload's": {refused, `{"duplicate":1}`, false},
	} {
		_, said, err := sendList(t, c.table, c.opened, func(*listCommand) {})
		if strings.Contains(said, "POST withdrawal") != c.withdrawn || strings.Contains(said, "list approve") == c.withdrawn || !errors.Is(err, refusedRows{}) {
			t.Errorf("%s: %s", name, said)
		}
	}
}

// Goal: a file without telephones has no leads; one that cannot be read is not said to have none.
func TestLeadsThatCannotBeReadAreAnError(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, "a.csv", contacts)
	for name, fails := range map[string]bool{"a.csv": false, "gone.csv": true} {
		if found, err := new(listCommand).hasLeads(filepath.Join(dir, name)); found || (err != nil) != fails {
			t.Errorf("%s: %v, %v", name, found, err)
		}
	}
}

// Goal: where a list depends on leads that cannot be read, the command fails, and withdraws nothing.
func TestUnknownLeadsFailTheUpload(t *testing.T) {
	const table = "姓名,身份证号,手机号,联系电话\n甲,,13900000002,\n" // a lead has one telephone
	for rows, want := range map[string]struct{ opens, fails bool }{
		"":                                 {false, true},
		"refuse-me,110101199003070011,,\n": {true, true},
		"乙,110101199003070011,,\n":         {true, false},
	} {
		opening, said, err := sendList(t, table+rows, `{"accepted":1}`, func(*listCommand) {})
		if strings.Contains(fmt.Sprint(err), "2 columns mean phone") != want.fails || (opening != "") != want.opens || !strings.Contains(said, "2 columns mean phone") || strings.Contains(said, "POST withdrawal") {
			t.Errorf("%q: %v: %s\n%s", rows, err, opening, said)
		}
	}
}

// Goal: a preview has its rows judged for the list that the upload goes on with, and fails where the opening would.
func TestAPreviewIsOfTheListThatWaits(t *testing.T) {
	for _, refused := range []bool{false, true} {
		checked := make(chan string, 1)
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			raw, _ := io.ReadAll(r.Body)
			switch path := r.URL.Path; {
			case path == "/v1/lists/check" && refused:
				w.WriteHeader(http.StatusBadRequest)
				fmt.Fprint(w, `{"code":"invalid","message":"the reference is spelt otherwise"}`)
			case path == "/v1/lists/check":
				w.Header().Set("Location", fmt.Sprint("/v1/lists/f_", 1+bytes.Count(raw, []byte(" after f_1"))))
				fmt.Fprint(w, `{"duplicate":1}`)
			case path == "/v1/lists/f_1":
				fmt.Fprint(w, `{"state":"in_force"}`)
			case path == "/v1/lists/f_2":
				fmt.Fprint(w, `{"state":"waiting"}`)
			case path == "/v1/lists/rows/check":
				checked <- string(raw)
				fmt.Fprint(w, `{"accepted":1,"receipt":{"level":"committed"}}`)
			default:
				t.Errorf("a preview asks for %s", path)
			}
		}))
		_, said, err := sendList(t, contacts, "", func(c *listCommand) { c.Preview, c.Endpoint = true, []string{"unicom/display=" + s.URL} })
		s.Close()
		if close(checked); strings.Contains(<-checked, `"list":"f_2"`) == refused || (err != nil) != refused {
			t.Errorf("refused %v: %s", refused, said)
		}
	}
}

// Goal: a rejected row names its list when it comes back, however often it was rejected, unless it was to add.
func TestAMendedRowNamesItsList(t *testing.T) {
	for _, set := range []map[string]string{nil, {"adds": "yes"}} {
		s, path := newSite(t), write(t, "a.csv", contacts+"5.2E+17,密接\n")
		send := func(list, path string, set map[string]string) string {
			cfg := config(t.TempDir(), s)
			cfg.Kind, cfg.Reading = sheet.Restrictions, sheet.Options{Set: set, Columns: map[string]string{"list": "=" + list, "source": "=520103", "reference": "=G1"}}
			return upload(t, cfg, path).RejectedFile
		}
		again := send("f_2", send("f_1", path, set), nil)
		send("f_3", write(t, "b.csv", strings.Replace(text(t, again), "5.2E+17", "110101199003070038", 1)), nil)
		if held := fmt.Sprint(s.rows); !strings.Contains(held, "110101199003070038") || strings.Contains(held, `"mends":"f_1"`) != (set == nil) || strings.Contains(held, "f_2") {
			t.Errorf("%v: %s", set, held)
		}
	}
}

// The tests of displayd want the same name.
func TestAFileHasTheNameThatThePageGivesIt(t *testing.T) {
	for _, reason := range []string{"", "密接"} {
		opening, _, _ := sendList(t, contacts, `{}`, func(c *listCommand) { c.Reason, c.Title, c.Operator = reason, "train", "wang" })
		if !strings.Contains(opening, "9d3043acb4f372538e03e18f60a3919fe6d3a951c0d9adf85efe0119571c8bd9") {
			t.Error(opening)
		}
	}
}

func TestAPreviewComparesAnApprovedFileWithItsList(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/v1/lists/check" && !bytes.Contains(raw, []byte(" after f_1")) {
			w.Header().Set("Location", "/v1/lists/f_1")
		}
		if r.URL.Path == "/v1/lists/rows/check" && !bytes.Contains(raw, []byte(`"list":"f_1"`)) {
			t.Errorf("judged as for a new list: %s", raw)
		}
		fmt.Fprint(w, `{"duplicate":1,"receipt":{"level":"committed"},"state":"in_force"}`)
	}))
	defer s.Close()
	if _, said, err := sendList(t, contacts, "", func(c *listCommand) { c.Preview, c.Endpoint = true, []string{"unicom/display=" + s.URL} }); err != nil {
		t.Error(said)
	}
}

func TestAPreviewNamesTheLapsedListOfItsFile(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if raw, _ := io.ReadAll(r.Body); r.URL.Path == "/v1/lists/rows/check" && !(bytes.Contains(raw, []byte(`"list":"after f_1"`)) && bytes.Contains(raw, []byte(`"title":"day 2"`))) {
			t.Errorf("judged as a new file: %s", raw)
		}
		w.Header().Set("Earlier-List", "f_1")
		fmt.Fprint(w, `{"accepted":1,"receipt":{"level":"committed"}}`)
	}))
	defer s.Close()
	if _, said, err := sendList(t, contacts, "", func(c *listCommand) {
		c.Preview, c.Title, c.Endpoint = true, "day 2", []string{"unicom/display=" + s.URL}
	}); err != nil {
		t.Error(said)
	}
}

func TestARowNamesTheCaseOfOneThatIsOmitted(t *testing.T) {
	path := write(t, "a.csv", "身份证号,关联病例,备注\n110101199003070011,B,\n110101199003070038,A,\n110101199003070011,A,已排除\n")
	for _, seenAs := range []string{path, "-"} {
		s := newSite(t)
		cfg := config(t.TempDir(), s)
		cfg.Kind, cfg.Reading = sheet.Restrictions, sheet.Options{Columns: map[string]string{"reason": "=密接", "source": "=520103", "reference": "=G1"}}
		var err error
		if cfg.surveyed, err = survey(t.Context(), []Source{{Path: seenAs}}, cfg.Reading, "close_contact"); err != nil {
			t.Fatal(err)
		}
		upload(t, cfg, path)
		if held := fmt.Sprint(s.rows); strings.Count(held, "other_contacts") != 1 || !strings.Contains(held, `"evidence":"A"}]`) {
			t.Errorf("%s: %s", seenAs, held)
		}
	}
}

func TestOnlyACellMakesATitleACase(t *testing.T) {
	s := newSite(t)
	cfg := config(t.TempDir(), s)
	cfg.Kind, cfg.Reading = sheet.Restrictions, sheet.Options{Columns: map[string]string{"reason": "=密接", "source": "=520103", "reference": "=G1", "evidence": "=A"}}
	upload(t, cfg, write(t, "a.csv", "身份证号,关联病例\n110101199003070011,B\n110101199003070038,A\n11010519491231002X,\n"))
	if held := fmt.Sprint(s.rows); strings.Count(held, "own_evidence") != 1 || strings.Count(held, `"evidence":"A"`) != 2 {
		t.Error(held)
	}
}

func TestATitleLeavesMergedCases(t *testing.T) {
	s := newSite(t)
	cfg := config(t.TempDir(), s)
	cfg.Kind, cfg.Reading = sheet.Restrictions, sheet.Options{Columns: map[string]string{"reason": "=密接", "source": "=520103", "reference": "=G1", "evidence": "=day 1"}}
	upload(t, cfg, write(t, "a.csv", "身份证号,关联病例\n110101199003070011,A\n110101199003070038,\n11010519491231002X,\n"))
	if held := fmt.Sprint(s.rows); strings.Count(held, `"evidence":"A"`) != 3 {
		t.Error(held)
	}
}

func TestACaseThatIsNotKnownYetIsNone(t *testing.T) {
	s := newSite(t)
	cfg := config(t.TempDir(), s)
	cfg.Kind, cfg.Reading = sheet.Restrictions, sheet.Options{Columns: map[string]string{"reason": "=密接", "source": "=520103", "reference": "=G1", "evidence": "=day 1"}}
	upload(t, cfg, write(t, "a.csv", "身份证号,关联病例\n110101199003070011,A\n110101199003070038,待查\n11010519491231002X,不详\n"))
	if held := fmt.Sprint(s.rows); strings.Count(held, `"evidence":"day 1"`) != 2 {
		t.Error(held)
	}
}
