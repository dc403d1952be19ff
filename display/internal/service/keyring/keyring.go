// Package keyring loads the keys that sign and verify QR tokens, and reloads them when their files change.
package keyring

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"qianma/display/token"
)

// Keyring has this carrier's private token key and every carrier's public keys, from a secrets directory.
// While in use it checks the files every Pace seconds, so a rotation needs no restart. If the files cannot
// be read, it keeps the previous keys and logs a warning.
type Keyring struct {
	dir, carrier string
	current      atomic.Pointer[Keys]

	mu        sync.Mutex
	checkedAt atomic.Int64 // when the files were looked at last, Unix seconds
	modTimes  [2]time.Time // modification times of the loaded files
	log       *slog.Logger
	failure   string // the error of the last reload; empty if it succeeded
}

// Keys holds the keys that were loaded from the files at one time.
type Keys struct {
	Signer    token.Signer
	Set       *token.KeySet
	Published []byte // Set as JSON
	notBefore time.Time
	notAfter  time.Time
}

// Pace is how often the files are looked at, in seconds.
const Pace = 5

// Open reads the files of a secrets directory.
func Open(dir, carrier string) (*Keyring, error) {
	k := &Keyring{dir: dir, carrier: carrier, log: slog.Default()}
	return k, k.read()
}

func (k *Keyring) files() [2]string {
	return [2]string{filepath.Join(k.dir, token.PrivateFile(k.carrier)), filepath.Join(k.dir, token.KeySetFile)}
}

func (k *Keyring) read() error {
	var modTimes [2]time.Time
	for i, name := range k.files() {
		info, err := os.Stat(name)
		if err != nil {
			return fmt.Errorf("token keys: %w", err)
		}
		modTimes[i] = info.ModTime()
	}
	if modTimes == k.modTimes {
		return nil
	}
	signer, err := token.LoadSigner(k.files()[0])
	if err != nil {
		return fmt.Errorf("token keys: %w", err)
	}
	set, err := token.LoadKeySet(k.files()[1])
	if err != nil {
		return fmt.Errorf("token keys: %w", err)
	}
	next := &Keys{Signer: signer, Set: set}
	if next.Published, err = json.Marshal(set); err != nil {
		return err
	}
	for _, key := range set.Keys() {
		if string(key.ID) == string(signer.KeyID()) {
			next.notBefore, next.notAfter = key.NotBefore, key.NotAfter
		}
	}
	if next.notAfter.IsZero() {
		return errors.New("token keys: the private key is not among the published ones: nobody could check its tokens")
	}
	k.current.Store(next)
	k.modTimes = modTimes
	return nil
}

// SetLogger sets where failed reloads are logged.
func (k *Keyring) SetLogger(log *slog.Logger) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.log = log
}

// reload reads the files, and logs each new failure once. The caller holds mu.
func (k *Keyring) reload() {
	switch err := k.read(); {
	case err == nil:
		k.failure = ""
	case err.Error() != k.failure:
		k.failure = err.Error()
		k.log.Warn("the token keys cannot be reloaded, so the previous keys stay in use; fix the files before those keys expire", "error", err)
	}
}

// At returns the current keys, after reloading the files if a check is due. unix is the current time in seconds.
func (k *Keyring) At(unix int64) *Keys {
	// If the clock was set back, check at once, rather than when it reaches the last check's time again.
	if at := k.checkedAt.Load(); (unix >= at+Pace || unix < at) && k.mu.TryLock() {
		defer k.mu.Unlock()
		k.checkedAt.Store(unix)
		k.reload()
	}
	return k.current.Load()
}

// Expiry returns when this carrier's signing key expires.
func (k *Keyring) Expiry(now time.Time) time.Time { return k.At(now.Unix()).notAfter }

// Check returns an error if the signing key has expired or is not valid yet.
func (k *Keyring) Check(now time.Time) error {
	if keys := k.At(now.Unix()); now.Before(keys.notBefore) || !now.Before(keys.notAfter) {
		return errors.New("the token key does not count at this time: renew it (qianma renew)")
	}
	return nil
}
