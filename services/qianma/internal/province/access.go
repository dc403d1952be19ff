package province

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/access"
)

// ensureIssuers creates each carrier's key for signing access tokens, if it is missing, and renews the local tokens.
// It returns a message for each new key.
func (k Keeper) ensureIssuers() (done []string, err error) {
	now, hasNewKey := k.clock().Now(), false
	for _, carrier := range Carriers {
		made, err := access.EnsureIssuer(k.Secrets(), carrier, now)
		if err != nil {
			return done, err
		}
		if made {
			done = append(done, carrier+" signs passes with a new key")
			hasNewKey = true
		}
	}
	return done, k.renewAccessTokens(now, hasNewKey)
}

// renewAccessTokens writes the access token that commands use for each role. It keeps a fresh token that the current
// key has signed, unless force is set.
func (k Keeper) renewAccessTokens(now time.Time, force bool) error {
	dir := filepath.Join(k.Secrets(), access.PassesDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	plan, err := loadPlan(k.Layout, Wish{})
	if err != nil {
		return err
	}
	keys, err := access.OpenKeys(k.Secrets(), Carriers[0])
	if err != nil {
		return err
	}
	for _, r := range access.AllRoles() {
		path := access.PassFile(string(k.Layout), r)
		life := access.RolesOf(r).Life()
		raw, err := os.ReadFile(path)
		reusable := err == nil && !force && keys.Signed(string(raw))
		if reusable && isFresh(string(raw), life, now) {
			continue
		}
		c := access.Caller{Principal: access.LocalPrincipal(r), Roles: access.RolesOf(r)}
		if r == access.Citizen {
			c.Persons = []string{access.EveryPerson}
		}
		text, err := keys.Issue(plan.Name, c, now, 0)
		if err != nil {
			return err
		}
		if err := Replace(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return k.writeMonitoringFiles()
}

// isFresh reports whether an access token is in the first half of its lifetime.
func isFresh(token string, life time.Duration, now time.Time) bool {
	expiry, err := access.PassEnds(token)
	left := expiry.Sub(now)
	return err == nil && left > life/2 && left <= life
}

// Monitoring is the directory with the files that Prometheus needs to scrape an enforcing province.
func (l Layout) Monitoring() string { return l.join("monitoring") }

// writeMonitoringFiles copies the metrics token and the CA certificate to Monitoring. The setgid bit keeps replaced
// files readable by the directory's group.
func (k Keeper) writeMonitoringFiles() error {
	dir := k.Monitoring()
	err := os.Mkdir(dir, 0o750)
	if err == nil {
		err = os.Chmod(dir, 0o750|fs.ModeSetgid)
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	pass, err := os.ReadFile(access.PassFile(string(k.Layout), access.Metrics))
	if err == nil {
		err = Replace(filepath.Join(dir, "metrics.pass"), pass, 0o640)
	}
	if authority := k.Layout.authority(); authority != "" {
		err = errors.Join(err, Replace(filepath.Join(dir, "ca.pem"), []byte(authority), 0o640))
	}
	return err
}

// Passes returns the access tokens for requests: the --pass file, or else the data directory's tokens. The
// directory's tokens are never sent to explicit endpoints, which could be any server.
func (f Flags) Passes() *access.Passes {
	p := &access.Passes{File: f.Pass, Authority: Layout(f.Data).authority()}
	if f.Pass != "" || len(f.Endpoint) > 0 || f.Endpoints != "" {
		return p
	}
	return PassesIn(f.Data)
}

// PassesIn returns the access tokens of a data directory, which are renewed on demand.
func PassesIn(data string) *access.Passes {
	return &access.Passes{Data: data, Fresh: func() error {
		k, _, err := OpenKeeper(data)
		if err != nil {
			return err
		}
		if _, err := os.Stat(filepath.Join(k.Secrets(), access.IssuerFile(Carriers[0]))); err != nil {
			return err
		}
		return k.Locked(func() error { return k.renewAccessTokens(k.clock().Now(), false) })
	}}
}

// RotateIssuer gives a carrier a new key for signing access tokens. With distrust, tokens signed by its old keys
// become invalid.
func (k Keeper) RotateIssuer(carrier string, distrust bool) error {
	return k.Locked(func() error {
		now := k.clock().Now()
		return errors.Join(access.RotateIssuer(k.Secrets(), carrier, now, distrust), k.renewAccessTokens(now, true))
	})
}
