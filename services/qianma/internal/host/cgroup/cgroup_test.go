package cgroup

import (
	"errors"
	"strings"
	"testing"
)

func TestOnlyAServicesGroupIsFound(t *testing.T) {
	const service = "/system.slice/qianma.service"
	for membership, want := range map[string]Tree{
		"0::" + service + "\n":                "/cg" + service,
		"0::" + service + "/supervisor\n":     "/cg" + service,
		"0::" + service + "/.control\n":       "/cg" + service,
		"4:memory:" + service + "\n":          "",
		"0::/\n":                              "",
		"0::/user.slice/session-3.scope\n":    "",
		"0::/user@1000.service/shell.scope\n": "",
	} {
		if got, err := find("/cg", membership); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v; want %q", membership, got, err, want)
		}
	}
}

// A directory stands in for the kernel's files.
func TestControllersAreEnabledAndDisabled(t *testing.T) {
	tree := Tree(t.TempDir())
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	want := func(file, value string) {
		t.Helper()
		if got, _ := tree.read(file); strings.Join(got, " ") != value {
			t.Errorf("%s has %q, want %q", file, got, value)
		}
	}
	must(tree.write(".", "cgroup.procs", "41\n"), tree.write(".", "cgroup.controllers", "cpuset memory pids\n"))
	if tree.Enable() == nil {
		t.Error("enabled without the cpu controller")
	}
	want("supervisor/cgroup.procs", "")

	must(tree.write(".", "cgroup.controllers", "cpu memory pids\n"))
	for range 2 { // the next supervisor finds the subgroups there
		must(tree.Enable())
		want("supervisor/cgroup.procs", "41")
		want("cgroup.subtree_control", "+cpu +memory")
		must(tree.Disable())
		want("cgroup.subtree_control", "-cpu -memory")
	}
}
