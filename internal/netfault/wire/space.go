package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"qianma/cluster/problem"
)

// Devices inside a namespace.
const (
	lineDevice = "line"
	doorDevice = "door"
)

// mtu is the link's MTU. It matches Ethernet's, so that faults hit packets of a realistic size.
const mtu = "1500"

// commandMax bounds a call of ip or tc.
const commandMax = 10 * time.Second

func run(ctx context.Context, name string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, commandMax)
	defer cancel()
	var out, words bytes.Buffer
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdout, cmd.Stderr = &out, &words
	if err := cmd.Run(); err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(words.Bytes()))
	}
	return out.Bytes(), nil
}

func ip(ctx context.Context, args string) error {
	_, err := run(ctx, "ip", strings.Fields(args)...)
	return err
}

// Able returns nil if network namespaces can be created here, and otherwise the reason why not.
func Able() error {
	const fix = "run it as root on Linux with iproute2 (apt-get install iproute2), or use --links proxied"
	refuse := func(why string) error { return problem.New(problem.Unavailable, why, fix) }
	if os.Geteuid() != 0 {
		return refuse("network namespaces need root")
	}
	for _, name := range []string{"ip", "tc"} {
		if _, err := exec.LookPath(name); err != nil {
			return refuse("network namespaces need the command " + name)
		}
	}
	return nil
}

// Plan lays out the n-th pair of namespaces of this machine. The addresses are from the range reserved for network
// benchmarks (RFC 2544), which no real network uses.
func Plan(n int, carriers [2]string, owner, http string) *Config {
	c := &Config{HTTP: http, Gate: fmt.Sprintf("198.18.%d.9", n), Owner: owner}
	for i, name := range carriers {
		c.Ends[i] = End{Carrier: name, NetNS: fmt.Sprintf("qianma-%d-%s", n, name), Addr: fmt.Sprintf("198.18.%d.%d", n, i+1), Door: fmt.Sprintf("qm%dd%d", n, i+1)}
	}
	return c
}

// Make creates the namespaces, their doors, and the kernel link; the userspace link is created by the process that runs it.
// An existing, intact setup is kept, along with the processes in it.
func (c *Config) Make(ctx context.Context) error {
	if err := Able(); err != nil {
		return err
	}
	if c.isComplete(ctx) {
		return nil
	}
	if busy := c.Busy(ctx); busy {
		return problem.New(problem.Unavailable, "a namespace of this province is damaged while processes run in it", "qianma down, then up again")
	}
	sweep(ctx)
	if err := c.Remove(ctx); err != nil {
		return err
	}
	for _, e := range c.Ends {
		if err := c.createNamespace(ctx, e); err != nil {
			return errors.Join(err, c.Remove(ctx))
		}
	}
	c.Kind = Own
	if netem(ctx, c.Ends[0].NetNS) {
		c.Kind = Kernel
		if err := c.veth(ctx); err != nil {
			return errors.Join(err, c.Remove(ctx))
		}
	}
	return nil
}

// createNamespace creates one namespace with its door, the veth pair to the host.
func (c *Config) createNamespace(ctx context.Context, e End) error {
	in := "-n " + e.NetNS + " "
	return c.all(ctx,
		"netns add "+e.NetNS,
		in+"link set lo up",
		"link add "+e.Door+" type veth peer name "+doorDevice+" netns "+e.NetNS,
		"addr replace "+c.Gate+"/32 dev "+e.Door,
		"link set "+e.Door+" up alias "+alias(c.Owner),
		in+"addr add "+e.Addr+"/32 dev "+doorDevice,
		in+"link set "+doorDevice+" up",
		"route replace "+e.Addr+"/32 dev "+e.Door+" src "+c.Gate,
		in+"route replace "+c.Gate+"/32 dev "+doorDevice+" src "+e.Addr,
	)
}

func (c *Config) all(ctx context.Context, commands ...string) error {
	for _, args := range commands {
		if err := ip(ctx, args); err != nil {
			return err
		}
	}
	return nil
}

// netem reports whether the kernel supports the netem qdisc.
func netem(ctx context.Context, ns string) bool {
	if tc(ctx, "-n", ns, "qdisc", "replace", "dev", "lo", "root", "handle", handle, "netem", "loss", "0%") != nil {
		return false
	}
	return tc(ctx, "-n", ns, "qdisc", "del", "dev", "lo", "root") == nil
}

// veth creates the kernel link, a veth pair between the namespaces.
func (c *Config) veth(ctx context.Context) error {
	a, b := c.Ends[0], c.Ends[1]
	if err := ip(ctx, "-n "+a.NetNS+" link add "+lineDevice+" type veth peer name "+lineDevice+" netns "+b.NetNS); err != nil {
		return err
	}
	return errors.Join(c.bringUp(ctx, 0), c.bringUp(ctx, 1))
}

