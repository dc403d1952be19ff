// Package seal encrypts confidential data on disk, under a ring of keys: the newest key encrypts,
// and older keys still decrypt.
//
// AES-256-GCM with random nonces. NIST SP 800-38D allows 2^32 seals under one key; a
// spool seals once for 500 rows, a province once for each name that it is told.
//
// A ring is a file of 64 hex digits, as internal/domain/identity makes it, and beside it a file
// with the older keys, one a line. It is read again when it has changed, so a rotation
// needs no restart. A Ring is safe for concurrent use.
package seal

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"

	"qianma/cluster/atomicfile"
)

// OldKeys is the name of the file with the older keys of a ring.
func OldKeys(path string) string { return path + ".old" }

// Errors of Open.
var (
	ErrKey     = errors.New("seal: the key that sealed this is not in the ring")
	ErrDamaged = errors.New("seal: this was sealed for another place, or is damaged")
)

// Ring seals and opens.
type Ring struct {
	path       string
	isSnapshot bool
	keys       atomic.Pointer[keys]
	mu         sync.Mutex // one reading of the files at a time
}

// keys is one reading of the files.
type keys struct {
	newest string
	order  []string // the newest first
	by     map[string]cipher.AEAD
	secret map[string][]byte // for Derive
	files  [2]os.FileInfo    // as they were read; nil: it was not there
}

// statFiles is how the files of a ring are now.
func statFiles(path string) (files [2]os.FileInfo, err error) {
	if files[0], err = os.Stat(path); err != nil {
		return files, err
	}
	files[1], err = os.Stat(OldKeys(path))
	if errors.Is(err, os.ErrNotExist) {
		files[1], err = nil, nil
	}
	return files, err
}

func same(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == b
	}
	return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime())
}

// Load reads a ring.
func Load(path string) (*Ring, error) {
	r := &Ring{path: path}
	return r, r.read()
}

// Snapshot returns a copy of the ring that never reads the key files again, and so misses rotations.
// That saves two system calls in each Seal.
func (r *Ring) Snapshot() *Ring {
	snapshot := &Ring{isSnapshot: true}
	snapshot.keys.Store(r.keys.Load())
	return snapshot
}

// read takes the files up if one of them has changed.
func (r *Ring) read() error {
	if r.isSnapshot {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	files, err := statFiles(r.path)
	if err != nil {
		return err
	}
	if old := r.keys.Load(); old != nil && same(old.files[0], files[0]) && same(old.files[1], files[1]) {
		return nil
	}
	lines, err := linesOf(r.path)
	if err != nil {
		return err
	}
	k := &keys{by: map[string]cipher.AEAD{}, secret: map[string][]byte{}, files: files}
	for _, line := range lines {
		id, key, err := parse(line)
		if err != nil {
			return fmt.Errorf("seal: %s holds no key: %w", r.path, err)
		}
		if k.by[id] == nil {
			k.order = append(k.order, id)
		}
		k.secret[id] = key
		if k.by[id], err = newCipher(key); err != nil {
			return err
		}
	}
	k.newest = k.order[0]
	r.keys.Store(k)
	return nil
}

// linesOf are the keys of a ring, in hex, the newest first.
func linesOf(path string) ([][]byte, error) {
	newest, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	old, err := os.ReadFile(OldKeys(path))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return append([][]byte{bytes.TrimSpace(newest)}, bytes.Fields(old)...), nil
}

func parse(line []byte) (id string, key []byte, err error) {
	key = make([]byte, hex.DecodedLen(len(line)))
	if _, err := hex.Decode(key, line); err != nil || len(key) != 32 {
		return "", nil, errors.New("want 64 hex digits")
	}
	sum := sha256.Sum256(append([]byte("qianma vault 1:"), key...))
	return hex.EncodeToString(sum[:4]), key, nil
}

func newCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// Derive returns a cipher whose key is derived from a key of the ring and a label, by HKDF-SHA256. It is
// for callers that seal more than one key allows.
func (r *Ring) Derive(key, label string) (cipher.AEAD, error) {
	if r.keys.Load().secret[key] == nil { // another process may have a newer key
		_ = r.read()
	}
	secret := r.keys.Load().secret[key]
	if secret == nil {
		return nil, ErrKey
	}
	derived, err := hkdf.Key(sha256.New, secret, nil, label, len(secret))
	if err != nil {
		return nil, err
	}
	return newCipher(derived)
}

// Keys are the names of the ring's keys, the newest first. They give nothing of the keys
// away.
func (r *Ring) Keys() []string { return r.keys.Load().order }

// Seal encrypts, and names the key that did. place identifies the text's owner, and the result
// decrypts only for the same place.
func (r *Ring) Seal(text, place []byte) (key string, sealed []byte) {
	_ = r.read() // on an error, the keys that were read before stay in force
	k := r.keys.Load()
	return k.newest, k.by[k.newest].Seal(nil, nil, text, place)
}

// Open decrypts the result of Seal for the same place.
func (r *Ring) Open(key string, sealed, place []byte) ([]byte, error) {
	aead := r.keys.Load().by[key]
	if aead == nil { // another process may have a newer one
		_ = r.read()
		if aead = r.keys.Load().by[key]; aead == nil {
			return nil, ErrKey
		}
	}
	text, err := aead.Open(nil, nil, sealed, place)
	if err != nil {
		return nil, ErrDamaged
	}
	return text, nil
}

// Rotate gives a ring a new key. It saves the old key first, so that all sealed data stays readable
// if it is interrupted.
func Rotate(path string) error {
	lines, err := linesOf(path)
	if err != nil {
		return err
	}
	if err := atomicfile.Replace(OldKeys(path), append(bytes.Join(lines, []byte("\n")), '\n'), 0o600); err != nil {
		return err
	}
	var key [32]byte
	_, _ = rand.Read(key[:]) // never fails
	return atomicfile.Replace(path, []byte(hex.EncodeToString(key[:])+"\n"), 0o600)
}
