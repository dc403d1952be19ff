package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"qianma/cluster/access"
)

// A lab's first mistakes are its name in place of its ID, and its own word for an outcome.
func TestAPositiveInALabsOwnWordsIsHeld(t *testing.T) {
	for name, row := range map[string]struct {
		lab     string
		outcome any
		held    bool
	}{
		"the lab's name":    {"外检中心", "positive", true},
		"its negative":      {"外检中心", "negative", false},
		"in Chinese":        {"", "阳性", true},
		"with JSON escapes": {"", json.RawMessage(`"\u9633\u6027"`), true},
		"detected":          {"", "Detected", true},
		"not detected":      {"", "not detected", false},
		"negative, Chinese": {"", "阴性", false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCarrier(t, access.Enforce)
			fields := []any{"outcome", row.outcome}
			if row.lab != "" {
				fields = append(fields, "lab", row.lab)
			}
			answer := c.lab.ok("POST", "/v1/results/batch", map[string]any{"rows": []any{result("TUBE1", fields...)}})
			if strings.Contains(string(answer.body), "POSITIVE") != row.held {
				t.Errorf("%s", answer.body)
			}
			c.showsCode("/v1/worklists/results-without-registration", row.held, "TUBE1-FAULT")
		})
	}
}
