package hints

import (
	"encoding/json"
	"os"
	"testing"

	"qianma/internal/sheet/internal/parse"
)

func TestUsualLevelsAreThoseOfTheFirstRules(t *testing.T) {
	raw, err := os.ReadFile("../../../../display/colour/guizhou.json")
	if err != nil {
		t.Fatal(err)
	}
	var parts map[string]json.RawMessage
	if err := json.Unmarshal(raw, &parts); err != nil {
		t.Fatal(err)
	}
	var reasons map[string]struct{ Level string }
	if err := json.Unmarshal(parts["restrictions"], &reasons); err != nil || len(reasons) == 0 {
		t.Fatal(reasons, err)
	}
	for reason, rule := range reasons {
		if got := parse.UsualLevel(reason); got != rule.Level {
			t.Errorf("%s: %s, and %s by the rules", reason, got, rule.Level)
		}
	}
}
