//go:build system

package systemtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// resultsByBarcode is the path that stores a result without a swab under its barcode. The tests' lab has the ID of a
// site, so the result would otherwise wait under that site's suffix.
const resultsByBarcode = "/v1/results?own_site="

// rewrite changes texts in the file of a command.
func (l *leavers) rewrite(command []string, pairs ...string) []string {
	raw, _ := os.ReadFile(command[1])
	writeFile(l.t, command[1], strings.NewReplacer(pairs...).Replace(string(raw)))
	return command
}

// TestMovesOfASoleHolderAreRefusedUnseen tries the ways past the check, while the other carrier lacks a result.
func TestMovesOfASoleHolderAreRefusedUnseen(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic, 4: runsReaders})
	lab := l.pass("lab", home)
	l.wants("nobody can give", l.rewrite(l.with(map[int]string{2: runsNucleic, 4: "runs: [display, middlestore]"}), "display, middlestore, vaccine", "middlestore, vaccine")...)
	hosts := []string{"h99", "h1", "h4", "h2"}
	for _, host := range hosts[:3] {
		l.must("drain", host)
	}
	l.toNucleic("/v1/results", lab, `{"tube":"sample-1","lab":%q,"outcome":"positive","tested_at":%q,"reported_at":%[2]q}`, home.unit, lately())
	move := l.with(map[int]string{3: runsNucleic, 4: runsReaders})
	l.wants("has facts that no process that stays", append(move, "--lost", "--wait", "1s")...)
	l.must("drain", "h2")
	l.wants("only holder", move...)
	for _, host := range hosts {
		l.must("drain", host, "--undo")
	}
	l.equal()
	// The display that votes leaves too, and the other follows its successor.
	l.must(l.rewrite(l.with(map[int]string{3: "runs: [nucleic, display]", 4: runsReaders}), "display, middlestore, vaccine", "middlestore, vaccine")...)
	if r := l.sendAs(lab, "unicom-nucleic-1", "/v1/tubes/sample-1", ""); !strings.Contains(string(r.body), `:"positive"`) {
		t.Errorf("the tube: %s", r.body)
	}
}

// TestMovesOfASoleHolderLoseNoUpload sends results to it until it has gone.
func TestMovesOfASoleHolderLoseNoUpload(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic})
	url, lab := l.url("unicom-nucleic-1")+resultsByBarcode, l.pass("lab", home)
	l.must("stop", "unicom-backbone-1", "mobile-backbone-1") // facts are pulled, which takes longer
	var senders sync.WaitGroup
	var moved atomic.Bool
	last := make([]string, 4)
	for i := range last {
		senders.Go(func() {
			for n := 0; !moved.Load(); n++ {
				tube := tubeOf(i, n)
				req, _ := http.NewRequest("POST", url, strings.NewReader(fmt.Sprintf(`{"tube":%q,"lab":%q,"outcome":"positive","tested_at":%[3]q,"reported_at":%[3]q}`, tube, home.unit, lately())))
				req.Header = http.Header{"Authorization": {"Bearer " + lab}, "Content-Type": {"application/json"}}
				res, err := client.Do(req)
				if err != nil {
					return
				}
				if res.Body.Close(); res.StatusCode == http.StatusOK {
					last[i] = tube
				}
			}
		})
	}
	out, err := l.try(l.with(map[int]string{3: runsNucleic})...)
	moved.Store(true)
	if senders.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, tube := range last {
		if r := l.sendAs(lab, "unicom-nucleic-1", "/v1/tubes/"+tube, ""); !strings.Contains(string(r.body), `:"positive"`) {
			t.Errorf("tube %s: %s", tube, r.body)
		}
	}
}

