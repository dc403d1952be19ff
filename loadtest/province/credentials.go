package province

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/seal"
	"qianma/internal/domain/identity"
	"qianma/loadtest/population"
)

// credentials gives each device its own access token (pass) or secret, from the keys in the province's
// data directory. With one token for all devices, servers would check a single signature in a run.
type credentials struct {
	province string
	issuer   *access.Keys
	secrets  hash.Hash
	holders  *seal.Ring // nil if the data directory lacks the key
}

func openCredentials(e *Endpoints, carrier string) (*credentials, error) {
	dir := filepath.Join(e.Data, "secrets")
	key, errKey := os.ReadFile(filepath.Join(dir, "person.key"))
	issuer, errIssuer := access.OpenKeys(dir, carrier)
	if errIssuer == nil && !issuer.Issues() {
		errIssuer = fmt.Errorf("%s has no %s", dir, access.IssuerFile(carrier))
	}
	if err := errors.Join(errKey, errIssuer); err != nil {
		return nil, fmt.Errorf("this profile signs its devices in with the province's keys; run it where the data directory is: %w", err)
	}
	c := &credentials{province: e.Province, issuer: issuer, secrets: hmac.New(sha256.New, key)}
	switch holders, err := seal.Load(filepath.Join(dir, "contact.key")); {
	case err == nil:
		c.holders = holders.Snapshot()
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return c, nil
}

// devicePass issues the access token of the nth device of a role.
func (c *credentials) devicePass(role access.Role, n int) (string, error) {
	caller := access.Caller{Principal: fmt.Sprintf("load-%s-%d", role, n), Roles: access.RolesOf(role)}
	if role == access.Booth {
		caller.Unit = site
	}
	return c.issuer.Issue(c.province, caller, time.Now(), 0)
}

// appendSecret appends the session secret of a person's phone. It is the same in every run. It is
// keyed, because an invented document number may belong to somebody.
func (c *credentials) appendSecret(dst []byte, p identity.Person) []byte {
	c.secrets.Reset()
	c.secrets.Write(append([]byte("qianma load phone\n"), p[:]...))
	return hex.AppendEncode(dst, c.secrets.Sum(nil)[:16])
}

// appendOpening appends the path of a person's opening, without the parameters that describe the saved code.
// holder is the encrypted resident number, which a real phone has kept since it signed in.
func (c *credentials) appendOpening(dst []byte, p identity.Person, number string) []byte {
	dst = append(p.Append(append(dst, openingPath...)), "&lang=zh"...)
	if c.holders == nil {
		return dst
	}
	key, sealed := c.holders.Seal([]byte(`{"number":"resident:`+number+`"}`), p[:])
	dst = append(append(append(dst, "&holder="...), key...), '.')
	return base64.RawURLEncoding.AppendEncode(dst, sealed)
}

// Phones describes the phones of the profiles signin and phone. It is for one goroutine at a time.
type Phones struct {
	credentials *credentials
	hasher      *identity.Hasher
}

// OpenPhones reads the province's keys.
func OpenPhones(e *Endpoints) (*Phones, error) {
	carriers, _ := e.Pick(nil) // all of them: no error
	c, errCredentials := openCredentials(e, carriers[0])
	hasher, errHasher := e.Hasher()
	return &Phones{c, hasher}, errors.Join(errCredentials, errHasher)
}

// Phone is what a person's phone sends.
type Phone struct {
	Person, Secret string
	Credential     string // follows "Device" in the header Authorization
	FirstOpening   string // the path and query
}

// Of returns the phone of the person with a resident number.
func (all *Phones) Of(number string) Phone {
	p := all.hasher.Person(identity.Document{Kind: identity.Resident, Number: number})
	secret := string(all.credentials.appendSecret(nil, p))
	return Phone{
		Person: p.String(), Secret: secret, Credential: p.String() + "." + secret,
		FirstOpening: string(all.credentials.appendOpening(nil, p, number)) + savedCode + outdatedOffline,
	}
}

// EachPhone calls f with everybody's pseudonym, and the device credential that the profile signin gives their phone.
func EachPhone(e *Endpoints, people *population.People, f func(person, credential string)) error {
	phones, err := OpenPhones(e)
	if err != nil {
		return err
	}
	for i := range people.N {
		phone := phones.Of(string(people.AppendNumber(nil, i)))
		f(phone.Person, phone.Credential)
	}
	return nil
}
