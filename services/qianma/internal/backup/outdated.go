package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// NotForgotten is the error code for a successful backup into a folder that still holds deleted records past their
// deadline.
const NotForgotten problem.Code = "backup_not_forgotten"

// grace is how long backups may keep records that the province has deleted. With two retention votes and one backup a
// day, the records are gone within the seven days that an erasure's receipt promises.
const grace = 5 * retention.Day

// erasureTime is how long after an erasure a sweep is attributed to that erasure. Without a retention policy, later
// sweeps only delete records that expire by themselves, and do not outdate backups.
const erasureTime = 14 * retention.Day

// Forgetting is the retention state in a manifest. Times are Unix milliseconds by the province's clock.
type Forgetting struct {
	member.Retention
	Outdated []Outdated `json:"outdated,omitempty"`
	// Unfollowed is the time since which some chunks cannot follow sweeps, because no process reports on their
	// range.
	Unfollowed int64 `json:"unfollowed,omitempty"`
	// ErasingSince is the start of the erasureTime for the current value of Erasing.
	ErasingSince int64 `json:"erasing_since,omitempty"`
	// Surveyed is when the watermarks were read, by the same clock as Taken. No policy in the backup is newer.
	Surveyed int64 `json:"surveyed,omitempty"`
}

// Outdated records that the backups up to the name UpTo hold records that were deleted after the time After.
type Outdated struct {
	UpTo  string `json:"up_to"`
	After int64  `json:"after"`
}

// due returns the name of the newest backup that must be removed by the given time, or "".
func (f *Forgetting) due(at int64) (name string) {
	for _, o := range f.Outdated {
		if at-o.After >= grace {
			name = max(name, o.UpTo)
		}
	}
	return name
}

