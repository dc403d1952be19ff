package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	sealing "qianma/cluster/seal"
	"qianma/internal/admin"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma backup`.
type Command struct {
	Data      string   `help:"Data directory of the province, or the one it is run from." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Folder    string   `arg:"" help:"Where backups lie: a folder, or s3://BUCKET/PREFIX. The first copies everything, each later one what is new."`
	Keep      int      `help:"Keep so many complete backups, the newest; 0: all. Those with records that the province has deleted go after five days in any case." default:"0" placeholder:"N"`
	Recipient []string `help:"Encrypt to this recipient of age, instead of the province's own key. Repeatable: each opens the backup alone." placeholder:"AGE1…"`
	List      bool     `help:"List the backups that are there, and take none."`
	Verify    bool     `help:"Read the newest backup through, and take none: every fact, by the digests that the replicas had."`
	Key       string   `help:"Key that opens backups, for --verify; ca/backup.key of the data directory by default." placeholder:"FILE" type:"path"`
	Metrics   string   `help:"Directory of node_exporter's textfile collector, for the time of the last success; metrics of the data directory by default." placeholder:"DIR" type:"path" env:"QIANMA_METRICS"`
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	f, err := openFolder(ctx, c.Folder)
	switch {
	case err != nil:
		return err
	case c.Keep < 0:
		return problem.New(problem.Invalid, fmt.Sprintf("%d backups cannot be kept", c.Keep), "use --keep 1 or more, or leave it out")
	case c.List && c.Verify:
		return problem.New(problem.Invalid, "--list verifies nothing", "use --list or --verify")
	case c.List:
		return list(out, f)
	case c.Verify:
		return c.verify(out, f)
	}
	return c.takeAndPrune(ctx, out, f)
}

