package access

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/atomicfile"
)

// IssuersFile is the file among the secrets that lists the public keys of all
// issuers, as a JSON Web Key Set: a gateway in front of the province can read it.
const IssuersFile = "issuers.json"

// IssuerFile is the private key that a carrier signs passes with.
func IssuerFile(carrier string) string { return "issuer-" + carrier + ".key" }

// Issuer is one public key.
type Issuer struct {
	Type      string    `json:"kty"` // OKP
	Curve     string    `json:"crv"` // Ed25519
	Algorithm string    `json:"alg"` // EdDSA
	Use       string    `json:"use"` // sig
	ID        string    `json:"kid"`
	Public    string    `json:"x"`
	Carrier   string    `json:"carrier"`
	Since     time.Time `json:"since"`
	// Retired is when the key stopped signing. Its earlier signatures stay valid.
	Retired *time.Time `json:"retired,omitempty"`
	// Distrusted is set once the private half is known to others: no pass that the key signed is
	// valid any more.
	Distrusted bool `json:"distrusted,omitempty"`

	key ed25519.PublicKey
}

type issuers struct {
	Keys []*Issuer `json:"keys"`
}

type private struct {
	ID      string `json:"kid"`
	Carrier string `json:"carrier"`
	Seed    []byte `json:"seed"`
}

// signer is a private key with its id.
type signer struct {
	id  string
	key ed25519.PrivateKey
}

// Keys are the issuers that a process trusts, and its carrier's own key where the
// process has it. Files that change are taken up by Refresh.
type Keys struct {
	dir, carrier string

	mu     sync.Mutex
	stamps [2]time.Time
	known  atomic.Pointer[map[string]*Issuer]
	own    atomic.Pointer[signer]
}

// OpenKeys reads the keys of a directory of secrets. Without files no pass is valid until the files
// appear.
func OpenKeys(dir, carrier string) (*Keys, error) {
	k := &Keys{dir: dir, carrier: carrier}
	k.known.Store(&map[string]*Issuer{})
	_, err := k.Refresh()
	return k, err
}

// Refresh reads the files again if they have changed.
func (k *Keys) Refresh() (news bool, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := [2]time.Time{modTime(filepath.Join(k.dir, IssuersFile)), modTime(filepath.Join(k.dir, IssuerFile(k.carrier)))}
	if now == k.stamps {
		return false, nil
	}
	list, err := loadIssuers(k.dir)
	if err != nil {
		return false, err
	}
	own, err := loadSigner(filepath.Join(k.dir, IssuerFile(k.carrier)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	known := make(map[string]*Issuer, len(list.Keys))
	for _, i := range list.Keys {
		known[i.ID] = i
	}
	k.known.Store(&known)
	k.own.Store(own)
	k.stamps = now
	return true, nil
}

func modTime(path string) time.Time {
	st, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return st.ModTime()
}

// Empty reports whether no issuer is known.
func (k *Keys) Empty() bool { return len(*k.known.Load()) == 0 }

// Issues reports whether this process can sign passes.
func (k *Keys) Issues() bool { return k.own.Load() != nil }

// List is every key, the oldest first.
func (k *Keys) List() []Issuer {
	out := []Issuer{}
	for _, i := range *k.known.Load() {
		out = append(out, *i)
	}
	slices.SortFunc(out, func(a, b Issuer) int { return a.Since.Compare(b.Since) })
	return out
}

func loadIssuers(dir string) (issuers, error) {
	var list issuers
	raw, err := os.ReadFile(filepath.Join(dir, IssuersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return list, nil
	}
	if err != nil {
		return list, err
	}
	if err := json.Unmarshal(raw, &list); err != nil {
		return list, fmt.Errorf("%s: %w", IssuersFile, err)
	}
	for _, i := range list.Keys {
		public, err := base64.RawURLEncoding.DecodeString(i.Public)
		if err != nil || len(public) != ed25519.PublicKeySize || i.ID == "" {
			return list, fmt.Errorf("%s: key %q is not an Ed25519 key with an id", IssuersFile, i.ID)
		}
		i.key = public
	}
	return list, nil
}

func loadSigner(path string) (*signer, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var p private
	if err := json.Unmarshal(raw, &p); err != nil || len(p.Seed) != ed25519.SeedSize {
		return nil, fmt.Errorf("%s is not the key of an issuer", path)
	}
	return &signer{p.ID, ed25519.NewKeyFromSeed(p.Seed)}, nil
}

// EnsureIssuer makes a carrier's key if the directory has none that signs. The caller must ensure
// that no other process changes keys meanwhile.
func EnsureIssuer(dir, carrier string, now time.Time) (made bool, err error) {
	own, err := loadSigner(filepath.Join(dir, IssuerFile(carrier)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	list, err := loadIssuers(dir)
	if err != nil {
		return false, err
	}
	if own != nil && slices.ContainsFunc(list.Keys, func(i *Issuer) bool { return i.ID == own.id && !i.Distrusted && i.Retired == nil }) {
		return false, nil
	}
	return true, RotateIssuer(dir, carrier, now, false)
}

// RotateIssuer gives a carrier a new signing key. With distrust, all signatures of its old keys
// become invalid. Otherwise old passes stay valid until they expire.
func RotateIssuer(dir, carrier string, now time.Time, distrust bool) error {
	list, err := loadIssuers(dir)
	if err != nil {
		return err
	}
	for _, i := range list.Keys {
		if i.Carrier != carrier {
			continue
		}
		i.Distrusted = i.Distrusted || distrust
		if i.Retired == nil {
			at := now.UTC()
			i.Retired = &at
		}
	}
	public, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	sum := sha256.Sum256(public)
	id := base64.RawURLEncoding.EncodeToString(sum[:9])
	list.Keys = append(list.Keys, &Issuer{
		Type: "OKP", Curve: "Ed25519", Algorithm: "EdDSA", Use: "sig", ID: id,
		Public: base64.RawURLEncoding.EncodeToString(public), Carrier: carrier, Since: now.UTC(),
	})
	// Write the public key first, because passes signed with a still unknown key are refused.
	if err := replaceJSON(filepath.Join(dir, IssuersFile), list); err != nil {
		return err
	}
	return replaceJSON(filepath.Join(dir, IssuerFile(carrier)), private{id, carrier, key.Seed()})
}

func replaceJSON(path string, v any) error {
	raw, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, append(raw, '\n'), 0o600)
}
