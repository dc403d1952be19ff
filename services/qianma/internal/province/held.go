package province

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"qianma/cluster/topology"
)

// NoteHeld keeps in the directory that hosts are run from that the province has had facts of origins.
func (l Layout) NoteHeld(origins ...string) error {
	return errors.Join(topology.HeldBeside(l.Topology()).Note(origins...), l.ShareHeld())
}

// ShareHeld puts what the province has held into the folder of every host, from which install.sh
// gives it to an empty disk. It is no part of the parcel: a host that runs keeps its own.
func (l Layout) ShareHeld() error {
	hosts, err := l.Hosts()
	held := string(topology.HeldBeside(l.Topology()))
	files, unread := os.ReadDir(held)
	if !errors.Is(unread, fs.ErrNotExist) {
		err = errors.Join(err, unread)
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
