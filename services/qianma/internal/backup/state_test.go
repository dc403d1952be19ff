package backup

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/fact"
	"qianma/cluster/problem"
	sealing "qianma/cluster/seal"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// makeHome makes a province in a directory, and starts nothing.
func makeHome(t *testing.T, dir string, w province.Wish) (*province.Home, topology.Process) {
	t.Helper()
	h, err := province.OpenHome(dir, w, func(map[string]string) (map[string]bool, error) { return nil, nil })
	check(t, err)
	t.Cleanup(func() { h.Close() })
	p := nodes(h.Topology)[0]
	check(t, h.Prepare(p))
	return h, p
}

// logEntries adds to the audit log of a process.
func logEntries(t *testing.T, dir string, n int) audit.Mark {
	t.Helper()
	l, err := audit.Open(filepath.Join(dir, localstate.AuditDir))
	check(t, err)
	defer l.Close()
	entries := make([]audit.Entry, n)
	entries[0].At = time.Now()
	check(t, l.Append(entries))
	m, err := l.Mark("")
	check(t, err)
	return m
}

// backupState takes a backup without facts.
func (t *trial) backupState(h *province.Home) *Backup {
	t.Helper()
	k, last := t.backupRun()
	k.w = &admin.World{Data: string(h.Layout), Topology: h.Topology}
	b := &Backup{Format: format, Province: "x", Taken: time.Now(), Shards: h.Plan.Shards, Recipients: k.to.names}
	var err error
	b.PersonKey, b.Secrets, err = k.copySecrets()
	check(t.T, err, k.copyLocalState(t.Context(), b, last))
	_, err = t.f.save(b)
	check(t.T, err)
	return b
}

// Goal: a province that is made after a restore, with no flag, has the settings, secrets
// and records of the former one, and an audit log that fits what a witness saw.
func TestSeedMakesTheSameProvince(t *testing.T) {
	w := begin(t)
	old, p := makeHome(t, t.TempDir(), province.Wish{Name: "x", Division: "530000", Names: []string{"code.example"}, Shards: map[string]int{"nucleic": 2}})
	check(t, os.WriteFile(filepath.Join(old.Process(p), localstate.Records), []byte("granted\nrevoked\ncut sh"), 0o600),
		os.WriteFile(filepath.Join(old.Secrets(), "provider.json"), []byte("{}"), 0o600))
	logEntries(t, old.Process(p), 1<<16+1) // two segments
	before := w.backupState(old).Audit[0].blobs()
	mark := logEntries(t, old.Process(p), 2)
	if after := w.backupState(old).Audit[0].blobs(); after[0] != before[0] || after[1] == before[1] {
		t.Errorf("the segment that grew is to be copied again, and no other: %v, then %v", before, after)
	}

	l := province.Layout(t.TempDir())
	_, err := w.id.install(l)
	check(t, err)
	o, err := openBackup(w.f, "", l, "")
	check(t, err)
	check(t, o.seed(l))
	fresh, p := makeHome(t, string(l), province.Wish{})
	if !reflect.DeepEqual(fresh.Plan, old.Plan) || o.differences(fresh.Plan) != nil {
		t.Errorf("the plan is %+v, and was %+v", fresh.Plan, old.Plan)
	}
	if d := o.differences(province.Plan{Name: "x", Division: "520000", Names: old.Plan.Names}); len(d) != 1 || !strings.Contains(d[0], "division") {
		t.Errorf("beside a province of another division: %q", d)
	}
	for _, name := range []string{"person.key", "issuers.json", "issuer-mobile.key", "provider.json"} {
		was, _ := os.ReadFile(filepath.Join(old.Secrets(), name))
		if is, err := os.ReadFile(filepath.Join(fresh.Secrets(), name)); err != nil || string(is) != string(was) {
			t.Errorf("%s is another: %v", name, err)
		}
	}
	check(t, os.Remove(filepath.Join(fresh.Secrets(), "provider.json")), os.WriteFile(filepath.Join(fresh.Secrets(), "contact.key"), []byte("older"), 0o600))
	if names := o.otherSecrets(l); !reflect.DeepEqual(names, []string{"contact.key", "provider.json"}) {
		t.Errorf("named as other secrets: %q", names)
	}
	if raw, err := localstate.Read(fresh.Process(p), localstate.Records, 0); string(raw) != "granted\nrevoked\n" {
		t.Errorf("records: %q, %v", raw, err)
	}
	if n, fault, err := audit.Verify(filepath.Join(fresh.Process(p), localstate.AuditDir), []audit.Mark{mark}); n != 1<<16+3 || fault != "" || err != nil {
		t.Errorf("the audit log has %d entries: %s, %v", n, fault, err)
	}
}

