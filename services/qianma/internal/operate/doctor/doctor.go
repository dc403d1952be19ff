// Package doctor checks a machine's disks, clock, network, certificates and limits, and suggests a fix for each
// problem. It only writes its own files, which hold the history of disk usage.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma doctor`.
type Command struct {
	Data   string `help:"Data directory of the province, of a host, or the one that a province is run from." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Output string `short:"o" help:"text or json." enum:"text,json" default:"text"`
}

// unhealthyError makes the command fail if a finding is control.Bad.
type unhealthyError struct{}

func (unhealthyError) Error() string { return "there is something to fix" }

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	l := province.Layout(c.Data)
	f, err := fleet.Open(l)
	if err != nil {
		return err
	}
	found := map[string][]control.Finding{}
	order := []string{""}
	if f == nil {
		t, err := topology.Load(l.Topology())
		if err != nil && l.Restoring() {
			return problem.Wrap(err, problem.NotFound, "a restore into "+c.Data+" is not finished: the province was never started", "start it with qianma up or qianma apply, then run qianma restore again")
		}
		if err != nil {
			return problem.Wrap(err, problem.NotFound, "there is no province in "+c.Data, "name its directory with --data")
		}
		found[""] = Look(l, t.Processes)
	} else {
		for _, h := range f.Hosts {
			order = append(order, h.Name)
			found[h.Name] = checkHost(ctx, f.Host(h.Name))
		}
		addNetwork(ctx, l, f, found)
	}
	found[""] = append(found[""], checkProvince(ctx, l)...)
	addRetention(ctx, l, found)
	return c.show(out, order, found)
}

// checkHost asks a supervisor to examine its machine, and compares the host's clock with ours.
func checkHost(ctx context.Context, supervisor *control.Client) []control.Finding {
	findings, err := supervisor.Doctor(ctx)
	if err != nil {
		p := problem.From(err)
		return []control.Finding{finding("host", control.Bad, p.Message, p.Fix)}
	}
	if host, err := supervisor.Host(ctx); err == nil {
		findings = append(findings, checkClockOffset(time.Until(host.Time))...)
	}
	return findings
}

// checkProvince reports missing facts, degraded shards, and unreachable external NATS or etcd servers.
func checkProvince(ctx context.Context, l province.Layout) (out []control.Finding) {
	p, err := province.Find(string(l))
	if err != nil {
		return nil
	}
	r := status.Gather(ctx, p)
	if what, fix := r.Incomplete(); what != "" {
		out = append(out, finding("facts", control.Bad, what, fix))
	}
	out = append(out, checkShards(r)...)
	if plan, err := l.ReadPlan(); err != nil || len(plan.NATS) == 0 {
		return out
	}
	for _, away := range r.Away {
		out = append(out, finding("servers", control.Bad, away.String(), "see own-servers.md of the manual"))
	}
	return out
}

// checkShards reports the placed shards that have no quorum, have lost a replica, or are moving.
func checkShards(r status.Report) (out []control.Finding) {
	placed := 0
	for _, g := range r.Groups {
		if !g.Placed {
			continue
		}
		voters := strings.Join(g.Voters, ", ")
		placed++
		switch {
		case g.Spare() < 0: // without a leader no replica serves, so a count would be misleading
			out = append(out, finding("shards", control.Bad, g.String()+" has no majority among "+voters+", and takes no uploads", "start those that are down"))
		case len(g.Serving) < len(g.Voters):
			serve := fmt.Sprintf("%s has %d of its replicas %s", &g, len(g.Serving), voters)
			out = append(out, finding("shards", control.Note, serve, "start what is down, or take its host out of the file and apply"))
		case g.Moving():
			out = append(out, finding("shards", control.Note, g.String()+" is moving", "qianma apply waits for it, and says what holds it up"))
		}
	}
	if placed > 0 && out == nil {
		out = append(out, finding("shards", control.Fine, fmt.Sprintf("all %d that are placed have all their replicas", placed), ""))
	}
	return out
}

// row is a finding in the output of -o json. Its fields are stable.
type row struct {
	Host string `json:"host,omitempty"`
	control.Finding
}

func (c *Command) show(out *term.Output, order []string, found map[string][]control.Finding) error {
	tones := map[string]term.Tone{control.Fine: term.Good, control.Note: term.Warn, control.Bad: term.Bad}
	var rows [][]string
	var all []row
	var err error
	for _, host := range order {
		for _, f := range found[host] {
			if f.Level == control.Bad {
				err = unhealthyError{}
			}
			all = append(all, row{host, f})
			rows = append(rows, []string{host, f.Check, out.Paint(tones[f.Level], f.Level), strings.TrimSuffix(f.What+"; "+f.Fix, "; ")})
		}
	}
	if c.Output == "json" {
		return errors.Join(out.JSON(all), err)
	}
	out.Table([]string{"HOST", "CHECK", "", "FOUND"}, rows)
	return err
}

// Look runs all checks of this machine, for the given processes.
func Look(l province.Layout, processes []topology.Process) []control.Finding {
	out := checkDisks(l, processes, time.Now(), usageOf)
	out = append(out, checkFsync(string(l)), checkClock(), checkKernel(), checkFileLimit(), checkHugePages(), checkEphemeralRange(processes))
	out = slices.Concat(out, checkPlatform(), checkPorts(processes))
	return append(out, checkCertificates(l, processes, time.Now()), checkSecrets(l))
}

func finding(check, level, what, fix string) control.Finding {
	return control.Finding{Check: check, Level: level, What: what, Fix: fix}
}

// checkFsync measures the latency of fsync, which every acknowledged write waits for.
func checkFsync(dir string) control.Finding {
	const times = 20
	f, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return finding("sync", control.Bad, "nothing can be written: "+err.Error(), "check the disk and who owns "+dir)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	var took []time.Duration
	for range times {
		start := time.Now()
		_, err = f.Write(make([]byte, 4096))
		if err = errors.Join(err, f.Sync()); errors.Is(err, syscall.ENOSPC) {
			return finding("sync", control.Bad, "fails because the disk is full", "free space or enlarge the disk")
		} else if err != nil {
			return finding("sync", control.Bad, "fails: "+err.Error(), "replace the disk")
		}
		took = append(took, time.Since(start))
	}
	slices.Sort(took)
	out := finding("sync", control.Fine, fmt.Sprintf("a write reaches the disk in %s, the slowest of %d in %s", took[times/2].Round(10*time.Microsecond), times, took[times-1].Round(10*time.Microsecond)), "")
	if took[times/2] > 10*time.Millisecond {
		out.Level, out.Fix = control.Note, "use a disk with a protected cache: every upload waits for it"
	}
	return out
}

func checkClock() control.Finding {
	var t unix.Timex
	if _, err := unix.Adjtimex(&t); err != nil {
		return finding("clock", control.Note, "the kernel does not say whether it is kept in time", "")
	}
	if t.Status&unix.STA_UNSYNC != 0 {
		return finding("clock", control.Note, "nothing keeps it in time", "run a time service, such as chrony: timedatectl set-ntp true")
	}
	return finding("clock", control.Fine, "kept in time", "")
}

// checkClockOffset reports an offset of five seconds or more between a host's clock and ours. `qianma apply` refuses
// a host that is over a minute off.
func checkClockOffset(off time.Duration) []control.Finding {
	switch {
	case off.Abs() < 5*time.Second:
		return nil
	case off.Abs() < time.Minute:
		return []control.Finding{finding("clock", control.Note, off.Abs().Round(time.Second).String()+" off this machine's", "run a time service on both, such as chrony: timedatectl set-ntp true")}
	}
	return []control.Finding{finding("clock", control.Bad, off.Abs().Round(time.Second).String()+" off this machine's", "put it right: timedatectl set-ntp true")}
}

// checkKernel warns about Linux before 4.19, the oldest supported version.
func checkKernel() control.Finding {
	raw, _ := os.ReadFile("/proc/sys/kernel/osrelease")
	release := strings.TrimSpace(string(raw))
	var major, minor int
	if _, err := fmt.Sscanf(release, "%d.%d", &major, &minor); err == nil && (major < 4 || major == 4 && minor < 19) {
		return finding("kernel", control.Note, "Linux "+release+" is not supported", "use 4.19 or later")
	}
	return finding("kernel", control.Fine, "Linux "+release, "")
}

func checkFileLimit() control.Finding {
	var r syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r); err != nil || r.Cur >= 65536 {
		return finding("files", control.Fine, fmt.Sprintf("%d may be open at once", r.Cur), "")
	}
	return finding("files", control.Note, fmt.Sprintf("only %d may be open at once", r.Cur), "raise LimitNOFILE of the service, or ulimit -n, to 65536 or more")
}

func checkHugePages() control.Finding {
	raw, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || strings.Contains(string(raw), "[never]") {
		return finding("huge pages", control.Note, "off: uploads cost more processor time", "echo madvise > /sys/kernel/mm/transparent_hugepage/enabled")
	}
	return finding("huge pages", control.Fine, "offered on request", "")
}

// checkEphemeralRange warns if a process's port lies in the kernel's range for outgoing connections.
func checkEphemeralRange(processes []topology.Process) control.Finding {
	raw, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	low, high := 0, 0
	if _, err := fmt.Sscan(string(raw), &low, &high); err != nil {
		return finding("ports", control.Fine, "the kernel does not say which it lends", "")
	}
	for _, p := range processes {
		_, port, _ := net.SplitHostPort(p.HTTP)
		if n, _ := strconv.Atoi(port); n >= low && n <= high {
			return finding("ports", control.Note, fmt.Sprintf("%d may be lent to an outgoing connection while %s is down", n, p.Name), fmt.Sprintf("sysctl net.ipv4.ip_local_port_range=%q", "32768 60999"))
		}
	}
	return finding("ports", control.Fine, "none is lent to others", "")
}

// checkPorts reports HTTP addresses that another program uses, or that do not belong to this machine.
func checkPorts(processes []topology.Process) (out []control.Finding) {
	for _, p := range processes {
		p.HTTP = topology.Bind(p.Listen, p.HTTP)
		l, err := net.Listen("tcp", p.HTTP)
		switch {
		case err == nil:
			l.Close() // the process is down, and its supervisor reports why
		case errors.Is(err, syscall.EADDRINUSE) && !speaksHTTP(p):
			out = append(out, finding("ports", control.Bad, p.HTTP+" of "+p.Name+" is taken by another program", "stop that program, or give the host another port in province.yaml"))
		case !errors.Is(err, syscall.EADDRINUSE):
			out = append(out, finding("ports", control.Bad, p.HTTP+" of "+p.Name+" is no address of this machine", "check the host's address in province.yaml"))
		}
	}
	return out
}

// speaksHTTP reports whether an HTTP server, presumably the process itself, responds at the process's port.
func speaksHTTP(p topology.Process) bool {
	c, err := net.DialTimeout("tcp", p.HTTP, time.Second)
	if err != nil {
		return false
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintf(c, "GET /livez HTTP/1.0\r\n\r\n")
	head := make([]byte, 16)
	n, _ := c.Read(head)
	return strings.HasPrefix(string(head[:n]), "HTTP/1.")
}

// renewalOverdue is the remaining lifetime at which a certificate should long have been renewed.
const renewalOverdue = 60 * 24 * time.Hour

func checkCertificates(l province.Layout, processes []topology.Process, now time.Time) control.Finding {
	earliest, owner := time.Time{}, ""
	for _, p := range processes {
		at, err := pki.Expiry(pki.Files{Cert: filepath.Join(l.Process(p), "tls", p.Name+".pem")})
		if err == nil && (earliest.IsZero() || at.Before(earliest)) {
			earliest, owner = at, p.Name
		}
	}
	switch {
	case owner == "":
		return finding("certificates", control.Note, "there are none here", "")
	case earliest.Sub(now) < renewalOverdue:
		return finding("certificates", control.Bad, fmt.Sprintf("that of %s ends in %d days", owner, int(earliest.Sub(now).Hours()/24)), "qianma renew; with several hosts then qianma apply")
	}
	return finding("certificates", control.Fine, fmt.Sprintf("the first ends in %d days", int(earliest.Sub(now).Hours()/24)), "")
}

// checkSecrets reports if other users have access to the secrets directory.
func checkSecrets(l province.Layout) control.Finding {
	info, err := os.Stat(l.Secrets())
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		return finding("secrets", control.Bad, "others on this machine may read "+l.Secrets(), "chmod 700 "+l.Secrets())
	}
	return finding("secrets", control.Fine, "readable by their owner alone", "")
}
