package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// county is a province of folders on this machine: each host has a loopback address
// and a directory of its own, and fake daemons.
type county struct {
	*town
	root string
	file string
}

// twoHostsWell is what status says of two hosts that each run every subsystem.
var twoHostsWell = "healthy, " + readyOf(2*len(catalog.With(catalog.Defaults()...)), 2*len(catalog.With(catalog.Defaults()...)))

// networks counts the networks that tests of this process have tried.
var networks atomic.Int32

// network is where the hosts of a test have their loopback addresses. No other test gets the
// same: one of this process takes the next, and one of another finds it reserved.
func network(t *testing.T) string {
	t.Helper()
	for range 100 {
		network := fmt.Sprintf("127.%d.%d", 50+os.Getpid()%90, networks.Add(1)%256)
		if reserved, err := net.Listen("tcp", fmt.Sprintf("%s.254:%d", network, inventory.DefaultPort)); err == nil {
			t.Cleanup(func() { reserved.Close() })
			return network
		}
	}
	t.Fatal("no loopback network is free")
	return ""
}

func found(t *testing.T) *county {
	w := settle(t)
	c := &county{town: w, root: filepath.Dir(w.data)}
	c.file = filepath.Join(c.root, "province.yaml")
	t.Setenv("QIANMA", filepath.Join(w.bin, "qianma"))
	t.Setenv("QIANMA_BIN", w.bin)
	ssh := "#!/bin/sh\n# logs in to this machine\nshift\nexec sh -c \"$1\"\n"
	w.must(os.WriteFile(filepath.Join(c.root, "login"), []byte(ssh), 0o755))
	w.must(os.WriteFile(filepath.Join(c.root, "backup.env"), []byte("BACKUP_FOLDER=none\n"), 0o600))
	t.Cleanup(func() { // also hosts that the file no longer names
		folders, err := filepath.Glob(filepath.Join(c.root, "[um]*-*"))
		w.must(err)
		for _, folder := range folders {
			// A supervisor that takes up a delivery does not listen for a moment.
			for deadline := time.Now().Add(patience); c.supervised(folder) && time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
				_ = control.NewClient(folder).Shutdown(context.Background())
			}
			c.waitForExit(folder)
		}
	})
	return c
}

// supervised reports whether a process runs whose command line names a host's folder as its own.
func (c *county) supervised(folder string) bool {
	c.Helper()
	all, err := filepath.Glob("/proc/[0-9]*/cmdline")
	c.must(err)
	return slices.ContainsFunc(all, func(file string) bool {
		raw, _ := os.ReadFile(file) // it may have ended
		return slices.Contains(strings.Split(string(raw), "\x00"), folder)
	})
}

// waitForExit waits until the supervisor of a host has left.
func (c *county) waitForExit(folder string) {
	c.Helper()
	for deadline := time.Now().Add(patience); c.supervised(folder); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.Fatalf("the supervisor in %s does not leave", folder)
		}
	}
}

// write writes the file of a province with the hosts given: name -> carrier and the
// last number of the address.
func (c *county) write(net string, hosts ...string) {
	c.Helper()
	var b strings.Builder
	fmt.Fprintf(&b, "province: test\nssh: me\nhosts:\n")
	for _, h := range hosts {
		name, end, _ := strings.Cut(h, "=")
		carrier := map[byte]string{'u': "unicom", 'm': "mobile"}[name[0]]
		runs := ""
		if name[1] == 's' {
			runs = ", runs: [middlestore]"
		} else if name[1] != '1' { // one group of three is enough
			runs = ", runs: [nucleic]"
		}
		fmt.Fprintf(&b, "  %s: {carrier: %s, address: %s.%s, folder: %s%s}\n", name, carrier, net, end, filepath.Join(c.root, name+"-"+end), runs)
	}
	c.must(os.WriteFile(c.file, []byte(b.String()), 0o600))
}

func (c *county) apply(args ...string) string {
	c.Helper()
	return c.works("apply", append([]string{c.file, "--ssh", filepath.Join(c.root, "login"), "--wait", patience.String()}, args...)...)
}

