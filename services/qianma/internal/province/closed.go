package province

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// Closed is the error code for the data directory of a closed province.
const Closed problem.Code = "province_closed"

// Closing returns the path of a file that `qianma close` writes. An empty name gives the directory.
func (l Layout) Closing(name string) string { return l.join("closing", name) }

// Mandate is the file whose existence marks the directory as closed. It is written before anything is destroyed.
func (l Layout) Mandate() string { return l.Closing("mandate.json") }

// IsClosed reports whether the directory's destruction has begun.
func (l Layout) IsClosed() bool {
	_, err := os.Lstat(l.Mandate())
	return err == nil
}

// RefuseClosed returns an error if the directory is closed. No process may start there, and no key may be created.
func (l Layout) RefuseClosed() error {
	if !l.IsClosed() {
		return nil
	}
	return problem.New(Closed, "the province of "+string(l)+" was closed, and does not start again",
		"qianma close finishes what was interrupted, and names the certificate; a new province needs another directory")
}

// loadClosed loads the host and topology of a closed province, whose supervisor runs until the audit logs expire.
func (t *Tenant) loadClosed() (err error) {
	if t.Host, err = readHost(t.Layout.Parcel()); err != nil {
		return t.RefuseClosed()
	}
	t.Topology, err = topology.Load(t.Layout.Topology())
	return err
}

// Take locks the directory against supervisors and `qianma apply`. It also works on a closed directory.
func (l Layout) Take() (io.Closer, error) { return takeLock(l.Lock()) }

func (l Layout) removedFile() string { return l.join("removed.json") }

// Removed returns the disks that left the province with data still on them, each as HOST@ADDRESS:FOLDER.
func (l Layout) Removed() (disks []string, err error) {
	raw, err := os.ReadFile(l.removedFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &disks)
	}
	if err != nil {
		return nil, problem.Wrap(err, problem.Malformed, l.removedFile()+" cannot be read", "correct it: a JSON list of the hosts that have left")
	}
	return disks, nil
}

// noteRemoved updates removed.json: it adds the hosts that were removed, and drops the hosts that are current.
func (l Layout) noteRemoved(current []Host) error {
	disk := func(h Host) string { return h.Name + "@" + h.Address + ":" + h.Folder }
	known, err := l.Removed()
	before, hostsErr := l.Hosts()
	if err := errors.Join(err, hostsErr); err != nil {
		return err
	}
	all := slices.Clone(known)
	for _, h := range before {
		if !slices.Contains(all, disk(h)) {
			all = append(all, disk(h))
		}
	}
	all = slices.DeleteFunc(all, func(d string) bool { return slices.ContainsFunc(current, func(h Host) bool { return disk(h) == d }) })
	if slices.Equal(all, known) {
		return nil
	}
	return replaceJSON(l.removedFile(), all)
}
