package main

import (
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// Goal: the keys and one carrier give back the control directory, with every process under its own name.
// Method: a host is inserted above another, so that the file's order would renumber their middle stores.
func TestALostControlDirectoryIsRebuilt(t *testing.T) {
	net, c := network(t), found(t)
	c.write(net, "u1=1", "m1=2")
	c.apply()
	c.write(net, "u1=1", "ms=3", "m1=2")
	c.apply()
	want, err := province.Layout(c.data).Hosts()
	c.must(err)
	for _, h := range want[1:] {
		c.must(control.NewClient(h.Folder).Shutdown(t.Context()))
		c.waitForExit(h.Folder)
	}
	keepOnlyKeys := func() {
		lost := filepath.Join(t.TempDir(), "lost")
		c.must(os.Rename(c.data, lost))
		for _, kept := range []string{"ca", "secrets"} {
			c.must(os.CopyFS(filepath.Join(c.data, kept), os.DirFS(filepath.Join(lost, kept))))
		}
	}

	keepOnlyKeys()
	if out, _ := c.qianma("status"); !strings.Contains(out, "qianma adopt") {
		t.Errorf("status: %s", out)
	}
	c.write(net, "u1=1", "m1=2")
	if out, code := c.qianma("adopt", c.file); code != 1 || !strings.Contains(out, net+".3 runs mobile-middlestore-2") {
		t.Errorf("an outdated file: exit status %d\n%s", code, out)
	}
	c.write(net, "u1=1", "ms=3", "m1=2")
	c.works("adopt", c.file)
	if got, err := province.Layout(c.data).Hosts(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
	c.says("carrier mobile is down")

	keepOnlyKeys()
	if out := c.apply(); strings.Contains(out, "+ ") || strings.Contains(out, "anew") {
		t.Errorf("apply took the province for another:\n%s", out)
	}
	c.plan(0, "as in the file")
}

func TestATakenPortStopsAnInstallation(t *testing.T) {
	hosts, c := network(t), found(t)
	c.write(hosts, "u1=1", "m1=2")
	taken, err := net.Listen("tcp", hosts+".2:7121")
	c.must(err)
	defer taken.Close()
	out, code := c.qianma("apply", c.file, "--ssh", filepath.Join(c.root, "login"), "--wait", patience.String())
	if code != 1 || !strings.Contains(out, "m1: ports: "+hosts+".2:7121 is taken") {
		t.Errorf("exit status %d\n%s", code, out)
	}
	if _, err := os.Stat(filepath.Join(c.root, "u1-1")); err == nil {
		t.Error("u1 was installed")
	}
}
