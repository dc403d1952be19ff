package upload

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// The test measures the live heap while a file's swabs are held, and then pairs each result.
func TestACombinedFilesSwabsStayOutOfMemory(t *testing.T) {
	const rows, bytesPerRowMax = 20_000, 64
	var content strings.Builder
	content.WriteString(combinedHeader)
	for i := range rows {
		content.WriteString(combinedRow(fmt.Sprintf("T%06d", i), resident, "阴性"))
	}
	w, err := copyToTemp(source(write(t, "day.csv", content.String())))
	if err != nil {
		t.Fatal(err)
	}
	defer w.remove()
	cfg := combinedConfig(t.TempDir())
	results, err := cfg.open(w.source)
	if err != nil {
		t.Fatal(err)
	}
	swabs, err := cfg.pairing(w, numbering{Numbers: numbersUnknown})
	if err != nil {
		t.Fatal(err)
	}
	paired := 0
	err = results.Each(func(r sheet.Row) error {
		err := swabs.pair(&r)
		if tubeOf(r.Registration) == fmt.Sprintf("T%06d", paired) {
			paired++
		}
		return err
	})
	if err != nil || paired != rows {
		t.Fatal(paired, err)
	}
	held := liveHeap()
	runtime.KeepAlive(swabs)
	if perRow := (held - liveHeap()) / rows; perRow > bytesPerRowMax {
		t.Errorf("each swab takes %d bytes of memory", perRow)
	}
}

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the first collection only moves pooled objects aside
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
