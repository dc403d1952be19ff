package scan

import (
	"io/fs"
	"os"
	"path/filepath"

	"qianma/services/internal/daykeys"
)

// addTags adds what stands for each person under the keys of days that a data directory still has.
func (t *targets) addTags(data string) error {
	dirs, _ := fs.Glob(os.DirFS(data), "*/*/"+daykeys.Dir) // the pattern is well-formed
	for _, dir := range dirs {
		keys, _, err := daykeys.Load(filepath.Join(data, dir))
		if err != nil {
			return err
		}
		for _, k := range keys {
			for line, p := range t.people {
				for _, index := range daykeys.Indexes {
					t.add(line, string(new(k.Tag(index.Of(p)))[:]))
				}
			}
		}
	}
	return nil
}
