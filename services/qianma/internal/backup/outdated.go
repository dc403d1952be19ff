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

// NotForgotten is the code of a backup that is good, in a folder that still has what should be gone.
const NotForgotten problem.Code = "backup_not_forgotten"

// grace is how long backups may hold what the province has deleted. With votes twice a day and a
// backup a day they are gone within the seven days that an erasure's receipt allows them.
const grace = 5 * retention.Day

// erasureTime is how long after an erasure a sweep may still be for that. Without a policy later ones
// take only what expires by itself, which costs no backup.
const erasureTime = 14 * retention.Day

// Forgetting is what a backup knows of retention. Times are the province's, in Unix milliseconds.
type Forgetting struct {
	member.Retention
	Outdated []Outdated `json:"outdated,omitempty"`
	// Unfollowed is since when there are pieces of which no process tells what is left.
	Unfollowed int64 `json:"unfollowed,omitempty"`
	// ErasingSince is since when the sweeps have had their time for Erasing.
	ErasingSince int64 `json:"erasing_since,omitempty"`
	// Surveyed is when the ends of the chains were known, by the clock of Taken. No policy in them is later.
	Surveyed int64 `json:"surveyed,omitempty"`
}

// Outdated says that the backups up to a name hold what was deleted after a time.
type Outdated struct {
	UpTo  string `json:"up_to"`
	After int64  `json:"after"`
}

// due is the name up to which backups have to be gone at a time; "": none.
func (f *Forgetting) due(at int64) (name string) {
	for _, o := range f.Outdated {
		if at-o.After >= grace {
			name = max(name, o.UpTo)
		}
	}
	return name
}

// askVotes finds the province's time. One that has lost its votes stays at that of the last backup.
func (t *taker) askVotes(ctx context.Context, last *Backup) {
	t.surveyed = time.Now().UnixMilli()
	failed, told := false, false // a display without votes may have been emptied, so it speaks for no other
	for _, p := range t.w.Topology.Select("", catalog.Governor) {
		if !t.answered[p.Name] {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, askMax)
		r, err := member.AskRetention(ctx, t.calls, p.Name)
		cancel()
		if problem.Is(err, problem.Unsupported) { // earlier releases delete nothing
			err, told = nil, true
		}
		if err != nil {
			failed = true
			continue
		}
		told = told || r.Now != 0
		sameButNotStalled := r.Now == t.votes.Now && r.Stalled == 0
		if r.Now > t.votes.Now || sameButNotStalled {
			t.votes = r
		}
	}
	t.votesUnknown = failed && !told
	if t.votes.Now == 0 {
		t.votes.Now, t.votes.Unordered, t.votes.Erasing = last.Retention.Now, last.Retention.Unordered, last.Retention.Erasing
	}
}

