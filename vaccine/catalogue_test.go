package vaccine

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"qianma/cluster/clock"
)

func TestPublishedProductsOutliveDisplayAndARestart(t *testing.T) {
	const listing = `{"files":[{"id":"guizhou","version":1,"name":{"zh":"示例","en":"Example"},` +
		`"products":[{"id":"plague","name":{"zh":"鼠疫疫苗","en":"Plague"},"diseases":["plague"],"codes":["GZ-17"]}]}]}`
	path := filepath.Join(t.TempDir(), productsFile)
	start := func(answer func() ([]byte, error)) *productCache {
		return (&productCache{clock: clock.Real, log: slog.Default(), path: path, displays: func() []string { return []string{"display-1"} },
			call: func(context.Context, string, []byte) ([]byte, error) { return answer() }}).load()
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	start(func() ([]byte, error) { stop(); return []byte(listing), nil }).follow(ctx, time.Millisecond) // no dose comes

	again := start(func() ([]byte, error) { return nil, errors.New("display is dead") })
	if p, err := again.get(t.Context()).Identify("GZ-17"); err != nil || p.ID != "plague" {
		t.Fatal(p, err)
	}
}
