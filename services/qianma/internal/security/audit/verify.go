package audit

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

type verifyCommand struct {
	province.Flags
	Replaced []string `help:"A process whose disk was replaced: that its earlier log is gone is no fault. Repeatable." placeholder:"NAME"`
}

// report prints a line for each log, and counts those with a fault.
type report struct {
	out    *term.Output
	faults int
}

// add prints the result for a log with n entries, of which the first from have expired.
func (r *report) add(name string, from, n int64, fault string, marks []audit.Mark) {
	if fault != "" {
		r.faults++
		r.out.Println(name + ": " + fault)
		return
	}
	seen := int64(0)
	for _, m := range marks {
		seen = max(seen, m.Size)
	}
	expired := ""
	if from > 0 {
		expired = fmt.Sprintf(", after %d that expired", from)
	}
	r.out.Println(fmt.Sprintf("%s: %d entries as they were written%s; the other carrier has seen %d", name, n-from, expired, max(seen-from, 0)))
}

// expiredOf returns the number of expired entries of the log in dir.
func expiredOf(dir string) int64 {
	c, _ := audit.ReadCut(dir) // Verify reports the error
	return c.Size
}

// Run verifies the logs in a data directory, whether or not the province is running. It reads the logs on
// other hosts through their supervisors.
func (c *verifyCommand) Run(ctx context.Context, out *term.Output) error {
	r := &report{out: out}
	hosts, err := fleet.Open(province.Layout(c.Data))
	switch {
	case err != nil:
	case hosts != nil:
		err = c.verifyRemote(ctx, hosts, r)
	default:
		err = c.verifyLocal(r)
	}
	if err == nil && r.faults > 0 {
		err = problem.New(problem.Conflict, fmt.Sprintf("%d audit logs are changed, missing or out of reach", r.faults),
			"keep the directories as they are, and find out who had access to them; name a process that got a new disk with --replaced")
	}
	return err
}

// marksOfLog returns the marks that belong to one log. A process has had several logs if its disk was
// replaced.
func marksOfLog(log audit.Mark, marks []audit.Mark) []audit.Mark {
	return slices.DeleteFunc(slices.Clone(marks), func(m audit.Mark) bool { return m.First != log.First })
}

// glob is filepath.Glob below the data directory. Special characters in the directory's own name are not
// expanded.
func (c *verifyCommand) glob(pattern string) []string {
	names, _ := fs.Glob(os.DirFS(c.Data), pattern) // the patterns are well-formed
	for i := range names {
		names[i] = filepath.Join(c.Data, names[i])
	}
	return names
}

func (c *verifyCommand) verifyLocal(r *report) error {
	dirs, marks := c.findLogs(), map[string][]audit.Mark{}
	if len(dirs) == 0 {
		return problem.New(problem.NotFound, "there is no audit log in "+c.Data, "name the data directory of a province with --data")
	}
	for _, dir := range dirs {
		seen, err := audit.ReadMarks(filepath.Join(dir, audit.MarksFile))
		if err != nil {
			return err
		}
		for _, m := range seen {
			marks[m.Log] = append(marks[m.Log], m)
		}
	}
	copies, err := c.verifyCopies(r, marks)
	if err != nil {
		return err
	}
	for name := range marks {
		if dirs[name] == "" && c.belongsHere(name) {
			dirs[name] = filepath.Join(c.Data, name, localstate.AuditDir) // a path that does not exist, so the log is reported as missing
		}
	}
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		if slices.Contains(c.Replaced, name) {
			own, _ := audit.MarkOf(dirs[name]) // Verify reports the error
			marks[name] = marksOfLog(own, marks[name])
		}
		n, fault, err := audit.Verify(dirs[name], marks[name])
		if err != nil {
			return err
		}
		if fault != "" && len(copies[name]) > 0 {
			fault += "; searches read its copy: " + strings.Join(copies[name], ", ")
		}
		r.add(name, expiredOf(dirs[name]), n, fault, marks[name])
	}
	return nil
}

// findLogs returns, by process, the directories that have or should have an audit log.
func (c *verifyCommand) findLogs() map[string]string {
	dirs := map[string]string{}
	for _, dir := range c.glob("*/*/" + localstate.AuditDir) {
		dirs[filepath.Base(filepath.Dir(dir))] = dir
	}
	for _, carrier := range province.Carriers { // a process that has ever run has records
		for _, file := range c.glob(carrier + "/*/" + localstate.Records) {
			// A restore of release 0.2 gave records to backbones too, which keep no log.
			if name := filepath.Base(filepath.Dir(file)); slices.Contains(province.Nodes(), province.SubsystemOf(name)) {
				dirs[name] = filepath.Join(filepath.Dir(file), localstate.AuditDir)
			}
		}
	}
	return dirs
}

