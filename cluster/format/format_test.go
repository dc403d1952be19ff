package format

import (
	"errors"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/problem"
)

func as(n Numbers) func() (Numbers, error) { return func() (Numbers, error) { return n, nil } }

// Goal: a store keeps the numbers it was made or first found with, and others are
// refused in words that name both and say what to do.
func TestAStoreKeepsItsNumbers(t *testing.T) {
	two := Numbers{Format: 2, Shards: 4}
	for _, c := range []struct {
		name      string
		has, want Numbers
		code      problem.Code
		says      string
	}{
		{"the same", two, two, "", ""},
		{"an older format", Numbers{1, 4}, two, "", ""},
		{"a later format", Numbers{3, 4}, two, Newer, "format 3, and this build reads formats up to 2"},
		{"fewer shards", Numbers{2, 1}, two, Resized, "divided into 1 shard, and the topology says 4"},
		{"more shards", Numbers{2, 8}, two, Resized, "divided into 8 shards, and the topology says 4"},
	} {
		for _, marked := range []bool{false, true} {
			fs := vfs.NewMem()
			if marked {
				if err := Check(fs, "", c.has, as(Numbers{})); err != nil {
					t.Fatal(err)
				}
			}
			err := Check(fs, "", c.want, as(c.has))
			p := problem.From(err)
			if c.code == "" {
				if err != nil {
					t.Errorf("%s, marked %v: %v", c.name, marked, err)
				}
				if n, _, _ := Read(fs, ""); n != c.want {
					t.Errorf("%s, marked %v: the store says %v afterwards", c.name, marked, n)
				}
				continue
			}
			if p.Code != c.code || !strings.Contains(p.Message, c.says) || p.Fix == "" {
				t.Errorf("%s, marked %v: %v", c.name, marked, err)
			}
			if _, ok, _ := Read(fs, ""); ok != marked {
				t.Errorf("%s: a store that was refused has been marked", c.name)
			}
		}
	}
}

// Goal: a mark that holds other bytes than were written is known for damaged, at
// every byte, and is never taken for another number.
func TestAWrongByteIsSeen(t *testing.T) {
	fs := vfs.NewMem()
	if err := Check(fs, "", Numbers{Format: 1, Shards: 3}, as(Numbers{})); err != nil {
		t.Fatal(err)
	}
	raw := read(t, fs)
	for i := range raw {
		bad := []byte(string(raw))
		bad[i] ^= 2
		f, err := fs.Create(File, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		_, err = f.Write(bad)
		if err = errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		if _, _, err := Read(fs, ""); !errors.Is(err, ErrDamaged) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func read(t *testing.T, fs vfs.FS) []byte {
	t.Helper()
	f, err := fs.Open(File)
	if err != nil {
		t.Fatal(err)
	}
	raw := make([]byte, 100)
	n, _ := f.Read(raw)
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	return raw[:n]
}