// date writes into a backup which earlier ones it outdates.
func (t *taker) date(b, last *Backup) error {
	if t.votesUnknown || b.wasSwept() { // its restore has to pause deletion all the same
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
	t.dateErasures(&b.Retention, &last.Retention)
	t.markOutdated(b, last, names, now)
	return nil
}

// markOutdated records in b which of the named earlier backups hold deleted records, and since when.
func (t *taker) markOutdated(b, last *Backup, names []string, now int64) {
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
	if len(t.unfollowed) > 0 {
		b.Retention.Unfollowed = min(cmp.Or(last.Retention.Unfollowed, since), now)
	}
}

// dateErasures has a province without a policy be Unordered again, once its erasures are carried out.
func (t *taker) dateErasures(r, last *Forgetting) {
	r.Erasing = t.votes.Erasing
	if r.Erasing == 0 {
		return
	}
	changed := r.Erasing != last.Erasing
	hindered := t.doubted || t.votes.Stalled != 0 || len(t.unfollowed) > 0
	r.ErasingSince = min(last.ErasingSince, r.Now)
	if changed || (hindered && !last.Unordered) {
		r.ErasingSince = r.Now
	}
	if next := r.ErasingSince + retention.Day; last.Now < next && next <= r.Now {
		t.swept = true // an erased grant shows in no chain
	}
	r.Unordered = r.Now-r.ErasingSince >= erasureTime
}

// clear removes what --keep and retention ask for, after the backup b was saved. ownKey: the key
// of the data directory opens it.
func (t *taker) clear(out *term.Output, b *Backup, keep int, ownKey bool) error {
	r := &b.Retention
	if keep == 0 && r.Now == 0 {
		return nil
	}
	due := r.due(r.Now)
	if due != "" {
		if have, err := t.f.reusable(b); err != nil || !have.hasAll(b.blobs()) {
			out.Println("note: the new chunks cannot be read back: look at the disk or bucket")
			t.doubted = true
		}
	}
	if t.lacking && len(t.unfollowed) > 0 {
		out.Println("WARNING: if an older backup was restored, this one lacks what came back with it after a sweep: begin a new folder")
		t.doubted = true
	}
	if t.doubted {
		out.Println("note: --keep removes nothing meanwhile: earlier backups may have what this one lacks")
		return t.overdue(out, r, nil)
	}
	p, err := t.f.prune(cmp.Or(keep, math.MaxInt), due, ownKey)
	for _, name := range p.spared {
		out.Println("note: " + name + " stays, as the last backup under an earlier key: remove " + name + ".json once --verify passes with the key from the safe")
	}
	for _, name := range p.sole {
		out.Println("note: " + name + " stays, as the last backup with an audit log that later ones lack: keep its key")
	}
	if r.Now == 0 {
		return err
	}
	if p.outdated > 0 {
		out.Printf("removed for holding what the province has deleted: %d of the earlier backups\n", p.outdated)
	}
	if s3, ok := t.f.place.(*bucket); ok && len(r.Outdated) > 0 && s3.versioned() {
		out.Println("WARNING: the bucket keeps versions of removed files, with what the province has deleted: have a lifecycle rule expire them after a day")
	}
	return t.overdue(out, r, err)
}

// overdue announces the next removal, and fails if the folder has what should be gone.
func (t *taker) overdue(out *term.Output, r *Forgetting, failed error) error {
	names, err := t.f.names()
	var left, fixes []string
	if failed = errors.Join(failed, err); failed != nil {
		left, fixes = append(left, "files cannot be removed: "+failed.Error()), append(fixes, "let this user remove them")
	}
	due := r.due(max(r.Now, t.votes.Stalled))
	if t.votes.Stalled != 0 {
		out.Println("note: no backup ages while the carriers' votes disagree or stand still: qianma retention show says why")
	}
	late := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name > due })
	if len(late) > 0 {
		left = append(left, fmt.Sprintf("%d of the earlier backups, up to %s, should be gone", len(late), late[len(late)-1]))
		fixes = append(fixes, "see to the notes above, or remove the .json of each once --verify passes")
	}
	inGracePeriod := func(o Outdated) bool { return o.UpTo > due && len(names) > 0 && o.UpTo >= names[0] }
	if i := slices.IndexFunc(r.Outdated, inGracePeriod); i >= 0 {
		out.Println("note: the backups up to " + r.Outdated[i].UpTo + " hold what the province has deleted, and go after " +
			term.Time(time.UnixMilli(r.Outdated[i].After+grace)) + ", whatever key they are under")
	}
	if r.Unfollowed > 0 {
		slices.Sort(t.unfollowed)
		why := "no process holds some facts of " + province.And(slices.Compact(t.unfollowed)) + ", so no sweep reaches them"
		out.Println("note: " + why)
		if r.Now-r.Unfollowed >= grace {
			left, fixes = append(left, why), append(fixes, "restore the newest backup, or begin a new folder and delete this one")
		}
	}
	if len(left) == 0 {
		return nil
	}
	return problem.Wrap(failed, NotForgotten, "the backup was taken, but "+t.f.String()+" may still hold expired or erased records: "+strings.Join(left, "; "),
		strings.Join(fixes, "; ")+"; then take a backup again")
}
