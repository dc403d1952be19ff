package officer

import (
	"io"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

// The generated client omits optional zero values. These commands must still send a zero, or omit a required field.
func TestZeroAndAbsentStayDistinct(t *testing.T) {
	at, sent := answering(t, map[string]string{
		"/v1/reports/evening?hour=0":    `{}`,
		"/v1/releases/matching":         `{}`,
		"/v1/exchange/card":             `{}`,
		"/v1/lists/f_1/approval" + both: `{}`,
		"/v1/areas" + both:              `{}`,
	})
	for _, test := range []struct {
		command any
		want    string
	}{
		{&Report{options: at, Hour: 0}, ``},
		{&freeMatching{options: at, People: -1}, `{"match":{}}`},
		{&freeMatching{options: at, People: 0, Why: "w", Evidence: "e"}, `{"evidence":"e","match":{},"people":0,"reason":"w"}`},
		{&makeCard{options: at, Name: "n", FilesOnly: true, Out: t.TempDir() + "/card"}, `{"name":{"en":"n","zh":"n"},"telephone":"","urls":[]}`},
		{&approveList{options: at, List: "f_1", Rows: 0}, `{"rows":0}`},
		{&declareArea{twoPersonFlags: twoPersonFlags{options: at}, Words: "w"}, `{"words":"w"}`},
	} {
		if err := execute(t, test.command, term.New(io.Discard, io.Discard)); err != nil || *sent != test.want {
			t.Errorf("sent %s, %v; want %s", *sent, err, test.want)
		}
	}
}
