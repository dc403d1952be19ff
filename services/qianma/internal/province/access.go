package province

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"qianma/cluster/access"
)

// issuers makes the carriers' keys that sign passes, where they are missing, and the
// passes that qianma sends by itself: one a role, for whoever may read the secrets.
func (k Keeper) issuers() (done []string, err error) {
	now, fresh := k.clock().Now(), false
	for _, carrier := range Carriers {
		made, err := access.EnsureIssuer(k.Secrets(), carrier, now)
		if err != nil {
			return done, err
		}
		if made {
			done = append(done, carrier+" signs passes with a new key")
			fresh = true
		}
	}
	return done, k.passes(now, fresh)
}

// passes writes those that are missing, have less than half of their time left, or bear another
// key than the one that signs. all makes every one anew.
func (k Keeper) passes(now time.Time, all bool) error {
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
		reusable := err == nil && !all && keys.Signed(string(raw))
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
	return k.monitoring()
}

// isFresh reports whether an access token is in the first half of its lifetime.
func isFresh(token string, life time.Duration, now time.Time) bool {
	expiry, err := access.PassEnds(token)
	left := expiry.Sub(now)
	return err == nil && left > life/2 && left <= life
}

// Monitoring is the folder of what Prometheus needs from an enforcing province.
func (l Layout) Monitoring() string { return l.join("monitoring") }

// monitoring copies the pass for metrics and the authority there. Its files are readable by
// the folder's group, also those that replace them.
func (k Keeper) monitoring() error {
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

// Passes are what the flags have requests carry: one that is named, or those of the
// province's data directory. A bare URL gets none: it may be anybody's.
func (f Flags) Passes() *access.Passes {
	p := &access.Passes{File: f.Pass, Authority: Layout(f.Data).authority()}
	if f.Pass != "" || len(f.Endpoint) > 0 || f.Endpoints != "" {
		return p
	}
	return PassesIn(f.Data)
}

// PassesIn are those of a data directory.
func PassesIn(data string) *access.Passes {
	return &access.Passes{Data: data, Fresh: func() error {
		k, _, err := OpenKeeper(data)
		if err != nil {
			return err
		}
		if _, err := os.Stat(filepath.Join(k.Secrets(), access.IssuerFile(Carriers[0]))); err != nil {
			return err
		}
		return k.Locked(func() error { return k.passes(k.clock().Now(), false) })
	}}
}

// RotateIssuer has a carrier sign passes with a new key from now on. With distrust no
// pass counts that its old keys signed.
func (k Keeper) RotateIssuer(carrier string, distrust bool) error {
	return k.Locked(func() error {
		now := k.clock().Now()
		return errors.Join(access.RotateIssuer(k.Secrets(), carrier, now, distrust), k.passes(now, true))
	})
}
