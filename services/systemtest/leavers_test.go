//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// leavers is a province under enforce. Unicom's host h1 lacks nucleic, and mobile's h99 has everything.
type leavers struct {
	*farm
	*table
	t *testing.T
}

const (
	runsNucleic = "runs: [nucleic]"
	runsReaders = "runs: [display, middlestore], votes: false"
)

func newLeavers(t *testing.T, more map[int]string) *leavers {
	if testing.Short() {
		t.Skip("make moves runs it")
	}
	l := &leavers{farm: newFarm(t), t: t}
	l.must(l.with(more)...)
	l.table = newTable(t, l.world)
	return l
}

func (l *leavers) folder(host int) string { return fmt.Sprint(l.data, "-", host) }

// with is the command that gives unicom these further hosts.
func (l *leavers) with(more map[int]string) []string {
	text := "province: guizhou\ndivision: \"520000\"\ngrants: one-operator\nssh: me\nshards: {nucleic: 1}\nhosts:\n"
	more[1], more[99] = "runs: [display, middlestore, vaccine, backbone]", "runs: []"
	for n := range 100 {
		if carrier := map[bool]string{false: "unicom", true: "mobile"}[n == 99]; more[n] != "" {
			text += fmt.Sprintf("  h%d: {carrier: %s, address: 127.49.%d.%[1]d, folder: %[4]s, %s}\n", n, carrier, os.Getpid()%250, l.folder(n), more[n])
			l.hosts[l.folder(n)] = true
		}
	}
	login := writeFile(l.t, l.data+"-login", "#!/bin/sh\nshift\nexec sh -c \"$1\"\n")
	return []string{"apply", writeFile(l.t, l.data+".yaml", text), "--yes", "--ssh", login, "--wait", patience.String()}
}

func (l *leavers) wants(text string, args ...string) {
	l.t.Helper()
	if out := fmt.Sprint(l.try(args...)); !strings.Contains(out, text) {
		l.t.Errorf("qianma %s does not say %q:\n%s", args[0], text, out)
	}
}

// TestMovesOfASoleHolderWaitForTheOtherCarrier takes unicom's only nucleic away while mobile lacks a positive.
func TestMovesOfASoleHolderWaitForTheOtherCarrier(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic})
	others := []string{"mobile-nucleic-1", "mobile-backbone-1", "unicom-backbone-1", "mobile-middlestore-1", "unicom-middlestore-1"}
	l.equal()
	l.must(append([]string{"stop"}, others...)...)
	l.toNucleic("/v1/results", l.pass("lab", home), `{"tube":"sample-1","lab":%q,"outcome":"positive","tested_at":%q,"reported_at":%[2]q}`, home.unit, lately())
	move := l.with(map[int]string{3: runsNucleic})
	l.wants("has facts that no process that stays", append(move, "--wait", "1s")...)
	l.must("drain", "h2")
	l.must(append([]string{"start"}, others...)...)
	l.wants("may have facts that nobody else has", append(move, "--wait", "10s")...)
	if !t.Failed() {
		l.must("drain", "h2", "--undo")
		l.must(move...)
	}
	if r := l.sendAs(l.pass("officer", home), "unicom-nucleic-1", "/v1/tubes/sample-1", ""); !strings.Contains(string(r.body), `:"positive"`) {
		t.Errorf("the tube: %s", r.body)
	}
}

// TestMovesOfReadersLeaveLogsAndNoData takes away a display that runs, one that is dead, and one whose host is.
func TestMovesOfReadersLeaveLogsAndNoData(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic, 3: runsReaders, 4: runsReaders, 5: runsReaders})
	province := place{division: "520000"}
	auditor := l.pass("auditor", province)
	gaps := func() string {
		_, missing, _ := strings.Cut(string(l.sendAs(auditor, "unicom-display-1", "/v1/audit?by=nobody", "").body), `"missing":`)
		return missing
	}
	look := func(display int, mark string) {
		eventually(t, "the auditor is known", func() bool {
			return l.sendAs(auditor, fmt.Sprint("unicom-display-", display), "/v1/audit?by="+mark, "").status == 200
		})
	}
	search := []string{"audit", "search", "--by", principal("auditor", province)}
	look(2, "at-the-living")
	l.saysSoon("at-the-living", search...)
	l.must("stop", "mobile-display-1") // which holds the copies
	look(3, "at-the-dead")
	look(4, "at-the-lost")
	l.must("stop", "unicom-display-3")
	(&world{t: t, data: l.folder(5)}).must("down", "--wait", patience.String())
	l.must("start", "mobile-display-1")
	t.Log(l.must(l.with(map[int]string{2: runsNucleic})...))

	l.wants("at-the-dead", search...)
	for _, host := range []int{3, 4} {
		for _, part := range []string{"replica", "mirror", "store", "last-known", "tasks", "access.records"} {
			if left, _ := filepath.Glob(filepath.Join(l.folder(host), "unicom", "*", part)); left != nil {
				t.Errorf("left behind: %v", left)
			}
		}
	}
	l.must("backup", l.backups())
	lists, _ := filepath.Glob(filepath.Join(l.backups(), "*Z.json"))
	if raw, _ := os.ReadFile(lists[0]); !strings.Contains(string(raw), "unicom-display-2") {
		t.Error("the backup lacks the log of a display that has left")
	}

	l.must(l.with(map[int]string{2: runsNucleic, 6: runsReaders})...)
	look(2, "at-the-next")
	l.saysSoon("at-the-next", search...)
	if out, err := l.try("audit", "verify"); err != nil {
		t.Errorf("with a new display: %v\n%s", err, out)
	}
	if missing := gaps(); strings.Count(missing, "process") != strings.Count(missing, `-4"`) || !strings.Contains(missing, "unicom-display-4") {
		t.Errorf("the logs of one host alone are lost, and searches miss %s", missing)
	}
}
