package audit

import (
	"strings"
	"testing"

	"qianma/services/qianma/internal/term"
)

// Goal: an entry has the time that its proposal has, whatever the zone of the machine.
func TestEntriesAreShownInTheProvincesTime(t *testing.T) {
	var got strings.Builder
	err := new(searchCommand).show(term.New(&got, &got), []byte(`{"entries":[{"at":"2022-03-01T20:00:00Z","by":"li"}]}`))
	if err != nil || !strings.HasPrefix(got.String(), "2022-03-02 04:00:00 li") {
		t.Errorf("%v after %s", err, &got)
	}
}
