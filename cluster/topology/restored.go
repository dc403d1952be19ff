package topology

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// RestoredFile is in the directory of each process with which a province was made from a backup. It is a JSON
// object that says, by origin, how many facts the backup has. Erased and expired facts count, as in a watermark.
const RestoredFile = "restored.json"

// ReadRestored reads the RestoredFile of a directory. Without that file, it returns no origins.
func ReadRestored(dir string) (facts map[string]uint64, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, RestoredFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(raw, &facts)
	return facts, err
}
