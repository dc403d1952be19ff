package apply

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/services/qianma/internal/province"
)

// spareDir is the subdirectory of a host's folder with the package for a machine that has no installation yet.
const spareDir = "spare"

func packages(dir string) (out []string) {
	files, _ := os.ReadDir(dir) // a missing directory has no packages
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
func (j *job) addPackage(h province.Host, dir string) error {
	used, unused := dir, filepath.Join(dir, spareDir)
	if len(j.Package) == 0 {
		used, unused = unused, used
	}
	if file := j.packageOf(h); file != "" {
		return errors.Join(setPackages(used, file), setPackages(unused))
	}
	return errors.Join(setPackages(used), setPackages(unused))
}

// setPackages makes files the only packages in dir. The files may already be in dir.
func setPackages(dir string, files ...string) error {
	next := filepath.Join(dir, ".next")
	defer os.Remove(next) // renaming a link over its own file leaves the link
	var kept []string
	for _, file := range files {
		path := filepath.Join(dir, filepath.Base(file))
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.RemoveAll(next)); err != nil {
			return err
		}
		if err := linkOrCopy(file, next); err != nil {
			return err
		}
		if err := os.Rename(next, path); err != nil {
			return err
		}
		kept = append(kept, path)
	}
	for _, path := range without(packages(dir), kept) {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	return nil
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