// TestAProvinceOfHosts deploys, looks, stops and starts from the operator's directory,
// and finds nothing to do the second time.
func TestAProvinceOfHosts(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	if out := c.works("plan", c.file); !strings.Contains(out, "+ u1: unicom at "+net+".1") {
		t.Errorf("plan: %s", out)
	}
	out := c.apply()
	for _, want := range []string{"u1: installing it over ssh", "all hosts are as in the file", "equal:"} {
		if !strings.Contains(out, want) {
			t.Errorf("apply did not say %q:\n%s", want, out)
		}
	}
	if out := c.apply(); strings.Contains(out, "installing") || strings.Contains(out, "anew") {
		t.Errorf("the second apply found something to do:\n%s", out)
	}
	if out := c.works("status"); !strings.Contains(out, twoHostsWell+"; 2 hosts") {
		t.Errorf("status: %s", out)
	}
	if out := c.works("stop", "unicom-nucleic-1"); !strings.Contains(out, "stopped") {
		t.Errorf("stop: %s", out)
	}
	c.works("start", "unicom-nucleic-1")

	f, err := fleet.Open(province.Layout(c.data))
	c.must(err)
	if err := f.Host("u1").Empty(t.Context(), "unicom-nucleic-1"); !problem.Is(err, problem.Invalid) {
		t.Errorf("a replica was emptied: %v", err)
	}
	c.must(f.Host("u1").Empty(t.Context(), "unicom-backbone-1"))
	c.says(twoHostsWell)

	// A supervisor that is to make room for the next one leaves its processes running.
	hosts, err := province.Layout(c.data).Hosts()
	c.must(err)
	local := control.NewClient(hosts[0].Folder)
	before, err := local.Processes(t.Context(), control.Selector{})
	c.must(err)
	c.must(syscall.Kill(before.PID, syscall.SIGUSR1))
	c.waitForExit(hosts[0].Folder)
	c.apply()
	after, err := local.Processes(t.Context(), control.Selector{})
	c.must(err)
	for i, p := range after.Processes {
		if was := before.Processes[i]; p.Name != was.Name || p.PID != was.PID {
			t.Errorf("%s ran as %d, and %s runs as %d", was.Name, was.PID, p.Name, p.PID)
		}
	}
}

// plan wants the exit code of plan --exit-code, and texts in what it prints.
func (c *county) plan(code int, want ...string) {
	c.Helper()
	out, got := c.qianma("plan", c.file, "--exit-code")
	if got != code || slices.ContainsFunc(want, func(s string) bool { return !strings.Contains(out, s) }) {
		c.Errorf("plan ended with %d; want %d and %q:\n%s", got, code, want, out)
	}
}

// add appends a line to the file.
func (c *county) add(line string) {
	c.Helper()
	raw, err := os.ReadFile(c.file)
	c.must(err)
	c.must(os.WriteFile(c.file, append(raw, line+"\n"...), 0o600))
}

// TestPlanAsksTheHosts changes a setting in the folders alone: the hosts still have the former
// one, so plan shows it and the timer refuses it.
func TestPlanAsksTheHosts(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply("--folders")
	c.plan(3, "? u1, m1: no supervisor answers")
	c.apply()
	c.plan(0, "as in the file")

	c.add("grants: one-operator")
	c.apply("--folders")
	c.plan(3, `grants changes from "two-operators" to "one-operator"`, "u1: restarts unicom-nucleic-1")
	if out, code := c.qianma("apply", c.file, "--unattended"); code != 1 || !strings.Contains(out, "nothing was delivered") {
		t.Errorf("the timer met another setting: exit code %d\n%s", code, out)
	}
	c.apply()
	c.works("renew", "--all")
	c.plan(3, "gets other files")
	if out := c.apply("--unattended"); !strings.Contains(out, "u1: delivering") || strings.Contains(out, "anew") {
		t.Errorf("the timer: %s", out)
	}
	c.plan(0)

	u1 := filepath.Join(province.Layout(c.data).HostFolder("u1"), "install.sh")
	if out, err := exec.Command(u1).CombinedOutput(); err != nil {
		t.Errorf("install.sh, a second time: %v\n%s", err, out)
	}
}

// TestWhoLeftIsDismissed also when the folders were written first, and never for a file that
// is refused.
func TestWhoLeftIsDismissed(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "us3=3", "m1=4")
	c.apply()
	f, err := fleet.Open(province.Layout(c.data))
	c.must(err)
	u3 := f.Host("us3")

	c.write(net, "u1=1", "us4=5", "m1=4")
	c.add("shards: {nucleic: 2}")
	if out, code := c.qianma("apply", c.file, "--yes"); code != 1 || !strings.Contains(out, "shards") {
		t.Errorf("other shards: exit code %d\n%s", code, out)
	}
	if _, err := u3.Host(t.Context()); err != nil {
		t.Fatalf("a file that was refused took u3 away: %v", err)
	}

	c.write(net, "u1=1", "us4=5", "m1=4")
	c.apply("--folders", "--yes")
	c.plan(3, "- us3: leaves the province with unicom-middlestore-2")
	store := filepath.Join(c.root, "us3-3", "unicom", "unicom-middlestore-2", "store")
	c.must(os.MkdirAll(store, 0o700))
	if err := u3.Retire(t.Context(), "unicom-middlestore-2"); !problem.Is(err, problem.Conflict) {
		t.Errorf("the store of a process that runs: %v", err)
	}
	out := c.apply()
	if _, err := os.Stat(store); err == nil {
		t.Errorf("its store is left:\n%s", out)
	}
	c.waitForExit(filepath.Join(c.root, "us3-3"))
	if _, err := u3.Host(t.Context()); !problem.Is(err, control.NotRunning) {
		t.Errorf("u3 is still at work: %v", err)
	}
	c.plan(0)

	c.write(net, "u1=1", "m1=4")
	c.apply("--folders", "--yes")
	c.apply()
	c.write(net, "u1=1", "us5=6", "m1=4")
	c.add("move_mib_per_s: 8")
	c.plan(3, "runs unicom-middlestore-4", "move_mib_per_s changes from none to 8") // no name is used twice
}

