package province

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// Tenant is the data directory of one host of several, opened by the host's
// supervisor. What was delivered lies in a parcel, from which each file is put in its
// place: a process whose directory was deleted finds its configuration again.
type Tenant struct {
	Layout
	Host     Host
	Topology *topology.Topology
	Parcel   string // digest

	lock *os.File
}

// OpenTenant opens a host's data directory and puts what was delivered in its place.
func OpenTenant(dir string) (*Tenant, error) {
	l, err := At(dir)
	if err != nil {
		return nil, undelivered(err, dir)
	}
	t := &Tenant{Layout: l}
	if t.lock, err = takeLock(l.Lock()); err != nil {
		return nil, err
	}
	if err := t.settle(); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

func undelivered(err error, dir string) error {
	return problem.Wrap(err, problem.NotFound, "nothing was delivered to "+dir, "run install.sh of this host's folder, which qianma apply writes")
}

// Close lets another open the directory.
func (t *Tenant) Close() error { return t.lock.Close() }

func (t *Tenant) settle() error {
	var err error
	if t.IsClosed() {
		return t.reopen()
	}
	if t.Host, err = readHost(t.Layout.Parcel()); err != nil {
		return undelivered(err, string(t.Layout))
	}
	if t.Parcel, err = Digest(t.Layout.Parcel()); err != nil {
		return err
	}
	if err := errors.Join(t.place(""), t.withdraw("secrets"), t.withdraw("control")); err != nil {
		return err
	}
	if err := os.MkdirAll(t.Logs(), 0o755); err != nil {
		return err
	}
	t.Topology, err = topology.Load(t.Layout.Topology())
	return err
}

// place copies what lies below a path of the parcel to where it is read.
func (t *Tenant) place(below string) error {
	from, err := filepath.EvalSymlinks(t.Layout.Parcel())
	if err != nil {
		return err
	}
	return filepath.WalkDir(filepath.Join(from, below), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, _ := filepath.Rel(from, path)
		if rel == seedDir {
			return fs.SkipDir // Prepare reads it where it is
		}
		to := t.join(rel)
		if d.IsDir() {
			return os.MkdirAll(to, 0o700)
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		raw, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return Replace(to, raw, info.Mode().Perm())
	})
}

// withdraw removes the keys in a directory that are delivered no more.
func (t *Tenant) withdraw(dir string) error {
	return filepath.WalkDir(t.join(dir), func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || d.IsDir() {
			return err
		}
		rel, _ := filepath.Rel(string(t.Layout), path)
		if _, err := os.Stat(filepath.Join(t.Layout.Parcel(), rel)); errors.Is(err, fs.ErrNotExist) {
			return os.Remove(path)
		}
		return nil
	})
}

// Prepare makes what a process needs before it starts, and notes with what it does.
func (t *Tenant) Prepare(p topology.Process, bin string) error {
	if err := t.RefuseClosed(); err != nil {
		return err
	}
	if err := t.place(filepath.Join(p.Carrier, p.Name)); err != nil {
		return err
	}
	// A seed that was too large for the parcel is brought by hand.
	if err := errors.Join(t.Seed().Move(p.Name, t.Process(p)), Layout(t.Layout.Parcel()).Seed().Copy(p.Name, t.Process(p))); err != nil {
		return err
	}
	link := t.Program(p.Name)
	if _, err := os.Stat(link); err != nil { // none yet, or of a build that was removed
		if err := t.Point(p.Name, filepath.Join(bin, Program(p.Subsystem))); err != nil {
			return err
		}
	}
	now, err := t.basis(p, t.Layout.Topology())
	with, unread := os.ReadFile(t.Layout.Topology())
	if err := errors.Join(err, unread); err != nil {
		return err
	}
	return errors.Join(Replace(t.startedWith(p.Name), with, 0o600), Replace(t.started(p.Name), []byte(now+"\n"), 0o600))
}

// Point has a process run another program from its next start on.
func (t *Tenant) Point(name, program string) error {
	link := t.Program(name)
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return err
	}
	next := link + ".new"
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Symlink(program, next); err != nil {
		return err
	}
	return os.Rename(next, link)
}

func (t *Tenant) started(name string) string { return t.Program(name) + ".started" }

// Stale reports whether a process would start with other files than it did: another
// program, configuration or list of processes.
func (t *Tenant) Stale(p topology.Process) bool { return t.staleWith(p, t.Layout.Topology()) }

func (t *Tenant) staleWith(p topology.Process, topologyFile string) bool {
	was, err := os.ReadFile(t.started(p.Name))
	if err != nil {
		return true
	}
	if _, err := os.Stat(t.Program(p.Name)); errors.Is(err, fs.ErrNotExist) {
		return true // its installation was removed: Prepare gives it the one that is there
	}
	now, err := t.basis(p, topologyFile)
	return err == nil && strings.TrimSpace(string(was)) != now
}

