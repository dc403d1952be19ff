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

// personKey makes the pseudonyms that facts are stored by. A province keeps it for ever: under
// another, no restriction is found and everybody is green.
func (l Layout) personKey() string { return filepath.Join(l.Secrets(), "person.key") }

// provinceID is a digest of the key that may be published, or "" if the key cannot be read.
func (l Layout) provinceID() string {
	key, err := os.ReadFile(l.personKey())
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(append([]byte("qianma province id\x00"), key...))
	return hex.EncodeToString(sum[:16])
}

// keepsPersonKey refuses a directory that has lost the key. Endpoints are written after it.
func (l Layout) keepsPersonKey() error {
	_, made := os.Stat(l.Endpoints())
	if _, err := os.Stat(l.personKey()); made != nil || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return problem.New(problem.NotFound, l.personKey()+" is gone, and with a new one everybody would be green; nothing was changed",
		"put it back, from the safe or from secrets/ of a host; or qianma restore a backup into a new directory")
}
