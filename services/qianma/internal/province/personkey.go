package province

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"qianma/cluster/problem"
)

// personKey is the path of the key from which pseudonyms are derived. The key must never change: facts are stored by
// pseudonym, so with another key no restriction would be found, and everybody would be green.
func (l Layout) personKey() string { return filepath.Join(l.Secrets(), "person.key") }

// provinceID returns a digest of the person key that is safe to publish, or "" if the key cannot be read.
func (l Layout) provinceID() string {
	key, err := os.ReadFile(l.personKey())
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(append([]byte("qianma province id\x00"), key...))
	return hex.EncodeToString(sum[:16])
}

// checkPersonKeyKept fails if the directory has lost its person key. endpoints.json is written after the key, so its
// presence shows that the key once existed.
func (l Layout) checkPersonKeyKept() error {
	_, endpointsErr := os.Stat(l.Endpoints())
	if _, err := os.Stat(l.personKey()); endpointsErr != nil || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return problem.New(problem.NotFound, l.personKey()+" is gone, and with a new one everybody would be green; nothing was changed",
		"put it back, from the safe or from secrets/ of a host; or qianma restore a backup into a new directory")
}
