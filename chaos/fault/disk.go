package fault

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"qianma/internal/admin"
)

func init() {
	register(Fault{Name: "fill-disk", Says: "a file takes all free space of the file system under a carrier", Needs: Disks, plan: fillDisk})
	acts["fill"], acts["unfill"] = fill, unfill
	cancellable["fill"] = true
}

// ErrNoDisks is returned when a fault would fill a file system that holds more than one carrier.
var ErrNoDisks = errors.New("the carriers of this province have no file systems of their own; mount one at each carrier's folder in the data directory before: qianma up")

// hasDisks reports whether each carrier's folder is a mount point.
func hasDisks(w *admin.World) bool {
	var data, folder syscall.Stat_t
	for _, carrier := range w.Topology.Carriers {
		if syscall.Stat(w.Data, &data) != nil || syscall.Lstat(filepath.Join(w.Data, carrier), &folder) != nil || folder.Dev == data.Dev {
			return false
		}
	}
	return true
}

// fillDisk restarts no process afterwards: the processes have to recover by themselves.
func fillDisk(p *Plan, s Spec, t Targets) error {
	if len(t.Carriers) != 1 || s.For == 0 {
		return fmt.Errorf("%s needs for, and a target such as carrier:unicom", s.Fault)
	}
	ballast := filepath.Join(t.Carriers[0], "drill-ballast")
	p.inject(Action{Do: "fill", Path: ballast})
	p.undo(Action{Do: "unfill", Path: ballast})
	for _, name := range t.Names() {
		p.verify(Action{Do: "ready", On: name, For: restartMax})
	}
	p.Down = t.Names()
	return nil
}

func fill(ctx context.Context, w *admin.World, a Action) error {
	ballast, err := os.Create(filepath.Join(w.Data, a.Path))
	if err != nil {
		return err
	}
	defer ballast.Close()
	for block := make([]byte, 1<<20); err == nil; err = errors.Join(err, ctx.Err()) {
		_, err = ballast.Write(block)
	}
	if errors.Is(err, syscall.ENOSPC) {
		return nil
	}
	return err
}

func unfill(_ context.Context, w *admin.World, a Action) error {
	if err := os.Remove(filepath.Join(w.Data, a.Path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
