package backup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

// KeyFile returns the path of the backup key, which is stored next to the CA's key.
func KeyFile(l province.Layout) string { return l.CA() + "/backup.key" }

// keyring holds the age identities of a key file. Any of them may decrypt a chunk.
type keyring struct {
	text []byte
	ids  []age.Identity
}

// readKeys reads the named file, or else the key of the data directory.
func readKeys(l province.Layout, keyFile string) (k keyring, err error) {
	path := cmp.Or(keyFile, KeyFile(l))
	k.text, err = os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return k, problem.Wrap(err, problem.NotFound, "the key that opens backups is not at "+path, "name it with --key: it is the file ca/backup.key of the directory that the backups were taken from")
	}
	if err != nil {
		return k, err
	}
	if k.ids, err = age.ParseIdentities(bytes.NewReader(k.text)); err != nil {
		return k, problem.Wrap(err, problem.Malformed, path+" holds no key of age", "name the right file with --key")
	}
	return k, nil
}

// install writes the keyring to KeyFile unless that file exists, and reports whether it did.
func (k keyring) install(l province.Layout) (done bool, err error) {
	if _, err := os.Stat(KeyFile(l)); !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if err := os.MkdirAll(l.CA(), 0o700); err != nil {
		return false, err
	}
	return true, province.Replace(KeyFile(l), k.text, 0o600)
}

// public returns the public keys of the identities.
func (k keyring) public() (names []string) {
	for _, id := range k.ids {
		switch id := id.(type) {
		case *age.X25519Identity:
			names = append(names, id.Recipient().String())
		case *age.HybridIdentity:
			names = append(names, id.Recipient().String())
		}
	}
	return names
}

// recipients are the public keys to which a backup is encrypted. Any one private key decrypts it.
type recipients struct {
	names []string // sorted
	keys  []age.Recipient
}

func parseRecipients(names []string) (to recipients, err error) {
	for _, name := range names {
		to.names = append(to.names, strings.TrimSpace(name))
	}
	slices.Sort(to.names)
	to.names = slices.Compact(to.names)
	// The cause is left out: it quotes what was typed, which may be a private key.
	//lint:ignore SA1019 operators hold X25519 keys
	if to.keys, err = age.ParseRecipients(strings.NewReader(strings.Join(to.names, "\n"))); err != nil || len(to.keys) != len(to.names) {
		return to, problem.New(problem.Invalid, "that is no recipient of age", "age-keygen -y KEY-FILE prints it: age1…")
	}
	if _, err := seal(nil, to); err != nil {
		return to, problem.Wrap(err, problem.Invalid, "one backup cannot have these recipients", "name post-quantum recipients (age1pq…) alone, or none of them")
	}
	return to, nil
}

// chooseRecipients returns the named recipients, or else the province's own key. That key is generated only for the
// first backup, because the operator's saved copy could not decrypt backups under a second key. Recipients in a
// manifest are never trusted: anyone who can write to the folder could add their own key.
func chooseRecipients(l province.Layout, named []string, first bool) (to recipients, made bool, err error) {
	if len(named) > 0 {
		to, err = parseRecipients(named)
		return to, false, err
	}
	k, err := readKeys(l, "")
	if problem.Is(err, problem.NotFound) {
		if !first {
			return to, false, problem.New(problem.NotFound, "there are backups here, and their key is not at "+KeyFile(l),
				"put it back, or name its public half with --recipient; for a new key, begin a new folder")
		}
		var id *age.X25519Identity
		//lint:ignore SA1019 older releases of age open only X25519
		if id, err = age.GenerateX25519Identity(); err == nil {
			k = keyring{fmt.Appendln(nil, id), []age.Identity{id}}
			made, err = k.install(l)
		}
	}
	if err != nil {
		return to, false, err
	}
	to, err = parseRecipients(k.public())
	return to, made, err
}
