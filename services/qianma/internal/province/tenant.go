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

// Tenant is a host's data directory, opened by the host's supervisor. The files that `qianma apply` delivers, called
// the parcel, are kept separately and copied into place. So a process whose directory was deleted gets its
// configuration back.
type Tenant struct {
	Layout
	Host     Host
	Topology *topology.Topology
	Parcel   string // the digest of the current parcel

	lock *os.File
}

// OpenTenant locks a host's data directory, and installs the files of the parcel.
func OpenTenant(dir string) (*Tenant, error) {
	l, err := At(dir)
	if err != nil {
		return nil, undelivered(err, dir)
	}
	t := &Tenant{Layout: l}
	if t.lock, err = takeLock(l.Lock()); err != nil {
		return nil, err
	}
	if err := t.installParcel(); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

func undelivered(err error, dir string) error {
	return problem.Wrap(err, problem.NotFound, "nothing was delivered to "+dir, "run install.sh of this host's folder, which qianma apply writes")
}

// Close releases the lock.
func (t *Tenant) Close() error { return t.lock.Close() }

func (t *Tenant) installParcel() error {
	var err error
	if t.IsClosed() {
		return t.loadClosed()
	}
	if t.Host, err = readHost(t.Layout.Parcel()); err != nil {
		return undelivered(err, string(t.Layout))
	}
	if t.Parcel, err = Digest(t.Layout.Parcel()); err != nil {
		return err
	}
	if err := errors.Join(t.installFiles(""), t.removeUndelivered("secrets"), t.removeUndelivered("control")); err != nil {
		return err
	}
	if err := os.MkdirAll(t.Logs(), 0o755); err != nil {
		return err
	}
	t.Topology, err = topology.Load(t.Layout.Topology())
	return err
}

// installFiles copies a subtree of the parcel into the data directory.
func (t *Tenant) installFiles(below string) error {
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
			return fs.SkipDir // Prepare reads the seed directly from the parcel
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

// removeUndelivered deletes the files under dir that the parcel no longer contains.
func (t *Tenant) removeUndelivered(dir string) error {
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

// Prepare installs a process's files before it starts, and records their digest for Stale.
func (t *Tenant) Prepare(p topology.Process, bin string) error {
	if err := t.RefuseClosed(); err != nil {
		return err
	}
	if err := t.installFiles(filepath.Join(p.Carrier, p.Name)); err != nil {
		return err
	}
	// The operator copies a seed by hand if it was too large for the parcel.
	if err := errors.Join(t.Seed().Move(p.Name, t.Process(p)), Layout(t.Layout.Parcel()).Seed().Copy(p.Name, t.Process(p))); err != nil {
		return err
	}
	link := t.Program(p.Name)
	if _, err := os.Stat(link); err != nil { // the link does not exist yet, or its build was removed
		if err := t.Point(p.Name, filepath.Join(bin, Program(p.Subsystem))); err != nil {
			return err
		}
	}
	digest, err := t.startupDigest(p, t.Layout.Topology())
	rawTopology, readErr := os.ReadFile(t.Layout.Topology())
	if err := errors.Join(err, readErr); err != nil {
		return err
	}
	return errors.Join(Replace(t.startedWith(p.Name), rawTopology, 0o600), Replace(t.started(p.Name), []byte(digest+"\n"), 0o600))
}

// Point atomically sets the symlink to the program that a process runs at its next start.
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

// Stale reports whether a process's program, configuration or topology has changed since it started.
func (t *Tenant) Stale(p topology.Process) bool { return t.staleWith(p, t.Layout.Topology()) }

func (t *Tenant) staleWith(p topology.Process, topologyFile string) bool {
	was, err := os.ReadFile(t.started(p.Name))
	if err != nil {
		return true
	}
	if _, err := os.Stat(t.Program(p.Name)); errors.Is(err, fs.ErrNotExist) {
		return true // the build was removed; Prepare falls back to the installed program
	}
	now, err := t.startupDigest(p, topologyFile)
	return err == nil && strings.TrimSpace(string(was)) != now
}

// startupDigest hashes a process's configuration and topology, and its program's size and modification time.
func (t *Tenant) startupDigest(p topology.Process, topologyFile string) (string, error) {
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

// Digest hashes the names and contents of all files under dir.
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

// Limits on the size of a parcel.
const (
	parcelFiles = 1000
	parcelBytes = 64 << 20
)

// Send writes a parcel as a tar archive, for Receive.
func Send(w io.Writer, dir string) error {
	t := tar.NewWriter(w)
	if err := t.AddFS(os.DirFS(dir)); err != nil {
		return err
	}
	return t.Close()
}

// Receive unpacks a parcel into a host's data directory, which it creates if necessary. The parcel takes effect only
// if it matches the digest and is meant for this host and province.
func Receive(dir, digest string, r io.Reader) error {
	l, err := Make(dir)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(l.join("parcels"), 0o700); err != nil {
		return err
	}
	staging, err := os.MkdirTemp(l.join("parcels"), "new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	err = unpack(staging, tar.NewReader(io.LimitReader(r, parcelBytes)))
	name, digestErr := Digest(staging)
	if err = errors.Join(err, digestErr); err != nil || name != digest {
		return problem.Wrap(err, problem.Malformed, "the delivery was cut short or is none", "deliver it again: qianma apply")
	}
	if err := l.validateParcel(staging); err != nil {
		return err
	}
	return l.activateParcel(staging, name)
}

// activateParcel atomically points the parcel link at an unpacked directory, and removes older parcels.
func (l Layout) activateParcel(staging, name string) error {
	kept := l.join("parcels", name)
	if err := os.Rename(staging, kept); err != nil && !errors.Is(err, fs.ErrExist) {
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
	return l.removeOldParcels(name)
}

// validateParcel rejects a parcel for another host or province. Its processes would join raft groups that know them
// at other addresses.
func (l Layout) validateParcel(staging string) error {
	incoming, err := readHost(staging)
	if err != nil || incoming.Name == "" {
		return problem.Wrap(err, problem.Malformed, "the delivery names no host", "deliver what qianma apply writes")
	}
	if was, err := readHost(l.Parcel()); err == nil && was.Name != incoming.Name {
		return problem.New(problem.Conflict, "this is host "+was.Name+", and the delivery is for "+incoming.Name, "check the addresses in province.yaml")
	}
	province := func(dir string) string {
		t, err := topology.Load(filepath.Join(dir, "topology.json"))
		if err != nil {
			return ""
		}
		return t.Province
	}
	if was, is := province(l.Parcel()), province(staging); was != "" && was != is {
		return problem.New(problem.Conflict, "host "+incoming.Name+" belongs to the province "+was+", not to "+is, "check the addresses in province.yaml")
	}
	if err := l.checkKeysKept(incoming, Layout(staging)); err != nil {
		return err
	}
	return l.checkNamesKept(incoming)
}

// checkNamesKept rejects a parcel that renumbers a process. The process with the data would stop, and an empty
// process would take a name that belongs to another host.
func (l Layout) checkNamesKept(incoming Host) error {
	current, err := readHost(l.Parcel())
	if err != nil || current.Carrier != incoming.Carrier {
		return nil
	}
	for _, old := range current.Processes {
		for _, name := range incoming.Processes {
			if name != old && SubsystemOf(name) == SubsystemOf(old) {
				return problem.New(problem.Conflict, "host "+incoming.Name+" has the data of "+old+", and this delivery would start an empty "+name+" in its place",
					"in hosts.json of the data directory, give each host the processes that host.json in its folder names, and apply again; if this host had left the province, stop it and empty "+string(l))
			}
		}
	}
	return nil
}

// removeOldParcels deletes all other parcels, because they contain keys.
func (l Layout) removeOldParcels(current string) error {
	all, err := os.ReadDir(l.join("parcels"))
	for _, d := range all {
		if d.Name() != current {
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
