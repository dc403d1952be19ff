package upload

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

func TestARowThatIsRejectedAgainIsInTheNextFile(t *testing.T) {
	d := &daily{dir: t.TempDir(), header: []string{"tube"}, log: &listenLog{out: io.Discard, lines: map[string]bool{}}}
	reject := func(tube string) (path string) {
		if err := d.write([]remark{{&sheet.Row{Cells: []string{tube}}, &Notice{Status: statusRejected, Code: "swab_counted"}}}); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(d.dir, d.day+"-results.rejected.csv")
	}
	if err := os.Remove(reject("TUBE1")); err != nil {
		t.Fatal(err)
	}
	reject("TUBE2")
	reject("TUBE1")
	if raw, err := os.ReadFile(reject("TUBE1")); err != nil || strings.Count(string(raw), "TUBE1") != 1 {
		t.Errorf("the file has %q, %v", raw, err)
	}
}
