package backup

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/problem"
)

// stock is the pieces that a folder has, by name.
type stock map[string]file

func (f folder) stock() (stock, error) {
	files, err := f.List(pieces)
	s := stock{}
	for _, at := range files {
		s[at.name] = at
	}
	return s, err
}

// has reports whether a piece is there, with its size where that is known.
func (s stock) has(b Blob) bool {
	at, there := s[b.File]
	return there && (b.Bytes == 0 || at.size == b.Bytes)
}

func (s stock) hasAll(all []Blob) bool {
	return !slices.ContainsFunc(all, func(b Blob) bool { return !s.has(b) })
}

// reusable is the pieces of a backup that the next may build on. Those that were written
// since it began are read and held to their digests; for older ones that is left to --verify.
func (f folder) reusable(last *Backup) (stock, error) {
	s, err := f.stock()
	if err != nil {
		return nil, err
	}
	for _, b := range last.blobs() {
		if !s.has(b) || s[b.File].changed.Before(last.Taken.Add(-timeGrain)) {
			continue
		}
		if _, err := f.get(b.File); problem.Is(err, problem.Malformed) {
			delete(s, b.File)
		} else if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// timeGrain is how coarse a file's time may be.
const timeGrain = 2 * time.Second

// pruned is what became of older backups.
type pruned struct {
	removed  int
	outdated int      // of those, because they were due
	spared   []string // each is the last that one of its keys opens
	sole     []string // each is the last that has some audit log
}

// prune keeps the newest backups that are complete, and their pieces. Of those under
// other keys it keeps the newest: nothing here shows that somebody holds the new ones.
// So it does of those with an audit log that no later one has. All is judged before anything is removed.
//
// Backups up to the name due go whatever keep says, once a later one is complete. An earlier key spares
// such a one only if no later backup is known to open: by one of its keys, or by ownKey.
func (f folder) prune(keep int, due string, ownKey bool) (p pruned, err error) {
	all, err := f.names()
	if err != nil {
		return p, err
	}
	have, err := f.stock()
	if err != nil {
		return p, err
	}
	var remove []string
	var kept Backup // the audit logs of those that stay
	need, opens, late := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, name := range slices.Backward(all) {
		b, err := f.load(name)
		if err != nil && !problem.Is(err, problem.Malformed) {
			return p, fmt.Errorf("nothing was cleared away: %w", err)
		}
		complete := err == nil && have.hasAll(b.blobs())
		outdated := name <= due && len(opens) > 0
		replaced := outdated && complete && (ownKey || slices.ContainsFunc(b.openers(), func(r string) bool { return opens[r] }))
		switch {
		case keep > 0 && !outdated:
		case complete && slices.ContainsFunc(b.Audit, func(l AuditLog) bool { return !kept.holds(l) }):
			p.sole = append(p.sole, name)
		case complete && !replaced && slices.ContainsFunc(b.openers(), func(r string) bool { return !opens[r] }):
			p.spared = append(p.spared, name)
		default:
			remove = append(remove, name)
			if outdated && err == nil {
				for _, blob := range b.blobs() {
					late[blob.File] = true // and so of no backup under way
				}
			}
			continue
		}
		if err != nil {
			continue
		}
		for _, blob := range b.blobs() {
			need[blob.File] = true
		}
		if complete {
			keep--
			kept.Retention.Audit = max(kept.Retention.Audit, b.Retention.Audit)
			kept.Audit = append(kept.Audit, b.Audit...)
			for _, r := range b.openers() {
				opens[r] = true
			}
		}
	}
	for _, name := range remove {
		if err := f.Remove(name + ".json"); err != nil {
			return p, err
		}
		if p.removed++; name <= due {
			p.outdated++
		}
	}
	for name, at := range have {
		if !need[name] && (late[name] || f.Grace() == 0 || time.Since(at.changed) > f.Grace()) {
			err = errors.Join(err, f.Remove(pieceName(name)))
		}
	}
	return p, err
}

// openers are the recipients of a backup. Lists that name none count as of one unknown key.
func (b *Backup) openers() []string {
	if len(b.Recipients) == 0 {
		return []string{""}
	}
	return b.Recipients
}
