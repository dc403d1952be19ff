package upload

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

// confirmResults stores the profile of a sample, as --check --confirm does.
func confirmResults(t *testing.T, store reading.Store, sample string, answers ...string) {
	t.Helper()
	c := reading.Confirmation{Store: store, Confirm: true, Answer: answers}
	file := reading.File{Path: write(t, "sample", sample), Kind: sheet.Kinds["results"], Check: true}
	if _, err := c.Settle(t.Context(), term.New(io.Discard, io.Discard), file); err != nil {
		t.Fatal(err)
	}
}

// Only the profile says what these files hold. A new remark holds its negative back, until the sender
// has decided the remark and put the rejected row into the folder again.
func TestWatchReadsWithStoredProfiles(t *testing.T) {
	const head, at = "TMH,JG,BGSJ,备注\n", ",2022-01-10 12:00,"
	s, dir := newSite(t), t.TempDir()
	w, told := watch(t, dir, s)
	w.store = reading.Store{Profiles: t.TempDir()}
	drop := func(name, text string, wantRows int) {
		t.Helper()
		put(t, dir, name, text)
		if err := w.run(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.with(func() {
			if len(s.rows) != wantRows || !slices.Contains(tree(t, dir), "done/"+name) {
				t.Fatal(s.rows, tree(t, dir), *told)
			}
		})
	}
	confirmResults(t, w.store, head+"T0001,阴性"+at+"加急\n", "TMH=tube", "JG=outcome", "BGSJ=reported_at", "set:lab=L")
	drop("day.csv", head+"T0001,阴性"+at+"加急\nT0002,阴性"+at+"夜班\nT0003,阳性"+at+"夜班\n", 2)

	held, err := os.ReadFile(filepath.Join(dir, "failed", "day.csv.rejected.csv"))
	if err != nil || !strings.Contains(string(held), "T0002") || !strings.Contains(string(held), "unconfirmed_value") {
		t.Fatal(string(held), err)
	}
	confirmResults(t, w.store, string(held), "备注:夜班=take")
	drop("again.csv", string(held), 3)
}

func TestListenReadsWithTheStoredProfile(t *testing.T) {
	n := newNucleic(t, influenza)
	command := listenCommand{Flags: n.flags, Lab: "lab-1", Store: reading.Store{Profiles: t.TempDir()}}
	usual := message("T1", "XG01 阴性 F") + "NTE|1||加急\r"
	l := listen(t, command)
	if got := l.send(usual); !strings.HasPrefix(got, "MSA|AE|1|unknown_test") || !strings.Contains(l.log.String(), "without a profile") {
		t.Errorf("%q\n%s", got, l.log)
	}
	l.stop()

	confirmResults(t, command.Store, usual, "test:XG01=nucleic_acid")
	l = listen(t, command)
	const remark = "NTE|1||此结果勿发\r"
	got := l.send(usual, message("T2", "XG01 阳性 F")+remark, message("T3", "XG01 阴性 F")+remark)
	if !strings.HasPrefix(got, taken+taken+"MSA|AE|1|unconfirmed_value") || !strings.Contains(l.log.String(), "with the profile results-") {
		t.Errorf("%q\n%s", got, l.log)
	}
	l.drained()
	if n.held() != 2 || strings.Contains(n.all(), `"T3"`) {
		t.Error(n.all())
	}
}
