package displaytest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"qianma/cluster/machine"
)

// OnDisk is a Proposer over one shard in Pebble, as a replica stores it. Do not write to it during a read.
type OnDisk struct {
	machine.Proposer
	Db *pebble.DB
}

func (d OnDisk) View(context.Context, int, bool) (machine.View, error) { return d, nil }
func (d OnDisk) Close() error                                          { return nil }
func (d OnDisk) AsOf() int64                                           { return Now.UnixNano() }
func (d OnDisk) Set(key, value []byte)                                 { _ = d.Db.Set(key, value, pebble.NoSync) }
func (d OnDisk) Delete(key []byte)                                     { _ = d.Db.Delete(key, pebble.NoSync) }

func (d OnDisk) Peek(_ int, key []byte) ([]byte, bool, error) {
	value, ok := d.Get(key)
	return value, ok, nil
}

func (d OnDisk) Get(key []byte) ([]byte, bool) {
	value, closer, err := d.Db.Get(key)
	if err != nil {
		return nil, false
	}
	defer closer.Close()
	return slices.Clone(value), true
}

func (d OnDisk) Scan(start, end []byte, fn func(key, value []byte) bool) {
	it, _ := d.Db.NewIter(&pebble.IterOptions{LowerBound: start, UpperBound: end})
	defer it.Close()
	for it.First(); it.Valid() && fn(it.Key(), it.Value()); it.Next() {
	}
}

const Document = `{"kind":"resident","number":"110101202311012176"}`

func (h *Display) Resolve(doc string) string {
	h.T.Helper()
	var got struct{ Person string }
	r := h.Post("/v1/persons/resolve", "", `{"document":`+doc+`}`)
	if err := json.Unmarshal(r.Raw, &got); err != nil || r.Status != http.StatusOK {
		h.T.Fatalf("%d: %s", r.Status, r.Raw)
	}
	return got.Person
}

func RuleSetJSON(t *testing.T, change ...string) string {
	t.Helper()
	raw, err := readSource("display/colour/guizhou.json")
	if err != nil {
		t.Fatal(err)
	}
	doc := strings.NewReplacer(append([]string{`"version": 0`, `"version": 1`, "1970-01-01T00:00:00Z", "2022-03-01T12:00:05Z"}, change...)...).Replace(string(raw))
	return fmt.Sprintf(`{"rule_set":%s,"operator":"n17","approver":"n18","source":"520000"}`, doc)
}

// readSource reads a file by its path in the repository, from the test of any package of display.
func readSource(path string) ([]byte, error) {
	dir, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	return os.ReadFile(dir[:strings.LastIndex(dir, "/display")+1] + path)
}
