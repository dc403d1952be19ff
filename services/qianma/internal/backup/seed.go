package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

// opened is a manifest with its key, and its decrypted settings and secrets.
type opened struct {
	*Backup
	settings
	f       folder
	keys    keyring
	secrets map[string][]byte
}

// openBackup opens the named backup, or the newest if name is empty.
func openBackup(f folder, name string, l province.Layout, keyFile string) (o *opened, err error) {
	o = &opened{f: f}
	if o.Backup, err = f.load(name); err != nil {
		return nil, err
	}
	if o.keys, err = readKeys(l, keyFile); err != nil {
		return nil, err
	}
	if o.secrets, err = secretsOf(f, o.Backup, o.keys); err != nil {
		return nil, err
	}
	o.Plan = province.Plan{Name: o.Province}
	if o.Settings.File != "" {
		raw, err := f.decrypt(o.Settings.File, o.keys)
		if err != nil {
			return nil, err
		}
		o.Plan = province.Plan{}
		if err := json.Unmarshal(raw, &o.settings); err != nil {
			return nil, problem.Wrap(err, problem.Malformed, "the backup's settings cannot be read", "use the backup before it")
		}
	}
	o.Plan.Shards = o.Backup.Shards
	return o, o.checkNames()
}

// checkNames rejects file names that could escape the directories to which they are written.
func (o *opened) checkNames() error {
	names := slices.Concat(slices.Collect(maps.Keys(o.secrets)), slices.Collect(maps.Keys(o.Witnessed)))
	for _, l := range o.Audit {
		names = slices.AppendSeq(append(names, l.Process, l.First), maps.Keys(l.Segments))
	}
	if slices.ContainsFunc(names, func(name string) bool { return !filepath.IsLocal(name) || filepath.Base(name) != name }) {
		return problem.New(problem.Malformed, "the backup names a file outside the province", "use the backup before it")
	}
	return nil
}

