package apply

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/services/qianma/internal/province"
)

// spare is where a host's folder has the package for a machine that has none yet.
const spare = "spare"

// remembered is the package that hosts were given last, so that a machine that is new
// gets it too; "": there is none.
func remembered(l province.Layout) string {
	if paths := packages(l.Package()); len(paths) > 0 {
		return paths[0]
	}
	return ""
}

func packages(dir string) (out []string) {
	files, _ := os.ReadDir(dir) // a directory that is not there has none
	for _, f := range files {
		if isPackage(f.Name()) {
			out = append(out, filepath.Join(dir, f.Name()))
		}
	}
	return out
}

// isPackage reports whether install.sh would install a file.
func isPackage(name string) bool {
	return slices.ContainsFunc([]string{".deb", ".rpm", ".tar.gz"}, func(kind string) bool { return strings.HasSuffix(name, kind) })
}

// enclose puts the package into a host's folder: one that is named is installed in any
// case, and one that is remembered where there is none.
func (j *job) enclose(dir string) error {
	rest := ""
	if j.Package == "" {
		rest = remembered(province.Layout(j.Data))
	}
	return errors.Join(keep(dir, j.Package), keep(filepath.Join(dir, spare), rest))
}

// keep has a directory hold one package, or none, in place of those that are there. It
// makes no second copy where the disk can do without.
func keep(dir, file string) error {
	next := filepath.Join(dir, ".next")
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if file != "" {
		if err := errors.Join(os.MkdirAll(dir, 0o700), link(file, next)); err != nil {
			return err
		}
	}
	for _, path := range packages(dir) {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	if file == "" {
		return nil
	}
	return os.Rename(next, filepath.Join(dir, filepath.Base(file)))
}

func link(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	f, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, in)
	return errors.Join(err, f.Close())
}