func TestLostDiskLosesNoAuditLog(t *testing.T) {
	w := begin(t)
	h, p := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	logEntries(t, h.Process(p), 3)
	first := w.backupState(h).Audit[0]
	check(t, os.RemoveAll(h.Process(p)))
	logEntries(t, h.Process(p), 5)
	w.backupState(h)
	b := w.backupState(h)
	_, err := w.f.prune(1, "", false)
	check(t, err)
	if first.Lost = true; len(b.Audit) != 2 || b.Audit[0].Lost || !reflect.DeepEqual(b.Audit[1], first) {
		t.Fatalf("logs: %+v", b.Audit)
	}
	_, err = w.f.decrypt(first.blobs()[0].File, w.id)
	check(t, err)
}

// Goal: backups that are taken between the loss of all disks and the restore keep the grants and
// revocations, whatever was granted meanwhile; afterwards they hold them once.
func TestLostDisksLoseNoRevocation(t *testing.T) {
	w := begin(t)
	h, p := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	keys, err := access.OpenKeys(h.Secrets(), province.Carriers[0])
	check(t, err)
	grants, operator := access.NewGrants(keys, "x"), &access.Caller{Principal: "li", Roles: access.RolesOf(access.Operator)}
	revocation, err := grants.Revoke("stolen", "", operator, time.Now())
	check(t, err)
	grant, _, _, err := grants.Grant(access.Wish{Principal: "new", Roles: []string{"gate"}}, operator, time.Now())
	check(t, err)
	backUp := func(lines ...string) *Backup {
		check(t, os.WriteFile(filepath.Join(h.Process(p), localstate.Records), []byte(strings.Join(lines, "\n")+"\n"), 0o600))
		return w.backupState(h)
	}
	restored := func(b *Backup) (all string) {
		for _, r := range b.Records {
			raw, err := w.f.decrypt(r.File, w.id)
			check(t, err)
			all += string(raw)
		}
		return all
	}
	backUp(revocation)
	backUp(grant)
	b := backUp(grant)
	_, err = w.f.prune(1, "", false)
	check(t, err)
	if got := restored(b); got != revocation+"\n"+grant+"\n" {
		t.Errorf("before the restore: %q", got)
	}
	if b = backUp(revocation, grant); len(b.Records) != 1 || strings.Count(restored(b), revocation) != 1 {
		t.Errorf("after the restore: %q", restored(b))
	}

	w.id = newKey(t)
	k, last := w.backupRun()
	if err := k.copyRecords(&Backup{Taken: time.Now()}, last, nil); !problem.Is(err, problem.Conflict) {
		t.Errorf("records that only another key opens: %v", err)
	}
	check(t, k.copyRecords(&Backup{Taken: last.Records[0].Until}, last, nil)) // all have ended
}

func TestAnOlderDirectoryReplacesNoKeyForNames(t *testing.T) {
	h, _ := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	k, key := &backupRun{w: &admin.World{Data: string(h.Layout), Topology: h.Topology}}, filepath.Join(h.Secrets(), nameKey)
	first, err := os.ReadFile(key)
	check(t, err)
	before, err := k.nameKeys(&Backup{})
	check(t, err, sealing.Rotate(key))
	after, err := k.nameKeys(&Backup{NameKeys: before})
	check(t, err, os.WriteFile(key, first, 0o600), os.Remove(sealing.OldKeys(key)))
	if _, err := k.nameKeys(&Backup{NameKeys: after}); !problem.Is(err, problem.Conflict) {
		t.Errorf("after %q, with %q alone: %v", after, before, err)
	}
}

