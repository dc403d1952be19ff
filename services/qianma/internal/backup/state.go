package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/retention"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

// settings is the chunk with small items, which every backup copies in full.
type settings struct {
	Plan      province.Plan     `json:"plan"`
	Witnessed map[string][]byte `json:"witnessed"`       // by process: the marks of other audit logs
	Hosts     []province.Host   `json:"hosts,omitempty"` // for the names of their processes
}

// AuditLog is one audit log of a process.
type AuditLog struct {
	Process  string             `json:"process"`
	First    string             `json:"first"`          // as localstate.Index has it
	Lost     bool               `json:"lost,omitempty"` // only the backup still has this log
	Segments map[string]Segment `json:"segments"`
	Cut      audit.Cut          `json:"cut,omitzero"`
}

// Segment is a file of an audit log.
type Segment struct {
	Blob
	Size  int64 `json:"size"`            // of its entries
	Until int64 `json:"until,omitempty"` // time of the last entry, in Unix milliseconds; 0 if unknown
}

func (l AuditLog) blobs() (all []Blob) {
	for _, name := range slices.Sorted(maps.Keys(l.Segments)) {
		all = append(all, l.Segments[name].Blob)
	}
	return all
}

func (l AuditLog) index() localstate.Index {
	x := localstate.Index{First: l.First, Cut: l.Cut, Segments: map[string]int64{}}
	for name, s := range l.Segments {
		x.Segments[name] = s.Size
	}
	return x
}

// containedIn reports whether x is the same log as l, and has all of l's unexpired entries.
func (l AuditLog) containedIn(x localstate.Index) bool {
	for name, s := range l.Segments {
		if expired := x.Cut.Drops(name) && s.Until < x.Cut.Before.UnixMilli(); !expired && x.Segments[name] < s.Size {
			return false
		}
	}
	return l.First == x.First
}

// continuedBy is like containedIn, but also requires that x was truncated no further than the horizon. The margin
// allows for the horizon advancing during a backup.
func (l AuditLog) continuedBy(x localstate.Index, horizon int64) bool {
	return l.containedIn(x) && (x.Cut.Size <= l.Cut.Size || x.Cut.Before.UnixMilli() <= horizon+retention.Margin)
}

// expired reports whether all entries are known to lie before a horizon.
func (l AuditLog) expired(horizon int64) bool {
	for _, s := range l.Segments {
		if s.Size > 0 && (s.Until == 0 || s.Until >= horizon) {
			return false
		}
	}
	return horizon > 0
}

// stateReader reads the local state of a province's processes: from disk if the province is on one machine, and
// otherwise through the supervisors of their hosts.
type stateReader struct {
	layout province.Layout
	fleet  *fleet.Fleet // nil if the province is on one machine
}

func newStateReader(l province.Layout) (stateReader, error) {
	hosts, err := fleet.Open(l)
	return stateReader{l, hosts}, err
}

// requestTimeout bounds a request to a supervisor or a process.
const requestTimeout = 30 * time.Second

