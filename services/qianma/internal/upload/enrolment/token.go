package enrolment

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/services/client"
)

// Token is an access token in a file. The token of an enrolled device renews itself. It is safe for concurrent use.
type Token struct {
	File string
	// Roles and Unit are what the token claims; only the province verifies them. Both are empty if the file is unreadable.
	Roles []string
	Unit  string

	renew client.PassSource // nil: there is no key beside the file
	mu    sync.Mutex        // guards the file
}

func openToken(file string) *Token {
	var claims struct {
		jwt.RegisteredClaims
		Roles []string `json:"roles"`
		Unit  string   `json:"unit"`
	}
	t := &Token{File: file}
	if _, _, err := jwt.NewParser().ParseUnverified(t.saved(), &claims); err == nil {
		t.Roles, t.Unit = claims.Roles, claims.Unit
	}
	if dir := filepath.Dir(file); filepath.Base(file) == PassFile && isDevice(dir) {
		t.renew = client.Device(dir)
	}
	return t
}

func (t *Token) saved() string {
	raw, _ := os.ReadFile(t.File) // the province refuses a request without a token
	return strings.TrimSpace(string(raw))
}

// Current is a client.PassSource. It saves a renewed token, and falls back on the saved token while renewal fails.
func (t *Token) Current(ctx context.Context, api *client.Client) (string, error) {
	var fresh string
	var err error
	if t.renew != nil {
		fresh, err = t.renew(ctx, api)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	saved := t.saved()
	if fresh != "" {
		if fresh != saved {
			_ = atomicfile.Replace(t.File, []byte(fresh), 0o600) // the folder may be read-only
		}
		return fresh, nil
	}
	expiry, parseErr := access.PassEnds(saved)
	if parseErr != nil {
		return "", err // the file may hold some other secret
	}
	if err != nil && time.Now().After(expiry) {
		return "", err
	}
	return saved, nil
}

// Tokens are a sender's access tokens, in order of preference.
type Tokens []*Token

// OpenTokens returns the tokens at a path: a token's file, an enrolled folder, or a home with several enrolments.
func OpenTokens(path string) (tokens Tokens) {
	if path == "" {
		return nil
	}
	if dir := filepath.Dir(path); filepath.Base(path) == PassFile && len(devicesIn(dir)) > 0 {
		path = dir // the folder may have been enrolled again since
	}
	if !isDir(path) {
		return Tokens{openToken(path)}
	}
	for _, dir := range devicesIn(path) {
		tokens = append(tokens, openToken(filepath.Join(dir, PassFile)))
	}
	return tokens
}

// For returns the first token with a role, or else the first token. It returns nil if there are no tokens.
func (all Tokens) For(role access.Role) *Token {
	for _, t := range all {
		if slices.Contains(t.Roles, role.String()) {
			return t
		}
	}
	return cmp.Or(all...)
}

// Lack reports whether the tokens are known not to have a role.
func (all Tokens) Lack(role access.Role) bool {
	t := all.For(role)
	return t != nil && len(t.Roles) > 0 && !slices.Contains(t.Roles, role.String())
}

// Unit returns the site or lab for which the sender acts in a role, or "".
func (all Tokens) Unit(role access.Role) string {
	if len(all) == 0 || all.Lack(role) {
		return ""
	}
	return all.For(role).Unit
}
