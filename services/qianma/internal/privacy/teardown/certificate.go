// Package teardown is one data directory's part in `qianma close`, and the documents that come of it.
// Retire deletes the stores of one process, for `qianma apply`.
//
// A directory is destroyed only for a warrant that both carriers signed and that names it. Only
// files with Qianma's own names are deleted, and none through a symbolic link. Every step may be
// repeated. It knows nothing of other directories, or of backups. See docs/operate/personal-data.md.
package teardown

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/services/qianma/internal/province"
)

// Format is the version of the certificate. Signatures cover the JSON of these types, so a new field must be
// omitted when it is zero.
const Format = 1

// Unproved is the error code for a warrant, receipt or certificate that fails verification.
const Unproved problem.Code = "closing_unproved"

func unproved(what string) error {
	return problem.New(Unproved, what, "use the files as qianma close wrote them, and the keys of the same province")
}

// Mandate is the warrant, with the province's final state before its processes stopped.
type Mandate struct {
	Warrant displaypb.Warrant `json:"warrant"`
	At      time.Time         `json:"at"`
	Marks   map[string]Mark   `json:"marks"` // by origin
	Doses   *Export           `json:"doses,omitempty"`
}

// Mark is the position in an origin's log that all replicas had reached.
type Mark struct {
	Seq    uint64 `json:"seq"`
	Digest string `json:"digest"`
}

// Export describes the file of doses.
type Export struct {
	Rows   int    `json:"rows"`
	SHA256 string `json:"sha256"`
}

// Digest identifies the mandate in receipts.
func (m *Mandate) Digest() string {
	sum := sha256.Sum256(text("mandate", m))
	return hex.EncodeToString(sum[:])
}

// Step is what a receipt is for.
type Step string

// The two steps.
const (
	Data  Step = "data"  // personal data and keys
	Audit Step = "audit" // audit logs, and the keys that the closing itself needed
)

// Receipt is a directory's signed statement that it has completed a step.
type Receipt struct {
	Host       string    `json:"host"`
	Step       Step      `json:"step"`
	Mandate    string    `json:"mandate"`
	At         time.Time `json:"at"`
	Files      int       `json:"files"`
	Bytes      int64     `json:"bytes"`
	Keys       []string  `json:"keys,omitempty"` // the deleted key files
	Foreign    int       `json:"foreign"`        // entries that are not Qianma's, and were left
	AuditUntil time.Time `json:"audit_until,omitzero"`
	Signature  []byte    `json:"signature,omitempty"`
}

func (r Receipt) text() []byte {
	r.Signature = nil
	return text("receipt", r)
}

// Place is where backups were deleted.
type Place struct {
	Place   string `json:"place"`
	Backups int    `json:"backups"`
	Files   int    `json:"files"`
}

// Outside is a copy of data or keys that no command can delete.
type Outside struct {
	Subject    string `json:"subject"`
	What       string `json:"what"`
	AttestedBy string `json:"attested_by,omitempty"` // who attests that the copy is destroyed; if empty, the copy is an exception
}

// Certificate is what an auditor checks.
type Certificate struct {
	Format     int               `json:"format"`
	Mandate    Mandate           `json:"mandate"`
	Receipts   []Receipt         `json:"receipts"`
	Backups    []Place           `json:"backups,omitempty"`
	Outside    []Outside         `json:"outside,omitempty"`
	Signatures map[string][]byte `json:"signatures,omitempty"` // by carrier
}

func (c Certificate) text() []byte {
	c.Signatures = nil
	return text("certificate", c)
}

// text returns the bytes that are signed or hashed for a document.
func text(kind string, v any) []byte {
	raw, _ := json.Marshal(v) // these types always marshal
	return append([]byte(kind+"\n"), raw...)
}

// Trust is the public keys of the carriers.
type Trust []access.Issuer

// ReadTrust reads an issuers.json.
func ReadTrust(path string) (Trust, error) {
	var set struct{ Keys Trust }
	if found, err := Load(path, &set); !found || len(set.Keys) == 0 {
		return nil, problem.Wrap(err, problem.NotFound, "the carriers' public keys are not in "+path, "name a copy of the province's secrets/"+access.IssuersFile+" with --keys")
	}
	return set.Keys, nil
}

func (t Trust) verifySignatures(what string, signed []byte, signatures map[string][]byte) error {
	for _, carrier := range province.Carriers {
		if !access.Stated(t, carrier, signed, signatures[carrier]) {
			return unproved(carrier + " has not signed this " + what)
		}
	}
	if len(signatures) != len(province.Carriers) {
		return unproved("the " + what + " has a signature of no carrier")
	}
	return nil
}

func (m *Mandate) checkExported() error {
	if m.Warrant.Order.DosesTo != "" && m.Doses == nil {
		return unproved("the order keeps the doses, and they were not exported")
	}
	return nil
}

// Verify checks all signatures, and that no host is missing.
func (t Trust) Verify(c *Certificate) error {
	if c.Format != Format {
		return unproved("the certificate is of a format that this build does not know")
	}
	m := &c.Mandate
	if err := t.verifySignatures("warrant", m.Warrant.Text(), m.Warrant.Signatures); err != nil {
		return err
	}
	if err := errors.Join(m.checkExported(), m.VerifyReceipts(Data, c.Receipts)); err != nil {
		return err
	}
	return t.verifySignatures("certificate", c.text(), c.Signatures)
}

// VerifyReceipts verifies that receipts has exactly one signed receipt for the step from each host.
func (m *Mandate) VerifyReceipts(step Step, receipts []Receipt) error {
	for _, h := range m.Warrant.Hosts {
		i := slices.IndexFunc(receipts, func(r Receipt) bool { return r.Host == h.Name && r.Step == step })
		if i < 0 {
			return unproved("the " + string(step) + " receipt of host " + h.Name + " is missing")
		}
		key, _ := hex.DecodeString(h.Key)
		if r := receipts[i]; len(key) != ed25519.PublicKeySize || r.Mandate != m.Digest() || !ed25519.Verify(key, r.text(), r.Signature) {
			return unproved("host " + h.Name + " has not signed this receipt for this closing")
		}
	}
	if len(receipts) != len(m.Warrant.Hosts) {
		return unproved("there are more receipts than hosts")
	}
	return nil
}

// ReadExact reads a document, and refuses one that differs by a byte from what Save writes.
func ReadExact[T any](path string) (*T, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, problem.Wrap(err, problem.NotFound, path+" cannot be read", "name a file that qianma close wrote")
	}
	return parseExact[T](path, raw)
}

func parseExact[T any](name string, raw []byte) (*T, error) {
	v := new(T)
	if json.Unmarshal(raw, v) != nil || !bytes.Equal(raw, encode(v)) {
		return nil, unproved(name + " was changed, or is another kind of file")
	}
	return v, nil
}