// seed stages the files with which a new province starts. Revocations and audit logs cannot wait for the facts,
// because processes check access tokens and write audit entries from the start.
func (o *opened) seed(l province.Layout) error {
	s := l.Seed()
	if err := errors.Join(os.RemoveAll(string(s)), os.MkdirAll(string(s), 0o700), os.MkdirAll(l.Secrets(), 0o700), l.Inherit(o.Plan), l.InheritHosts(o.Hosts)); err != nil {
		return err
	}
	if err := o.writeFloor(s); err != nil {
		return err
	}
	if err := o.seedLocalState(s); err != nil {
		return err
	}
	for name, raw := range o.secrets {
		if err := province.Replace(filepath.Join(l.Secrets(), name), raw, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// seedLocalState writes the access records, the audit logs and the witness records into the seed.
func (o *opened) seedLocalState(s localstate.Seed) error {
	var records []byte
	for _, b := range o.Records {
		raw, err := o.f.decrypt(b.File, o.keys)
		if err != nil {
			return err
		}
		records = append(records, raw...)
	}
	if err := province.Replace(s.Records(), records, 0o600); err != nil {
		return err
	}
	for _, log := range o.Audit {
		if log.Lost {
			continue
		}
		if err := o.unpack(log, s.Audit(log.Process)); err != nil {
			return err
		}
	}
	for process, marks := range o.Witnessed {
		if err := errors.Join(os.MkdirAll(s.Audit(process), 0o700), province.Replace(filepath.Join(s.Audit(process), audit.MarksFile), marks, 0o600)); err != nil {
			return err
		}
	}
	return nil
}

// writeFloor writes the number of facts of each origin. Until the province has that many, displays show no green
// code, and nucleic no empty worklist.
func (o *opened) writeFloor(s localstate.Seed) error {
	raw, err := json.Marshal(o.counts())
	if err != nil {
		return err
	}
	return province.Replace(s.Floor(), raw, 0o600)
}

// checkFloor fails if the backup has fewer facts than the directory's unfinished restore waits for.
func (b *Backup) checkFloor(s localstate.Seed) error {
	floor, err := topology.ReadRestored(string(s))
	has := b.counts()
	for name, seq := range floor {
		if has[name] < seq {
			return problem.New(problem.Conflict, "the province was made from a backup with more facts than this one, and shows nobody as green until it has them",
				"restore that backup; or take the province down, and restore this one into a new directory")
		}
	}
	return err
}

// unpack writes an audit log to dir. Opening the log after each segment rebuilds its Merkle tree, which the witness
// records can then verify. Gaps are left for `qianma audit verify` to report.
func (o *opened) unpack(log AuditLog, dir string) error {
	if err := log.Cut.Write(dir); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(log.Segments)) {
		raw, err := o.f.decrypt(log.Segments[name].File, o.keys)
		if err == nil {
			err = province.Replace(filepath.Join(dir, name), raw, 0o600)
		}
		if err != nil {
			return err
		}
		l, err := audit.Open(dir)
		if err == nil {
			err = l.Close()
		}
		if err != nil && !errors.Is(err, audit.ErrDamaged) {
			return err
		}
	}
	return nil
}

var plainWord = regexp.MustCompile(`^[\pL\pN_./-]+$`)

// quote quotes s for a shell.
func quote(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// upCommand returns the command that creates the province. The seed has the same settings, in case the user omits
// flags.
func (o *opened) upCommand(data string) string {
	s := "qianma up -d --data " + quote(data) + " --name " + quote(o.Province)
	if o.Plan.Division != "" {
		s += " --division " + quote(o.Plan.Division)
	}
	for _, sub := range catalog.OfKind(catalog.Raft) {
		if n := o.Plan.Shards[sub]; n > 1 {
			s += fmt.Sprintf(" --shards %s=%d", sub, n)
		}
	}
	return s + " (or qianma apply)"
}

// omissions lists what a restore into a new directory cannot recover.
func (o *opened) omissions() []string {
	all := []string{
		"all since " + term.Time(o.Taken) + ": uploads, grants, revocations, the shutting out of lost phones and rotations of keys have to be repeated",
		"the CA and its certificates, which are made again: hand out endpoints.json and ca/ca.pem again",
		"province.yaml, the stored figures of past days, the looks of gates and booths, and idempotency keys",
	}
	if o.Retention.Now > 0 {
		all = append(all, "changes of the retention policy and preservation orders since then, and erasures since the newest backup: repeat them first")
	}
	if o.Settings.File == "" {
		return append(all, "settings, grants, revocations, issuers, token keys, waiting proposals and the audit log: a backup of release 0.2 has none. "+
			"Name the province's --division when you start it, and grant again")
	}
	if p := o.Plan; len(p.NATS)+len(p.Etcd)+len(p.Host)+len(p.NetNS) > 0 || p.Insecure || p.Links != province.Direct {
		all = append(all, "--nats, --etcd, --host, --netns, --links and --insecure, which belong to the former place: name those that hold here")
	}
	return all
}

// differences describes the settings in which the province differs from the backup.
func (o *opened) differences(now province.Plan) (all []string) {
	if o.Settings.File == "" { // the backup has only the province's name
		now.Division, now.Grants, now.Names, now.Proxies = "", "", nil, nil
	}
	for _, s := range []struct{ name, backup, here string }{
		{"name", o.Plan.Name, now.Name},
		{"grants", cmp.Or(o.Plan.Grants, access.OneOperator), cmp.Or(now.Grants, access.OneOperator)},
		{"division", o.Plan.Division, now.Division},
		{"names", strings.Join(o.Plan.Names, ", "), strings.Join(now.Names, ", ")},
		{"proxies", strings.Join(o.Plan.Proxies, ", "), strings.Join(now.Proxies, ", ")},
	} {
		if s.backup != s.here {
			all = append(all, fmt.Sprintf("%s is %q here, and %q by the backup", s.name, s.here, s.backup))
		}
	}
	return all
}

// otherSecrets returns the backup's secrets that the directory lacks, and the long-lived secrets that differ. Other
// secrets, such as QR token keys, are expected to rotate.
func (o *opened) otherSecrets(l province.Layout) (names []string) {
	lasting := append([]string{access.IssuersFile}, catalog.Keys()...)
	for _, name := range slices.Sorted(maps.Keys(o.secrets)) {
		contents, err := os.ReadFile(filepath.Join(l.Secrets(), name))
		differs := slices.Contains(lasting, name) && !bytes.Equal(contents, o.secrets[name])
		if err != nil || differs {
			names = append(names, name)
		}
	}
	return names
}

// pushRecords is the RPC with which processes exchange grants and revocations.
const pushRecords = "gossip.access.Push"

// sendRecords sends the grants and revocations to all processes, in case they started without the seed. Unreachable
// processes get them from their peers.
func (o *opened) sendRecords(ctx context.Context, w *admin.World) error {
	calls := w.Calls()
	defer calls.Close()
	for _, b := range o.Records {
		raw, err := o.f.decrypt(b.File, o.keys)
		if err != nil {
			return err
		}
		accepted := false
		for _, p := range nodes(w.Topology) {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			_, err = calls.Call(ctx, p.Name, pushRecords, raw)
			cancel()
			accepted = accepted || err == nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if !accepted {
			return problem.Wrap(err, problem.Conflict, "the facts are restored, but no process takes all grants and revocations of the backup",
				"they count in a province of the same name and issuers: restore into a new directory")
		}
	}
	return nil
}

// finish restores audit logs and access records, notes differences from the backup, and removes the seed.
func (o *opened) finish(ctx context.Context, out *term.Output, w *admin.World) error {
	l := province.Layout(w.Data)
	plan, err := l.ReadPlan()
	if err != nil {
		return err
	}
	for _, d := range o.differences(plan) {
		out.Println("note: " + d)
	}
	if names := o.otherSecrets(l); len(names) > 0 {
		out.Println("note: these secrets are not the backup's, and stay as they are: " + province.And(names))
	}
	if err := o.archiveMissingLogs(ctx, out, w); err != nil {
		return err
	}
	if err := o.checkKeysPresent(l); err != nil {
		return err
	}
	// Processes that started with the seed already have all valid records, so a rejection is only a note. Otherwise
	// it means that a revocation was not restored.
	if err := o.sendRecords(ctx, w); problem.Is(err, problem.Conflict) && l.Restoring() {
		out.Println("note: " + problem.From(err).Message + ": " + problem.From(err).Fix)
	} else if err != nil {
		return err
	}
	return os.RemoveAll(string(l.Seed()))
}

// archiveMissingLogs unpacks the audit logs that their processes lack into the data directory's archive.
func (o *opened) archiveMissingLogs(ctx context.Context, out *term.Output, w *admin.World) error {
	from, err := newStateReader(province.Layout(w.Data))
	if err != nil {
		return err
	}
	for _, log := range o.Audit {
		if p, ok := w.Topology.Find(log.Process); ok {
			if x, err := from.index(ctx, p); err == nil && log.containedIn(x) {
				continue
			}
		}
		// Earlier entries cannot be inserted into a live log. `qianma audit verify` also reads the archive.
		id := sum(fmt.Append(nil, log.First, log.index().Segments))[:8]
		dir := filepath.Join(w.Data, localstate.ArchiveDir, log.Process+"-"+id, localstate.AuditDir)
		if err := o.unpack(log, dir); err != nil {
			return err
		}
		out.Println("note: " + log.Process + " does not have an audit log of the backup, so searches miss it: it is in " + dir)
	}
	return nil
}
