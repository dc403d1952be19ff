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

// spareDir is the subdirectory of a host's folder with the package for a machine that has no installation yet.
const spareDir = "spare"

// lastPackage returns the path of the package that was applied last, or "". New machines get this package.
func lastPackage(l province.Layout) string {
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

// addPackage adds a package to a host's folder. install.sh always installs a package from --package, but installs
// the last package only on a new machine.
func (j *job) addPackage(dir string) error {
	fallback := ""
	if j.Package == "" {
		fallback = lastPackage(province.Layout(j.Data))
	}
	return errors.Join(setPackage(dir, j.Package), setPackage(filepath.Join(dir, spareDir), fallback))
}

// setPackage makes file the only package in dir. An empty file name removes all packages.
func setPackage(dir, file string) error {
	next := filepath.Join(dir, ".next")
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if file != "" {
		if err := errors.Join(os.MkdirAll(dir, 0o700), linkOrCopy(file, next)); err != nil {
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

func linkOrCopy(from, to string) error {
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