func (r stateReader) index(ctx context.Context, p topology.Process) (localstate.Index, error) {
	if r.fleet == nil {
		return localstate.ReadIndex(r.layout.Process(p))
	}
	host, err := r.fleet.HostOf(p.Name)
	if err != nil {
		return localstate.Index{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return host.AuditIndex(ctx, p.Name)
}

func (r stateReader) chunk(ctx context.Context, p topology.Process, name string, offset int64) ([]byte, error) {
	if r.fleet == nil {
		return localstate.Read(r.layout.Process(p), name, offset)
	}
	host, err := r.fleet.HostOf(p.Name)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return host.LocalState(ctx, p.Name, name, offset)
}

// lines reads a file up to its last complete line.
func (r stateReader) lines(ctx context.Context, p topology.Process, name string) ([]byte, error) {
	chunk := func(offset int64) ([]byte, error) { return r.chunk(ctx, p, name, offset) }
	if name == localstate.Records {
		return readSwept(chunk)
	}
	return readLines(chunk)
}

// readSwept is like readLines, for a file that sweeps replace hourly and after an erasure. A replacement between two
// chunks would mix versions, so it reads again to detect that, and a third time if necessary.
func readSwept(chunk func(offset int64) ([]byte, error)) ([]byte, error) {
	chunks := 0
	first, err := readLines(func(offset int64) ([]byte, error) { chunks++; return chunk(offset) })
	if err != nil || chunks == 1 {
		return first, err
	}
	if second, err := readLines(chunk); err != nil || bytes.HasPrefix(second, first) {
		return first, err
	}
	return readLines(chunk)
}

func readLines(chunk func(offset int64) ([]byte, error)) (all []byte, err error) {
	for {
		raw, err := chunk(int64(len(all)))
		all = append(all, raw...)
		if err != nil || len(raw) < localstate.Chunk {
			return all[:bytes.LastIndexByte(all, '\n')+1], err
		}
	}
}

// nodes returns the processes that have local state.
func nodes(t *topology.Topology) []topology.Process {
	return slices.DeleteFunc(slices.Clone(t.Processes), func(p topology.Process) bool { return p.Node == "" })
}

// copyLocalState backs up everything except facts: settings, access records and audit logs. It skips unreachable
// hosts.
func (t *backupRun) copyLocalState(ctx context.Context, b, last *Backup) error {
	l := province.Layout(t.w.Data)
	from, err := newStateReader(l)
	if err != nil {
		return err
	}
	s := settings{Witnessed: map[string][]byte{}}
	if s.Plan, err = t.effectivePlan(); err != nil {
		return err
	}
	for _, h := range t.hosts {
		s.Hosts = append(s.Hosts, province.Host{Name: h.Name, Carrier: h.Carrier, Processes: h.Processes})
	}
	// Read all witness records before any log. A record of entries that the backup lacks would look like tampering.
	reachable, records, err := t.readRecords(ctx, from, s.Witnessed)
	if err != nil {
		return err
	}
	if err := checkSigningKeys(l, records); err != nil {
		return err
	}
	if err := t.copyRecords(b, last, records); err != nil {
		return err
	}
	if err := t.copyAuditLogs(ctx, from, reachable, b, last); err != nil {
		return err
	}
	raw, err := json.Marshal(s)
	if err == nil {
		b.Settings, err = t.f.put(raw, t.to)
	}
	return err
}

// readRecords reads each process's witness records into witnessed. It returns the processes whose files
// could be read, and the union of their access records.
func (t *backupRun) readRecords(ctx context.Context, from stateReader, witnessed map[string][]byte) (reachable []topology.Process, records map[string]bool, err error) {
	var unreachable []string
	records = map[string]bool{}
	for _, p := range nodes(t.w.Topology) {
		if t.isOnSilentHost(p.Name) { // each attempt would wait for its timeout
			witnessed[p.Name] = nil
			unreachable = append(unreachable, p.Name)
			continue
		}
		var raw []byte
		if witnessed[p.Name], err = from.lines(ctx, p, localstate.Witnessed); err == nil {
			raw, err = from.lines(ctx, p, localstate.Records)
		}
		if err != nil && (from.fleet == nil || ctx.Err() != nil) {
			return nil, nil, err
		}
		if err != nil {
			unreachable = append(unreachable, p.Name)
			continue
		}
		reachable = append(reachable, p)
		for line := range strings.Lines(string(raw)) {
			records[line] = true
		}
	}
	if len(unreachable) > 0 {
		t.notes = append(t.notes, "what only these hold of grants and audit logs since the backup before is not in this one, because their supervisors are unreachable or of release 0.2: "+province.And(unreachable))
	}
	return reachable, records, nil
}

// isOnSilentHost reports whether a process's supervisor did not answer when the backup began.
func (t *backupRun) isOnSilentHost(process string) bool {
	return slices.ContainsFunc(t.hosts, func(h fleet.Holding) bool { return !h.Answers && slices.Contains(h.Processes, process) })
}

// copyAuditLogs copies the changed segments of the reachable processes' logs, and carries the other logs forward.
func (t *backupRun) copyAuditLogs(ctx context.Context, from stateReader, reachable []topology.Process, b, last *Backup) error {
	earlier := slices.Clone(last.Audit)
	b.Retention.Audit = max(t.votes.Audit, last.Retention.Audit) // truncation is not undone when the horizon moves back
	for _, p := range reachable {
		x, err := from.index(ctx, p)
		if err != nil {
			return err
		}
		var previous AuditLog
		if i := slices.IndexFunc(earlier, func(l AuditLog) bool { return l.Process == p.Name && l.continuedBy(x, b.Retention.Audit) }); i >= 0 {
			previous, earlier = earlier[i], slices.Concat(earlier[:i], earlier[i+1:])
		}
		for i := range earlier {
			earlier[i].Lost = earlier[i].Lost || earlier[i].Process == p.Name
		}
		if x.First == "" {
			continue
		}
		log, err := t.copyLiveLog(ctx, from, p, x, previous)
		if err != nil {
			return err
		}
		if previous.First != "" && log.Cut.Size > previous.Cut.Size {
			t.swept = true
		}
		b.Audit = append(b.Audit, log)
	}
	return t.keepEarlierLogs(b, earlier)
}

// keepEarlierLogs adds the logs that no process has provided: the unexpired earlier logs, and the archive.
func (t *backupRun) keepEarlierLogs(b *Backup, earlier []AuditLog) error {
	for _, l := range earlier {
		for name, s := range l.Segments {
			s.Until = cmp.Or(s.Until, t.votes.Now)
			l.Segments[name] = s
		}
		if l.expired(t.votes.Audit) { // drop the whole log, which cannot be truncated without the key
			t.swept = true
		} else if t.reuse.hasAll(l.blobs()) {
			b.Audit = append(b.Audit, l)
		}
	}
	if err := t.copyArchive(b); err != nil {
		return err
	}
	for _, l := range earlier {
		if !b.holds(l) {
			t.notes = append(t.notes, "an audit log of "+l.Process+" could not be copied again, and is in earlier backups alone")
		}
	}
	return nil
}

// copyLiveLog copies the audit log of a process, which may expire segments during the copy.
func (t *backupRun) copyLiveLog(ctx context.Context, from stateReader, p topology.Process, x localstate.Index, previous AuditLog) (AuditLog, error) {
	log, err := t.copyLog(p.Name, x, previous, func(name string) ([]byte, error) { return from.lines(ctx, p, name) })
	if err == nil && t.votes.Audit > 0 { // segments that expired meanwhile were read as empty
		if x, err = from.index(ctx, p); x.First == log.First {
			log.Cut = x.Cut
			maps.DeleteFunc(log.Segments, func(name string, _ Segment) bool { return x.Cut.Drops(name) })
		}
	}
	return log, err
}

// holds reports whether the backup has all unexpired entries of the log l.
func (b *Backup) holds(l AuditLog) bool {
	horizon := b.Retention.Audit
	return l.expired(horizon) || slices.ContainsFunc(b.Audit, func(o AuditLog) bool { return o.Process == l.Process && l.continuedBy(o.index(), horizon) })
}

// copyArchive backs up the logs in the data directory's audit archive that the backup does not have yet.
func (t *backupRun) copyArchive(b *Backup) error {
	root := filepath.Join(t.w.Data, localstate.ArchiveDir)
	all, err := os.ReadDir(root)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, e := range all {
		end := strings.LastIndexByte(e.Name(), '-') // PROCESS-ID
		if !e.IsDir() || end < 1 {
			continue
		}
		dir := filepath.Join(root, e.Name())
		if err := expireArchived(dir, t.votes.Audit); err != nil {
			t.notes = append(t.notes, "expired entries of "+dir+" cannot be removed: "+err.Error())
		}
		x, err := localstate.ReadIndex(dir)
		if err != nil {
			return err
		}
		log := AuditLog{Process: e.Name()[:end], First: x.First, Cut: x.Cut, Segments: map[string]Segment{}}
		for name, size := range x.Segments {
			log.Segments[name] = Segment{Size: size}
		}
		if x.First == "" || b.holds(log) {
			continue
		}
		log, err = t.copyLog(log.Process, x, AuditLog{}, func(name string) ([]byte, error) {
			return readLines(func(offset int64) ([]byte, error) { return localstate.Read(dir, name, offset) })
		})
		if err != nil {
			return err
		}
		log.Lost = true
		b.Audit = append(b.Audit, log)
	}
	return err
}

// expireArchived removes the expired entries of an archived log, and deletes the log once it is empty.
func expireArchived(dir string, horizon int64) error {
	if x, err := localstate.ReadIndex(dir); err != nil || x.First == "" || horizon == 0 {
		return err
	}
	l, err := audit.Open(filepath.Join(dir, localstate.AuditDir))
	if err != nil {
		return err
	}
	err = l.Expire(time.UnixMilli(horizon))
	m, markErr := l.Mark("")
	if err = errors.Join(err, markErr, l.Close()); err != nil || m.Size > m.From {
		return err
	}
	return os.RemoveAll(dir)
}

// copyLog copies a log's segments, and reuses the unchanged segments of the previous copy.
func (t *backupRun) copyLog(process string, x localstate.Index, previous AuditLog, read func(name string) ([]byte, error)) (AuditLog, error) {
	log := AuditLog{Process: process, First: x.First, Cut: x.Cut, Segments: map[string]Segment{}}
	for name, size := range x.Segments {
		s, held := previous.Segments[name]
		if !held || s.Size != size || !t.reuse.has(s.Blob) {
			raw, err := read(path.Join(localstate.AuditDir, name))
			if err == nil {
				s.Size, s.Until = int64(len(raw)), max(audit.LastTime(raw).UnixMilli(), 0)
				s.Blob, err = t.f.put(raw, t.to)
			}
			if err != nil {
				return log, errors.Join(errors.New("the audit log of "+process+" was not copied"), err)
			}
		}
		log.Segments[name] = s
	}
	return log, nil
}
