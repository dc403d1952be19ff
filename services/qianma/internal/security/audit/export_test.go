package audit

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/problem"
)

var exportStart = time.Date(2022, 9, 5, 0, 0, 0, 0, time.UTC)

// exported exports entries from a search that pages as GET /v1/audit does. fetched counts what the search returned.
func exported(t *testing.T, newestFirst []audit.Entry) (file []byte, fetched int, err error) {
	t.Helper()
	dir := t.TempDir()
	out, err := os.Create(filepath.Join(dir, "audit.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	_, failed := writeOldestFirst(out, exportStart, exportStart.Add(4400*time.Hour), func(from, to time.Time) (page answer[audit.Line], _ error) {
		for _, e := range newestFirst {
			if e.At.Before(from) || !e.At.Before(to) {
				continue
			}
			if n := len(page.Entries); n >= pageSize && e.At.Before(page.Entries[n-1].At) {
				page.Next = page.Entries[n-1].At.Format(time.RFC3339Nano)
				break
			}
			raw, _ := json.Marshal(e)
			page.Entries = append(page.Entries, audit.Line{At: e.At, Raw: raw})
		}
		fetched += len(page.Entries)
		return page, nil
	})
	if left, _ := os.ReadDir(dir); len(left) != 1 {
		t.Errorf("the folder holds %v", left)
	}
	if file, err = os.ReadFile(out.Name()); err != nil {
		t.Fatal(err)
	}
	return file, fetched, failed
}

// Goal: an export has every entry once, the oldest first, and fetches none twice. Method: entries that lie thick
// and thin.
func TestAnExportFetchesEveryEntryOnce(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var all []audit.Entry
	for i := range 20_000 {
		spread := time.Duration(1) << (10 + rng.IntN(38)) // up to three days
		all = append(all, audit.Entry{At: exportStart.Add(rng.N(spread)), Why: strconv.Itoa(i)})
	}
	all = audit.Newest(all, len(all))
	var want bytes.Buffer
	for _, e := range slices.Backward(all) {
		if err := json.NewEncoder(&want).Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	got, fetched, err := exported(t, all)
	if err != nil || !bytes.Equal(got, want.Bytes()) || fetched != len(all) {
		t.Errorf("%d of %d bytes, %d of %d entries fetched, %v", len(got), want.Len(), fetched, len(all), err)
	}
}

func TestAnExportFailsWhereAMomentMayBeCut(t *testing.T) {
	if _, _, err := exported(t, slices.Repeat([]audit.Entry{{At: exportStart}}, audit.MaxFound)); !problem.Is(err, problem.TooLarge) {
		t.Error(err)
	}
}
