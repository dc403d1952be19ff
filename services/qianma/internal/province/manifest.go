package province

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// Manifest describes the files of a parcel, by their paths in it. It holds no key.
type Manifest map[string]File

// File is one file of a parcel.
type File struct {
	Digest   string          `json:"digest"`
	Settings json.RawMessage `json:"settings,omitempty"` // the file's contents, if it is one of settingsFiles
}

// settingsFiles are the names of the files that hold settings.
var settingsFiles = []string{Layout("").Plan(), Layout("").HostFile(), Layout("").Topology(), "config.json"}

// Holds reports whether raw equals the file's contents.
func (f File) Holds(raw []byte) bool { return f.Digest == digestOf(raw) }

func digestOf(raw []byte) string {
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:16])
}

func (m Manifest) add(name string, raw []byte) {
	f := File{Digest: digestOf(raw)}
	if slices.Contains(settingsFiles, filepath.Base(name)) && json.Valid(raw) {
		f.Settings = raw
	}
	m[name] = f
}

// ReadManifest describes the parcel in a directory.
func ReadManifest(dir string) (Manifest, error) {
	m, parcel := Manifest{}, os.DirFS(dir)
	return m, fs.WalkDir(parcel, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		raw, err := fs.ReadFile(parcel, name)
		m.add(name, raw)
		return err
	})
}

var credentials = regexp.MustCompile(`://[^/"\s]*@`)

// Redact removes user names, passwords and tokens from the URLs in a text.
func Redact(text string) string { return credentials.ReplaceAllString(text, "://xxxxx@") }
