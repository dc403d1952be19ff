package upload

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"qianma/cluster/problem"
	"qianma/cluster/seal"
	"qianma/internal/domain/identity"
)

// KeyFile is the name, in a data directory's secrets, of the key that encrypts the spool. A copy of the spool
// without the key reveals no personal data.
const KeyFile = "spool.key"

// openRing loads a spool's key ring, and creates it on first use. The ring is stored inside the spool if there
// is no secrets directory beside the spool.
func openRing(spool string) (*seal.Ring, error) {
	secrets := filepath.Join(filepath.Dir(spool), "secrets")
	path := filepath.Join(secrets, KeyFile)
	if inside := filepath.Join(spool, ".key"); !exists(path) && (exists(inside) || !exists(secrets)) {
		path = inside
	}
	if !exists(path) {
		if err := identity.NewKey(path); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
	}
	ring, err := seal.Load(path)
	if err != nil {
		return nil, problem.Wrap(err, Sealed, "the key of the spool cannot be read: "+path,
			"put it back from a copy, or delete it and upload again the files whose rows wait")
	}
	return ring, nil
}

// Sealed is the error code for spooled rows that cannot be decrypted.
const Sealed problem.Code = "upload_sealed"

// errSealed wraps the error for rows whose key is not in the ring.
func errSealed(err error) error {
	return problem.Wrap(err, Sealed, "the rows in the spool were encrypted with a key that is missing",
		"put secrets/"+KeyFile+" back from a copy, or upload the same file again")
}

// sensitiveMeta are the fields of meta that quote the file or the options, and so may name somebody.
type sensitiveMeta struct {
	Header  []string `json:"header,omitzero"`
	Options string   `json:"options,omitzero"`
	Notes   []string `json:"notes,omitzero"`
}

func (m *meta) associatedData() []byte { return []byte("meta " + m.Nonce) }

// sealTexts replaces the texts in the entry's meta with their encrypted form.
func (e *entry) sealTexts() error {
	m := &e.meta
	if m.Sealed != nil {
		return nil
	}
	ring, err := openRing(filepath.Dir(e.dir))
	if err != nil {
		return err
	}
	raw, err := json.Marshal(sensitiveMeta{m.Header, m.Options, m.Notes})
	if err != nil {
		return err
	}
	m.Key, m.Sealed = ring.Seal(raw, m.associatedData())
	m.Header, m.Options, m.Notes = nil, "", nil
	return nil
}

// openTexts decrypts the texts. Earlier builds stored them unencrypted.
func (m *meta) openTexts(ring *seal.Ring) error {
	if m.Sealed == nil {
		return nil
	}
	raw, err := ring.Open(m.Key, m.Sealed, m.associatedData())
	if err != nil {
		return errSealed(err)
	}
	var t sensitiveMeta
	err = json.Unmarshal(raw, &t)
	m.Header, m.Options, m.Notes, m.Key, m.Sealed = t.Header, t.Options, t.Notes, "", nil
	return err
}
