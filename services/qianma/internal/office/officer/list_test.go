package officer

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// What waits for a second person is not reported as done.
func TestWhatWaitsIsNotCalledDone(t *testing.T) {
	answer := func(body string) options {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }))
		t.Cleanup(s.Close)
		return options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
	}
	for want, command := range map[string]any{
		"is withdrawn":        &withdrawList{options: answer(`{"rows":[]}`), List: "f_1"},
		"approved before":     &approveList{options: answer(`{"duplicate":1}`), List: "f_1", Rows: 999},
		"not in force":        &withdrawList{options: answer(`{"rows":[{"code":"awaits_approval","message":"not in force"}]}`), List: "f_1"},
		"on list f_2: lapsed": &showList{options: answer(`{"state":"in_force","handed_over":[{"list":"f_2","state":"waiting","lapsed":true}]}`), List: "f_1", Output: "text"},
		"1 to restrict, 1 already are, 0 are missing from it\n  it does not restrict 2 more": &showList{options: answer(`{"rows":1,"known":3,"ended":2}`), List: "f_1", Output: "text"},

		"withdrawn\n  none of its rows counts": &showList{options: answer(`{"state":"withdrawn","rows":1}`), List: "f_1", Output: "text"},
		"3 of them early, after as few as 1":   &showList{options: answer(`{"rows":3,"ends_by_tests":3,"fewest_negatives":1}`), List: "f_1", Output: "text"},
		"send the file again":                  &showList{options: answer(`{"state":"waiting","lapsed":true,"rows":1}`), List: "f_1", Output: "text"},
		"access approve q_1":                   &freeMatching{options: answer(`{"people":2,"waiting":["q_1"]}`), People: 2, Why: "w", Evidence: "e", Operator: "wang", Approver: "li", Office: "520103"},
	} {
		var b bytes.Buffer
		err := execute(t, command, term.New(&b, &b))
		if got := b.String(); err != nil || !strings.Contains(got, want) || want != "is withdrawn" && strings.Contains(got, "is withdrawn") {
			t.Errorf("%v: %s, want %s", err, got, want)
		}
	}
}

func TestARefusedListIsNotCalledWithdrawn(t *testing.T) {
	const refused = `"state":"withdrawn","refused_by":"@li","withdrawn_for":"not ours"`
	at, _ := answering(t, map[string]string{
		"/v1/lists/f_1": `{"state":"in_force","handed_over":[{"list":"f_2","refused":true,` + refused + `},{"list":"f_3","state":"withdrawn","refused":true},{"list":"f_4","state":"withdrawn"}]}`,
		"/v1/lists/f_2": `{` + refused + `}`,
	})
	for want, list := range map[string]string{"f_2: refused by @li: not ours\n": "f_1", "f_3: refused\n": "f_1", "f_4: withdrawn\n": "f_1", "): refused by @li: not ours\n": "f_2"} {
		var b bytes.Buffer
		if err := execute(t, &showList{options: at, List: list, Output: "text"}, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), want) {
			t.Errorf("no %q: %v: %s", want, err, &b)
		}
	}
}

func TestAListThatHandedEverybodyOverIsNotCalledWaiting(t *testing.T) {
	const others = `[{"list":"f_2","all_handed_over":true}]`
	at, _ := answering(t, map[string]string{
		"/v1/lists/f_1": `{"state":"waiting","all_handed_over":true,"also_waiting":` + others + `,"later":` + others + `}`, "/v1/lists/f_1/withdrawal" + both: `{}`,
	})
	show := &showList{options: at, List: "f_1", Output: "text"}
	for want, command := range map[string]any{
		"): handed_over\n": show, "nothing waits for an approver": show, "still waits in its county": show,
		"may keep them restricted: qianma list show f_2": &withdrawList{options: at, List: "f_1"},
	} {
		var b bytes.Buffer
		if err := execute(t, command, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), want) {
			t.Errorf("no %q: %v: %s", want, err, &b)
		}
	}
}

func TestTheEndOfAListNamesLaterOnes(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{"later":[{"list":"f_2"}]}`, "/v1/lists/f_1/withdrawal" + both: `{}`, "/v1/releases/matching": `{}`})
	for _, command := range []any{&withdrawList{options: at, List: "f_1"}, &freeMatching{options: at, List: "f_1", People: -1}} {
		var b bytes.Buffer
		if err := execute(t, command, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "qianma list rows f_2") {
			t.Errorf("%v: %s", err, &b)
		}
	}
}

// Goal: nobody takes an edition that has nothing new for one that is in force, or for one without effect.
func TestTheEndOfAListNamesWhatWaitsOrWasHandedOver(t *testing.T) {
	at, _ := answering(t, map[string]string{
		"/v1/lists/f_1": `{"state":"in_force","also_waiting":[{"list":"f_2"}],"handed_over":[{"list":"f_3","source":"520102","state":"in_force"}]}`,
		"/v1/lists/f_2": `{"state":"waiting","known":2,"renews":true}`, "/v1/lists/f_1/withdrawal" + both: `{}`, "/v1/releases/matching": `{}`,
	})
	withdraw := &withdrawList{options: at, List: "f_1"}
	for want, command := range map[string]any{
		"handed over to 520102":   withdraw,
		"also frees the people":   withdraw,
		"qianma list show f_2":    withdraw,
		"whose list is f_3":       &freeMatching{options: at, List: "f_1", People: -1},
		"keeps nobody restricted": &showList{options: at, List: "f_2", Output: "text"},
	} {
		var b bytes.Buffer
		if err := execute(t, command, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), want) {
			t.Errorf("no %q: %v: %s", want, err, &b)
		}
	}
}

func TestAListThatWouldRestrictNobodyInvitesNoApproval(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{"state":"waiting","known":2}`})
	var b bytes.Buffer
	err := execute(t, &showList{options: at, List: "f_1", Output: "text"}, term.New(&b, &b))
	if got := b.String(); err != nil || !strings.Contains(got, "nothing to approve") || strings.Contains(got, "--rows") || strings.Contains(got, "freed") {
		t.Errorf("%v: %s", err, got)
	}
}

