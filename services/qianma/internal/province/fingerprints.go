package province

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/token"
)

// Fingerprints identify the keys in a secrets directory without revealing them. Rotation only adds keys. So if
// directory A lacks a key of directory B, A is older than B or belongs to another province.
type Fingerprints struct {
	Person     string            `json:"person,omitempty"`
	Names      []string          `json:"names,omitempty"`
	Passes     []string          `json:"passes,omitempty"`     // the oldest first
	Distrusted []string          `json:"distrusted,omitempty"` // a subset of Passes
	Tokens     []string          `json:"tokens,omitempty"`     // unexpired QR token keys, the oldest first
	Signers    map[string]string `json:"signers,omitempty"`    // by private key file: the id of its key, which is in Passes or Tokens
}

const nameKey = "contact.key"

// Fingerprints returns the fingerprints of the directory's secrets. A missing file has no keys.
func (l Layout) Fingerprints() (Fingerprints, error) {
	var readErr error
	f := FingerprintsOf(func(name string) []byte {
		raw, err := os.ReadFile(filepath.Join(l.Secrets(), name))
		if !errors.Is(err, fs.ErrNotExist) {
			readErr = errors.Join(readErr, err)
		}
		return raw
	})
	return f, readErr
}

// FingerprintsOf returns the fingerprints of the secrets that file reads by name. A damaged file has no keys.
func FingerprintsOf(file func(name string) []byte) Fingerprints {
	f := Fingerprints{Signers: map[string]string{}}
	if key := bytes.TrimSpace(file("person.key")); len(key) > 0 {
		f.Person = fingerprint(key)
	}
	if newest := bytes.TrimSpace(file(nameKey)); len(newest) == hex.EncodedLen(32) {
		for _, key := range append(bytes.Fields(file(OldNames)), newest) {
			f.Names = append(f.Names, fingerprint(key))
		}
	}
	var issuers struct{ Keys []access.Issuer }
	if json.Unmarshal(file(access.IssuersFile), &issuers) == nil {
		for _, i := range issuers.Keys {
			f.Passes = append(f.Passes, i.ID)
			if i.Distrusted {
				f.Distrusted = append(f.Distrusted, i.ID)
			}
		}
	}
	if set, err := token.ParseKeySet(file(token.KeySetFile)); err == nil {
		for _, k := range set.Keys() {
			if k.NotAfter.After(time.Now()) {
				f.Tokens = append(f.Tokens, hex.EncodeToString(k.ID))
			}
		}
	}
	f.addSigners(file)
	return f
}

// addSigners records the key with which each carrier signs access tokens and QR tokens.
func (f *Fingerprints) addSigners(file func(name string) []byte) {
	for _, carrier := range Carriers {
		var issuer struct{ Kid string }
		if name := access.IssuerFile(carrier); json.Unmarshal(file(name), &issuer) == nil {
			f.Signers[name] = issuer.Kid
		}
		var signer struct{ Seed []byte }
		if name := token.PrivateFile(carrier); json.Unmarshal(file(name), &signer) == nil && len(signer.Seed) == ed25519.SeedSize {
			f.Signers[name] = hex.EncodeToString(token.NewEdSigner(ed25519.NewKeyFromSeed(signer.Seed)).KeyID())
		}
	}
}

// Fingerprinted reports whether Fingerprints covers a file. It finds out by recording which files FingerprintsOf
// reads.
func Fingerprinted(name string) (read bool) {
	FingerprintsOf(func(file string) []byte { read = read || file == name; return nil })
	return read || name == OldNames
}

func fingerprint(key []byte) string {
	sum := sha256.Sum256(append([]byte("qianma fingerprint 1:"), key...))
	return hex.EncodeToString(sum[:16])
}

// Lacks returns the files in which f lacks a key of other, or signs with an older key than other does.
func (f Fingerprints) Lacks(other Fingerprints) (files []string) {
	lacks := func(have, want []string) bool {
		return slices.ContainsFunc(want, func(id string) bool { return !slices.Contains(have, id) })
	}
	if other.Person != "" && f.Person != other.Person {
		files = append(files, "person.key")
	}
	if lacks(f.Names, other.Names) {
		files = append(files, nameKey)
	}
	if lacks(f.Passes, other.Passes) || lacks(f.Distrusted, other.Distrusted) {
		files = append(files, access.IssuersFile)
	}
	if lacks(f.Tokens, other.Tokens) {
		files = append(files, token.KeySetFile)
	}
	order := slices.Concat(f.Passes, f.Tokens)
	for name, id := range other.Signers {
		if own := slices.Index(order, f.Signers[name]); own >= 0 && own < slices.Index(order, id) {
			files = append(files, name)
		}
	}
	slices.Sort(files)
	return files
}

// Covers returns an error if f lacks a key that the host has.
func (f Fingerprints) Covers(host Host, has Fingerprints) error {
	files := f.Lacks(has)
	switch {
	case len(files) == 0:
		return nil
	case slices.Contains(files, "person.key"):
		return problem.New(problem.Conflict, "host "+host.Name+" was installed from another data directory: this one has another person.key, with which everybody would be green",
			"name the directory that the province is run from with --data; if it is lost, qianma restore a backup into a new one; for a new province, stop the host and empty "+host.Folder)
	}
	return problem.New(problem.Conflict, "host "+host.Name+" has keys that this data directory lacks, in "+And(files)+": the directory is an older copy, or damaged",
		"name the current directory with --data; or copy the files of "+Layout(host.Folder).Secrets()+" from "+host.Name+" and from a host of the other carrier into secrets/ of this one, "+
			"repeat any keys rotate that was run in it, and try again; to restore an older backup there, stop the host and empty "+host.Folder)
}

// checkKeysKept rejects a parcel that would remove keys from the host. A file may be absent altogether: then the
// host's processes do not read it, or the parcel is from an earlier release.
func (l Layout) checkKeysKept(host Host, fresh Layout) error {
	current, readErr := Layout(l.Parcel()).Fingerprints()
	incoming, err := fresh.Fingerprints()
	if err := errors.Join(readErr, err); err != nil {
		return err
	}
	absent := func(name string) bool { _, err := os.Stat(filepath.Join(fresh.Secrets(), name)); return err != nil }
	if absent("person.key") {
		current.Person = ""
	}
	if absent(nameKey) {
		current.Names = nil
	}
	if absent(access.IssuersFile) {
		current.Passes, current.Distrusted = nil, nil
	}
	if absent(token.KeySetFile) {
		current.Tokens = nil
	}
	host.Folder = string(l)
	return incoming.Covers(host, current)
}
