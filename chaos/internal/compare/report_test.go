package compare

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestPlantedDifferencesAreReported(t *testing.T) {
	was := Answer{Status: 200, Body: `{"colour":"red","reasons":[{"code":"a"}]}`}
	for name, c := range map[string]struct {
		status     int
		body, want string
	}{
		"an added field":      {200, `{"colour":"red","reasons":[{"code":"a","new":1}]}`, "<nil>"},
		"a listed correction": {200, `{"colour":"red","reasons":[{"code":"b"}]}`, "<nil>"},
		"another value":       {200, `{"colour":"green","reasons":[{"code":"a"}]}`, "body.colour differs"},
		"another type":        {200, `{"colour":["red"],"reasons":[{"code":"a"}]}`, "body.colour differs"},
		"a lost field":        {200, `{"reasons":[{"code":"a"}]}`, "body.colour differs"},
		"a lost item":         {200, `{"colour":"red","reasons":[]}`, "body.reasons differs"},
		"another status":      {503, was.Body, "status.200.503 differs"},
	} {
		report, err := NewReport("display GET /v1/code body.reasons.code # it named the wrong reason")
		if err != nil {
			t.Fatal(err)
		}
		report.Add(Request{Route: "display GET /v1/code"}, was, Answer{Status: c.status, Body: c.body})
		if got := fmt.Sprint(report.Err()); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestEveryCorrectionHasAReason(t *testing.T) {
	if _, err := NewReport("display GET /v1/code body.colour"); err == nil {
		t.Error("a correction without a reason is accepted")
	}
	listed, err := os.ReadFile("corrections.txt")
	if err == nil {
		_, err = NewReport(string(listed))
	}
	if err != nil {
		t.Error(err)
	}
}

func TestAMessageMayGainAZone(t *testing.T) {
	for is, same := range map[string]bool{"until 20:00 +08:00": true, "until 21:00 +08:00": false, "until 20:00 +00:00": false} {
		if sameText("until 20:00", is) != same {
			t.Errorf("%q: want same = %t", is, same)
		}
	}
}