// TestWhatIsLeftBehindHoldsNoLock starts a supervisor with a file open, as a script
// does that holds a lock: the file is closed when the command has returned.
func TestWhatIsLeftBehindHoldsNoLock(t *testing.T) {
	w := settle(t)
	r, lock, err := os.Pipe()
	w.must(err)
	defer r.Close()
	cmd := w.command("up", "--data", w.data, "--bin", w.bin, "--detach", "--wait", patience.String())
	cmd.ExtraFiles = []*os.File{lock}
	t.Cleanup(func() { w.works("down") })
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	w.must(lock.Close())
	w.must(r.SetReadDeadline(time.Now().Add(patience)))
	if _, err := r.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("somebody still holds the file: %v", err)
	}
}

// TestAHostIsReplaced burns one of three hosts and gives its name to another machine:
// the others learn the address one process at a time. What would cost a group its
// majority is refused.
func TestAHostIsReplaced(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "u2=2", "u3=3", "m1=4")
	c.apply()
	f, err := fleet.Open(province.Layout(c.data))
	c.must(err)
	c.must(f.Host("u2").Shutdown(context.Background()))
	c.waitForExit(filepath.Join(c.root, "u2-2"))
	c.write(net, "u1=1", "u2=12", "u3=3", "m1=4")
	if out, code := c.qianma("apply", c.file); code != 1 || !strings.Contains(out, "~ u2: another machine, at "+net+".12") || !strings.Contains(out, "--yes") {
		t.Errorf("nobody agreed, and it went on: exit code %d\n%s", code, out)
	}
	out := c.apply("--yes")
	for _, want := range []string{"u2: installing it over ssh", "mobile-nucleic-1: starting it anew", "equal:"} {
		if !strings.Contains(out, want) {
			t.Errorf("the replacement did not say %q:\n%s", want, out)
		}
	}
	if strings.Contains(out, "unicom-nucleic-2: starting it anew") {
		t.Errorf("the new machine was started twice:\n%s", out)
	}

	c.works("stop", "unicom-nucleic-1")
	c.write(net, "u1=1", "u2=12", "u3=13", "m1=4")
	if out, code := c.qianma("apply", c.file, "--yes", "--wait", "1s"); code != 1 || !strings.Contains(out, "nucleic at unicom would have 1 of 3 replicas") {
		t.Errorf("a majority was given away: exit code %d\n%s", code, out)
	}
	c.works("start", "unicom-nucleic-1")
	c.write(net, "u1=11", "u2=12", "u3=13", "m1=4")
	if out, code := c.qianma("apply", c.file, "--yes"); code != 1 || !strings.Contains(out, "one host of a carrier at a time") {
		t.Errorf("two hosts at once: exit code %d\n%s", code, out)
	}
}

// TestMachinesAreGoneForGood replaces two of three hosts at once: only somebody who says that
// they are lost may do that.
func TestMachinesAreGoneForGood(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "u2=2", "u3=3", "m1=4")
	c.apply()
	f, err := fleet.Open(province.Layout(c.data))
	c.must(err)
	for _, host := range []string{"u2", "u3"} {
		c.must(f.Host(host).Shutdown(context.Background()))
		c.waitForExit(filepath.Join(c.root, host+"-"+host[1:]))
	}
	c.write(net, "u1=1", "u2=12", "u3=13", "m1=4")
	if out, code := c.qianma("apply", c.file, "--yes"); code != 1 || !strings.Contains(out, "add --lost") {
		t.Errorf("nobody said that the machines are lost: exit code %d\n%s", code, out)
	}
	if out := c.apply("--yes", "--lost"); !strings.Contains(out, "equal:") {
		t.Errorf("the machines were not replaced:\n%s", out)
	}
}

