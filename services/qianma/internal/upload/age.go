package upload

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"qianma/services/qianma/internal/cli/locale"
)

// spoolAge is when an entry that no upload can go on with is removed, and any other is pointed out.
const spoolAge = 7 * 24 * time.Hour

var entryName = regexp.MustCompile(`^[0-9a-f]{32}$`)

// rowFiles are where the formats of an entry have its rows.
var rowFiles = []string{blocksFile, openBlocksFile, "rows"}

// leftOver reports whether a directory is an entry that was finished, or never made whole. One
// with a file that this build does not know is neither.
func leftOver(home string) bool {
	known := []string{"meta.json", "meta.json.tmp", "journal", journalFile}
	m, err := metaOf(home)
	if errors.Is(err, os.ErrNotExist) {
		known = append(known, rowFiles...) // nothing says what they are, and none was sent
	} else if err != nil || m.Format > format {
		return false
	}
	files, err := os.ReadDir(home)
	return err == nil && !slices.ContainsFunc(files, func(f os.DirEntry) bool { return !slices.Contains(known, f.Name()) })
}

// remind names the entries whose rows have waited too long. They stay: they may be nowhere else.
func remind(spool string, to io.Writer) {
	homes, _ := pending(spool) // the upload reports a spool that cannot be read
	for _, home := range homes {
		if info, err := os.Stat(filepath.Join(home, "meta.json")); err == nil && time.Since(info.ModTime()) >= spoolAge {
			fmt.Fprintf(to, locale.Text("rows have waited in %s since %s, and are not known to be at both carriers\n")+
				locale.Text("  what to do: run qianma upload resume before they expire; or delete that directory, if they are not wanted\n"), home, info.ModTime().Format(time.DateOnly))
		}
	}
}
