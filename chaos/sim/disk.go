package main

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"qianma/cluster/simulated/contract"
)

// disk is a simulated disk that tracks which writes were synced. It guarantees no more than a real disk: bytes survive a
// power cut if their file was synced after they were written, and a name survives if its directory was synced after it
// changed. Any part of the rest may survive: name changes in order, bytes in any order.
type disk struct {
	rng     *rand.Rand // for the duration of syncs
	root    *node
	journal []change // names that are not synced yet

	full   bool          // no space left
	broken bool          // syncs fail
	slow   time.Duration // mean extra duration of a sync
}

type node struct {
	names        map[string]*node // of a directory; nil for a file
	durableNames map[string]*node // the names that survive a power cut

	data   []byte
	synced int           // length that was synced
	old    []overwritten // synced bytes that were written over since, the newest last
	// lost holds the earlier content of the ranges whose sync failed. The kernel marks those pages as clean, so no later
	// sync writes them, and a power cut brings the earlier content back.
	lost []overwritten
}

type overwritten struct {
	at    int
	bytes []byte
}

// change is a set of name edits that happen atomically.
type change []edit

type edit struct {
	dir  *node
	name string
	to   *node // nil: gone
}

func newDir() *node { return &node{names: map[string]*node{}, durableNames: map[string]*node{}} }

func newDisk(rng *rand.Rand) *disk { return &disk{rng: rng, root: newDir()} }

// find returns the node at a path, and the directory that it is in.
func (d *disk) find(name string) (dir, at *node) {
	at = d.root
	for part := range strings.SplitSeq(path.Clean(name), "/") {
		if part == "." || part == "" {
			continue
		}
		if at == nil || at.names == nil {
			return nil, nil
		}
		dir, at = at, at.names[part]
	}
	return dir, at
}

func (d *disk) edit(c ...edit) {
	for _, e := range c {
		if e.to == nil {
			delete(e.dir.names, e.name)
		} else {
			e.dir.names[e.name] = e.to
		}
	}
	d.journal = append(d.journal, c)
}

func (c change) keep() {
	for _, e := range c {
		if e.to == nil {
			delete(e.dir.durableNames, e.name)
		} else {
			e.dir.durableNames[e.name] = e.to
		}
	}
}

// syncDir syncs a directory's names, and the changes that they depend on. For example, a file that was moved here also
// disappears durably from its old directory.
func (d *disk) syncDir(dir *node) {
	with := map[*node]bool{dir: true}
	take := make([]bool, len(d.journal))
	for i := len(d.journal) - 1; i >= 0; i-- {
		take[i] = slices.ContainsFunc(d.journal[i], func(e edit) bool { return with[e.dir] })
		for _, e := range d.journal[i] {
			with[e.dir] = with[e.dir] || take[i]
		}
	}
	left := d.journal[:0]
	for i, c := range d.journal {
		if take[i] {
			c.keep()
		} else {
			left = append(left, c)
		}
	}
	clear(d.journal[len(left):])
	d.journal = left
}

// cut simulates a power cut.
func (d *disk) cut(rng *rand.Rand) {
	for _, c := range d.journal[:rng.IntN(len(d.journal)+1)] {
		c.keep()
	}
	d.journal = nil
	d.root.cut(rng, map[*node]bool{})
}

func (n *node) cut(rng *rand.Rand, seen map[*node]bool) {
	if seen[n] {
		return // a second name of the same file
	}
	seen[n] = true
	if n.names == nil {
		n.tear(rng)
		return
	}
	n.names = maps.Clone(n.durableNames)
	for _, name := range slices.Sorted(maps.Keys(n.names)) {
		n.names[name].cut(rng, seen)
	}
}

// backup returns a copy of the disk.
func (d *disk) backup() *disk {
	return &disk{rng: d.rng, root: d.root.clone(map[*node]*node{})}
}

func (n *node) clone(seen map[*node]*node) *node {
	if seen[n] != nil {
		return seen[n]
	}
	out := &node{data: slices.Clone(n.data), synced: len(n.data)}
	seen[n] = out
	if n.names != nil {
		out.names = map[string]*node{}
		for _, name := range slices.Sorted(maps.Keys(n.names)) {
			out.names[name] = n.names[name].clone(seen)
		}
		out.durableNames = maps.Clone(out.names)
	}
	return out
}

// loseTable takes away one of Pebble's tables, if there is any.
func (d *disk) loseTable() {
	type place struct {
		dir  *node
		name string
	}
	var tables []place
	var look func(*node)
	look = func(dir *node) {
		for _, name := range slices.Sorted(maps.Keys(dir.names)) {
			switch at := dir.names[name]; {
			case at.names != nil:
				look(at)
			case strings.HasSuffix(name, ".sst"):
				tables = append(tables, place{dir, name})
			}
		}
	}
	look(d.root)
	if len(tables) > 0 {
		lost := tables[d.rng.IntN(len(tables))]
		delete(lost.dir.names, lost.name)
		delete(lost.dir.durableNames, lost.name)
	}
}

// sector is the size of an atomic disk write.
const sector = 512

