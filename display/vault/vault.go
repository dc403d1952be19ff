// Package vault seals the three things display must be able to show and
// nobody else may read: a citizen's name, document number and telephone.
//
// The keys are a ring (cluster/seal) among the province's secrets; a record opens
// for the citizen's pseudonym alone, so it cannot be passed off as another
// person's. The package keeps nothing, and printing a Citizen shows nothing of it.
// A Vault is safe for concurrent use.
package vault

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"qianma/cluster/seal"
	"qianma/internal/contract/particulars"
)

// KeyFile is the name of the newest key inside a secrets directory.
const KeyFile = "contact.key"

// Citizen holds the personal details that are stored encrypted ("sealed").
type Citizen struct {
	Name          string `json:"name,omitempty"`
	Number        string `json:"number,omitempty"`
	Phone         string `json:"phone,omitempty"`
	Note          string `json:"note,omitempty"`       // what a person says, as in an appeal
	By            string `json:"by,omitempty"`         // the principal who sent an appeal for the person
	Origin        string `json:"origin,omitempty"`     // of an application that nobody typed, such as a household register
	Sender        string `json:"from,omitempty"`       // a digest of the principal who sent an application, arrival, appeal or request for help
	ByOfficer     bool   `json:"by_officer,omitempty"` // an officer entered the application
	SenderLimited bool   `json:"unproven,omitempty"`   // the sender of an arrival or a request for help may not read the person's details

	// The province's own lists share their source with older reports of real-name services. These say what a list had.
	NameListed  bool `json:"name_listed,omitempty"`
	PhoneListed bool `json:"phone_listed,omitempty"`
}

// RegisterOrigin is the Origin of an application that is an entry of a household register.
const RegisterOrigin = "register"

// IsByOffice reports whether an office has entered an application, by its register or by an officer.
func (c Citizen) IsByOffice() bool { return c.Origin == RegisterOrigin || c.ByOfficer }

// MayReveal reports whether the task for c, an arrival or a request for help, may show one of the person's
// applications. An officer can send c for anybody, even with a sign-in code that they have issued. So if c's sender
// may not read the person's details, the task shows only applications from an office or from that sender.
func (c Citizen) MayReveal(application Citizen) bool {
	hasSameSender := c.Sender != "" && c.Sender == application.Sender
	return !c.SenderLimited || hasSameSender || application.IsByOffice()
}

// Format implements fmt.Formatter: no verb shows anything.
func (Citizen) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "[sealed]") }

// Masked returns the name as a gate may see it: the first character, then stars.
func (c Citizen) Masked() string {
	for i, r := range c.Name {
		if i == 0 {
			return string(r) + strings.Repeat("*", min(2, max(1, len([]rune(c.Name))-1)))
		}
	}
	return ""
}

// Vault encrypts (Seal) and decrypts (Open) records with a key ring.
type Vault struct{ ring *seal.Ring }

// Load reads the ring whose newest key is the file.
func Load(path string) (*Vault, error) {
	ring, err := seal.Load(path)
	return &Vault{ring}, err
}

// Seal encrypts for one person, and returns the id of the key that it used.
func (v *Vault) Seal(person [16]byte, c Citizen) (keyID string, sealed []byte, err error) {
	plain, err := json.Marshal(c)
	if err != nil {
		return "", nil, err
	}
	keyID, sealed = v.ring.Seal(plain, person[:])
	return keyID, sealed, nil
}

// ErrSealed is returned when a record was not sealed for this person under a key
// of the ring.
var ErrSealed = errors.New("vault: the record was sealed under another key, for another person, or is damaged")

// Open decrypts what Seal made for the same person.
func (v *Vault) Open(person [16]byte, keyID string, sealed []byte) (Citizen, error) {
	plain, err := v.ring.Open(keyID, sealed, person[:])
	if err != nil {
		return Citizen{}, ErrSealed
	}
	var c Citizen
	if err := json.Unmarshal(plain, &c); err != nil {
		return Citizen{}, ErrSealed
	}
	return c, nil
}

// SealBytes encrypts other data, such as a proposal. It can be opened only with the same name.
func (v *Vault) SealBytes(name string, plain []byte) (keyID string, sealed []byte) {
	return v.ring.Seal(plain, []byte(name))
}

// OpenBytes decrypts what SealBytes made under the same name.
func (v *Vault) OpenBytes(name, keyID string, sealed []byte) ([]byte, error) {
	return v.ring.Open(keyID, sealed, []byte(name))
}

// OpenParticulars decrypts what nucleic keeps with a person's swab.
func (v *Vault) OpenParticulars(person [16]byte, sealed particulars.Sealed) (particulars.Particulars, error) {
	return sealed.Open(v.ring, person)
}
