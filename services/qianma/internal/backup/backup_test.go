package backup

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/province"
)

// store is a replica that holds one origin.
type store struct {
	blocks []fact.Block
	asked  int
}

const origin = "unicom/nucleic/0/1"

func (s *store) grow(facts int) {
	var at fact.Mark
	if n := len(s.blocks); n > 0 {
		at = s.blocks[n-1].Mark()
	}
	o, _ := fact.ParseOrigin(origin)
	for range facts {
		b := fact.Block{Origin: o, First: at.Seq + 1, Count: 1, Prev: at.Digest, Body: fact.AppendFact(nil, fmt.Appendf(nil, "fact %d %d", at.Seq+1, rand.Uint64()))}
		s.blocks, at = append(s.blocks, b), b.Mark()
	}
}

func (s *store) holders() holders {
	m := s.blocks[len(s.blocks)-1].Mark()
	return holders{admin.Mark{Seq: m.Seq, Digest: hex.EncodeToString(m.Digest[:])}, []string{"a"}, nil}
}

// Call implements member.Calls: a few blocks at a time.
func (s *store) Call(_ context.Context, _, method string, req []byte) ([]byte, error) {
	var in member.Facts
	if _, err := in.Decode(req); err != nil || method != member.MethodRead {
		return nil, fmt.Errorf("%s: %w", method, err)
	}
	s.asked++
	var out []fact.Block
	for _, b := range s.blocks {
		if b.Last() > in.After && len(out) < 7 {
			out = append(out, b)
		}
	}
	return member.Encode(out), nil
}

type trial struct {
	*testing.T
	f  folder
	id keyring
	s  *store
}

func newKey(t *testing.T) keyring {
	id, err := age.GenerateX25519Identity() //lint:ignore SA1019 the kind of key that users hold
	if err != nil {
		t.Fatal(err)
	}
	return keyring{fmt.Appendln(nil, id), []age.Identity{id}}
}

func begin(t *testing.T) *trial {
	f := folder{directory(t.TempDir())}
	lock, err := f.Take()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { lock.Close() })
	return &trial{t, f, newKey(t), &store{}}
}

// backupRun encrypts to the trial's keys, and builds on the newest backup.
func (t *trial) backupRun() (*backupRun, *Backup) {
	t.Helper()
	to, err := parseRecipients(t.id.public())
	if err != nil {
		t.Fatal(err)
	}
	k := &backupRun{f: t.f, to: to, calls: t.s}
	last, err := k.lastBackup("x")
	if err == nil {
		err = k.findReusable(last)
	}
	if err != nil {
		t.Fatal(err)
	}
	return k, last
}

// backup takes one of what the store holds, as Command does.
func (t *trial) backup() *Backup {
	t.Helper()
	k, last := t.backupRun()
	b := &Backup{Format: format, Province: "x", Taken: time.Now(), Origins: map[string]Chain{}, Recipients: k.to.names}
	c, err := k.copyChain(t.Context(), origin, last.Origins[origin], t.s.holders())
	if err != nil {
		t.Fatal(err)
	}
	b.Origins[origin] = c
	if _, err := t.f.save(b); err != nil {
		t.Fatal(err)
	}
	return b
}

// read walks the newest backup and returns how many facts it found.
func (t *trial) read() (n uint64, err error) {
	b, err := t.f.load("")
	if err != nil {
		return 0, err
	}
	err = walk(t.f, b, t.id, nil, func(_ fact.Origin, blocks []fact.Block) error {
		for _, block := range blocks {
			n += uint64(block.Count)
		}
		return nil
	})
	return n, err
}

func TestBackupsGrow(t *testing.T) {
	w := begin(t)
	for i, want := range []uint64{20, 25, 25, 90} {
		if more := int(want) - len(w.s.blocks); more > 0 {
			w.s.grow(more)
		}
		w.s.asked = 0
		w.backup()
		if i == 2 && w.s.asked != 0 {
			t.Error("nothing was new, and facts were read")
		}
		if n, err := w.read(); n != want || err != nil {
			t.Errorf("backup %d: %d facts, %v; want %d", i, n, err, want)
		}
	}
	if p, err := w.f.prune(1, "", false); p.removed != 3 || err != nil {
		t.Errorf("%d backups were removed, %v", p.removed, err)
	}
	if n, err := w.read(); n != 90 || err != nil {
		t.Errorf("after that: %d facts, %v", n, err)
	}
	if files, _ := w.f.List(pieces); len(files) != 1 {
		t.Errorf("%d pieces are left; one is needed", len(files))
	}
}

