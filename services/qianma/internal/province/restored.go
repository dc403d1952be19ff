package province

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/localstate"
)

const seedDir = "restored"

// Seed is the directory in which a restore stages files. It exists until the restore has finished.
func (l Layout) Seed() localstate.Seed { return localstate.Seed(l.join(seedDir)) }

// Inherit stores a backup's settings as the defaults for the province that will be created here.
func (l Layout) Inherit(p Plan) error { return replaceJSON(Layout(l.Seed()).Plan(), p) }

// InheritHosts stores a backup's hosts, so that a host with the same name gets the same process names.
func (l Layout) InheritHosts(hosts []Host) error {
	return replaceJSON(Layout(l.Seed()).HostsFile(), hosts)
}

// InheritedHosts returns the hosts that InheritHosts stored.
func (l Layout) InheritedHosts() ([]Host, error) { return Layout(l.Seed()).Hosts() }

// Restoring reports whether a restore into the directory is unfinished.
func (l Layout) Restoring() bool {
	p, _ := l.inherited() // an unreadable plan is reported at startup
	return p.Name != ""
}

// inherited returns the plan that Inherit stored, or the zero Plan.
func (l Layout) inherited() (Plan, error) {
	p, err := Layout(l.Seed()).ReadPlan()
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return p, err
}

// withDefaults fills the unset fields of w from p. It skips the settings that depend on the old location: addresses,
// links, and external NATS and etcd.
func (w Wish) withDefaults(p Plan) Wish {
	w.Name, w.Division = cmp.Or(w.Name, p.Name), cmp.Or(w.Division, p.Division)
	w.Grants, w.With = cmp.Or(w.Grants, p.Grants), union(w.With, p.With)
	w.HourlyLimits = overlay(p.HourlyLimits, w.HourlyLimits)
	w.NoDrills, w.Traces = w.NoDrills || p.NoDrills, cmp.Or(w.Traces, &p.Traces)
	if len(w.NATS)+len(w.Etcd) == 0 {
		w.Backbone = cmp.Or(w.Backbone, p.Backbone)
	}
	if w.Proxies == nil {
		w.Proxies = p.Proxies
	}
	if w.Names == nil {
		w.Names = p.Names
	}
	shards := map[string]int{}
	maps.Copy(shards, p.Shards)
	maps.Copy(shards, w.Shards)
	w.Shards = shards
	return w
}

// InheritedShards returns the shard counts of the unfinished restore, or nil.
func (l Layout) InheritedShards() (map[string]int, error) {
	p, err := l.inherited()
	return p.Shards, err
}

// checkFitsBackup fails if the topology lacks a subsystem of the backup that is being restored, or has other shard
// counts.
func (h *Home) checkFitsBackup() error {
	backupPlan, err := h.inherited()
	for _, s := range backupPlan.With {
		if !h.Topology.Runs(s) {
			return problem.New(problem.Conflict, "the backup has "+s+", and the file does not ask for it", "write with: ["+s+"]")
		}
	}
	return cmp.Or(err, backupPlan.checkRestoreShards(h.Topology.Shards))
}

// checkRestoreShards fails if shards differs from an inherited plan. Displays would wait for origins that never
// arrive.
func (p Plan) checkRestoreShards(shards map[string]int) error {
	for s, n := range p.Shards {
		if actual := max(1, shards[s]); actual != n {
			return problem.New(problem.Conflict, fmt.Sprintf("the backup is being restored into %d shards of %s, and the province would have %d", n, s, actual),
				fmt.Sprintf("name %d; or first repeat qianma restore with --shards %s=%d", n, s, actual))
		}
	}
	return nil
}

// seedBytes limits the seed files in a parcel. The restore reports the audit logs that were left out.
const seedBytes = parcelBytes * 3 / 4

// seed packs the floor, the records, and those audit logs of a host's processes that fit.
func (p *packer) seed(from localstate.Seed, host Host) {
	room := int64(seedBytes)
	room -= p.packIfFits(from, room, from.Floor())
	room -= p.packIfFits(from, room, from.Records())
	for _, name := range host.Processes {
		files, _ := os.ReadDir(from.Audit(name))
		var paths []string
		for _, f := range files {
			paths = append(paths, filepath.Join(from.Audit(name), f.Name()))
		}
		room -= p.packIfFits(from, room, paths...)
	}
}

// packIfFits packs the files if all of them exist and fit into room. It returns the number of bytes packed.
func (p *packer) packIfFits(from localstate.Seed, room int64, paths ...string) (size int64) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil {
			return 0
		}
		size += info.Size()
	}
	if size > room {
		return 0
	}
	for _, path := range paths {
		rel, _ := filepath.Rel(string(from), path)
		p.copy(filepath.Join(seedDir, rel), path, 0o600)
	}
	return size
}
