package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// from is the county as it is run from another directory.
func (c *county) from(data string) *county {
	town, other := *c.town, *c
	town.data, other.town = data, &town
	return &other
}

// copied is the county as it is run from a copy of its directory, made now.
func (c *county) copied() *county {
	c.Helper()
	data := filepath.Join(c.TempDir(), "data")
	if out, err := exec.Command("cp", "-a", c.data, data).CombinedOutput(); err != nil {
		c.Fatalf("%v\n%s", err, out)
	}
	return c.from(data)
}

func (c *county) ends(code int, want, verb string, args ...string) {
	c.Helper()
	if out, got := c.qianma(verb, args...); got != code || !strings.Contains(out, want) {
		c.Errorf("%s %s ended with %d; want %d and %q:\n%s", verb, args, got, code, want, out)
	}
}

// stop ends a host's supervisor, with its processes.
func (c *county) stop(folder string) {
	c.Helper()
	c.must(control.NewClient(filepath.Join(c.root, folder)).Shutdown(c.Context()))
	c.waitForExit(filepath.Join(c.root, folder))
}

// Goal: no command that copies or changes keys trusts a copy of the directory from before a
// rotation, and each works once the advice is followed.
func TestAnOlderDirectoryIsRefused(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	for file, rotate := range map[string][]string{
		"contact.key":  {"keys", "rotate", "--names"},
		"issuers.json": {"keys", "rotate", "--carrier", "mobile", "--distrust", "--yes"},
		"keys.json":    {"renew", "--token-keys"},
	} {
		old, backups := c.copied(), filepath.Join(t.TempDir(), "backups")
		run := func(c *county, args ...string) string {
			out, err := c.command(append(args, "--data", c.data)...).CombinedOutput()
			if (err != nil) != (c == old) {
				t.Errorf("%s in %s: %v\n%s", args, c.data, err, out)
			}
			return string(out)
		}
		if out := run(c, rotate...); file != "issuers.json" && !strings.Contains(out, "qianma apply") {
			t.Errorf("%s does not say what is left to do: %s", rotate, out)
		}
		c.works("backup", backups) // a directory may be ahead of its hosts
		c.apply()
		fresh := filepath.Join(t.TempDir(), "backups")
		for _, args := range [][]string{{"plan", c.file}, {"apply", c.file, "--unattended"}, {"backup", fresh}, {"renew"}, {"keys", "rotate", "--distrust"}} {
			if out := run(old, args...); !strings.Contains(out, "host u1 has keys that this data directory lacks, in "+file) {
				t.Errorf("%s from before %s: %s", args[0], rotate, out)
			}
		}
		for _, host := range []string{"u1-1", "m1-2"} {
			c.must(exec.Command("cp", "-R", filepath.Join(c.root, host, "secrets"), old.data).Run())
			if host == "u1-1" && file != "contact.key" {
				old.ends(1, "host m1 has keys", "backup", fresh)
			}
		}
		old.works("backup", fresh)
		old.plan(0)
	}

	empty := c.from(filepath.Join(t.TempDir(), "data"))
	empty.plan(1, "a province runs on u1 and m1")
	empty.ends(1, "a province runs on u1 and m1", "apply", c.file, "--ssh", filepath.Join(c.root, "login"))
}

