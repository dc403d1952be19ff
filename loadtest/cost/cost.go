// Package cost reads from the operating system what a run costs: processor time, memory and disk traffic, by role.
//
// It uses only /proc, never a process's own metrics. If a process restarts during the run,
// both instances count, the first up to its last sample. Values that cannot be read are
// reported as missing, never estimated. A Meter is not safe for concurrent use.
package cost

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Process is one process to be metered.
type Process struct {
	Name string
	Role string // processes of one role are added up
	PID  int
	Tree bool // include its descendants
	// Parent marks a process whose children are metered separately. The kernel adds a reaped child's
	// written bytes to its parent's counters, so only the writes of the parent's own threads are counted.
	Parent bool
}

// Source lists the processes as they are now.
type Source func() ([]Process, error)

// Usage is what one role has used.
type Usage struct {
	Role      string  `json:"role"`
	Processes int     `json:"processes"`
	CPU       float64 `json:"cpu_s"`
	Written   int64   `json:"written_bytes"` // to the disk, as the kernel accounts it; -1: not readable
	Read      int64   `json:"read_bytes"`    // from the disk, and not from the page cache; -1: not readable
	PeakRSS   int64   `json:"peak_rss_bytes"`
	RSS       int64   `json:"rss_bytes"`
}

// Meter adds up usage between Begin and the last Sample.
type Meter struct {
	source       Source
	running      map[int]*processUsage
	exited       map[string]*Usage // usage of processes that have exited
	began        machine
	last         machine
	ioUnreadable bool // some disk counter could not be read
}

type processUsage struct {
	proc        Process
	first, last reading
	fresh       bool // began during the run: everything it used counts
}

type reading struct {
	cpu     time.Duration
	written int64
	read    int64
	rss     int64
	peak    int64
}

type machine struct{ busy time.Duration }

// Begin takes the first reading.
func Begin(source Source) (*Meter, error) {
	m := &Meter{source: source, running: map[int]*processUsage{}, exited: map[string]*Usage{}}
	if err := m.sample(false); err != nil {
		return nil, err
	}
	m.began = m.last
	return m, nil
}

// Sample takes another reading. If the source fails, the processes that it still returned
// are read, and the others are left unchanged. A killed process's usage since the last
// reading is lost. A new process's usage is counted in full once the source lists it.
func (m *Meter) Sample() error { return m.sample(true) }

func (m *Meter) sample(fresh bool) error {
	procs, unlisted := m.source()
	now, err := readMachine()
	if err != nil {
		return err
	}
	m.last = now
	alive := map[int]bool{}
	for _, p := range procs {
		r, err := m.read(p)
		if errors.Is(err, os.ErrNotExist) {
			continue // it died between being listed and being read
		}
		if err != nil {
			return err
		}
		alive[p.PID] = true
		m.take(p, r, fresh)
	}
	if unlisted != nil {
		return unlisted
	}
	for pid, l := range m.running {
		if !alive[pid] {
			m.retire(l)
			delete(m.running, pid)
		}
	}
	return nil
}

func (m *Meter) take(p Process, r reading, fresh bool) {
	l := m.running[p.PID]
	if l == nil {
		l = &processUsage{proc: p, first: r, fresh: fresh}
		if fresh {
			l.first = reading{}
		}
		m.running[p.PID] = l
	}
	r.peak = max(r.peak, l.last.peak, r.rss)
	l.last = r
}

func (m *Meter) retire(l *processUsage) {
	u := m.exited[l.proc.Role]
	if u == nil {
		u = &Usage{Role: l.proc.Role}
		m.exited[l.proc.Role] = u
	}
	l.add(u)
}

func (l *processUsage) add(u *Usage) {
	u.CPU += (l.last.cpu - l.first.cpu).Seconds()
	u.Written += max(0, l.last.written-l.first.written)
	u.Read += max(0, l.last.read-l.first.read)
}

// Usage is what each role has used so far, in the order of role names.
func (m *Meter) Usage() []Usage {
	roles := map[string]*Usage{}
	for role, u := range m.exited {
		roles[role] = &Usage{Role: role, CPU: u.CPU, Written: u.Written, Read: u.Read}
	}
	for _, l := range m.running {
		u := roles[l.proc.Role]
		if u == nil {
			u = &Usage{Role: l.proc.Role}
			roles[l.proc.Role] = u
		}
		l.add(u)
		u.Processes++
		u.RSS += l.last.rss
		u.PeakRSS += l.last.peak
	}
	var out []Usage
	for _, u := range roles {
		if m.ioUnreadable {
			u.Written, u.Read = -1, -1
		}
		out = append(out, *u)
	}
	slices.SortFunc(out, func(a, b Usage) int { return cmp.Compare(a.Role, b.Role) })
	return out
}

// Machine returns the busy CPU time of the whole machine. The sum over the roles should not be far below it.
func (m *Meter) Machine() time.Duration { return m.last.busy - m.began.busy }

