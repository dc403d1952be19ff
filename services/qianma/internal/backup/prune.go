package backup

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/problem"
)

// stock lists the chunks that exist in a folder, by name.
type stock map[string]file

func (f folder) stock() (stock, error) {
	files, err := f.List(pieces)
	s := stock{}
	for _, at := range files {
		s[at.name] = at
	}
	return s, err
}

// has reports whether a chunk exists and, if b.Bytes is known, has that size.
func (s stock) has(b Blob) bool {
	chunk, exists := s[b.File]
	return exists && (b.Bytes == 0 || chunk.size == b.Bytes)
}

func (s stock) hasAll(all []Blob) bool {
	return !slices.ContainsFunc(all, func(b Blob) bool { return !s.has(b) })
}

// reusable returns the chunks that the next backup may reuse. It verifies the digests of the chunks written since
// the last backup began. Older chunks are left to --verify.
func (f folder) reusable(last *Backup) (stock, error) {
	s, err := f.stock()
	if err != nil {
		return nil, err
	}
	for _, b := range last.blobs() {
		if !s.has(b) || s[b.File].changed.Before(last.Taken.Add(-mtimeResolution)) {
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

// mtimeResolution is the coarsest resolution of modification times.
const mtimeResolution = 2 * time.Second

// pruned is the result of prune.
type pruned struct {
	removed          int
	outdated         int      // how many of the removed backups were due
	lastUnderKey     []string // backups kept as the last under some key
	lastWithAuditLog []string // backups kept as the last with some audit log
}

// prune removes all but the newest keep complete backups, and the pieces that no remaining backup needs.
// It examines every backup before it removes anything. An older backup also stays if:
//   - it has an audit log that no later backup has, or
//   - one of its keys opens no later backup. Nothing here shows that anybody holds the newer keys.
//
// Backups whose names sort up to due are removed regardless of keep, once a later backup is complete. An old
// key spares such a backup only if no later backup is known to open, with one of its keys or with ownKey.
func (f folder) prune(keep int, due string, ownKey bool) (p pruned, err error) {
	all, err := f.names()
	if err != nil {
		return p, err
	}
	have, err := f.stock()
	if err != nil {
		return p, err
	}
	plan, err := f.planPrune(all, have, keep, due, ownKey)
	p.lastUnderKey, p.lastWithAuditLog = plan.lastUnderKey, plan.lastWithAuditLog
	if err != nil {
		return p, err
	}
	for _, name := range plan.remove {
		if err := f.Remove(name + ".json"); err != nil {
			return p, err
		}
		p.removed++
		if name <= due {
			p.outdated++
		}
	}
	for name, chunk := range have {
		if plan.needed[name] {
			continue
		}
		// A recent piece may belong to a backup that is still being written.
		removable := plan.expired[name] || f.Grace() == 0 || time.Since(chunk.changed) > f.Grace()
		if removable {
			err = errors.Join(err, f.Remove(pieceName(name)))
		}
	}
	return p, err
}

// prunePlan is what prune has decided about backups and their pieces.
type prunePlan struct {
	remove                         []string        // names of backups
	lastUnderKey, lastWithAuditLog []string        // see pruned
	needed                         map[string]bool // pieces of the backups that stay
	expired                        map[string]bool // pieces of removed backups that were due; they get no grace period
}

// planPrune applies the rules of prune to all backups, newest first. It changes no file.
func (f folder) planPrune(all []string, have stock, keep int, due string, ownKey bool) (prunePlan, error) {
	p := prunePlan{needed: map[string]bool{}, expired: map[string]bool{}}
	var kept Backup               // the audit logs of the complete backups that stay
	keptKeys := map[string]bool{} // the keys of those backups
	opensLater := func(key string) bool { return keptKeys[key] }
	opensNoLater := func(key string) bool { return !keptKeys[key] }
	isLastCopy := func(l AuditLog) bool { return !kept.holds(l) }
	for _, name := range slices.Backward(all) {
		b, err := f.load(name)
		if err != nil && !problem.Is(err, problem.Malformed) {
			return p, fmt.Errorf("nothing was cleared away: %w", err)
		}
		complete := err == nil && have.hasAll(b.blobs())
		outdated := name <= due && len(keptKeys) > 0
		replaced := outdated && complete && (ownKey || slices.ContainsFunc(b.openers(), opensLater))
		switch {
		case keep > 0 && !outdated:
		case complete && slices.ContainsFunc(b.Audit, isLastCopy):
			p.lastWithAuditLog = append(p.lastWithAuditLog, name)
		case complete && !replaced && slices.ContainsFunc(b.openers(), opensNoLater):
			p.lastUnderKey = append(p.lastUnderKey, name)
		default:
			p.remove = append(p.remove, name)
			if outdated && err == nil {
				for _, blob := range b.blobs() {
					p.expired[blob.File] = true
				}
			}
			continue
		}
		if err != nil {
			continue
		}
		for _, blob := range b.blobs() {
			p.needed[blob.File] = true
		}
		if complete {
			keep--
			kept.Retention.Audit = max(kept.Retention.Audit, b.Retention.Audit)
			kept.Audit = append(kept.Audit, b.Audit...)
			for _, r := range b.openers() {
				keptKeys[r] = true
			}
		}
	}
	return p, nil
}

// openers returns a backup's recipients. A manifest without recipients counts as having one unknown key.
func (b *Backup) openers() []string {
	if len(b.Recipients) == 0 {
		return []string{""}
	}
	return b.Recipients
}
