package state

import (
	"encoding/json"
	"testing"
)

func TestCurrentKeepsItsFormat(t *testing.T) {
	for sample, c := range map[string]current{`{"generation":2}`: {Generation: 2}, `{"generation":2,"purged":7}`: {Generation: 2, Purged: 7}} {
		if raw, err := json.Marshal(c); string(raw) != sample {
			t.Errorf("%s, want %s: %v", raw, sample, err)
		}
	}
}