// bringUp brings up one end of the link and adds its route. Its device must already be in its namespace.
func (c *Config) bringUp(ctx context.Context, i int) error {
	here, there := c.Ends[i], c.Ends[1-i]
	in := "-n " + here.NetNS + " "
	return c.all(ctx,
		in+"link set "+lineDevice+" mtu "+mtu+" up",
		in+"route replace "+there.Addr+"/32 dev "+lineDevice+" src "+here.Addr,
	)
}

// isComplete reports whether everything that Make creates exists.
func (c *Config) isComplete(ctx context.Context) bool {
	for _, e := range c.Ends {
		if ip(ctx, "link show dev "+e.Door+" up") != nil || ip(ctx, "-n "+e.NetNS+" link show dev "+doorDevice+" up") != nil {
			return false
		}
		if c.Kind == Kernel && ip(ctx, "-n "+e.NetNS+" link show dev "+lineDevice) != nil {
			return false
		}
	}
	return c.Kind != ""
}

// Busy reports whether any process runs in either namespace.
func (c *Config) Busy(ctx context.Context) bool {
	for _, e := range c.Ends {
		if raw, err := run(ctx, "ip", "netns", "pids", e.NetNS); err == nil && len(bytes.TrimSpace(raw)) > 0 {
			return true
		}
	}
	return false
}

// Remove deletes the namespaces and doors. It is idempotent and tolerates a concurrent Remove, because both a supervisor and
// the command that stops it call it. The userspace link disappears with the process that runs it.
func (c *Config) Remove(ctx context.Context) error {
	var faults []error
	for _, e := range c.Ends {
		faults = append(faults,
			deleteIfExists(func() bool { return ip(ctx, "link show dev "+e.Door) == nil }, func() error { return ip(ctx, "link del "+e.Door) }),
			deleteIfExists(func() bool { return spaceThere(e.NetNS) }, func() error { return ip(ctx, "netns del "+e.NetNS) }))
	}
	return errors.Join(faults...)
}

// deleteIfExists deletes a resource if it exists. It ignores an error if the resource is gone afterwards.
func deleteIfExists(there func() bool, take func() error) error {
	if !there() {
		return nil
	}
	if err := take(); err != nil && there() {
		return err
	}
	return nil
}

func spaceThere(name string) bool {
	_, err := os.Stat(filepath.Join(spacesAt, name))
	return err == nil
}

// alias returns a door's interface alias, which names its data directory. That lets sweep tell the leftovers of a deleted
// province from a province that is only stopped. The path is escaped because it may hold any byte.
func alias(owner string) string {
	if name := "qianma:" + url.PathEscape(owner); len(name) <= aliasMax {
		return name
	}
	return "qianma:" // a path that does not fit is not recorded, so it is never swept
}

// aliasMax is the kernel's limit on the length of an interface alias.
const aliasMax = 255

const (
	spacesAt = "/run/netns"
	aliasAt  = "/sys/class/net/%s/ifalias"
)

// sweep deletes the namespaces of provinces whose data directory is gone, unless a process still runs in them.
func sweep(ctx context.Context) {
	entries, err := os.ReadDir(spacesAt)
	if err != nil {
		return
	}
	pairs := map[int][]string{} // carriers
	for _, e := range entries {
		var n int
		var carrier string
		if _, err := fmt.Sscanf(e.Name(), "qianma-%d-%s", &n, &carrier); err == nil {
			pairs[n] = append(pairs[n], carrier)
		}
	}
	for n, carriers := range pairs {
		c := Plan(n, [2]string{carriers[0], carriers[len(carriers)-1]}, "", "")
		owner, ok := ownerOf(c.Ends[0].Door)
		if !ok {
			owner, ok = ownerOf(c.Ends[1].Door)
		}
		if _, err := os.Stat(owner); ok && errors.Is(err, os.ErrNotExist) && !c.Busy(ctx) {
			_ = c.Remove(ctx) // leftovers that cannot be removed do no harm
		}
	}
}

// ownerOf reads the data directory from a door's alias.
func ownerOf(door string) (string, bool) {
	raw, err := os.ReadFile(fmt.Sprintf(aliasAt, door))
	if err != nil {
		return "", false
	}
	owner, ok := strings.CutPrefix(strings.TrimSpace(string(raw)), "qianma:")
	if !ok {
		return "", false
	}
	owner, err = url.PathUnescape(owner)
	return owner, err == nil && owner != ""
}
