package figures

import (
	"net/url"
	"path/filepath"
	"testing"

	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

func TestASealedCursorLeadsOnAndCannotBeMadeUp(t *testing.T) {
	path := filepath.Join(t.TempDir(), vault.KeyFile)
	if err := identity.NewKey(path); err != nil {
		t.Fatal(err)
	}
	v, err := vault.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	sealed, plain, last := cursors{v, true, ""}, cursors{v, false, ""}, identity.Person{7}
	for _, pair := range [][2]cursors{{sealed, sealed}, {sealed, plain}, {plain, plain}} {
		next := pair[0].format(last)
		if got, err := pair[1].parse(next); err != nil || got != last || url.QueryEscape(next) != next {
			t.Errorf("%s: %v, %v", next, got, err)
		}
	}
	for _, text := range []string{last.String(), ".", sealed.format(last) + "AAAA", sealed.format(last)[:20], cursors{v, true, "520103"}.format(last)} {
		if _, err := sealed.parse(text); err == nil {
			t.Errorf("%s is taken", text)
		}
	}
}
