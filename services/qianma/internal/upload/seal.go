package upload

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/seal"
)

// KeyFile is the name, among the secrets of a data directory, of the key that seals the
// rows in its spool: a copy of the spool tells nothing about anybody.
const KeyFile = "spool.key"

// openRing is the ring of keys of a spool; the first to ask makes it. Without secrets
// beside the spool it lies in the spool.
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

// Sealed is the code of the problem that the spool's rows cannot be opened.
const Sealed problem.Code = "upload_sealed"

// errSealed is said of rows whose key is not in the ring.
func errSealed(err error) error {
	return problem.Wrap(err, Sealed, "the rows in the spool were encrypted with a key that is missing",
		"put secrets/"+KeyFile+" back from a copy, or upload the same file again")
}

// texts are the fields of meta that quote the file or the options, and so may name somebody.
type texts struct {
	Header  []string `json:"header,omitzero"`
	Options string   `json:"options,omitzero"`
	Notes   []string `json:"notes,omitzero"`
}

func (m *meta) place() []byte { return []byte("meta " + m.Nonce) }

// sealTexts takes the texts out of an entry's meta, until openTexts.
func (e *entry) sealTexts() error {
	m := &e.meta
	if m.Sealed != nil {
		return nil
	}
	ring, err := openRing(filepath.Dir(e.dir))
	if err != nil {
		return err
	}
	raw, err := json.Marshal(texts{m.Header, m.Options, m.Notes})
	if err != nil {
		return err
	}
	m.Key, m.Sealed = ring.Seal(raw, m.place())
	m.Header, m.Options, m.Notes = nil, "", nil
	return nil
}

// openTexts puts the texts back. Earlier builds left them in place.
func (m *meta) openTexts(ring *seal.Ring) error {
	if m.Sealed == nil {
		return nil
	}
	raw, err := ring.Open(m.Key, m.Sealed, m.place())
	if err != nil {
		return errSealed(err)
	}
	var t texts
	err = json.Unmarshal(raw, &t)
	m.Header, m.Options, m.Notes, m.Key, m.Sealed = t.Header, t.Options, t.Notes, "", nil
	return err
}
