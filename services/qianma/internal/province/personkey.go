package province

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"qianma/cluster/problem"
)

// personKey makes the pseudonyms that facts are stored by. A province keeps it for ever: under
// another, no restriction is found and everybody is green.
func (l Layout) personKey() string { return filepath.Join(l.Secrets(), "person.key") }

// keepsPersonKey refuses a directory that has lost the key. Endpoints are written after it.
func (l Layout) keepsPersonKey() error {
	_, made := os.Stat(l.Endpoints())
	if _, err := os.Stat(l.personKey()); made != nil || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return problem.New(problem.NotFound, l.personKey()+" is gone, and with a new one everybody would be green; nothing was changed",
		"put it back, from the safe or from secrets/ of a host; or qianma restore a backup into a new directory")
}

// samePersonKey refuses a parcel that has another key than the host's.
func (l Layout) samePersonKey(fresh string) error {
	was, none := os.ReadFile(Layout(l.Parcel()).personKey())
	is, err := os.ReadFile(Layout(fresh).personKey())
	if none != nil || err != nil || bytes.Equal(bytes.TrimSpace(was), bytes.TrimSpace(is)) {
		return nil
	}
	return problem.New(problem.Conflict, "this host was installed from another data directory: the delivery has another person.key, with which everybody would be green",
		"name the directory that the province is run from with --data; if it is lost, qianma restore a backup into a new one; for a new province, stop the host and empty "+string(l))
}
