package keyring

import (
	"log/slog"
	"strings"
	"testing"
)

func TestAFailedReloadKeepsTheKeysAndIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	ring, loaded := &Keyring{dir: t.TempDir(), carrier: "unicom"}, new(Keys)
	ring.current.Store(loaded)
	ring.SetLogger(slog.New(slog.NewTextHandler(&log, nil)))
	if ring.At(Pace) != loaded || ring.At(2*Pace) != loaded {
		t.Error("the keys were replaced")
	}
	if strings.Count(log.String(), "cannot be reloaded") != 1 {
		t.Errorf("want one warning, got %q", log.String())
	}
}
