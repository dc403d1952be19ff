package backup

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"filippo.io/age"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// Goal: after a change of keys each new one opens the backup alone, and the last backup
// that the old one opens stays.
func TestOtherKeysCopyAnew(t *testing.T) {
	w := begin(t)
	w.s.grow(10)
	w.backup()
	w.backup()
	old, a, b := w.id, newKey(t), newKey(t)
	w.id = keyring{ids: slices.Concat(a.ids, b.ids)}
	w.backup()
	p, err := w.f.prune(1, "", false)
	if err != nil || p.removed != 1 || len(p.lastUnderKey) != 1 {
		t.Fatalf("pruned %+v, %v", p, err)
	}
	for _, w.id = range []keyring{a, b} {
		if n, err := w.read(); n != 10 || err != nil {
			t.Errorf("%d facts, %v", n, err)
		}
	}
	lastUnderKey, err := w.f.load(p.lastUnderKey[0])
	if err == nil {
		err = walk(w.f, lastUnderKey, old, nil, nil)
	}
	if err != nil {
		t.Errorf("with the old key: %v", err)
	}
}

func TestWhatCannotBeCopiedAnewIsRefused(t *testing.T) {
	w := begin(t)
	w.s.grow(10)
	w.backup()
	w.id, w.s.blocks = newKey(t), w.s.blocks[:5]
	k, last := w.backupRun()
	for _, h := range []holders{w.s.holders(), {}} {
		if _, err := k.copyChain(t.Context(), origin, last.Origins[origin], h); !problem.Is(err, problem.Conflict) {
			t.Errorf("replicas with %d facts: %v", h.mark.Seq, err)
		}
	}
}

func TestNoSecondKeyIsMade(t *testing.T) {
	l := province.Layout(t.TempDir())
	if _, made, err := chooseRecipients(l, nil, false); made || !problem.Is(err, problem.NotFound) {
		t.Errorf("beside earlier backups: made %v, %v", made, err)
	}
	key := newKey(t)
	for _, k := range []keyring{key, newKey(t)} {
		if _, err := k.install(l); err != nil {
			t.Fatal(err)
		}
	}
	if to, made, err := chooseRecipients(l, nil, false); made || err != nil || !slices.Equal(to.names, key.public()) {
		t.Errorf("with the key put back: %v, made %v, %v", to.names, made, err)
	}
}

// Goal: lists that are cut or lack a piece do not count as kept, and a list that is dated
// ahead does not pass for the newest.
func TestKeepCountsWhatOpens(t *testing.T) {
	w := begin(t)
	w.s.grow(5)
	first := w.backup()
	first.Taken = first.Taken.Add(time.Hour)
	if _, err := w.f.save(first); err != nil {
		t.Fatal(err)
	}
	w.s.grow(5)
	if err := w.f.Remove(pieceName(w.backup().blobs()[0].File)); err != nil {
		t.Fatal(err)
	}
	if _, err := w.read(); err == nil {
		t.Fatal("the backup that was taken last is not the newest")
	}
	if err := w.f.Write("29990101T000000.000Z.json", []byte("{")); err != nil {
		t.Fatal(err)
	}
	if p, err := w.f.prune(1, "", false); p.removed != 1 || err != nil {
		t.Fatalf("pruned %+v, %v", p, err)
	}
	b, err := w.f.load(first.Taken.UTC().Format(nameFormat))
	if err == nil {
		err = walk(w.f, b, w.id, nil, nil)
	}
	if err != nil {
		t.Errorf("the last that opens: %v", err)
	}
}

func TestPlacesThatAreRefused(t *testing.T) {
	for _, where := range []string{"oss://safe/x", "S3://safe", "s3:/safe", "file:///mnt"} {
		if _, err := openFolder(t.Context(), where); !problem.Is(err, problem.Invalid) {
			t.Errorf("%s: %v", where, err)
		}
	}
	parent := filepath.Join(t.TempDir(), "not-mounted")
	f := folder{directory(filepath.Join(parent, "backup"))}
	_, listing := f.names()
	_, taking := f.Take()
	if _, err := os.Stat(parent); err == nil || !problem.Is(listing, problem.NotFound) || !problem.Is(taking, problem.NotFound) {
		t.Errorf("without a parent: %v; %v; %v", err, listing, taking)
	}
}

// Goal: a recipient that later backups share does not cost another its last backup, nor a lost
// audit log, which cannot be encrypted anew.
func TestKeepSparesWhatLaterBackupsLack(t *testing.T) {
	log := func(first string, size int64) AuditLog {
		return AuditLog{Process: "p", First: first, Segments: map[string]Segment{"0": {Size: size}}}
	}
	for name, c := range map[string]struct {
		recipients                     []string
		logs                           []AuditLog
		lastUnderKey, lastWithAuditLog int
	}{
		"a recipient more": {[]string{"a", "b", "c"}, []AuditLog{log("x", 2)}, 0, 0},
		"a recipient less": {[]string{"b"}, []AuditLog{log("x", 2)}, 1, 0},
		"a lost log":       {[]string{"a", "b", "c"}, []AuditLog{log("y", 2)}, 0, 1},
	} {
		w := begin(t)
		piece, err := w.f.put(nil, recipients{keys: []age.Recipient{w.id.ids[0].(*age.X25519Identity).Recipient()}})
		if err != nil {
			t.Fatal(err)
		}
		old := &Backup{Recipients: []string{"a", "b"}, Audit: []AuditLog{log("x", 1)}}
		for _, b := range []*Backup{old, old, {Recipients: c.recipients, Audit: c.logs}} {
			b.Audit[0].Segments["0"] = Segment{Blob: piece, Size: b.Audit[0].Segments["0"].Size}
			if _, err := w.f.save(b); err != nil {
				t.Fatal(err)
			}
		}
		if p, err := w.f.prune(1, "", false); err != nil || len(p.lastUnderKey) != c.lastUnderKey || len(p.lastWithAuditLog) != c.lastWithAuditLog || p.removed != 2-c.lastUnderKey-c.lastWithAuditLog {
			t.Errorf("%s: pruned %+v, %v", name, p, err)
		}
	}
}
