// Package overlay plants bugs in a program at build time, to check that a test finds them.
//
// The source tree is never changed: the Go command gets edited copies through -overlay. Such a program contains all its
// plants, and enables the plants that the environment variable PLANT names. An edit checks for that by calling
// planted("name"), a function that is added to the package of each edited file.
package overlay

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Edit replaces the only occurrence of a text in a file. File is relative to the module's root.
type Edit = struct{ File, From, To string }

const switchFile = `package %s

import (
	"os"
	"slices"
	"strings"
)

var awake = strings.Fields(os.Getenv("PLANT"))

func planted(name string) bool { return slices.Contains(awake, name) }
`

// Write puts the edited and the added files into dir, and returns the file for -overlay. A plant
// that no longer fits the code is left out, and moved says why.
func Write(root, dir string, plants map[string][]Edit, added map[string]string) (file string, moved map[string]error, err error) {
	texts, moved := map[string]string{}, map[string]error{}
	maps.Copy(texts, added)
	for _, name := range slices.Sorted(maps.Keys(plants)) {
		next := maps.Clone(texts)
		if moved[name] = apply(root, plants[name], next); moved[name] == nil {
			texts = next
		}
	}
	list := struct{ Replace map[string]string }{map[string]string{}}
	for file, text := range texts {
		changed := filepath.Join(dir, strings.ReplaceAll(file, "/", "-"))
		if err := os.WriteFile(changed, []byte(text), 0o600); err != nil {
			return "", nil, err
		}
		list.Replace[filepath.Join(root, file)] = changed
	}
	raw, err := json.Marshal(list)
	if err != nil {
		return "", nil, err
	}
	file = filepath.Join(dir, "overlay.json")
	return file, moved, os.WriteFile(file, raw, 0o600)
}

func apply(root string, edits []Edit, texts map[string]string) error {
	for _, e := range edits {
		if texts[e.File] == "" {
			raw, err := os.ReadFile(filepath.Join(root, e.File))
			if err != nil {
				return err
			}
			texts[e.File] = string(raw)
		}
		if n := strings.Count(texts[e.File], e.From); n != 1 {
			return fmt.Errorf("%s has %q %d times: the plant has to follow the code", e.File, e.From, n)
		}
		texts[e.File] = strings.Replace(texts[e.File], e.From, e.To, 1)
		folder := filepath.Dir(e.File)
		texts[filepath.Join(folder, "planted.go")] = fmt.Sprintf(switchFile, filepath.Base(folder))
	}
	return nil
}