// Goal: what else a directory has missed, or could not ask, is neither undone nor passed over.
func TestAnOlderDirectoryLosesNoHostOrSetting(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	old, backups := c.copied(), filepath.Join(t.TempDir(), "backups")
	c.write(net, "u1=1", "us3=3", "m1=2")
	c.add("division: 530000")
	c.apply()
	c.works("backup", backups)
	lists := func(want int) {
		t.Helper()
		if all, _ := filepath.Glob(filepath.Join(backups, "*.json")); len(all) != want {
			t.Errorf("%d backups are there, want %d", len(all), want)
		}
	}
	key := filepath.Join(c.data, "ca", "backup.key")
	c.must(os.Link(key, filepath.Join(old.data, "ca", "backup.key")))
	old.ends(0, "hosts list unicom-middlestore-2", "backup", backups, "--keep", "1")
	lists(2)
	c.from(filepath.Join(t.TempDir(), "data")).ends(0, "--division 530000", "restore", backups, "--key", key)
	c.write(net, "u1=1", "m1=2")
	old.plan(1, "unicom-middlestore-2", "older copies")

	c.ends(0, "0 facts", "backup", backups, "--keep", "1")
	lists(1)
	c.stop("u1-1")
	c.ends(0, "not compared with those of u1", "backup", backups, "--keep", "1")
	lists(2)
}

// Goal: a host that is installed by hand on an empty disk knows that the province has had facts,
// and no command calls the province whole.
func TestAnEmptiedHostLearnsWhatWasHeld(t *testing.T) {
	const origin = "unicom/display/0/1"
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	l, u1 := province.Layout(c.data), filepath.Join(c.root, "u1-1")
	c.must(topology.HeldBeside(l.Topology()).Note(origin))
	c.apply()
	c.plan(0)
	c.ends(0, "lack facts that the province has had", "verify")
	c.ends(0, origin+" that are not in this backup", "backup", filepath.Join(t.TempDir(), "backups"))

	c.stop("u1-1")
	c.must(os.RemoveAll(u1))
	if out, err := exec.Command(filepath.Join(l.HostFolder("u1"), "install.sh")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if held, err := topology.HeldBeside(province.Layout(u1).Topology()).Facts(); held[origin] != 1 {
		t.Errorf("the host expects %v, %v", held, err)
	}
}

// Goal: when only the directory is lost, hosts go on with the processes that have their data,
// in whatever order the file names them.
func TestHostsKeepTheirProcessesThroughARestore(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "us3=3", "m1=2")
	c.apply()
	backups := filepath.Join(t.TempDir(), "backups")
	c.works("backup", backups)
	c.write(net, "us3=3", "u1=1", "m1=2")
	restored := func() *county {
		n := c.from(filepath.Join(t.TempDir(), "data"))
		n.works("restore", backups, "--key", filepath.Join(c.data, "ca", "backup.key"))
		return n
	}

	nameless := restored() // as from a backup that does not know a host
	c.must(province.Layout(nameless.data).InheritHosts(nil))
	nameless.ends(1, "host us3 has the data of unicom-middlestore-2", "apply", c.file, "--ssh", filepath.Join(c.root, "login"))

	if out := restored().apply(); !strings.Contains(out, net+".3, runs unicom-middlestore-2") {
		t.Errorf("apply: %s", out)
	}
}

// Goal: install.sh ends a process that a host is delivered no more, and apply restarts one whose
// program is gone.
func TestAHostRunsOnlyWhatItHas(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2", "ms3=3")
	c.apply()
	folder := province.Layout(filepath.Join(c.root, "ms3-3"))
	c.must(os.Remove(folder.Program("mobile-middlestore-2")))
	if out := c.apply(); !strings.Contains(out, "mobile-middlestore-2: starting it anew") {
		t.Errorf("apply: %s", out)
	}

	config := folder.Config(topology.Process{Name: "mobile-middlestore-2", Carrier: "mobile"})
	if !c.supervised(config) {
		t.Fatal("nothing runs with " + config)
	}
	c.write(net, "u1=1", "m1=2", "m4=4", "ms3=3")
	raw, err := os.ReadFile(c.file)
	c.must(err)
	c.must(os.WriteFile(c.file, []byte(strings.Replace(string(raw), "[middlestore]", "[nucleic]", 1)), 0o600))
	c.apply("--folders", "--yes")
	if out, err := exec.Command(filepath.Join(province.Layout(c.data).HostFolder("ms3"), "install.sh")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c.waitForExit(config)
}
