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

// Seed is what a restore holds ready for the first start, until the facts are back too.
func (l Layout) Seed() localstate.Seed { return localstate.Seed(l.join(seedDir)) }

// Inherit has the province that is yet to be made here begin with the settings of another.
func (l Layout) Inherit(p Plan) error { return replaceJSON(Layout(l.Seed()).Plan(), p) }

// InheritHosts has hosts that keep their names keep those of their processes too.
func (l Layout) InheritHosts(hosts []Host) error {
	return replaceJSON(Layout(l.Seed()).HostsFile(), hosts)
}

// InheritedHosts are those that InheritHosts left.
func (l Layout) InheritedHosts() ([]Host, error) { return Layout(l.Seed()).Hosts() }

// Restoring reports whether the province that is yet to be made here inherits its settings.
func (l Layout) Restoring() bool {
	p, _ := l.inherited() // one that cannot be read fails the start
	return p.Name != ""
}

// inherited is the plan that Inherit left; the zero one where there is none.
func (l Layout) inherited() (Plan, error) {
	p, err := Layout(l.Seed()).ReadPlan()
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return p, err
}

// or takes what a wish leaves open from a plan, except what belongs to the place where
// that ran: addresses, links, and somebody else's NATS and etcd.
func (w Wish) or(p Plan) Wish {
	w.Name, w.Division, w.Access = cmp.Or(w.Name, p.Name), cmp.Or(w.Division, p.Division), cmp.Or(w.Access, p.Access)
	w.Grants, w.With = cmp.Or(w.Grants, p.Grants), union(w.With, p.With)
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

// InheritedShards are the numbers of shards of the restore that was begun here; nil: none was.
func (l Layout) InheritedShards() (map[string]int, error) {
	p, err := l.inherited()
	return p.Shards, err
}

// fitsBackup refuses hosts whose shards could not take the facts that are to be restored.
func (h *Home) fitsBackup() error {
	was, err := h.inherited()
	for _, s := range was.With {
		if !h.Topology.Runs(s) {
			return problem.New(problem.Conflict, "the backup has "+s+", and the file does not ask for it", "write with: ["+s+"]")
		}
	}
	return cmp.Or(err, was.restoresInto(h.Topology.Shards))
}

// restoresInto refuses other shards than those of an inherited plan: displays wait for their chains.
func (p Plan) restoresInto(shards map[string]int) error {
	for s, n := range p.Shards {
		if is := max(1, shards[s]); is != n {
			return problem.New(problem.Conflict, fmt.Sprintf("the backup is being restored into %d shards of %s, and the province would have %d", n, s, is),
				fmt.Sprintf("name %d; or first repeat qianma restore with --shards %s=%d", n, s, is))
		}
	}
	return nil
}

// seedBytes is how much of a seed a parcel carries. The restore says what did not arrive.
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
