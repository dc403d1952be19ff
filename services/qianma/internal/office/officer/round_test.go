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

func TestASkippedRowHoldsUpNoExcuse(t *testing.T) {
	c := excuseRound{File: filepath.Join(t.TempDir(), "bedridden.xls")}
	c.Reading.Hidden = "skip"
	table := `<table><tr><td>姓名<td>身份证号<tr><td>甲<td>11010519491231002X<tr style="display:none"><td>乙<td>440524188001010014</table>`
	if err := os.WriteFile(c.File, []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	if rows, err := c.people(&term.Output{Out: io.Discard, Err: io.Discard}); err != nil || len(rows) != 1 {
		t.Errorf("%d rows, %v", len(rows), err)
	}
}

func TestMissedNamesWhoCannotBeRead(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("after") == "" {
			_, _ = io.WriteString(w, `{"unread":[{"person":"p_first"}],"next":"more"}`)
		} else {
			_, _ = io.WriteString(w, `{"unread":[{"person":"p_second"}]}`)
		}
	}))
	defer s.Close()
	var b bytes.Buffer
	c := missedRound{oneRound: oneRound{"f_1"}}
	c.options = options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
	if err := execute(t, &c, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "p_first") || !strings.Contains(b.String(), "p_second") {
		t.Errorf("%s, %v", &b, err)
	}
}

func TestMissedCountsWhomOtherOfficesListed(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"counts":{"520102":{"listed":2},"520103":{"listed":7}}}`)
	}))
	defer s.Close()
	var b bytes.Buffer
	c := missedRound{oneRound: oneRound{"f_1"}}
	c.options = options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
	if err := execute(t, &c, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "9 missed it, of whom other offices have dealt with 9") {
		t.Errorf("%s, %v", &b, err)
	}
}

func TestMissedSaysHowManyStayOffTheList(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "/v1/lists/f_2")
		switch r.URL.Path {
		case "/v1/rounds/f_1/missed":
			_, _ = io.WriteString(w, `{"people":[{"person":"p_first"},{"person":"p_second"}]}`)
		case "/v1/lists/rows/batch":
			_, _ = io.WriteString(w, `{"accepted":1,"rejected":1,"rows":[{"row":1,"status":"rejected","code":"taken_off"}]}`)
		default:
			_, _ = io.WriteString(w, `{"list":"f_2","state":"waiting"}`)
		}
	}))
	defer s.Close()
	var b bytes.Buffer
	c := missedRound{oneRound: oneRound{"f_1"}, List: true}
	c.options = options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
	if err := execute(t, &c, term.New(&b, &b)); err != nil || !strings.Contains(b.String(), "leaves out 1 of the 2") || !strings.Contains(b.String(), "qianma list withdraw f_2") {
		t.Errorf("%s, %v", &b, err)
	}
}
