package province

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"qianma/cluster/topology"
)

// NoteHeld records in the control machine's data directory that the province has had facts of these origins.
func (l Layout) NoteHeld(origins ...string) error {
	return errors.Join(topology.HeldBeside(l.Topology()).Note(origins...), l.ShareHeld())
}

// ShareHeld copies that record into every host's folder, from which install.sh copies it to an empty disk. The record
// is not part of the parcel, because a running host keeps its own.
func (l Layout) ShareHeld() error {
	hosts, err := l.Hosts()
	held := string(topology.HeldBeside(l.Topology()))
	files, readErr := os.ReadDir(held)
	if !errors.Is(readErr, fs.ErrNotExist) {
		err = errors.Join(err, readErr)
	}
	if err != nil {
		return err
	}
	for _, h := range hosts {
		p := &packer{dir: filepath.Join(l.HostFolder(h.Name), filepath.Base(held)), packed: Manifest{}}
		for _, f := range files {
			p.copy(f.Name(), filepath.Join(held, f.Name()), 0o600)
		}
		if len(files) == 0 {
			err = errors.Join(err, os.RemoveAll(p.dir))
		} else {
			err = errors.Join(err, p.err, p.removeObsolete())
		}
	}
	return err
}
