package province

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"qianma/cluster/catalog"
	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/domain/identity"
	"qianma/internal/netfault/link"
	"qianma/internal/netfault/wire"
)

// Home is a province's data directory, opened exclusively by the command that runs the province.
type Home struct {
	Layout
	Plan     Plan
	Topology *topology.Topology
	Moved    bool // the saved ports were in use, so all processes got new addresses
	// Gained lists the subsystems that were added when the directory was opened. Postponed lists the subsystems that
	// cannot be added until all processes have been stopped.
	Gained, Postponed []string

	// Clock is the province's clock, or nil for the machine's clock. It must be set before any process is started.
	Clock clock.Clock

	observes bool // see Wish.Observe

	lock  *os.File
	block *Block
	links *link.Config
	wire  *wire.Config
	site  *Site // nil if the province is on one machine
}

// AlreadyRuns is the error code for a data directory that another process has locked.
const AlreadyRuns problem.Code = "already_runs"

// OpenHome locks the data directory, and creates its plan, addresses, CA and secrets if they are missing. running
// reports which processes are still running, by configuration file; their ports are not probed.
func OpenHome(dir string, w Wish, running func(configs map[string]string) (map[string]bool, error)) (*Home, error) {
	layout, err := Make(dir)
	if err != nil {
		return nil, err
	}
	h := &Home{Layout: layout, observes: w.Observe}
	if h.lock, err = takeLock(layout.Lock()); err != nil {
		return nil, err
	}
	if err := h.initialize(w, running); err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return h, nil
}

// Make creates the data directory if necessary, and resolves it with At. It rejects a closed province.
func Make(dir string) (Layout, error) {
	if err := Layout(dir).RefuseClosed(); err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	return At(dir)
}

// At resolves an existing data directory to its canonical path, because processes are recognised by the path of
// their configuration.
func At(dir string) (Layout, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	abs, err = filepath.EvalSymlinks(abs)
	return Layout(abs), err
}

// takeLock locks a file without blocking, and writes our PID into it.
func takeLock(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		holder, _ := io.ReadAll(io.LimitReader(f, 32))
		f.Close()
		return nil, problem.Wrap(err, AlreadyRuns,
			fmt.Sprintf("this province runs already (supervisor pid %s, data %s)", strings.TrimSpace(string(holder)), filepath.Dir(path)),
			"qianma status looks at it, qianma start starts parts of it, qianma down stops it")
	}
	if err := errors.Join(f.Truncate(0), writeAt(f, strconv.Itoa(os.Getpid())+"\n")); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func writeAt(f *os.File, s string) error {
	_, err := f.WriteAt([]byte(s), 0)
	return err
}

// Close releases the ports and the lock. It is safe to call twice.
func (h *Home) Close() error {
	err := h.block.Close()
	if h.lock != nil {
		err = errors.Join(err, h.lock.Close()) // closing the file releases the lock
		h.lock = nil
	}
	return err
}

func (h *Home) initialize(w Wish, running func(map[string]string) (map[string]bool, error)) error {
	err := h.checkPersonKeyKept()
	if err != nil {
		return err
	}
	if h.Plan, err = loadPlan(h.Layout, w); err != nil {
		return err
	}
	for _, dir := range []string{h.Logs(), h.Secrets()} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
	}
	if err := os.Chmod(h.Secrets(), 0o700); err != nil {
		return err
	}
	if err := h.assignPorts(running); err != nil {
		return err
	}
	if err := h.createNamespaces(); err != nil {
		return err
	}
	if err := h.makeSecrets(); err != nil {
		return err
	}
	if _, err := h.keeper().Shared(); err != nil {
		return err
	}
	if err := saveEndpoints(h.Layout, h.Topology, h.Plan); err != nil {
		return err
	}
	return h.writeLinks()
}