// TestMovesOfAnHeirKeepWhatItInherited gives another disk to the only display that votes. It has
// inherited the log of one display without a vote, and another follows it.
func TestMovesOfAnHeirKeepWhatItInherited(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic, 3: runsReaders, 4: runsReaders})
	province := place{division: "520000"}
	auditor, officer, approver := l.pass("auditor", province), l.pass("officer", home), l.pass("approver", home)
	l.must("stop", "mobile-display-1") // which would hold a copy
	eventually(t, "the auditor is known", func() bool { return l.sendAs(auditor, "unicom-display-2", "/v1/audit?by=inherited", "").status == 200 })
	l.must(l.with(map[int]string{2: runsNucleic, 4: runsReaders})...)

	l.hosts[l.folder(11)] = true
	move := l.rewrite(l.with(map[int]string{2: runsNucleic, 4: runsReaders}), l.folder(1)+",", l.folder(11)+",")
	l.must(append([]string{"replace", "h1", fmt.Sprintf("127.49.%d.11", os.Getpid()%250)}, move[1:]...)...)
	l.wants("inherited", "audit", "search", "--by", principal("auditor", province))

	who, _ := json.Marshal(residentOf(77).whole())
	imposed := l.sendAs(officer, "unicom-display-1", "/v1/restrictions", fmt.Sprintf(`{"document":%s,"reason":"confirmed","source":%q,"evidence":"case 7"}`, who, home.division))
	_, proposal, _ := strings.Cut(imposed.header.Get("Location"), "proposal=")
	if r := l.sendAs(approver, "unicom-display-1", "/v1/approvals", fmt.Sprintf(`{"proposal":%q}`, proposal)); r.status != http.StatusOK {
		t.Fatalf("%s\n%s", imposed.body, r.body)
	}
	l.wants("equal in depth", "verify", "--deep", "--wait", "20s")
	var found struct{ Person string }
	l.post("unicom-display-1", "/v1/persons/resolve", map[string]any{"document": residentOf(77).whole()}, &found)
	for _, display := range []string{"unicom-display-1", "unicom-display-2"} { // url counts those that there are
		var code struct{ Colour string }
		if l.get(display, "/v1/code?person="+found.Person, &code); code.Colour != "red" {
			t.Errorf("%s shows a case as %q", display, code.Colour)
		}
	}
}

// TestMovesByFoldersFetchASoleHoldersFacts installs folders that lack it. Then it takes a positive.
func TestMovesByFoldersFetchASoleHoldersFacts(t *testing.T) {
	l := newLeavers(t, map[int]string{2: runsNucleic})
	url, lab := l.url("unicom-nucleic-1")+resultsByBarcode, l.pass("lab", home)
	l.must("stop", "unicom-backbone-1", "mobile-backbone-1", "unicom-middlestore-1", "mobile-middlestore-1", "mobile-nucleic-1")
	move := l.with(map[int]string{3: runsNucleic})
	if out := l.must(append(move, "--folders")...); !strings.Contains(out, "unicom-nucleic-1 may have") {
		t.Errorf("no warning: %s", out)
	}
	for _, host := range []string{"h1", "h99", "h3"} {
		install := exec.Command(filepath.Join(l.data, "hosts", host, "install.sh"))
		install.Env = environment()
		if out, err := install.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	req, _ := http.NewRequest("POST", url, strings.NewReader(fmt.Sprintf(`{"tube":"late-1","lab":%q,"outcome":"positive","tested_at":%[2]q,"reported_at":%[2]q}`, home.unit, lately())))
	req.Header = http.Header{"Authorization": {"Bearer " + lab}, "Content-Type": {"application/json"}}
	if res, err := client.Do(req); err != nil || res.Body.Close() != nil || res.StatusCode != http.StatusOK {
		t.Fatal(res, err)
	}
	t.Log(l.must(move...))
	for _, process := range []string{"unicom-nucleic-1", "mobile-nucleic-1"} { // url counts those that there are
		if r := l.sendAs(lab, process, "/v1/tubes/late-1", ""); !strings.Contains(string(r.body), `:"positive"`) {
			t.Errorf("the tube at %s: %s", process, r.body)
		}
	}
}
