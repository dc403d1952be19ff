// Package enrolment keeps what identifies a sending computer: its keys, its access tokens, and the folder that
// holds its state. That folder does not depend on the working directory. The package reads no rows.
package enrolment

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"qianma/cluster/access"
	"qianma/cluster/atomicfile"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
)

// device is the content of a device's key file. The key never leaves the device.
type device struct {
	Grant string `json:"grant"`
	Seed  []byte `json:"seed"`
}

// Files of a device.
const (
	deviceFile = "device.key"
	PassFile   = "pass"
)

// Redeem enrols a new key in dir with a one-time code, and returns the first access token. It saves the key
// first, so that the next call continues with the same key if the response is lost.
func Redeem(ctx context.Context, api *client.Client, code, dir string) (string, error) {
	code = access.FullCode(code)
	key, reused, err := deviceKey(dir, code[:min(len(code), 16)])
	if err != nil {
		return "", err
	}
	if reused {
		if pass, err := api.Renew(ctx, dir); err == nil {
			return pass, nil
		}
	}
	body := nodeapi.EnrolRequest{Code: code, Key: access.KeyText(key.Public().(ed25519.PublicKey))}
	response, err := nodeapi.Enrol(body).Try(ctx, api)
	if err != nil {
		if !reused && problem.From(err).Side() == problem.Client {
			_ = os.Remove(filepath.Join(dir, deviceFile)) // the code was refused, so nothing is bound to the key
		}
		return "", err
	}
	return response.Pass, nil
}

// deviceKey creates a key for a grant, or reuses the key of an earlier run that got no access token.
func deviceKey(dir, grant string) (key ed25519.PrivateKey, reused bool, err error) {
	path := filepath.Join(dir, deviceFile)
	if raw, err := os.ReadFile(path); !errors.Is(err, os.ErrNotExist) {
		var saved device
		_, statErr := os.Stat(filepath.Join(dir, PassFile))
		enrolled := statErr == nil
		sameGrant := json.Unmarshal(raw, &saved) == nil && saved.Grant == grant && len(saved.Seed) == ed25519.SeedSize
		if enrolled || !sameGrant {
			return nil, false, problem.New(problem.Conflict, "this directory has the key of a device already", "name another with --out")
		}
		return ed25519.NewKeyFromSeed(saved.Seed), true, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, false, err
	}
	if _, key, err = ed25519.GenerateKey(rand.Reader); err != nil {
		return nil, false, err
	}
	raw, err := json.Marshal(device{grant, key.Seed()})
	if err != nil {
		return nil, false, err
	}
	return key, false, atomicfile.Replace(path, raw, 0o600)
}
