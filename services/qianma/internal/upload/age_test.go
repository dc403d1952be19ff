package upload

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAnOldSpoolLosesNoRowThatWaits(t *testing.T) {
	for name, c := range map[string]struct {
		meta, file  string
		days        int
		stays, told bool
	}{
		"finished":          {`{"format":3}`, journalFile, 8, false, false},
		"never made whole":  {"", blocksFile, 8, false, false},
		"young":             {"", blocksFile, 6, true, false},
		"waits":             {`{"format":4}`, blocksFile, 6, true, false},
		"waits for long":    {`{"format":4}`, blocksFile, 900, true, true},
		"waits in format 1": {`{}`, "rows", 900, true, true},
		"of a later build":  {`{"format":99}`, journalFile, 900, true, false},
		"damaged":           {`{`, blocksFile, 900, true, true},
		"somebody else's":   {"", "photo.jpg", 900, true, false},
	} {
		spool, then := t.TempDir(), time.Now().AddDate(0, 0, -c.days)
		home := filepath.Join(spool, strings.Repeat("a", 32))
		must(t, os.Mkdir(home, 0o700))
		put(t, home, c.file, "x")
		if c.meta != "" {
			put(t, home, "meta.json", c.meta)
			must(t, os.Chtimes(filepath.Join(home, "meta.json"), then, then))
		}
		must(t, os.Chtimes(home, then, then))
		var said strings.Builder
		sweep(spool)
		remindOfOldEntries(spool, &said)
		if exists(home) != c.stays || (said.Len() > 0) != c.told {
			t.Errorf("%s: stays %v, %q", name, exists(home), said.String())
		}
	}
}
