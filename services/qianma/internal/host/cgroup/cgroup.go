// Package cgroup divides the cgroup that systemd has delegated to a host's supervisor, so that the
// kernel enforces a memory limit and a CPU weight for each process:
//
//	qianma.service/
//	    supervisor/
//	    unicom-codeserver-1/
//	    unicom-display-1/
//
// It needs cgroup v2 and no privileges, and writes nothing outside the delegated group.
package cgroup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Tree is the directory of a delegated cgroup.
type Tree string

const (
	mountPoint      = "/sys/fs/cgroup"
	supervisorGroup = "supervisor"
	controlGroup    = ".control" // systemd runs ExecStopPost in this subgroup
)

// OfService returns the cgroup of the systemd service that this process belongs to.
func OfService() (Tree, error) {
	membership, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return "", err
	}
	return find(mountPoint, string(membership))
}

func find(mount, membership string) (Tree, error) {
	for line := range strings.Lines(membership) {
		path, isV2 := strings.CutPrefix(strings.TrimSpace(line), "0::")
		if name := filepath.Base(path); name == supervisorGroup || name == controlGroup {
			path = filepath.Dir(path)
		}
		if isV2 && strings.HasSuffix(path, ".service") {
			return Tree(filepath.Join(mount, path)), nil
		}
	}
	return "", errors.New("this process is in no systemd service under cgroup v2")
}

// Enable turns on the CPU and memory controllers for subgroups. The kernel permits that only in a
// group without processes, so Enable first moves those into a subgroup.
func (t Tree) Enable() error {
	controllers, err := t.read("cgroup.controllers")
	if !slices.Contains(controllers, "cpu") || !slices.Contains(controllers, "memory") {
		return errors.Join(errors.New("the service has not been delegated the cpu and memory controllers of cgroup v2"), err)
	}
	pids, err := t.read("cgroup.procs")
	if err != nil {
		return err
	}
	for _, pid := range pids {
		if err := t.move(pid, supervisorGroup); err != nil {
			return err
		}
	}
	return t.write(".", "cgroup.subtree_control", "+cpu +memory")
}

// Disable lifts all limits. While the controllers are on and any process lives, systemd cannot start
// another supervisor in the group: the start fails with status 219/CGROUP.
func (t Tree) Disable() error { return t.write(".", "cgroup.subtree_control", "-cpu -memory") }

// Limits are the resource limits of one subgroup.
type Limits struct {
	MemoryBytes int64 // including the page cache; 0: no limit
	CPUWeight   int   // 100 is the supervisor's
}

// Place moves a process into a subgroup, and sets that group's limits.
func (t Tree) Place(pid int, group string, l Limits) error {
	if err := t.move(strconv.Itoa(pid), group); err != nil {
		return err
	}
	memory := "max"
	if l.MemoryBytes > 0 {
		memory = fmt.Sprint(l.MemoryBytes)
	}
	return errors.Join(t.write(group, "memory.max", memory), t.write(group, "cpu.weight", fmt.Sprint(l.CPUWeight)))
}

func (t Tree) move(pid, group string) error {
	if err := os.Mkdir(filepath.Join(string(t), group), 0o755); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	err := t.write(group, "cgroup.procs", pid)
	if errors.Is(err, syscall.ESRCH) { // the process has ended
		return nil
	}
	return err
}

func (t Tree) read(file string) (words []string, err error) {
	raw, err := os.ReadFile(filepath.Join(string(t), file))
	return strings.Fields(string(raw)), err
}

func (t Tree) write(group, file, value string) error {
	return os.WriteFile(filepath.Join(string(t), group, file), []byte(value), 0o644)
}