// TestOnlyOperatorsCommandHosts shows a host the certificate of a process of its own
// province.
func TestOnlyOperatorsCommandHosts(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	l := province.Layout(c.data)
	hosts, err := l.Hosts()
	c.must(err)
	own := filepath.Join(c.data, "unicom", "unicom-nucleic-1", "tls", "unicom-nucleic-1")
	config, err := pki.ClientOf(pki.Files{CA: l.OperatorFiles().CA, Cert: own + ".pem", Key: own + ".key"}, province.SupervisorName("u1"))
	c.must(err)
	_, err = control.NewRemote("u1", hosts[0].Control, config).DoEach(context.Background(), control.Selector{}, control.Stop)
	if !problem.Is(err, problem.Unauthenticated) {
		t.Errorf("a process stopped its host: %v", err)
	}
}

// programs writes a package as make package does, with scripts in place of daemons. One
// subsystem's may be of a kind that leaves at once.
func (c *county) programs(name, broken string) string {
	c.Helper()
	file := filepath.Join(c.root, name+".tar.gz")
	f, err := os.Create(file)
	c.must(err)
	z := gzip.NewWriter(f)
	t := tar.NewWriter(z)
	for _, s := range province.Subsystems {
		text := "#!/bin/sh\n[ \"$1\" = --version ] && exit 0\nexec " + filepath.Join(c.bin, province.Program(s)) + " \"$@\"\n"
		if s == broken {
			text = "#!/bin/sh\n[ \"$1\" = --version ] && exit 0\necho no such luck; exit 7\n"
		}
		c.must(t.WriteHeader(&tar.Header{Name: name + "/lib/qianma/" + province.Program(s), Mode: 0o755, Size: int64(len(text))}))
		_, err := t.Write([]byte(text))
		c.must(err)
	}
	c.must(errors.Join(t.Close(), z.Close(), f.Close()))
	return file
}

// TestAnUpgradeGoesBackByItself upgrades, then tries a build whose displays do not start.
func TestAnUpgradeGoesBackByItself(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	if out := c.works("upgrade", c.programs("qianma-1", ""), "--wait", patience.String()); !strings.Contains(out, "all processes run qianma-1") {
		t.Errorf("upgrade: %s", out)
	}
	if out, code := c.qianma("upgrade", c.programs("qianma-2", "display"), "--wait", "3s"); code != 1 || !strings.Contains(out, "the upgrade was undone") {
		t.Errorf("a build that does not start: exit code %d\n%s", code, out)
	}
	f, err := fleet.Open(province.Layout(c.data))
	c.must(err)
	hosts, silent := f.Look(context.Background())
	if len(silent) > 0 {
		t.Fatal(silent)
	}
	for host, h := range hosts {
		for process, build := range h.Builds {
			if build != "qianma-1" {
				t.Errorf("%s on %s runs %s", process, host, build)
			}
		}
	}
	c.says(twoHostsWell)

	if out := c.works("drain", "u1"); !strings.Contains(out, "nothing runs on u1") {
		t.Errorf("drain: %s", out)
	}
	c.works("drain", "u1", "--undo")
	c.says(twoHostsWell)
}

// Goal: with a carrier down, apply adds a host at the other, and restart spares the last display.
func TestCommandsWhileACarrierIsDown(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	const rolling = "mobile-display-1: starting it anew\nmobile-display-1: ready\nunicom-display-1: starting it anew\nunicom-display-1: ready"
	if out := c.works("restart", "--subsystem", "display"); !strings.Contains(out, rolling) {
		t.Errorf("restart:\n%s", out)
	}
	mobile, ssh := filepath.Join(c.root, "m1-2"), filepath.Join(c.root, "unicom-only")
	c.must(control.NewClient(mobile).Shutdown(t.Context()))
	c.waitForExit(mobile)
	c.says("carrier mobile is down")
	if out, code := c.qianma("restart", "--subsystem", "display", "--wait", "1ms"); code != 1 || !strings.Contains(out, "the only display process") {
		t.Errorf("restart of the last display: exit status %d\n%s", code, out)
	}
	c.works("restart", "unicom-display-1", "--all-at-once")
	if out, code := c.qianma("logs", "--subsystem", "display"); code != 1 || !strings.Contains(out, "unicom-display-1 listens") {
		t.Errorf("logs: exit status %d\n%s", code, out)
	}

	c.must(os.WriteFile(ssh, []byte("#!/bin/sh\ncase $1 in *.2) exit 255 ;; esac\nexec sh -c \"$2\"\n"), 0o755))
	c.write(net, "u1=1", "m1=2", "us=3")
	if out, code := c.qianma("apply", c.file, "--ssh", ssh); code != 1 || !strings.Contains(out, "host m1 is unreachable") {
		t.Errorf("apply: exit status %d\n%s", code, out)
	}
	c.says(readyOf(len(catalog.With(catalog.Defaults()...))+1, 2*len(catalog.With(catalog.Defaults()...))+1))
	if out := c.apply(); !strings.Contains(out, "all hosts are as in the file") {
		t.Errorf("apply with the carrier back:\n%s", out)
	}
}
