package province

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/identity"
	"qianma/loadtest/population"
)

// credentials gives each device a pass or a secret of its own, from the keys in the province's
// data directory. With one pass for everybody, servers would check a single signature in a run.
type credentials struct {
	province string
	issuer   *access.Keys
	secrets  hash.Hash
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
	return &credentials{e.Province, issuer, hmac.New(sha256.New, key)}, nil
}

// devicePass is the pass of the nth device of a role.
func (c *credentials) devicePass(role access.Role, n int) (string, error) {
	caller := access.Caller{Principal: fmt.Sprintf("load-%s-%d", role, n), Roles: access.RolesOf(role)}
	if role == access.Booth {
		caller.Unit = site
	}
	return c.issuer.Issue(c.province, caller, time.Now(), 0)
}

// providerPass is what a citizen holds on returning from the identity provider.
func (c *credentials) providerPass(p identity.Person) (string, error) {
	caller := access.Caller{Principal: "load-citizen", Roles: access.RolesOf(access.Citizen), Persons: []string{p.String()}}
	return c.issuer.Issue(c.province, caller, time.Now(), 5*time.Minute)
}

// appendSecret appends the session secret of a person's phone. It is the same in every run. It is
// keyed, because an invented document number may belong to somebody.
func (c *credentials) appendSecret(dst []byte, p identity.Person) []byte {
	c.secrets.Reset()
	c.secrets.Write(append([]byte("qianma load phone\n"), p[:]...))
	return hex.AppendEncode(dst, c.secrets.Sum(nil)[:16])
}

// EachPhone calls f with everybody's pseudonym, and the device credential that the profile signin gives their phone.
func EachPhone(e *Endpoints, people *population.People, f func(person, credential string)) error {
	carriers, _ := e.Pick(nil) // all of them: no error
	c, errCredentials := openCredentials(e, carriers[0])
	hasher, errHasher := e.Hasher()
	if err := errors.Join(errCredentials, errHasher); err != nil {
		return err
	}
	for i := range people.N {
		p := hasher.Person(identity.Document{Kind: identity.Resident, Number: string(people.AppendNumber(nil, i))})
		f(p.String(), p.String()+"."+string(c.appendSecret(nil, p)))
	}
	return nil
}
