package token

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"
)

const day = 24 * time.Hour

// How long a key signs, and how far the lives of keys differ, so that carriers
// do not change theirs on one day.
const (
	keyLife   = 2 * 365 * day
	keySpread = 90 * day
)

// A key is rotated in two steps: the next key is published first, and signs only later, because an offline
// gate knows only the keys that it fetched when it was last online.
const (
	publishBefore  = 180 * day // before the current key expires, the next key is published
	signBefore     = 90 * day  // before the current key expires, the next key starts to sign
	publishAtLeast = 30 * day  // a late key is published this long, while the current key has that much left
	backdate       = time.Hour
)

// nextFile holds the private half of a key that is published and does not sign.
func nextFile(carrier string) string { return "token-" + carrier + ".next.key" }

// Renew performs the rotation step that is due for a carrier's key, and describes it in done, which is "" if none was
// due. A carrier without a valid key gets one at once. Renew is safe to repeat, even after a crash, but not to run
// concurrently.
func Renew(dir, carrier string, now time.Time) (done string, err error) {
	set, err := LoadKeySet(filepath.Join(dir, KeySetFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	current, err := set.publishedKeyOf(dir, PrivateFile(carrier))
	if err != nil {
		return "", err
	}
	next, err := set.publishedKeyOf(dir, nextFile(carrier))
	if err != nil {
		return "", err
	}
	switch {
	case !current.isValidAt(now) && !next.isValidAt(now):
		return carrier + " signs tokens with a new key", GenerateKey(dir, carrier, now.Add(-backdate), randomLife())
	case !current.isValidAt(now) || next.isValidAt(now) && next.mayFollow(current, now):
		return carrier + " signs tokens with the next key", os.Rename(filepath.Join(dir, nextFile(carrier)), filepath.Join(dir, PrivateFile(carrier)))
	case !next.isValidAt(now) && current.NotAfter.Sub(now) < publishBefore:
		return "the next token key of " + carrier + " is published", generate(dir, carrier, nextFile(carrier), now.Add(-backdate), randomLife())
	}
	return "", nil
}

// Replace makes a carrier sign with a new key at once, after the old key has leaked. Offline gates learn the new key when
// they next fetch the published keys. Tokens of the old key stay valid.
func Replace(dir, carrier string, now time.Time) error {
	if err := os.Remove(filepath.Join(dir, nextFile(carrier))); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return GenerateKey(dir, carrier, now.Add(-backdate), randomLife())
}

func randomLife() time.Duration { return keyLife - rand.N(keySpread) }

// publishedKeyOf returns the published key that matches the private key in a file. It returns nil if the file is missing
// or invalid, or the key is not published. An unreadable file is an error, because it may hold a good key.
func (s *KeySet) publishedKeyOf(dir, file string) (*Key, error) {
	signer, err := LoadSigner(filepath.Join(dir, file))
	var unread *fs.PathError
	if errors.As(err, &unread) && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err != nil || s == nil {
		return nil, nil
	}
	key, _ := s.find(signer.KeyID())
	return key, nil
}

// isValidAt reports whether the key may sign at that time.
func (k *Key) isValidAt(now time.Time) bool {
	return k != nil && !now.Before(k.NotBefore) && now.Before(k.NotAfter)
}

// mayFollow reports whether it is time for the key to sign instead of another.
func (k *Key) mayFollow(current *Key, now time.Time) bool {
	left := current.NotAfter.Sub(now)
	return left < signBefore && (now.Sub(k.NotBefore) >= publishAtLeast || left < publishAtLeast)
}
