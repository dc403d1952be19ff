package apply

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// twoHosts are on this machine, where nobody listens for them.
const twoHosts = "province: trial\nhosts:\n  u1: {carrier: unicom, address: 127.9.9.1}\n  m1: {carrier: mobile, address: 127.9.9.2}\n"

// declineBackups lets apply create a province whose control directory is data.
func declineBackups(t *testing.T, data string) {
	t.Helper()
	if err := os.WriteFile(backupSettings(data), []byte("BACKUP_FOLDER=none\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// applied runs apply on the two hosts with more lines in their file, and returns its report.
func applied(t *testing.T, c Command, dir, more string) (r report, err error) {
	t.Helper()
	c.File, c.Data, c.Output = filepath.Join(dir, "province.yaml"), filepath.Join(dir, "data"), "json"
	if err := os.WriteFile(c.File, []byte(twoHosts+more), 0o600); err != nil {
		t.Fatal(err)
	}
	declineBackups(t, c.Data)
	var out bytes.Buffer
	if err := c.Run(t.Context(), term.New(&out, t.Output())); err != nil {
		return r, err
	}
	return r, json.Unmarshal(out.Bytes(), &r)
}

// TestEverySettingIsShownOnce applies one file after another, each of them twice.
func TestEverySettingIsShownOnce(t *testing.T) {
	const servers = "etcd: {unicom: ['https://e:2379'], mobile: ['https://f:2379']}\nnats: {mobile: ['tls://n:4222'], unicom: ['tls://li:%s@%s:4222']}\n"
	for _, c := range []struct{ from, to, want string }{
		{"", "grants: one-operator", `grants changes from "two-operators" to "one-operator"`},
		{"", "division: 520000", `division changes from none to "520000"`},
		{"names: [a.example]", "", `names changes from ["a.example"] to none`},
		{"memory: {vaccine: 100}", "memory: {vaccine: 200}", "vaccine's memory_mib changes from 100 to 200"},
		{"", "ssh_port: 2222", "ssh_port changes from none to 2222"},
		{fmt.Sprintf(servers, "secret", "a"), fmt.Sprintf(servers, "secret", "b"), `nats.unicom changes from ["tls://xxxxx@a:4222"] to ["tls://xxxxx@b:4222"]`},
	} {
		dir, folders := t.TempDir(), Command{Folders: true}
		if _, err := applied(t, folders, dir, c.from); err != nil {
			t.Fatal(err)
		}
		if r, err := applied(t, folders, dir, c.to); err != nil || len(r.Changes) != 1 || r.Changes[0].String() != "~ u1, m1: "+c.want {
			t.Errorf("%s: %v, %v", c.want, r.Changes, err)
		}
		if r, err := applied(t, folders, dir, c.to); err != nil || r.Changed {
			t.Errorf("%s, a second time: %v, %v", c.want, r.Changes, err)
		}
	}
}

func TestADeploymentCannotObserve(t *testing.T) {
	dir := t.TempDir()
	l := province.Layout(filepath.Join(dir, "data"))
	if err := errors.Join(os.MkdirAll(string(l.Seed()), 0o700), l.Inherit(province.Plan{Name: "trial", Access: "observe"})); err != nil {
		t.Fatal(err)
	}
	if _, err := applied(t, Command{Folders: true}, dir, "access: observe"); err == nil || !strings.Contains(err.Error(), "always enforces") {
		t.Errorf("a file that asks to observe: %v", err)
	}
	_, err := applied(t, Command{Folders: true}, dir, "")
	if plan, _ := l.ReadPlan(); err != nil || plan.Access != "enforce" {
		t.Errorf("from the backup of a province that observed: access is %q, %v", plan.Access, err)
	}
}

func TestAFileThatIsWithdrawnIsShownAsSuch(t *testing.T) {
	dir, folders := t.TempDir(), Command{Folders: true}
	provider := filepath.Join(dir, "data", "secrets", "provider.json")
	err := errors.Join(os.MkdirAll(filepath.Dir(provider), 0o700), os.WriteFile(provider, []byte("{}"), 0o600))
	_, failed := applied(t, folders, dir, "")
	if err := errors.Join(err, failed, os.Remove(provider)); err != nil {
		t.Fatal(err)
	}
	if r, err := applied(t, folders, dir, ""); err != nil || fmt.Sprint(r.Changes) != "[~ u1, m1: is delivered these no more: secrets/provider.json]" {
		t.Errorf("%v, %v", r.Changes, err)
	}
}

func TestTheNumberOfShardsStays(t *testing.T) {
	dir := t.TempDir()
	if _, err := applied(t, Command{Folders: true}, dir, "shards: {nucleic: 2}"); err != nil {
		t.Fatal(err)
	}
	if _, err := applied(t, Command{Folders: true}, dir, "shards: {nucleic: 1}"); err == nil || !strings.Contains(err.Error(), "shards of nucleic 2, not 1") {
		t.Error(err)
	}
	if r, err := applied(t, Command{Folders: true}, dir, ""); err != nil || r.Changed {
		t.Errorf("a file that names none: %v, %v", r.Changes, err)
	}
}

// TestAWrongClockStopsAFirstInstallation before anything is written, with a stand-in for ssh
// that notes how it is called.
func TestAWrongClockStopsAFirstInstallation(t *testing.T) {
	dir := t.TempDir()
	ssh := filepath.Join(dir, "login")
	if err := os.WriteFile(ssh, []byte("echo \"$*\" >>\"$0.called\"; echo time 1000000000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := applied(t, Command{SSH: "sh " + ssh, Wait: time.Minute}, dir, "ssh: li\nssh_port: 2222\nsudo: true")
	if !problem.Is(err, problem.Conflict) || !strings.Contains(err.Error(), "clock of host u1") {
		t.Errorf("%v", err)
	}
	if called, _ := os.ReadFile(ssh + ".called"); !bytes.Contains(append([]byte("\n"), called...), []byte("\n-p 2222 li@127.9.9.1 sudo -n ")) {
		t.Errorf("ssh was called with %s", called)
	}
	if hosts, err := province.Layout(filepath.Join(dir, "data")).Hosts(); hosts != nil || err != nil {
		t.Errorf("hosts were written: %v, %v", hosts, err)
	}
}

// TestRiskCountsTheVotesThatThereAre after the folders were written for 3 to leave and 4 to come.
func TestRiskCountsTheVotesThatThereAre(t *testing.T) {
	name := func(n int) string { return province.ProcessName("unicom", "nucleic", n) }
	f := former{Hosts: []province.Host{{Carrier: "unicom", Processes: []string{name(3)}}}, Voters: []string{name(1), name(2), name(3)}}
	for _, second := range []bool{true, false} {
		var r status.Report
		for n, ready := range map[int]bool{1: true, 2: second, 4: false} {
			r.Processes = append(r.Processes, status.Process{Name: name(n), Carrier: "unicom", Subsystem: "nucleic", Ready: ready})
		}
		if err := checkQuorum(f.withActualVoters(r), name(3)); (err == nil) != second {
			t.Errorf("the second is ready: %t; %v", second, err)
		}
	}
}

func TestAFolderInAHomeIsMountedIntoTheService(t *testing.T) {
	if text := serviceOf(province.Host{Folder: "/home/li/qianma"}); !strings.Contains(text, "ProtectHome=tmpfs\nBindPaths=/home/li/qianma\n") {
		t.Error(text)
	}
}

func TestTheServiceWaitsForItsDataDisk(t *testing.T) {
	section, _, _ := strings.Cut(serviceOf(province.Host{Folder: "/data/qianma"}), "[Service]")
	if !strings.Contains(section, "\nRequiresMountsFor=/data/qianma\n") {
		t.Error(section)
	}
}

func TestProcessesThatDoNotRunAreShown(t *testing.T) {
	var d draft
	d.compareStates(province.Host{Name: "u1", Processes: []string{"a", "b", "c"}}, []control.Process{
		{Name: "a", State: control.Ready}, {Name: "b", State: control.Stopped}, {Name: "c", State: control.Backoff}, {Name: "leaves", State: control.Stopped},
	})
	if len(d.changes) != 2 || d.changes[0].Kind != kindFailing || d.changes[1].String() != "~ u1: starts what was stopped: b" || list(d.stopped) != "b" {
		t.Fatalf("%v; to start: %v", d.changes, d.stopped)
	}
	j := &job{Command: &Command{}, draft: &d, out: term.New(t.Output(), t.Output())}
	if err := j.confirmChanges(); !problem.Is(err, problem.Invalid) {
		t.Errorf("without --yes: %v", err)
	}
}
