package up

import (
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestOnlyTheNamedStreamIsTheJournal(t *testing.T) {
	journal, err := os.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	var stat unix.Stat_t
	if err := unix.Fstat(int(journal.Fd()), &stat); err != nil {
		t.Fatal(err)
	}
	t.Setenv("JOURNAL_STREAM", fmt.Sprintf("%d:%d", stat.Dev, stat.Ino))
	if !isJournal(journal) || isJournal(os.Stdout) {
		t.Errorf("the journal: %t; standard output: %t", isJournal(journal), isJournal(os.Stdout))
	}
}
