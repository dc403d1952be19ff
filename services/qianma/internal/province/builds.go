package province

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
)

// Limits on a program's size, and on the time that its --version may take.
const (
	programMax = 512 << 20
	versionMax = 30 * time.Second
)

var buildName = regexp.MustCompile(`^qianma-[0-9A-Za-z][0-9A-Za-z.+_-]{0,80}$`)

// BuildOf returns the build name of an archive from `make package`, which is its top-level directory.
func BuildOf(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", problem.Wrap(err, problem.NotFound, "there is no package "+file, "build one with: make package")
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err == nil {
		var h *tar.Header
		if h, err = tar.NewReader(z).Next(); err == nil {
			if name, _, _ := strings.Cut(path.Clean(h.Name), "/"); buildName.MatchString(name) {
				return name, nil
			}
		}
	}
	return "", problem.Wrap(err, problem.Malformed, file+" is no package of programs", "use the .tar.gz that make package writes")
}

// Unpack extracts a package's daemons into the build's directory. It runs each daemon with --version, to reject a
// build that does not work on this machine.
func (l Layout) Unpack(ctx context.Context, build string, r io.Reader) error {
	if !buildName.MatchString(build) {
		return problem.New(problem.Invalid, "a build cannot be called that", "use the .tar.gz that make package writes")
	}
	if err := os.MkdirAll(l.Builds(), 0o700); err != nil {
		return err
	}
	staging, err := os.MkdirTemp(l.Builds(), ".new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	packed, err := forEachDaemon(r, func(program string, r io.Reader) error { return unpackFile(filepath.Join(staging, program), r, 0o755) })
	if err != nil {
		return problem.Wrap(err, problem.Malformed, "the package was cut short or is none", "send it again")
	}
	var programs []string
	for _, s := range catalog.All {
		if !s.Added() || slices.Contains(packed, s.Name) { // an older package lacks the subsystems that were added later
			programs = append(programs, s.Program())
		}
	}
	for _, program := range programs {
		if err := checkRunnable(ctx, filepath.Join(staging, program)); err != nil {
			return problem.Wrap(err, problem.Invalid, program+" of "+build+" does not run on this machine", "build the package for its processor")
		}
	}
	if err := l.linkUnchanged(staging, programs); err != nil {
		return err
	}
	return l.installBuild(staging, build, programs)
}

// installBuild renames an unpacked directory to the build's name. If the build exists, it adds the missing programs.
func (l Layout) installBuild(staging, build string, programs []string) error {
	dir := filepath.Join(l.Builds(), build)
	if err := os.Rename(staging, dir); !errors.Is(err, os.ErrExist) {
		return err
	}
	for _, program := range programs { // an older supervisor unpacked only the programs that it knew
		if err := os.Link(filepath.Join(staging, program), filepath.Join(dir, program)); err != nil && !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	return nil
}

// linkUnchanged replaces programs with hard links to identical programs of other builds. A process whose program is
// unchanged then needs no restart.
func (l Layout) linkUnchanged(staging string, programs []string) error {
	for _, program := range programs {
		staged := filepath.Join(staging, program)
		others, err := filepath.Glob(filepath.Join(l.Builds(), "qianma-*", program))
		if err != nil {
			return err
		}
		for _, other := range others {
			if !sameContents(staged, other) {
				continue
			}
			if err := errors.Join(os.Remove(staged), os.Link(other, staged)); err != nil {
				return err
			}
			break
		}
	}
	return nil
}

// sameContents reports whether two files have the same contents.
func sameContents(a, b string) bool {
	one, err := os.Stat(a)
	if err != nil {
		return false
	}
	two, err := os.Stat(b)
	if err != nil || one.Size() != two.Size() {
		return false
	}
	x, err := digest(a)
	if err != nil {
		return false
	}
	y, err := digest(b)
	return err == nil && x == y
}

func digest(path string) (sum [sha256.Size]byte, err error) {
	f, err := os.Open(path)
	if err != nil {
		return sum, err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return [sha256.Size]byte(h.Sum(nil)), err
}

func checkRunnable(ctx context.Context, program string) error {
	ctx, cancel := context.WithTimeout(ctx, versionMax)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "--version").CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w: %.200s", err, out)
	}
	return nil
}

// SubsystemsIn lists the subsystems whose daemons a package has.
func SubsystemsIn(file string) ([]string, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	packed, err := forEachDaemon(f, func(string, io.Reader) error { return nil })
	if err != nil {
		return nil, problem.Wrap(err, problem.Malformed, file+" was cut short or is no package", "use the .tar.gz that make package writes")
	}
	return packed, nil
}

// forEachDaemon calls each for every daemon in a package's lib/qianma, and returns their subsystems.
func forEachDaemon(r io.Reader, each func(program string, r io.Reader) error) (subsystems []string, err error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	for t := tar.NewReader(z); ; {
		h, err := t.Next()
		if errors.Is(err, io.EOF) {
			return subsystems, nil
		}
		if err != nil {
			return nil, err
		}
		name := path.Base(h.Name)
		i := slices.IndexFunc(catalog.All, func(s catalog.Subsystem) bool { return s.Program() == name })
		if h.Typeflag != tar.TypeReg || i < 0 || path.Base(path.Dir(h.Name)) != "qianma" {
			continue
		}
		if h.Size > programMax {
			return nil, fmt.Errorf("%s has %d bytes", name, h.Size)
		}
		if err := each(name, t); err != nil {
			return nil, err
		}
		subsystems = append(subsystems, catalog.All[i].Name)
	}
}

// Installed is the build name for the programs that are installed next to the supervisor.
const Installed = "installed"

// Run selects the build for a process's next start.
func (t *Tenant) Run(name, build, bin string) error {
	dir := filepath.Join(t.Builds(), build)
	if build == Installed {
		dir = bin
	} else if !buildName.MatchString(build) {
		return problem.New(problem.Invalid, "a build cannot be called that", "qianma upgrade sends builds to hosts")
	}
	program := filepath.Join(dir, Program(SubsystemOf(name)))
	if _, err := os.Stat(program); err != nil {
		return problem.Wrap(err, problem.NotFound, "this host has no build "+build, "qianma upgrade sends it")
	}
	return t.Point(name, program)
}

// Runs returns the build that a process will run at its next start.
func (t *Tenant) Runs(name string) string {
	program, err := os.Readlink(t.Program(name))
	if err != nil || filepath.Dir(filepath.Dir(program)) != t.Builds() {
		return Installed
	}
	return filepath.Base(filepath.Dir(program))
}
