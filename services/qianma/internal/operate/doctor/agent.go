package doctor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/netcheck"
	"qianma/services/qianma/internal/province"
)

// Agent is `qianma host-check`, which apply runs over SSH on a host before it installs the host.
//
// It prints AgentGreeting. It then reads an Examination, and after that a list of netcheck.Target, and
// answers each with a list of findings; all are JSON. It holds the host's ports open until its input ends.
type Agent struct{}

// AgentGreeting separates the agent's output from anything that the login printed before it.
const AgentGreeting = "qianma host-check 1"

// Examination describes what a host is going to run.
type Examination struct {
	Host      province.Host      `json:"host"`
	Processes []topology.Process `json:"processes"`
	MemoryMiB int                `json:"memory_mib"` // the sum of the processes' settings
	InUse     bool               `json:"in_use"`     // the province runs on this machine already
}

func (*Agent) Run(ctx context.Context, out *term.Output) error {
	return serveAgent(ctx, os.Stdin, out.Out)
}

func serveAgent(ctx context.Context, in io.Reader, out io.Writer) error {
	fmt.Fprintln(out, "\n"+AgentGreeting)
	requests, answers := json.NewDecoder(in), json.NewEncoder(out)
	var e Examination
	if err := requests.Decode(&e); err != nil {
		return err
	}
	_, err := os.Stat(province.Layout(e.Host.Folder).Parcel())
	isNew := err != nil && !e.InUse
	var found []control.Finding
	if isNew { // skip these checks on an installed host, which must be able to restart as it is
		found = e.checkMachine()
	}

	var serving sync.WaitGroup
	defer serving.Wait()
	for _, addr := range e.addresses() {
		l, err := net.Listen("tcp", topology.Bind(e.Host.Listen, addr))
		if err == nil {
			defer l.Close()
			serving.Go(func() { netcheck.Serve(l) })
			continue
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			found = append(found, finding("ports", control.Bad, err.Error(), "behind NAT, set listen in province.yaml to the host's own address"))
			break
		}
		if isNew {
			found = append(found, finding("ports", control.Bad, addr+" is taken by another program", "stop that program, or give the host another port in province.yaml"))
		}
	}
	for answers.Encode(found) == nil {
		var targets []netcheck.Target
		if requests.Decode(&targets) != nil {
			break
		}
		found = netcheck.Reach(ctx, targets)
	}
	return nil
}

func (e Examination) addresses() []string {
	all := []string{e.Host.Control}
	for _, p := range e.Processes {
		all = append(all, province.Addresses(p)...)
	}
	return all
}

func (e Examination) checkMachine() []control.Finding {
	dir := e.Host.Folder
	for !usageOf(dir).exists && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	found := []control.Finding{checkNewDisk(dir, usageOf(dir)), checkFsync(dir), checkMemory(e.MemoryMiB), checkClock(), checkKernel(), checkEphemeralRange(e.Processes)}
	if version := systemdVersion(); version > 0 {
		return append(found, checkSystemd(version, control.Bad)) // the systemd unit sets the resource limits
	}
	return append(found, checkFileLimit())
}

// A new host is refused with less free space than newDiskMin. The manual recommends newDiskRecommended.
const (
	newDiskMin         = 10 << 30
	newDiskRecommended = 60e9
)

func checkNewDisk(dir string, u usage) control.Finding {
	what := fmt.Sprintf("the disk of %s has %.1f GiB free", dir, float64(u.free)/(1<<30))
	switch {
	case u.free < newDiskMin:
		return finding("disk", control.Bad, fmt.Sprintf("%s, and a host needs at least %d", what, newDiskMin>>30), "mount the data disk, or name another folder in province.yaml")
	case u.free < newDiskRecommended:
		return finding("disk", control.Note, what+", which suits only a trial", "see sizing.md of the manual")
	}
	return finding("disk", control.Fine, what, "")
}

func checkMemory(settingsMiB int) control.Finding {
	var info syscall.Sysinfo_t
	_ = syscall.Sysinfo(&info) // it fails only for a bad pointer
	have := int(uint64(info.Totalram) * uint64(info.Unit) >> 20)
	what := fmt.Sprintf("%d MiB of RAM, for memory settings of %d MiB", have, settingsMiB)
	if have < 2*settingsMiB {
		return finding("memory", control.Note, what, "give the host twice the sum of its settings")
	}
	return finding("memory", control.Fine, what, "")
}