func (m *Meter) read(p Process) (reading, error) {
	if !p.Tree {
		r, err := m.readOne(p.PID)
		if err == nil && p.Parent {
			r.written, err = writtenByThreads(p.PID)
		}
		return r, err
	}
	// A reaped child's writes are in its parent's counters, so the sum includes them.
	all, err := tree(p.PID)
	if err != nil {
		return reading{}, err
	}
	var sum reading
	for _, pid := range all {
		r, err := m.readOne(pid)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return reading{}, err
		}
		sum.cpu += r.cpu
		sum.written += r.written
		sum.read += r.read
		sum.rss += r.rss
		sum.peak += r.rss // the children's peaks do not coincide, so their sum would overstate the peak
	}
	return sum, nil
}

func (m *Meter) readOne(pid int) (reading, error) {
	dir := "/proc/" + strconv.Itoa(pid)
	stat, err := os.ReadFile(dir + "/stat")
	if err != nil {
		return reading{}, normalizeExitError(err)
	}
	var r reading
	if r.cpu, err = parseStat(stat); err != nil {
		return reading{}, fmt.Errorf("%s/stat: %w", dir, err)
	}
	status, err := os.ReadFile(dir + "/status")
	if err != nil {
		return reading{}, normalizeExitError(err)
	}
	r.rss, r.peak = field(status, "VmRSS:")*1024, field(status, "VmHWM:")*1024
	io, err := os.ReadFile(dir + "/io")
	if errors.Is(err, os.ErrPermission) {
		m.ioUnreadable = true
		return r, nil
	}
	if err != nil {
		return reading{}, normalizeExitError(err)
	}
	r.written, r.read = field(io, "\nwrite_bytes:"), field(io, "\nread_bytes:")
	return r, nil
}

// writtenByThreads returns the bytes written by a process's current threads. It misses threads that
// have exited, but Go ends a thread only when a goroutine that is locked to it exits.
func writtenByThreads(pid int) (written int64, err error) {
	dir := "/proc/" + strconv.Itoa(pid) + "/task"
	threads, err := os.ReadDir(dir)
	if err != nil {
		return 0, normalizeExitError(err)
	}
	for _, t := range threads {
		io, err := os.ReadFile(dir + "/" + t.Name() + "/io")
		switch {
		case err == nil:
			written += field(io, "\nwrite_bytes:")
		case errors.Is(err, os.ErrPermission):
			return 0, nil // the process's own account could not be read either
		case !errors.Is(normalizeExitError(err), os.ErrNotExist):
			return 0, err
		}
	}
	return written, nil
}

// normalizeExitError maps "no such process" to os.ErrNotExist, so that callers check one error for an exited process.
func normalizeExitError(err error) error {
	if strings.Contains(err.Error(), "no such process") {
		return os.ErrNotExist
	}
	return err
}

// tick is the unit of /proc/<pid>/stat on Linux, whatever the kernel's own.
const tick = 10 * time.Millisecond

// parseStat reads user and system time of the process itself.
func parseStat(p []byte) (time.Duration, error) {
	end := bytes.LastIndexByte(p, ')') // the name may hold anything
	if end < 0 {
		return 0, errors.New("no process name")
	}
	f := strings.Fields(string(p[end+1:]))
	if len(f) < 15 {
		return 0, errors.New("too few fields")
	}
	var sum int64
	for _, i := range []int{11, 12} { // utime stime
		n, err := strconv.ParseInt(f[i], 10, 64)
		if err != nil {
			return 0, err
		}
		sum += n
	}
	return time.Duration(sum) * tick, nil
}

func field(p []byte, name string) int64 {
	i := bytes.Index(p, []byte(name))
	if i < 0 {
		return 0
	}
	f := bytes.Fields(p[i+len(name):])
	if len(f) == 0 {
		return 0
	}
	n, _ := strconv.ParseInt(string(f[0]), 10, 64)
	return n
}

func readMachine() (machine, error) {
	raw, err := os.ReadFile("/proc/stat")
	if err != nil {
		return machine{}, err
	}
	line, _, _ := strings.Cut(string(raw), "\n")
	var m machine
	for i, f := range strings.Fields(line) {
		if i == 0 || i == 4 || i == 5 || i > 8 { // the name, idle, iowait, guests
			continue
		}
		n, err := strconv.ParseInt(f, 10, 64)
		if err != nil {
			return machine{}, fmt.Errorf("/proc/stat: %w", err)
		}
		m.busy += time.Duration(n) * tick
	}
	return m, nil
}

// tree lists a process and everything below it.
func tree(root int) ([]int, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	kids := map[int][]int{}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		raw, err := os.ReadFile("/proc/" + e.Name() + "/stat")
		if err != nil {
			continue
		}
		f := strings.Fields(string(raw[bytes.LastIndexByte(raw, ')')+1:]))
		if len(f) < 2 {
			continue
		}
		parent, _ := strconv.Atoi(f[1])
		kids[parent] = append(kids[parent], pid)
	}
	out := []int{root}
	for i := 0; i < len(out); i++ {
		out = append(out, kids[out[i]]...)
	}
	return out, nil
}
