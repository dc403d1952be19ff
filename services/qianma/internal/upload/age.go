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

// spoolAge is the age at which a leftover entry is removed from the spool, and a pending entry causes a reminder.
const spoolAge = 7 * 24 * time.Hour

var entryName = regexp.MustCompile(`^[0-9a-f]{32}$`)

// rowFiles are the names of an entry's file of rows, in all spool formats.
var rowFiles = []string{blocksFile, plainBlocksFile, "rows"}

// isLeftover reports whether a directory is an entry that was finished, or was never completely created. It returns
// false if the directory has a file that this build does not know.
func isLeftover(home string) bool {
	known := []string{"meta.json", "meta.json.tmp", "journal", journalFile}
	m, err := metaOf(home)
	if errors.Is(err, os.ErrNotExist) {
		known = append(known, rowFiles...) // without meta.json the rows cannot be interpreted, and none was sent
	} else if err != nil || m.Format > format {
		return false
	}
	files, err := os.ReadDir(home)
	return err == nil && !slices.ContainsFunc(files, func(f os.DirEntry) bool { return !slices.Contains(known, f.Name()) })
}

// remindOfOldEntries names the entries whose rows have waited too long. It deletes none: they may be the only copy.
func remindOfOldEntries(spool string, to io.Writer) {
	homes, _ := pending(spool) // the upload reports a spool that cannot be read
	for _, home := range homes {
		if info, err := os.Stat(filepath.Join(home, "meta.json")); err == nil && time.Since(info.ModTime()) >= spoolAge {
			fmt.Fprintf(to, locale.Text("rows have waited in %s since %s, and are not known to be at both carriers\n")+
				locale.Text("  what to do: run qianma upload resume before they expire; or delete that directory, if they are not wanted\n"), home, info.ModTime().Format(time.DateOnly))
		}
	}
}