// readRetention reads the retention state, including the province's time, from the displays. If the province has
// lost its votes, the last backup's state is kept.
func (t *backupRun) readRetention(ctx context.Context, last *Backup) {
	t.surveyed = time.Now().UnixMilli()
	failed, reported := false, false // a display without votes may have been emptied, so it does not count as a report
	for _, p := range t.w.Topology.Select("", catalog.Governor) {
		if !t.answered[p.Name] {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		r, err := member.AskRetention(ctx, t.calls, p.Name)
		cancel()
		if problem.Is(err, problem.Unsupported) { // earlier releases delete nothing
			err, reported = nil, true
		}
		if err != nil {
			failed = true
			continue
		}
		reported = reported || r.Now != 0
		sameButNotStalled := r.Now == t.votes.Now && r.Stalled == 0
		if r.Now > t.votes.Now || sameButNotStalled {
			t.votes = r
		}
	}
	t.votesUnknown = failed && !reported
	if t.votes.Now == 0 {
		t.votes.Now, t.votes.Unordered, t.votes.Erasing = last.Retention.Now, last.Retention.Unordered, last.Retention.Erasing
	}
}

// recordRetention fills in b.Retention, including which earlier backups are outdated.
func (t *backupRun) recordRetention(b, last *Backup) error {
	if t.votesUnknown || b.wasSwept() { // a restore must pause deletion even without known votes
		b.Retention.Surveyed = t.surveyed
	}
	now := t.votes.Now
	if t.votes.Stalled != 0 {
		now = cmp.Or(last.Retention.Now, now)
	}
	if now == 0 && !t.swept {
		return nil
	}
	names, err := t.f.names()
	if err != nil {
		return err
	}
	now = cmp.Or(now, b.Taken.UnixMilli())
	b.Retention.Now, b.Retention.Unordered, b.Retention.Surveyed = now, t.votes.Unordered, t.surveyed
	t.trackErasures(&b.Retention, &last.Retention)
	t.markOutdated(b, last, names, now)
	return nil
}

// markOutdated records in b which of the named earlier backups hold deleted records, and since when.
func (t *backupRun) markOutdated(b, last *Backup, names []string, now int64) {
	if len(names) == 0 {
		return
	}
	for _, o := range last.Retention.Outdated {
		if o.UpTo >= names[0] {
			b.Retention.Outdated = append(b.Retention.Outdated, Outdated{o.UpTo, min(o.After, now)})
		}
	}
	if b.Retention.Unordered && (last.Retention.Unordered || last.Retention.Now == 0) {
		return
	}
	since := min(cmp.Or(last.Retention.Now, last.Taken.UnixMilli()), now)
	if t.swept || last.Retention.Unordered { // the first ordered sweep may have run while the last backup was taken
		b.Retention.Outdated = append(b.Retention.Outdated, Outdated{names[len(names)-1], since})
	}
	if len(t.unswept) > 0 {
		b.Retention.Unfollowed = min(cmp.Or(last.Retention.Unfollowed, since), now)
	}
}

// trackErasures sets Unordered again in a province without a policy, once erasureTime has passed. The period
// restarts when Erasing changes, or while the backup cannot follow the sweeps.
func (t *backupRun) trackErasures(r, last *Forgetting) {
	r.Erasing = t.votes.Erasing
	if r.Erasing == 0 {
		return
	}
	changed := r.Erasing != last.Erasing
	hindered := t.maybeIncomplete || t.votes.Stalled != 0 || len(t.unswept) > 0
	r.ErasingSince = min(last.ErasingSince, r.Now)
	if changed || (hindered && !last.Unordered) {
		r.ErasingSince = r.Now
	}
	if next := r.ErasingSince + retention.Day; last.Now < next && next <= r.Now {
		t.swept = true // the erasure of a grant changes no chain, so assume a sweep
	}
	r.Unordered = r.Now-r.ErasingSince >= erasureTime
}

// removeOldBackups prunes for --keep and for retention, after b has been saved. ownKey says that the data
// directory's key decrypts b.
func (t *backupRun) removeOldBackups(out *term.Output, b *Backup, keep int, ownKey bool) error {
	state := &b.Retention
	if keep == 0 && state.Now == 0 {
		return nil
	}
	due := state.due(state.Now)
	if due != "" {
		if have, err := t.f.reusable(b); err != nil || !have.hasAll(b.blobs()) {
			out.Println("note: the new chunks cannot be read back: look at the disk or bucket")
			t.maybeIncomplete = true
		}
	}
	if t.chunkLacksFacts && len(t.unswept) > 0 {
		out.Println("WARNING: if an older backup was restored, this one lacks what came back with it after a sweep: begin a new folder")
		t.maybeIncomplete = true
	}
	if t.maybeIncomplete {
		out.Println("note: --keep removes nothing meanwhile: earlier backups may have what this one lacks")
		return t.checkOverdue(out, state, nil)
	}
	p, err := t.f.prune(cmp.Or(keep, math.MaxInt), due, ownKey)
	for _, name := range p.lastUnderKey {
		out.Println("note: " + name + " stays, as the last backup under an earlier key: remove " + name + ".json once --verify passes with the key from the safe")
	}
	for _, name := range p.lastWithAuditLog {
		out.Println("note: " + name + " stays, as the last backup with an audit log that later ones lack: keep its key")
	}
	if state.Now == 0 {
		return err
	}
	if p.outdated > 0 {
		out.Printf("removed for holding what the province has deleted: %d of the earlier backups\n", p.outdated)
	}
	if s3, ok := t.f.place.(*bucket); ok && len(state.Outdated) > 0 && s3.versioned() {
		out.Println("WARNING: the bucket keeps versions of removed files, with what the province has deleted: have a lifecycle rule expire them after a day")
	}
	return t.checkOverdue(out, state, err)
}

// checkOverdue announces the next removal. It fails if the folder holds deleted records past their deadline, or if
// removeErr is set.
func (t *backupRun) checkOverdue(out *term.Output, r *Forgetting, removeErr error) error {
	names, err := t.f.names()
	var reasons, fixes []string
	if removeErr = errors.Join(removeErr, err); removeErr != nil {
		reasons, fixes = append(reasons, "files cannot be removed: "+removeErr.Error()), append(fixes, "let this user remove them")
	}
	due := r.due(max(r.Now, t.votes.Stalled))
	if t.votes.Stalled != 0 {
		out.Println("note: no backup ages while the carriers' votes disagree or stand still: qianma retention show says why")
	}
	late := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name > due })
	if len(late) > 0 {
		reasons = append(reasons, fmt.Sprintf("%d of the earlier backups, up to %s, should be gone", len(late), late[len(late)-1]))
		fixes = append(fixes, "see to the notes above, or remove the .json of each once --verify passes")
	}
	inGracePeriod := func(o Outdated) bool { return o.UpTo > due && len(names) > 0 && o.UpTo >= names[0] }
	if i := slices.IndexFunc(r.Outdated, inGracePeriod); i >= 0 {
		out.Println("note: the backups up to " + r.Outdated[i].UpTo + " hold what the province has deleted, and go after " +
			term.Time(time.UnixMilli(r.Outdated[i].After+grace)) + ", whatever key they are under")
	}
	if r.Unfollowed > 0 {
		slices.Sort(t.unswept)
		why := "no process holds some facts of " + province.And(slices.Compact(t.unswept)) + ", so no sweep reaches them"
		out.Println("note: " + why)
		if r.Now-r.Unfollowed >= grace {
			reasons, fixes = append(reasons, why), append(fixes, "restore the newest backup, or begin a new folder and delete this one")
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	return problem.Wrap(removeErr, NotForgotten, "the backup was taken, but "+t.f.String()+" may still hold expired or erased records: "+strings.Join(reasons, "; "),
		strings.Join(fixes, "; ")+"; then take a backup again")
}
