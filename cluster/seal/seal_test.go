package seal_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"qianma/cluster/seal"
	"qianma/internal/domain/identity"
)

func ring(t testing.TB) (string, *seal.Ring) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "a.key")
	if err := identity.NewKey(path); err != nil {
		t.Fatal(err)
	}
	r, err := seal.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return path, r
}

// Goal: what was sealed opens in its place under its key, and nowhere else.
func TestOpens(t *testing.T) {
	_, r := ring(t)
	_, other := ring(t)
	text, place := []byte("王小明"), []byte("here")
	key, sealed := r.Seal(text, place)
	if got, err := r.Open(key, sealed, place); err != nil || !bytes.Equal(got, text) || bytes.Contains(sealed, text) {
		t.Fatalf("%q, %v", got, err)
	}
	if _, again := r.Seal(text, place); bytes.Equal(again, sealed) {
		t.Error("two seals of one text look the same")
	}
	changed := bytes.Clone(sealed)
	changed[len(changed)-1] ^= 1
	for name, c := range map[string]struct {
		ring          *seal.Ring
		sealed, place []byte
		want          error
	}{
		"another place": {r, sealed, []byte("there"), seal.ErrDamaged},
		"another key":   {other, sealed, place, seal.ErrKey},
		"one bit":       {r, changed, place, seal.ErrDamaged},
		"cut off":       {r, sealed[:5], place, seal.ErrDamaged},
	} {
		if _, err := c.ring.Open(key, c.sealed, c.place); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// Goal: after a rotation the newest key seals and each old one still opens, also in a
// process that read the ring before.
func TestRotate(t *testing.T) {
	path, before := ring(t)
	place := []byte("here")
	sealed := map[string][]byte{}
	var order []string
	for range 4 {
		key, one := before.Seal([]byte("text"), place)
		sealed[key], order = one, append([]string{key}, order...)
		if err := seal.Rotate(path); err != nil {
			t.Fatal(err)
		}
	}
	after, err := seal.Load(path)
	if err != nil || len(sealed) != 4 {
		t.Fatalf("%d keys sealed, %v", len(sealed), err)
	}
	if got := after.Keys(); !slices.Equal(got[1:], order) {
		t.Errorf("the ring is %q, sealed with %q", got, order)
	}
	newest, one := after.Seal([]byte("text"), place)
	sealed[newest] = one
	for key, one := range sealed {
		for _, r := range []*seal.Ring{before, after} {
			if _, err := r.Open(key, one, place); err != nil {
				t.Errorf("%s: %v", key, err)
			}
		}
	}
	for _, file := range []string{path, seal.OldKeys(path)} {
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v, %v: want mode 0600", info, err)
		}
	}
}

// Goal: a process that was handed the newest key before the older ones opens what they
// sealed as soon as it has them.
func TestOldKeysArriveLater(t *testing.T) {
	path, r := ring(t)
	key, sealed := r.Seal([]byte("text"), nil)
	if err := seal.Rotate(path); err != nil {
		t.Fatal(err)
	}
	away := path + ".away"
	if err := os.Rename(seal.OldKeys(path), away); err != nil {
		t.Fatal(err)
	}
	late, err := seal.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := late.Open(key, sealed, nil); !errors.Is(err, seal.ErrKey) {
		t.Errorf("%v, want ErrKey", err)
	}
	if err := os.Rename(away, seal.OldKeys(path)); err != nil {
		t.Fatal(err)
	}
	if _, err := late.Open(key, sealed, nil); err != nil {
		t.Error(err)
	}
}

// Goal: a file that cannot be read later leaves the keys in force that were.
func TestAFileThatIsNoKey(t *testing.T) {
	path, r := ring(t)
	key, sealed := r.Seal([]byte("text"), nil)
	for _, content := range []string{"", "zz", "00"} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := seal.Load(path); err == nil {
			t.Errorf("%q was taken for a key", content)
		}
		if now, _ := r.Seal(nil, nil); now != key {
			t.Errorf("sealed with %s, want %s", now, key)
		}
	}
	if _, err := r.Open(key, sealed, nil); err != nil {
		t.Error(err)
	}
	if _, err := seal.Load(filepath.Join(t.TempDir(), "none")); !errors.Is(err, os.ErrNotExist) {
		t.Error(err)
	}
}

func TestASnapshotKeepsItsKeys(t *testing.T) {
	path, r := ring(t)
	snapshot, first := r.Snapshot(), r.Keys()[0]
	if err := seal.Rotate(path); err != nil {
		t.Fatal(err)
	}
	key, sealed := snapshot.Seal([]byte("text"), nil)
	if text, err := r.Open(key, sealed, nil); key != first || err != nil || string(text) != "text" {
		t.Errorf("sealed with key %s, want %s; it opens as %q, %v", key, first, text, err)
	}
}
