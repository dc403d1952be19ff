package client

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// PassSource returns the access token for a client's request. It may be called concurrently.
type PassSource func(context.Context, *Client) (string, error)

// PassFile returns a source that reads the token from a file. Another program may replace the file at any time.
func PassFile(path string) PassSource {
	return func(context.Context, *Client) (string, error) {
		raw, err := os.ReadFile(path)
		return strings.TrimSpace(string(raw)), err
	}
}

// Device returns a source of tokens for the device that `qianma access enrol --out dir` enrolled. It renews a token
// after half its lifetime, or when the province refuses it as expired, as long as the grant lasts. It writes no file.
func Device(dir string) PassSource {
	var mu sync.Mutex
	var pass string
	var renewAt, ends time.Time
	return func(ctx context.Context, c *Client) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		now := time.Now().Round(0) // the wall clock: the monotonic one stands still while a machine sleeps
		if now.Before(renewAt) && !c.hasExpired(pass) {
			return pass, nil
		}
		fresh, err := c.Renew(ctx, dir)
		switch {
		case err == nil:
			pass, ends = fresh, expiry(fresh)
		case !now.Before(ends) || c.hasExpired(pass):
			return "", err
		}
		renewAt = now.Add(ends.Sub(now) / 2)
		return pass, nil
	}
}

// Renew returns a new pass for the device that was enrolled in dir.
func (c *Client) Renew(ctx context.Context, dir string) (string, error) {
	file := filepath.Join(dir, "device.key")
	raw, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	var device struct {
		Grant string `json:"grant"`
		Seed  []byte `json:"seed"`
	}
	if json.Unmarshal(raw, &device) != nil || len(device.Seed) != ed25519.SeedSize {
		return "", fmt.Errorf("the key in %s cannot be read: enrol the device again with a new grant", file)
	}
	at := time.Now().UTC().Format(time.RFC3339)
	signature := ed25519.Sign(ed25519.NewKeyFromSeed(device.Seed), []byte("qianma pass\n"+device.Grant+"\n"+at))
	r, err := Request{Path: "/v1/access/passes", Body: map[string]any{"grant": device.Grant, "at": at, "signature": signature}}.encoded()
	if err != nil {
		return "", err
	}
	res, err := c.try(ctx, r)
	if e, ok := errors.AsType[*Error](err); ok {
		return "", e.undone() // a token that is issued but lost changes nothing
	}
	if err != nil {
		return "", err
	}
	var answer struct {
		Pass string `json:"pass"`
	}
	err = res.Decode(&answer)
	return answer.Pass, err
}

// expiry returns when a token expires, or a time long past if the token does not say.
func expiry(pass string) time.Time {
	var claims struct {
		Exp int64 `json:"exp"`
	}
	if parts := strings.Split(pass, "."); len(parts) == 3 {
		if raw, err := base64.RawURLEncoding.DecodeString(parts[1]); err == nil && json.Unmarshal(raw, &claims) == nil {
			return time.Unix(claims.Exp, 0)
		}
	}
	return time.Time{}
}