func TestAnOlderDirectoryTakesNoBackupOfNewerRevocations(t *testing.T) {
	h, _ := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	older := province.Layout(t.TempDir())
	check(t, os.CopyFS(older.Secrets(), os.DirFS(h.Secrets())), access.RotateIssuer(h.Secrets(), "unicom", time.Now(), false))
	keys, err := access.OpenKeys(h.Secrets(), "unicom")
	check(t, err)
	lines := map[string]bool{}
	for _, key := range keys.List() {
		head := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"EdDSA","kid":"` + key.ID + `"}`))
		lines[head+".e30.\n"] = true
	}
	check(t, checkSigningKeys(h.Layout, lines))
	if err := checkSigningKeys(older, lines); !problem.Is(err, problem.Conflict) {
		t.Errorf("from before the rotation: %v", err)
	}
}

// Goal: a backup that release 0.2 took gives its facts, and a province that enforces access.
func TestBackupOfRelease02(t *testing.T) {
	l := province.Layout(t.TempDir())
	o, err := openBackup(folder{directory("testdata/0.2")}, "", l, "testdata/0.2/backup.key")
	check(t, err)
	facts := 0
	check(t, o.seed(l), walk(o.f, o.Backup, o.keys, nil, func(_ fact.Origin, blocks []fact.Block) error {
		for _, b := range blocks {
			facts += int(b.Count)
		}
		return nil
	}))
	h, _ := makeHome(t, string(l), province.Wish{})
	if plan, _ := json.Marshal(h.Plan); facts != 3 || h.Plan.Access != "enforce" || h.Plan.Division != "520000" {
		t.Errorf("%d facts, in %s", facts, plan)
	}
	if said := strings.Join(o.omissions(), "\n"); !strings.Contains(said, "release 0.2 has none") {
		t.Errorf("not given back: %s", said)
	}
}

// Goal: a backup of format 2 gives its settings, grants and audit log.
func TestBackupOfRelease03(t *testing.T) {
	l := province.Layout(t.TempDir())
	o, err := openBackup(folder{directory("testdata/0.3")}, "", l, "testdata/0.3/backup.key")
	check(t, err)
	check(t, o.seed(l))
	h, p := makeHome(t, string(l), province.Wish{})
	if h.Plan.Access != "enforce" || h.Plan.Division != "530000" || h.Plan.Shards["nucleic"] != 2 {
		t.Errorf("the plan is %+v", h.Plan)
	}
	if raw, err := localstate.Read(h.Process(p), localstate.Records, 0); string(raw) != "granted\nrevoked\n" {
		t.Errorf("records: %q, %v", raw, err)
	}
	if n, fault, err := audit.Verify(filepath.Join(h.Process(p), localstate.AuditDir), nil); n != 3 || fault != "" || err != nil {
		t.Errorf("the audit log has %d entries: %s, %v", n, fault, err)
	}
}

// Goal: processes learn how many facts to wait for, and a backup that has fewer ends no restore.
func TestSeedSaysWhichFactsToWaitFor(t *testing.T) {
	l := province.Layout(t.TempDir())
	o, err := openBackup(folder{directory("testdata/0.2")}, "", l, "testdata/0.2/backup.key")
	check(t, err)
	check(t, o.seed(l), o.checkFloor(l.Seed()))
	h, p := makeHome(t, string(l), province.Wish{})
	var floor map[string]uint64
	raw, err := os.ReadFile(filepath.Join(h.Process(p), topology.RestoredFile))
	check(t, err, json.Unmarshal(raw, &floor))
	total := uint64(0)
	for name := range o.Origins {
		total += floor[name]
	}
	if total != 3 {
		t.Errorf("the floor is %s", raw)
	}
	clear(o.Origins)
	if err := o.checkFloor(l.Seed()); !problem.Is(err, problem.Conflict) {
		t.Errorf("an older backup: %v", err)
	}
}

func TestArchivedAuditLogsAreCopiedOnce(t *testing.T) {
	w := begin(t)
	h, p := makeHome(t, t.TempDir(), province.Wish{Name: "x"})
	mark := logEntries(t, filepath.Join(string(h.Layout), localstate.ArchiveDir, p.Name+"-0a1b2c3d"), 3)
	first := w.backupState(h).Audit
	if len(first) != 1 || first[0].Process != p.Name || !first[0].Lost {
		t.Fatalf("logs: %+v", first)
	}
	if next := w.backupState(h).Audit; !reflect.DeepEqual(next, first) {
		t.Errorf("%+v, then %+v", first, next)
	}
	dir := t.TempDir()
	check(t, (&opened{f: w.f, keys: w.id}).unpack(first[0], dir))
	if n, fault, err := audit.Verify(dir, []audit.Mark{mark}); n != 3 || fault != "" || err != nil {
		t.Errorf("the audit log has %d entries: %s, %v", n, fault, err)
	}
}

// Goal: a backup of format 2 gives its facts, and what the next one is judged by: the keys for
// names, and the record that ends last.
func TestBackupOfRelease03WithFacts(t *testing.T) {
	o, err := openBackup(folder{directory("testdata/0.3-facts")}, "", "", "testdata/0.3-facts/backup.key")
	check(t, err)
	check(t, walk(o.f, o.Backup, o.keys, nil, nil))
	if o.Facts() != 3 || !reflect.DeepEqual(o.NameKeys, []string{"0a1b2c3d"}) || len(o.Records) != 1 || len(o.Audit) != 1 || !o.Audit[0].Lost {
		t.Fatalf("%+v", o.Backup)
	}
	lines, err := o.f.decrypt(o.Records[0].File, o.keys)
	if r := o.Records[0]; err != nil || r.Last != sum(lines) || !r.Until.Equal(time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)) {
		t.Errorf("%+v, %v", r, err)
	}
}

// Goal: a backup of several hosts gives the names of their processes.
func TestBackupOfRelease03WithHosts(t *testing.T) {
	l := province.Layout(t.TempDir())
	o, err := openBackup(folder{directory("testdata/0.3-hosts")}, "", l, "testdata/0.3-hosts/backup.key")
	check(t, err)
	check(t, o.seed(l))
	want := []province.Host{
		{Name: "u2", Carrier: "unicom", Processes: []string{"unicom-nucleic-2", "unicom-display-4"}},
		{Name: "m1", Carrier: "mobile", Processes: []string{"mobile-nucleic-1"}},
	}
	if got, err := l.InheritedHosts(); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}