// tear damages a file as a power cut may: each unsynced sector is kept or lost, and the file has any length that it has
// had since the last sync.
func (n *node) tear(rng *rand.Rand) {
	for i := len(n.old) - 1; i >= 0; i-- {
		if p := n.old[i]; rng.IntN(2) == 0 {
			copy(n.data[p.at:], p.bytes)
		}
	}
	if fresh := len(n.data) - n.synced; fresh > 0 {
		switch rng.IntN(4) {
		case 0: // all of it had reached the disk
		case 1:
			n.data = n.data[:n.synced]
		default:
			n.data = n.data[:n.synced+rng.IntN(fresh+1)]
			for at := n.synced; at < len(n.data); at = (at/sector + 1) * sector {
				if rng.IntN(4) == 0 {
					clear(n.data[at:min(len(n.data), (at/sector+1)*sector)])
				}
			}
		}
	}
	for _, p := range n.lost {
		if p.at < len(n.data) {
			copy(n.data[p.at:], p.bytes)
		}
	}
	n.synced, n.old, n.lost = len(n.data), nil, nil
}

// syncDuration returns the duration of the next sync.
func (d *disk) syncDuration() time.Duration {
	return time.Duration(float64(200*time.Microsecond) + d.rng.ExpFloat64()*float64(500*time.Microsecond+d.slow))
}

// countDiskOp counts one disk operation of a process, and kills the process if a fault has chosen this operation.
func (in *instance) countDiskOp() {
	in.tick()
	in.steps++
	if in.steps == in.dieAt {
		panic(sys.NewExitError(exitDied))
	}
}

func (in *instance) open(how int, name string) int64 {
	d := in.h.disk
	_, at := d.find(name)
	if how == contract.OpenCreate || how == contract.OpenWrite && at == nil {
		in.countDiskOp()
		parent, base := d.parent(name)
		switch {
		case d.full:
			return contract.NoSpace
		case parent == nil:
			return contract.NotExist
		}
		at = &node{}
		d.edit(edit{parent, base, at})
	}
	if at == nil {
		return contract.NotExist
	}
	in.next++
	in.files[in.next] = at
	return in.next
}

func (d *disk) parent(name string) (dir *node, base string) {
	_, dir = d.find(path.Dir(path.Clean(name)))
	if dir == nil || dir.names == nil {
		return nil, ""
	}
	return dir, path.Base(name)
}

func (in *instance) write(n *node, at int, p []byte) int64 {
	in.countDiskOp()
	if in.h.disk.full {
		return contract.NoSpace
	}
	if at < n.synced {
		end := min(n.synced, at+len(p))
		n.old = append(n.old, overwritten{at, append([]byte(nil), n.data[at:end]...)})
	}
	if need := at + len(p); need > len(n.data) {
		n.data = append(n.data, make([]byte, need-len(n.data))...)
	}
	copy(n.data[at:], p)
	return int64(len(p))
}

func (in *instance) sync(n *node) int64 {
	in.countDiskOp()
	d := in.h.disk
	switch {
	case d.broken && n.names != nil:
		return contract.Broken
	case d.broken:
		n.lost = append(append(n.lost, n.old...), overwritten{n.synced, make([]byte, len(n.data)-n.synced)})
		n.synced, n.old = len(n.data), nil
		return contract.Broken
	case n.names != nil:
		d.syncDir(n)
	default:
		n.synced, n.old = len(n.data), nil
	}
	return 0
}

func (in *instance) change(what int, name, other string) int64 {
	in.countDiskOp()
	d := in.h.disk
	dir, at := d.find(name)
	base := path.Base(name)
	switch what {
	case contract.MakeDirs:
		return d.makeDirs(name)
	case contract.RemoveAll:
		if at != nil {
			d.edit(edit{dir, base, nil})
		}
		return 0
	case contract.Remove:
		switch {
		case at == nil:
			return contract.NotExist
		case len(at.names) > 0:
			return contract.NotEmpty
		}
		d.edit(edit{dir, base, nil})
		return 0
	}
	to, toBase := d.parent(other)
	switch {
	case at == nil || to == nil:
		return contract.NotExist
	case d.full && what == contract.Link:
		return contract.NoSpace
	case what == contract.Link:
		if to.names[toBase] != nil {
			return contract.Exists
		}
		d.edit(edit{to, toBase, at})
	default:
		d.edit(edit{dir, base, nil}, edit{to, toBase, at})
	}
	return 0
}

func (d *disk) makeDirs(name string) int64 {
	at := d.root
	for part := range strings.SplitSeq(path.Clean(name), "/") {
		if part == "." || part == "" {
			continue
		}
		next := at.names[part]
		switch {
		case next == nil && d.full:
			return contract.NoSpace
		case next == nil:
			next = newDir()
			d.edit(edit{at, part, next})
		case next.names == nil:
			return contract.Exists
		}
		at = next
	}
	return 0
}

func (d *disk) list(name string) (names string, failure int64) {
	_, at := d.find(name)
	if at == nil || at.names == nil {
		return "", contract.NotExist
	}
	return strings.Join(slices.Sorted(maps.Keys(at.names)), "\n"), 0
}

// stat returns a file's size shifted left by one bit, or 1 for a directory.
func (d *disk) stat(name string) int64 {
	_, at := d.find(name)
	switch {
	case at == nil:
		return contract.NotExist
	case at.names != nil:
		return 1
	}
	return int64(len(at.data)) << 1
}
