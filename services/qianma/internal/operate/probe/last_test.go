package probe

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStoredResultsOpenWithAndWithoutRefusals(t *testing.T) {
	const stored = `[{"carrier":"unicom","at":"2022-09-01T00:00:00Z","code_seconds":0.1,"delivery_seconds":0.4},
		{"carrier":"mobile","at":"2022-09-01T00:00:00Z","code_seconds":0.1,"delivery_seconds":0.4,"refused_share":0.7}]`
	data := t.TempDir()
	if err := os.MkdirAll(filepath.Dir(lastFile(data)), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(lastFile(data), []byte(stored), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := Last(data); len(got) != 2 || got[0].Overloaded() || !got[1].Overloaded() {
		t.Errorf("got %+v, want only the second carrier overloaded", got)
	}
}