// basis is a digest of what a process reads at its start.
func (t *Tenant) basis(p topology.Process, topologyFile string) (string, error) {
	program, err := os.Stat(t.Program(p.Name))
	if err != nil {
		return "", err
	}
	h := sha256.New()
	fmt.Fprintln(h, program.Size(), program.ModTime().UnixNano())
	for _, path := range []string{t.Config(p), topologyFile} {
		raw, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		h.Write(raw)
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

func readHost(dir string) (Host, error) {
	var h Host
	raw, err := os.ReadFile(filepath.Join(dir, filepath.Base(Layout("").HostFile())))
	if err != nil {
		return h, err
	}
	return h, json.Unmarshal(raw, &h)
}

// Digest names the contents of a directory: two that are equal have one name.
func Digest(dir string) (string, error) {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return "", err
	}
	h := sha256.New()
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		raw, err := os.ReadFile(path)
		rel, _ := filepath.Rel(dir, path)
		fmt.Fprintf(h, "%s\x00%d\x00", rel, len(raw))
		h.Write(raw)
		return err
	})
	return hex.EncodeToString(h.Sum(nil)[:16]), err
}

// Bounds of a parcel.
const (
	parcelFiles = 1000
	parcelBytes = 64 << 20
)

// Send writes a parcel as Receive reads it.
func Send(w io.Writer, dir string) error {
	t := tar.NewWriter(w)
	if err := t.AddFS(os.DirFS(dir)); err != nil {
		return err
	}
	return t.Close()
}

// Receive takes in a parcel for the host of a data directory, which need not be there
// yet. The parcel counts when it is whole, by its digest, and for this host and
// province.
func Receive(dir, digest string, r io.Reader) error {
	l, err := Make(dir)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.join("parcels"), 0o700); err != nil {
		return err
	}
	fresh, err := os.MkdirTemp(l.join("parcels"), "new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(fresh)
	err = unpack(fresh, tar.NewReader(io.LimitReader(r, parcelBytes)))
	name, failed := Digest(fresh)
	if err = errors.Join(err, failed); err != nil || name != digest {
		return problem.Wrap(err, problem.Malformed, "the delivery was cut short or is none", "deliver it again: qianma apply")
	}
	if err := l.suits(fresh); err != nil {
		return err
	}
	return l.activateParcel(fresh, name)
}

// activateParcel atomically points the parcel link at an unpacked directory, and removes older parcels.
func (l Layout) activateParcel(fresh, name string) error {
	kept := l.join("parcels", name)
	if err := os.Rename(fresh, kept); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	next := l.join("parcels", "next")
	if err := os.Remove(next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Symlink(filepath.Join("parcels", name), next); err != nil {
		return err
	}
	if err := os.Rename(next, l.Parcel()); err != nil {
		return err
	}
	return l.forget(name)
}

// suits refuses what was meant for another host or province: its processes would join
// groups that know them elsewhere.
func (l Layout) suits(fresh string) error {
	now, err := readHost(fresh)
	if err != nil || now.Name == "" {
		return problem.Wrap(err, problem.Malformed, "the delivery names no host", "deliver what qianma apply writes")
	}
	if was, err := readHost(l.Parcel()); err == nil && was.Name != now.Name {
		return problem.New(problem.Conflict, "this is host "+was.Name+", and the delivery is for "+now.Name, "check the addresses in province.yaml")
	}
	province := func(dir string) string {
		t, err := topology.Load(filepath.Join(dir, "topology.json"))
		if err != nil {
			return ""
		}
		return t.Province
	}
	if was, is := province(l.Parcel()), province(fresh); was != "" && was != is {
		return problem.New(problem.Conflict, "host "+now.Name+" belongs to the province "+was+", not to "+is, "check the addresses in province.yaml")
	}
	if err := l.keepsKeys(now, Layout(fresh)); err != nil {
		return err
	}
	return l.keepsNames(now)
}

// keepsNames refuses to run a subsystem under another number. The process with the data would
// be stopped, and an empty one would take the name of another host's.
func (l Layout) keepsNames(now Host) error {
	was, err := readHost(l.Parcel())
	if err != nil || was.Carrier != now.Carrier {
		return nil
	}
	for _, old := range was.Processes {
		for _, name := range now.Processes {
			if name != old && SubsystemOf(name) == SubsystemOf(old) {
				return problem.New(problem.Conflict, "host "+now.Name+" has the data of "+old+", and this delivery would start an empty "+name+" in its place",
					"in hosts.json of the data directory, give each host the processes that host.json in its folder names, and apply again; if this host had left the province, stop it and empty "+string(l))
			}
		}
	}
	return nil
}

// forget removes former parcels: they hold keys.
func (l Layout) forget(but string) error {
	all, err := os.ReadDir(l.join("parcels"))
	for _, d := range all {
		if d.Name() != but {
			err = errors.Join(err, os.RemoveAll(l.join("parcels", d.Name())))
		}
	}
	return err
}

func unpack(dir string, t *tar.Reader) error {
	for n := 0; ; n++ {
		h, err := t.Next()
		if errors.Is(err, io.EOF) && n > 0 {
			return nil
		}
		if err != nil {
			return err
		}
		if n == parcelFiles || !filepath.IsLocal(h.Name) {
			return fmt.Errorf("file %q does not belong there", h.Name)
		}
		path := filepath.Join(dir, h.Name)
		switch h.Typeflag {
		case tar.TypeDir:
			err = os.MkdirAll(path, 0o700)
		case tar.TypeReg:
			err = unpackFile(path, t, h.FileInfo().Mode().Perm())
		default:
			err = fmt.Errorf("%q is no file", h.Name)
		}
		if err != nil {
			return err
		}
	}
}

func unpackFile(path string, r io.Reader, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode&0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, r)
	return errors.Join(err, f.Sync(), f.Close())
}