// assignPorts keeps the saved ports unless another program uses any of them. In that case it moves the province to a
// new block.
func (h *Home) assignPorts(running func(map[string]string) (map[string]bool, error)) error {
	old, err := topology.Load(h.Layout.Topology())
	if errors.Is(err, os.ErrNotExist) {
		return h.moveToFreePorts()
	}
	if err != nil {
		return err
	}
	alive, err := running(Configs(h.Layout, old))
	if err != nil {
		return err
	}
	if err := h.checkRunningMode(old, alive); err != nil {
		return err
	}
	h.block, err = claim(blockOf(old))
	taken := ""
	if err == nil {
		h.planNamespaces(blockOf(old))
		h.addSubsystems(old, len(alive) > 0)
		taken = h.firstConflict(old, alive)
	}
	if err == nil && taken == "" {
		h.Topology = old
		if len(h.Gained) > 0 {
			return old.Save(h.Layout.Topology())
		}
		return nil
	}
	if len(alive) > 0 {
		return problem.New(problem.Unavailable, "parts of this province run, and another program uses a port of the rest: "+taken,
			"free the port, or stop what runs with qianma down and start again: everything then moves to other ports")
	}
	h.Moved = true
	return errors.Join(h.block.Close(), h.moveToFreePorts())
}

// addSubsystems adds the subsystems that the topology lacks. It postpones them while processes are running, because
// those have read the old topology and would reject the new peers.
func (h *Home) addSubsystems(t *topology.Topology, running bool) {
	if running {
		h.Postponed = h.Plan.missingSubsystems(t)
		return
	}
	h.Gained = h.Plan.addMissingProcesses(t, blockOf(t), h.host)
}

// moveToFreePorts lays the province out on a block of free ports.
func (h *Home) moveToFreePorts() error {
	var err error
	if h.block, err = findBlock(string(h.Layout), h.unused); err != nil {
		return err
	}
	h.planNamespaces(h.block.First)
	h.Topology = h.Plan.layOut(h.block.First, h.host)
	return h.Topology.Save(h.Layout.Topology())
}

// Configs maps each process's configuration file to the process's name. Running processes are recognised by that path.
func Configs(l Layout, t *topology.Topology) map[string]string {
	m := map[string]string{l.Links(): LinksName, l.Wire(): WireName}
	for _, p := range t.Processes {
		m[l.Config(p)] = p.Name
	}
	return m
}

// firstConflict returns the first address that another program listens on, or "". It cannot probe addresses in other
// network namespaces.
func (h *Home) firstConflict(t *topology.Topology, alive map[string]bool) string {
	if len(alive) == 0 && h.wire != nil && h.wire.Busy(context.Background()) {
		return h.wire.Ends[0].NetNS
	}
	for _, p := range t.Processes {
		if alive[p.Name] || h.NetNS(p.Carrier) != "" {
			continue
		}
		for _, addr := range Addresses(p) {
			if !free(addr) {
				return addr
			}
		}
	}
	return ""
}

// Addresses returns all addresses that a process listens on.
func Addresses(p topology.Process) []string {
	all := []string{p.HTTP, p.Node, p.NATS, p.Leaf, p.Cluster, p.Etcd, p.EtcdPeer}
	return slices.DeleteFunc(all, func(a string) bool { return a == "" })
}

// blockOf returns the first port of the block that a topology uses.
func blockOf(t *topology.Topology) int {
	least := portEnd
	for _, p := range t.Processes {
		if _, port, err := net.SplitHostPort(p.HTTP); err == nil {
			if n, err := strconv.Atoi(port); err == nil {
				least = min(least, n)
			}
		}
	}
	return least
}

// makeSecrets creates the missing keys that both carriers share. These keys must never be lost: without person.key,
// no stored result can be found.
func (h *Home) makeSecrets() error {
	for _, name := range catalog.Keys() {
		path := filepath.Join(h.Secrets(), name)
		_, err := os.Stat(path)
		if errors.Is(err, os.ErrNotExist) {
			err = identity.NewKey(path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