// TestDamageIsSeen changes, cuts and removes each kind of file. The next backup is whole
// again, also when no fact is new.
func TestDamageIsSeen(t *testing.T) {
	for name, harm := range map[string]func(path string) error{
		"cut short": func(path string) error { return os.Truncate(path, 100) },
		"removed":   os.Remove,
		"changed": func(path string) error {
			raw, err := os.ReadFile(path)
			if err == nil {
				raw[len(raw)/2] ^= 1
				err = os.WriteFile(path, raw, 0o600)
			}
			return err
		},
	} {
		for _, kind := range []string{"*.json", "pieces/*"} {
			w := begin(t)
			w.s.grow(30)
			w.backup()
			if n, err := w.read(); n != 30 || err != nil {
				t.Fatalf("before any harm: %d facts, %v", n, err)
			}
			found, _ := filepath.Glob(filepath.Join(w.f.String(), kind))
			if len(found) != 1 {
				t.Fatalf("%d files %s", len(found), kind)
			}
			if err := harm(found[0]); err != nil {
				t.Fatal(err)
			}
			if n, err := w.read(); !problem.Is(err, problem.Malformed) && !problem.Is(err, problem.NotFound) {
				t.Errorf("%s %s: read %d facts, %v", kind, name, n, err)
			}
			w.backup()
			if _, err := w.f.prune(1, "", false); err != nil {
				t.Errorf("%s %s: %v", kind, name, err)
			}
			if n, err := w.read(); n != 30 || err != nil {
				t.Errorf("%s %s: the next backup has %d facts, %v", kind, name, n, err)
			}
		}
	}
}

func TestOthersCannotReadIt(t *testing.T) {
	w := begin(t)
	w.s.grow(3)
	w.backup()
	w.id = newKey(t)
	if _, err := w.read(); !problem.Is(err, problem.Unauthenticated) {
		t.Errorf("another key: %v", err)
	}
}

// Goal: a backup opens all names, also those that older keys sealed, and can be taken of a
// province whose keys are still the first ones.
func TestSecretsOfNames(t *testing.T) {
	w, data := begin(t), t.TempDir()
	want := map[string]string{"person.key": "a", "contact.key": "b"}
	for range 2 {
		for name, text := range want {
			path := filepath.Join(province.Layout(data).Secrets(), name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		b := &Backup{}
		var err error
		k, _ := w.backupRun()
		k.w = &admin.World{Data: data, Topology: &topology.Topology{}}
		if b.PersonKey, b.Secrets, err = k.copySecrets(); err != nil {
			t.Fatal(err)
		}
		got, err := secretsOf(w.f, b, w.id)
		if err != nil || len(got) != len(want) {
			t.Fatalf("%d secrets, %v; want %d", len(got), err, len(want))
		}
		into := t.TempDir()
		if err := (&opened{Backup: b, secrets: got}).seed(province.Layout(into)); err != nil {
			t.Fatal(err)
		}
		for name, text := range want {
			if raw, err := os.ReadFile(filepath.Join(province.Layout(into).Secrets(), name)); err != nil || string(raw) != text {
				t.Errorf("%s is restored as %q, %v", name, raw, err)
			}
		}
		want[province.OldNames] = "c" // the second time: a key was rotated
	}
}

// TestAnotherHistoryIsRefused has the replicas hold other facts at addresses that the
// backup knows.
func TestAnotherHistoryIsRefused(t *testing.T) {
	w := begin(t)
	w.s.grow(10)
	have := w.backup().Origins[origin]
	w.s = &store{}
	w.s.grow(12)
	k, _ := w.backupRun()
	_, err := k.copyChain(t.Context(), origin, have, w.s.holders())
	if !problem.Is(err, problem.Conflict) {
		t.Errorf("another history: %v", err)
	}
}
