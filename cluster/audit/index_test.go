package audit

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestWrittenLinesAreIndexedAsParsedLines(t *testing.T) {
	texts := []string{"", "li", "王", "by", ",", ":", `a","person":"b`, "<a>", "\xff"}
	lines := []byte("no entry\n")
	for _, by := range texts {
		for _, person := range texts {
			line, err := json.Marshal(Entry{At: noon, Process: person, By: by, Roles: []string{by, person}, Person: person, Why: by})
			if err != nil {
				t.Fatal(err)
			}
			lines = append(append(lines, line...), '\n')
		}
	}
	var got, want index
	got.readWritten(7, lines)
	want.read(7, lines)
	if !bytes.Equal(got.bytes(), want.bytes()) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