// takeAndPrune takes a backup into the folder, and then removes the backups that are no longer wanted.
func (c *Command) takeAndPrune(ctx context.Context, out *term.Output, f folder) error {
	if err := province.Layout(c.Data).RefuseClosed(); err != nil {
		return err
	}
	lock, err := f.Take()
	if err != nil {
		return err
	}
	defer lock.Close()
	hosts, err := checkDirectoryCurrent(ctx, province.Layout(c.Data))
	if err != nil {
		return err
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	earlier, err := f.names()
	if err != nil {
		return err
	}
	to, newKey, err := chooseRecipients(province.Layout(c.Data), c.Recipient, len(earlier) == 0)
	if err != nil {
		return err
	}
	if newKey {
		out.Println("the key that opens backups was made: " + KeyFile(province.Layout(c.Data)) + "\n  keep a copy of it in a safe, apart from the backups: without it nobody can read them")
	}
	t := &backupRun{f: f, w: w, to: to, hosts: hosts}
	b, err := t.take(ctx)
	if err != nil {
		return err
	}
	name, err := f.save(b)
	if err != nil {
		return err
	}
	out.Printf("%s: %d facts, %d of them new\n", name, b.Facts(), t.fresh)
	for _, note := range t.notes {
		out.Println("note: " + note)
	}
	if err := t.checkSupervisorsReached(); err != nil {
		return errors.Join(err, t.checkOverdue(out, &b.Retention, nil))
	}
	metricErr := c.report(takenMetric, b) // a failure to write the metric must not prevent pruning
	return errors.Join(t.removeOldBackups(out, b, c.Keep, len(c.Recipient) == 0), metricErr)
}

func list(out *term.Output, f folder) error {
	names, err := f.names()
	if err != nil {
		return err
	}
	have, err := f.stock()
	if err != nil {
		return err
	}
	var rows [][]string
	for _, name := range names {
		b, err := f.load(name)
		if err != nil {
			rows = append(rows, []string{name, "", "", "cannot be read"})
			continue
		}
		note := ""
		if !have.hasAll(b.blobs()) {
			note = "chunks are missing or truncated"
		}
		rows = append(rows, []string{name, b.Province, fmt.Sprint(b.Facts()), note})
	}
	out.Table([]string{"BACKUP", "PROVINCE", ">FACTS", "NOTE"}, rows)
	return nil
}

// backupRun holds the state of a backup in progress.
type backupRun struct {
	f     folder
	w     *admin.World
	to    recipients
	calls member.Calls
	fresh uint64   // facts that no earlier backup had
	reuse stock    // chunks of the last backup that this backup may reuse
	notes []string // printed for the user

	hosts           []fleet.Holding // nil if the province is on one machine
	maybeIncomplete bool            // earlier backups may have what this one lacks

	pieceBytes      int             // the size of a full chunk; 0 means pieceFull
	answered        map[string]bool // processes that reported their watermarks
	votes           member.Retention
	surveyed        int64    // see Forgetting
	swept           bool     // earlier backups hold records that the province has since deleted
	chunkLacksFacts bool     // the processes may hold facts that a chunk has dropped
	unswept         []string // origins with a chunk that cannot follow sweeps, because no process reports on its range

	votesUnknown bool // a display failed to report the votes, and no other display has any
}

// take writes all chunks, and returns the manifest without saving it.
func (t *backupRun) take(ctx context.Context) (*Backup, error) {
	pool := t.w.Calls()
	defer pool.Close()
	t.calls = pool
	b := &Backup{Format: format, Province: t.w.Topology.Province, Taken: time.Now(), Shards: map[string]int{}, Origins: map[string]Chain{}, Recipients: t.to.names}
	last, err := t.lastBackup(b.Province)
	if err != nil {
		return nil, err
	}
	if b.PersonKey, b.Secrets, err = t.copySecrets(); err != nil {
		return nil, err
	}
	if last.PersonKey != "" && last.PersonKey != b.PersonKey {
		return nil, problem.New(problem.Conflict, "the backups here are of a province with another person key", "use a folder of its own for each province")
	}
	if b.NameKeys, err = t.nameKeys(last); err != nil {
		return nil, err
	}
	if err := t.findReusable(last); err != nil {
		return nil, err
	}
	found, err := t.survey(ctx)
	if err != nil {
		return nil, err
	}
	t.readRetention(ctx, last)
	t.compareHosts()
	if err := t.noteHeld(found); err != nil {
		t.notes = append(t.notes, "the hosts' folders were not told what the province holds: "+err.Error())
	}
	for _, s := range t.w.Topology.Replicated() {
		b.Shards[s] = t.w.Topology.ShardsOf(s)
	}
	if err := t.dropReshardedChains(b, last, found); err != nil {
		return nil, err
	}
	if err := t.copyFacts(ctx, b, last, found); err != nil {
		return nil, err
	}
	if err := t.compareRestore(b, found); err != nil {
		return nil, err
	}
	if err := t.compareHeld(b); err != nil {
		return nil, err
	}
	if err := t.copyLocalState(ctx, b, last); err != nil {
		return nil, err
	}
	return b, t.recordRetention(b, last)
}

// copyFacts fills in b.Origins, for every origin that a replica or the last backup has.
func (t *backupRun) copyFacts(ctx context.Context, b, last *Backup, found map[string]holders) (err error) {
	for name := range last.Origins {
		if _, held := found[name]; !held {
			found[name] = holders{} // only the backup still has this origin
		}
	}
	for name, h := range found {
		if b.Origins[name], err = t.copyChain(ctx, name, last.Origins[name], h); err != nil {
			return fmt.Errorf("facts of %s: %w", name, err)
		}
	}
	return nil
}

// findReusable sets t.reuse to the chunks of the last backup that need not be copied again.
func (t *backupRun) findReusable(last *Backup) (err error) {
	switch {
	case last.Format == 0:
	case len(last.Recipients) == 0:
		t.notes = append(t.notes, "the backup before does not say which key opens it: everything was copied again")
	case !slices.Equal(last.Recipients, t.to.names):
		t.notes = append(t.notes, "the backup before is under other keys: everything was copied again. See that a key of this one is in the safe")
	default:
		if t.reuse, err = t.f.reusable(last); err == nil && !t.reuse.hasAll(last.blobs()) {
			t.notes = append(t.notes, "chunks of the backup before are missing, cut short or changed: they were copied again. Look at the disk or bucket")
		}
	}
	return err
}

// lastBackup returns the newest readable manifest, or an empty manifest if there is none.
func (t *backupRun) lastBackup(provinceName string) (*Backup, error) {
	names, err := t.f.names()
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Backward(names) {
		b, err := t.f.load(name)
		if problem.Is(err, problem.Malformed) {
			continue
		}
		if err == nil && b.Province != provinceName {
			return nil, problem.New(problem.Conflict, "the backups here are of the province "+b.Province+", not of "+provinceName, "use a folder of its own for each province")
		}
		return b, err
	}
	return &Backup{}, nil
}

// needs reports whether the province runs a subsystem that reads a key.
func (t *backupRun) needs(key string) bool {
	return slices.ContainsFunc(catalog.All, func(s catalog.Subsystem) bool { return slices.Contains(s.Keys, key) && t.w.Topology.Runs(s.Name) })
}

// copySecrets backs up the files in secrets/, and returns the person key's digest and the chunk's name. It skips the
// subdirectory of access tokens, which are issued again after a restore.
func (t *backupRun) copySecrets() (person, piece string, err error) {
	dir := directory(province.Layout(t.w.Data).Secrets())
	found, err := dir.List("")
	if err != nil {
		return "", "", err
	}
	all := map[string][]byte{}
	for _, entry := range found {
		if strings.HasPrefix(entry.name, ".") {
			continue
		}
		if all[entry.name], err = dir.Read(entry.name); err != nil {
			return "", "", err
		}
	}
	for _, key := range catalog.Keys() {
		if all[key] == nil && t.needs(key) {
			return "", "", problem.New(problem.NotFound, key+" is not in "+dir.String()+": restored facts would be of no use", "put it back, then take the backup again")
		}
	}
	raw, err := json.Marshal(all)
	if err != nil {
		return "", "", err
	}
	blob, err := t.f.put(raw, t.to)
	return sum(all["person.key"])[:32], blob.File, err
}

// nameKeys returns the IDs of the keys that encrypt names. It fails if a key of the last backup is missing: the
// directory is then an old copy, and the backup could not be decrypted in full.
func (t *backupRun) nameKeys(last *Backup) ([]string, error) {
	if !t.needs(nameKey) {
		return nil, nil
	}
	ring, err := sealing.Load(filepath.Join(province.Layout(t.w.Data).Secrets(), nameKey))
	if err != nil {
		return nil, err
	}
	ids := ring.Keys()
	if slices.ContainsFunc(last.NameKeys, func(id string) bool { return !slices.Contains(ids, id) }) {
		return nil, problem.New(problem.Conflict, "the last backup has a key for names that this data directory lacks",
			"restore it into an empty directory, and copy "+nameKey+" and "+province.OldNames+" from its secrets/")
	}
	return ids, nil
}

const nameKey = "contact.key"

// holders are the processes with an origin's highest watermark.
type holders struct {
	mark  admin.Mark
	names []string
	reach map[string]uint64 // the sequence number of every process that has the origin
}

// add records a process's watermark. A process that is ahead of all others becomes the only holder.
func (h *holders) add(process string, mark admin.Mark) {
	if h.reach == nil {
		h.reach = map[string]uint64{}
	}
	h.reach[process] = mark.Seq
	if mark.Seq > h.mark.Seq || len(h.names) == 0 {
		h.mark, h.names = mark, nil
	}
	if mark == h.mark {
		h.names = append(h.names, process)
	}
}

// survey collects the watermarks of every replica at both carriers, by origin. It fails if no replica of
// some shard answers, because a backup without that shard would look complete.
func (t *backupRun) survey(ctx context.Context) (map[string]holders, error) {
	found := map[string]holders{}
	t.answered = map[string]bool{}
	for _, s := range t.w.Topology.Replicated() {
		if err := t.surveySubsystem(ctx, s, found); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// surveySubsystem adds a subsystem's watermarks to found, and notes the carriers that do not respond.
func (t *backupRun) surveySubsystem(ctx context.Context, subsystem string, found map[string]holders) error {
	answered := map[string]bool{} // by carrier
	marks := map[string]admin.Marks{}
	var refused *client.Error
	for _, p := range t.w.Topology.Select("", subsystem) {
		m, err := t.w.Marks(ctx, p.Name)
		if err != nil {
			if e, ok := errors.AsType[*client.Error](err); ok && (e.Status == http.StatusUnauthorized || e.Status == http.StatusForbidden) {
				refused = e
			}
			continue
		}
		answered[p.Carrier], t.answered[p.Name], marks[p.Name] = true, true, m
		for o, mark := range m.Origins {
			h := found[o]
			h.add(p.Name, mark)
			found[o] = h
		}
	}
	if len(answered) == 0 && refused != nil {
		return problem.New(problem.Conflict, "the processes of "+subsystem+" refuse the access token of this data directory: "+refused.Error(), "if keys were rotated here, run qianma apply; else name the current directory with --data")
	}
	if len(answered) == 0 {
		return problem.New(problem.Unavailable, "no process of "+subsystem+" answers: a backup would lack its facts", "start it, then take the backup again")
	}
	if shards := t.w.Unheard("", subsystem, marks); shards != nil {
		return problem.New(problem.Unavailable, "no holder of "+admin.ShardWords(shards)+" of "+subsystem+" answers: a backup would lack their facts", "qianma status names the holders; start one, then take the backup again")
	}
	for _, carrier := range t.w.Topology.Carriers {
		if !answered[carrier] {
			t.notes = append(t.notes, "no process of "+subsystem+" at "+carrier+" answers: facts that have not reached the other carrier are not in this backup")
		} else if shards := t.w.Unheard(carrier, subsystem, marks); shards != nil {
			t.notes = append(t.notes, "no holder of "+admin.ShardWords(shards)+" of "+subsystem+" at "+carrier+" answers: facts that have not reached the other carrier are not in this backup")
		}
	}
	return nil
}
