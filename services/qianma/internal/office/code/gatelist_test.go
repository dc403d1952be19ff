package code

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/display/token"
)

func TestTheListOfASealedCountyIsRead(t *testing.T) {
	const people, charactersEach = 2_000_000, 2
	raw, err := json.Marshal(token.GateList{People: people, Filter: strings.Repeat("A", charactersEach*people)})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "list.json")
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	if list, err := readList(file); err != nil || list.People != people {
		t.Errorf("%d people, %v", list.People, err)
	}
}
