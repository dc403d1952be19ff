package audit

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// A process leaves with copies of one that has left and of one that stays. Then its heir leaves too.
func TestLogsOutliveTheirProcessesAndHolders(t *testing.T) {
	logOf := func(n int) *Log {
		l := reopen(t, t.TempDir())
		must(t, l.Append([]Entry{entry(n)}))
		return l
	}
	dir, later := t.TempDir(), noon.Add(time.Hour)
	leaver, heir, last, own := holder(t, t.TempDir()), holder(t, t.TempDir()), holder(t, dir), logOf(9)
	for n, process := range []string{"gone", "stays", "stays"} { // which has lost its first log
		_, err := logOf(n).CopyTo(process, noon, Position{}, leaver.at(later))
		must(t, err)
	}
	stays := func(process string) bool { return process == "stays" }
	for n := range 2 {
		must(t, own.Append([]Entry{entry(10 + n)}))
		must(t, leaver.HandOver("leaver", own, noon, stays, heir.at(later)))
	}
	must(t, heir.HandOver("heir", logOf(20), noon, stays, last.at(later)))
	must(t, last.Close())
	found, err := holder(t, dir).Search(Query{})
	must(t, err)
	if gaps := Gaps(Query{}, nil, found.Copies); len(found.Entries) != 6 || len(gaps) != 1 || gaps[0].Process != "stays" {
		t.Errorf("%+v, with the gaps %+v", found.Entries, gaps)
	}
	if dirs, _ := filepath.Glob(filepath.Join(dir, "leaver@*", "*")); len(dirs) != 1 {
		t.Errorf("after a repeat there are %v", dirs)
	}
}

// Two processes are lost, one with a copy. The gaps outlast a repeat, their holder and a restart.
func TestALogThatWasNotHandedOverIsAGap(t *testing.T) {
	dir, later := t.TempDir(), noon.Add(time.Hour)
	leaver, heir, log := holder(t, t.TempDir()), holder(t, dir), reopen(t, t.TempDir())
	must(t, log.Append([]Entry{entry(1)}))
	_, err := log.CopyTo("copied", noon, Position{}, leaver.at(noon))
	must(t, err)
	for i, process := range []string{"copied", "copied", "elsewhere", "nowhere"} {
		if noted, err := leaver.End(process, later.Add(time.Duration(i)), process == "nowhere"); err != nil || noted == (process == "elsewhere") {
			t.Errorf("%s: %v, %v", process, noted, err)
		}
	}
	must(t, leaver.HandOver("leaver", log, noon, func(string) bool { return false }, heir.at(later)))
	found, err := holder(t, dir).Search(Query{})
	must(t, err)
	if gaps := Gaps(Query{}, nil, found.Copies); len(gaps) != 2 || !gaps[0].After.Equal(noon) || !gaps[0].Before.Equal(later) || !gaps[1].After.IsZero() {
		t.Errorf("%+v", gaps)
	}
}

func TestAGapExpires(t *testing.T) {
	dir := t.TempDir()
	h := holder(t, dir)
	_, err := h.End("lost", noon, true)
	must(t, err)
	w, err := OpenWitness(t.TempDir())
	must(t, err)
	for i, horizon := range []time.Time{noon, noon.Add(time.Second)} {
		must(t, h.Expire(horizon, w))
		found, err := holder(t, dir).Search(Query{})
		if gaps := Gaps(Query{}, nil, found.Copies); len(gaps) != 1-i || err != nil {
			t.Errorf("at %v: %+v, %v", horizon, gaps, err)
		}
	}
}

func TestAnInheritedLogThatCannotBeReadIsAGap(t *testing.T) {
	dir := t.TempDir()
	heir := holder(t, dir)
	for n, name := range []string{"whole@1", "harmed@1"} {
		log := reopen(t, t.TempDir())
		must(t, log.Append([]Entry{entry(n)}))
		_, err := log.CopyTo(name, noon, Position{}, heir.at(noon))
		must(t, err)
	}
	must(t, os.Truncate(segment(filepath.Join(dir, "harmed@1", "0"), 0), 0))
	for range 2 { // and after a restart
		found, _ := heir.Search(Query{})
		if gaps := Gaps(Query{}, nil, found.Copies); len(found.Entries) != 1 || len(gaps) != 1 || gaps[0] != (Gap{Process: "harmed"}) {
			t.Errorf("%+v, with the gaps %+v", found.Entries, gaps)
		}
		heir = holder(t, dir)
	}
}

// The sample is a coverage file of release 0.3.
func TestAStoredNoteOfAnInheritedLogIsRead(t *testing.T) {
	const sample = `{"log":"heir","holds":[{"log":"left","first":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=","size":3,"lost":true,"before":"2022-09-05T12:00:00Z"}]}`
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "heir", "0"), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "heir", "0", "coverage"), []byte(sample), 0o600))
	found, err := holder(t, dir).Search(Query{})
	if gaps := Gaps(Query{}, nil, found.Copies); err != nil || len(gaps) != 1 || gaps[0].Process != "left" || gaps[0].Before.Day() != 5 {
		t.Errorf("%+v, %v", gaps, err)
	}
}