// verifyCopies verifies the copies of logs, and adds their marks to marks. It returns descriptions of the
// valid copies, by process.
func (c *verifyCommand) verifyCopies(r *report, marks map[string][]audit.Mark) (map[string][]string, error) {
	good := map[string][]string{}
	for _, dir := range c.glob("*/*/" + audit.CopiesDir + "/*/*") {
		name := audit.ProcessOf(filepath.Base(filepath.Dir(dir)))
		m, _ := audit.MarkOf(dir) // Verify reports the error
		seen := marksOfLog(m, marks[name])
		for i := range seen {
			if seen[i].Size > m.Size { // a copy may lag, so a later mark only verifies where expired entries were cut
				seen[i].Size, seen[i].Hash = m.Size, m.Hash
			}
		}
		_, fault, err := audit.Verify(dir, seen)
		switch {
		case err != nil:
			return nil, err
		case fault != "":
			r.add("the copy "+dir, 0, 0, fault, nil)
		case m.Size > 0:
			if info, err := os.Stat(dir); err == nil {
				m.At = info.ModTime()
			}
			marks[name] = append(marks[name], m)
			good[name] = append(good[name], fmt.Sprintf("%d entries in %s", m.Size-m.From, dir))
		}
	}
	return good, nil
}

// belongsHere reports whether this data directory should have the log of a process: it has
// not left the province, and does not run on another host.
func (c *verifyCommand) belongsHere(name string) bool {
	l := province.Layout(c.Data)
	if _, err := os.Stat(l.HostFile()); err == nil {
		return false
	}
	t, err := topology.Load(l.Topology())
	if err != nil {
		return true
	}
	_, ok := t.Find(name)
	return ok
}

// verifyRemote verifies each host's logs against the marks on the other hosts.
func (c *verifyCommand) verifyRemote(ctx context.Context, hosts *fleet.Fleet, r *report) error {
	t, err := topology.Load(province.Layout(c.Data).Topology())
	if err != nil {
		return err
	}
	// Read all marks before any log, so that each log is at least as long as its marks.
	logs, marks := readRemoteMarks(ctx, hosts, t, r)
	for _, log := range logs {
		seen := marks[log.process]
		own, fault, err := log.verify(ctx, seen)
		if err == nil && fault != "" && slices.Contains(c.Replaced, log.process) {
			seen = marksOfLog(own, seen)
			own, fault, err = log.verify(ctx, seen)
		}
		if err != nil {
			fault = "out of reach: " + problem.From(err).Message
		}
		r.add(log.process, own.From, own.Size, fault, seen)
	}
	for _, dir := range c.glob(localstate.ArchiveDir + "/*/" + localstate.AuditDir) {
		n, fault, err := audit.Verify(dir, nil)
		if err != nil {
			return err
		}
		r.add(filepath.Base(filepath.Dir(dir)), expiredOf(dir), n, fault, nil)
	}
	return ctx.Err()
}

// readRemoteMarks returns the reachable logs, and all their marks by the process that they describe. It reports
// unreachable processes to r.
func readRemoteMarks(ctx context.Context, hosts *fleet.Fleet, t *topology.Topology, r *report) ([]remoteLog, map[string][]audit.Mark) {
	var logs []remoteLog
	marks := map[string][]audit.Mark{}
	for _, p := range t.Processes {
		if p.Node == "" {
			continue
		}
		log := remoteLog{hosts, p.Name}
		raw, err := log.read(ctx, localstate.Witnessed)
		if err != nil {
			r.add(p.Name, 0, 0, "out of reach: "+problem.From(err).Message, nil)
			continue
		}
		logs = append(logs, log)
		for _, m := range audit.ParseMarks(raw) {
			marks[m.Log] = append(marks[m.Log], m)
		}
	}
	return logs, marks
}

// remoteLog is the log of a process on another host.
type remoteLog struct {
	hosts   *fleet.Fleet
	process string
}

// readMax bounds the reading of one file.
const readMax = 2 * time.Minute

// read returns a file's content, without an incomplete last line.
func (l remoteLog) read(ctx context.Context, name string) (all []byte, err error) {
	host, err := l.hosts.HostOf(l.process)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readMax)
	defer cancel()
	for {
		raw, err := host.LocalState(ctx, l.process, name, int64(len(all)))
		all = append(all, raw...)
		if err != nil || len(raw) < localstate.Chunk {
			return all[:bytes.LastIndexByte(all, '\n')+1], err
		}
	}
}

func (l remoteLog) verify(ctx context.Context, marks []audit.Mark) (own audit.Mark, fault string, err error) {
	host, err := l.hosts.HostOf(l.process)
	if err != nil {
		return own, "", err
	}
	bounded, cancel := context.WithTimeout(ctx, readMax)
	defer cancel()
	x, err := host.AuditIndex(bounded, l.process)
	if err != nil {
		return own, "", err
	}
	return x.Cut.VerifyEntries(func(yield func([]byte, error) bool) {
		for _, name := range slices.Sorted(maps.Keys(x.Segments)) {
			if !yield(l.read(ctx, path.Join(localstate.AuditDir, name))) {
				return
			}
		}
	}, marks)
}