func TestFreeTakesTheWordsOfAnUpload(t *testing.T) {
	at, sent := answering(t, map[string]string{"/v1/releases/matching": `{}`})
	for want, c := range map[string]freeMatching{
		`{"level":"red","reason":"close_contact"}`: {Reason: "密接", Level: "红码"},
		`{"level":"绿码","reason":"其他"}`:             {Reason: "其他", Level: "绿码"}, // left out, they would fit everybody
		`{"source":"520103"}`:                      {Source: "520103"},
	} {
		c.options, c.People = at, -1
		if err := execute(t, &c, term.New(io.Discard, io.Discard)); err != nil || !strings.Contains(*sent, want) {
			t.Errorf("%v: %s, want %s", err, *sent, want)
		}
	}
}

// refusing answers requests of one method with a problem, and others with a body.
func refusing(t *testing.T, method string, code problem.Code, body string) options {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == method {
			p := problem.New(code, "no", "look")
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(p.Status())
			_ = json.NewEncoder(w).Encode(p)
			return
		}
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(s.Close)
	return options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
}

// Goal: a list that was handed over needs no look afterwards, and no other failure of the look is hidden.
func TestTheLookAfterAWithdrawal(t *testing.T) {
	for code, said := range map[problem.Code]bool{problem.ScopeForbidden: false, problem.NotFound: true} {
		c := &withdrawList{options: refusing(t, http.MethodGet, code, `{}`), List: "f_1", Person: "p_1"}
		var b bytes.Buffer
		if err := execute(t, c, term.New(&b, &b)); (err != nil) != said || !strings.Contains(b.String(), "taken off") {
			t.Errorf("%s: %v: %s", code, err, &b)
		}
		c.Person = ""
		if err := execute(t, c, term.New(&b, &b)); err != nil || strings.Contains(b.String(), "is not known whether") != said {
			t.Errorf("%s, the whole list: %v: %s", code, err, &b)
		}
	}
}

func TestWhoIsNotOnAListMayHaveBeenHandedOver(t *testing.T) {
	at := refusing(t, http.MethodPost, problem.NotFound, `{"handed_over":[{"list":"f_2","state":"waiting"},{"list":"f_3","state":"in_force"},{"list":"f_4","state":"withdrawn"}]}`)
	err := execute(t, &withdrawList{options: at, List: "f_1", Person: "p_1"}, term.New(io.Discard, io.Discard))
	if fix := problem.From(err).Fix; !strings.Contains(fix, "withdraw f_2 --person") || !strings.Contains(fix, "f_3, which is approved") || strings.Contains(fix, "f_4") {
		t.Error(fix)
	}
}

func TestAPassportIsTakenOffAList(t *testing.T) {
	var sent []byte
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			sent, _ = io.ReadAll(r.Body)
		}
		_, _ = io.WriteString(w, `{}`)
	}))
	t.Cleanup(s.Close)
	c := &withdrawList{List: "f_1", Person: "M12345678", documentFlags: documentFlags{Kind: "passport", Country: "KOR"}}
	c.Endpoint = []string{"unicom/display=" + s.URL}
	if err := execute(t, c, term.New(io.Discard, io.Discard)); err != nil || !bytes.Contains(sent, []byte(`{"kind":"passport","number":"M12345678","country":"KOR"}`)) {
		t.Errorf("%v: %s", err, sent)
	}
}

// Goal: a list that only waited has replaced nothing, and its withdrawal does not say so.
func TestAWithdrawalPromisesNoReturn(t *testing.T) {
	at, _ := answering(t, map[string]string{"/v1/lists/f_1": `{"state":"withdrawn"}`, "/v1/lists/f_1/withdrawal" + both: `{}`})
	var b bytes.Buffer
	if err := execute(t, &withdrawList{options: at, List: "f_1"}, term.New(&b, &b)); err != nil || strings.Contains(b.String(), "in force again") {
		t.Errorf("%v: %s", err, &b)
	}
}

// Goal: a script whose variable is empty does not withdraw the whole list.
func TestAnEmptyOptionDoesNotMeanEverybody(t *testing.T) {
	for _, value := range []string{"", "x"} {
		if _, err := kong.Must(new(List)).Parse([]string{"withdraw", "f_1", "--reason", "wrong", "--person", value}); (err != nil) != (value == "") {
			t.Errorf("%q: %v", value, err)
		}
	}
}

// Goal: under observe an empty filter is none, as in release 0.2, with a warning; in any other mode it is refused.
func TestAnEmptyFilter(t *testing.T) {
	for _, mode := range []string{"observe", "enforce", "", "stricter"} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `{"people":2,"mode":"`+mode+`"}`)
		}))
		t.Cleanup(s.Close)
		for _, level := range []string{"", "red"} {
			var c List
			if _, err := kong.Must(&c).Parse([]string{"free", "--endpoint", "unicom/display=" + s.URL, "--division", "520103", "--level", level}); err != nil {
				t.Fatal(err)
			}
			var out, warned bytes.Buffer
			err := execute(t, &c.Free, term.New(&out, &warned))
			refused := level == "" && mode != "observe"
			if (err != nil) != refused || strings.HasPrefix(out.String(), "2 people") == refused || (warned.Len() > 0) != (level == "" && !refused) {
				t.Errorf("%s, %q: %v, %q, %q", mode, level, err, &out, &warned)
			}
		}
	}
}
