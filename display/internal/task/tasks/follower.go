package tasks

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/cluster/retention"
	"qianma/display/internal/disease"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/task/taskstore"
	pb "qianma/middle-store/middlestorepb"
)

// follower keeps the stored tasks of positive tubes current. To read a tube is to evaluate its people and
// replace its tasks (see tubeReader). The follower reads a tube when a lab reports it positive, when one of
// its subjects changes, and when time alone may change its tasks. A subject is the hash of a person or tube
// on which the tasks depend. When the follower knows that it has missed changes, it rechecks all tubes. A slow
// round-robin walk makes up for the changes that it misses unawares.
type follower struct {
	reader    *tubeReader
	store     *taskstore.Store
	declared  *outbreaks.Board
	activity  *Activity
	askLeader AskLeader // may be nil

	current  atomic.Bool // the store has every report, and the last step has not failed
	caughtUp atomic.Bool // no tube was unread at some moment since current was last false

	mu      sync.Mutex // held during a step, also of a sweep, and while another display is answered
	listing *listingOfAll
	requeue *requeueOfAll
	walker  walker
	marks   pb.Marks // how far the middle store has been followed
	// rechecked has the hashed names of the tubes that were read or copied since the recheck began.
	rechecked map[uint64]bool
	// missedAgain says that the recheck was restarted since its last batch.
	missedAgain bool

	askLeaderFrom time.Duration // by Clock.Elapsed
}

// listingOfAll is the position in a paged listing of all positive reports. The follower needs such a
// listing when a middle store cannot resume from its cursor.
type listingOfAll struct {
	after  pb.Positive
	cursor pb.Cursor // of the first page
}

// requeueOfAll is a walk that marks every tube as unread, because the outbreaks have changed.
type requeueOfAll struct{ basis, after string }

const (
	positivesPause = time.Second

	// waveTubes is the number of positive tubes above which there is a wave. In a wave, the follower reads
	// tubes again less often.
	waveTubes = 1000

	// rewriteTubes is how many tubes a step marks as unread, or sweeps.
	rewriteTubes = 2000
)

func (f *follower) job() jobs.Job {
	return jobs.Job{Name: "positives", Every: positivesPause, Share: 0.1, Urgent: true, Begin: func() jobs.Step { return f.step }}
}

// complete reports whether the store has a task for everybody who needs one.
func (f *follower) complete() bool {
	return f.tubesToCheck() == 0 && f.current.Load() && f.store.Available()
}

func (f *follower) markIncomplete() {
	f.current.Store(false)
	f.caughtUp.Store(false)
}

// open opens the store unless it is available. A store that has failed is emptied. The caller holds mu.
func (f *follower) open() error {
	if f.store.Available() {
		return nil
	}
	f.markIncomplete()
	f.listing, f.requeue = nil, nil
	err := f.store.Open()
	f.noteMissedChanges()
	return err
}

// ensureOpen is open for the store's other writers. Only the follower may open the store, because
// it has to notice when the store was emptied.
func (f *follower) ensureOpen() error {
	if f.store.Available() {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.open()
}

// noteMissedChanges speeds up the walk until it has covered as many tubes as have been read. It is a precaution,
// for example after a restart.
func (f *follower) noteMissedChanges() {
	tubes, unread := f.store.Size()
	f.walker.debt = tubes - unread
}

func (f *follower) step(ctx context.Context) (done bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer func() {
		if err != nil {
			f.markIncomplete()
		}
		// After a restart the walk has a debt, and the last-known copy may have lost the positives of any tube.
		stored, unread := f.store.Size()
		f.reader.Source.SetPositivesUnread(unread > 0 || f.walker.debt > 0, stored > waveTubes)
	}()
	if err := f.open(); err != nil {
		return false, err
	}
	if err := f.store.FlushIfDue(); err != nil {
		return false, err
	}
	if ready, err := f.follow(ctx); !ready {
		return false, err
	}
	if done, err = f.readNext(ctx); err != nil {
		return false, err
	}
	f.current.Store(true)
	if f.complete() {
		f.caughtUp.Store(true)
	}
	return done, nil
}

// follow schedules the tubes that have changed. It must be called again until ready is true.
func (f *follower) follow(ctx context.Context) (ready bool, err error) {
	if ready, err := f.followOutbreaks(); !ready {
		return false, err
	}
	if ready, err := f.followReports(ctx); !ready {
		return false, err
	}
	if err := f.followRecords(); err != nil {
		return false, err
	}
	f.followRuleSet()
	return true, nil
}

// followOutbreaks marks all tubes as unread when the outbreaks of COVID-19 have changed, since any
// tube may colour other people then.
func (f *follower) followOutbreaks() (ready bool, err error) {
	now, progress := f.reader.Now(), f.store.Progress()
	recent := f.declared.Recent(now)
	if recent == nil {
		return true, nil
	}
	inForce := slices.DeleteFunc(recent.InForce(now), func(o *outbreaks.Outbreak) bool { return o.Disease != disease.Covid })
	basis := fmt.Sprint(recent.PeriodOf(disease.Covid).Revision, len(inForce)) // an outbreak can lapse without a revision
	if basis == progress.Basis {
		return true, nil
	}
	f.markIncomplete()
	if f.requeue == nil || f.requeue.basis != basis {
		f.requeue = &requeueOfAll{basis: basis}
	}
	last, err := f.rewriteAfter(f.requeue.after, func(tube *taskstore.Tube) *taskstore.Tube {
		tube.Unread = true
		return tube
	})
	if err != nil || last != "" {
		f.requeue.after = last
		return false, err
	}
	f.requeue, progress.Basis = nil, basis
	f.store.SetProgress(progress)
	return true, nil
}

// rewriteAfter changes the next tubes after a name. It returns the last name, or "" at the end of the store.
func (f *follower) rewriteAfter(after string, change func(*taskstore.Tube) *taskstore.Tube) (last string, err error) {
	names, err := f.store.After(after, rewriteTubes)
	if err != nil {
		return "", err
	}
	if len(names) == rewriteTubes {
		last = names[len(names)-1]
	}
	return last, f.store.Update(names, func(_ string, tube *taskstore.Tube) *taskstore.Tube { return change(tube) })
}

// followReports fetches one page of new reports and changed subjects from a middle store, and schedules
// their tubes. ready is true after the last page.
func (f *follower) followReports(ctx context.Context) (ready bool, err error) {
	now, progress := f.reader.Now(), f.store.Progress()
	reach := f.reader.RuleSets.Active(now).Reach().Milliseconds()
	if reach != progress.Reach { // older reports may count now, so all are listed again
		progress.Reach, progress.Cursor, f.listing = reach, pb.Cursor{}, nil
	}
	oldest := now - reach
	req := pb.PositivesRequest{ReportedAt: oldest, Cursor: progress.Cursor}
	if f.listing != nil {
		req = pb.PositivesRequest{ReportedAt: f.listing.after.ReportedAt, Tube: f.listing.after.Tube}
	}
	resp, err := f.reader.Source.FollowPositives(ctx, req)
	if err != nil {
		return false, err
	}
	if err := f.addReports(resp.Positives, oldest); err != nil {
		return false, err
	}
	if err := f.markChanged(resp.Changed); err != nil {
		return false, err
	}
	if err := f.markChanged(updatedSubjects(resp.Updates)); err != nil {
		return false, err
	}
	changes := resp.Cursor.Subjects - req.Cursor.Subjects // a store names none of them if they are too many
	if !resp.Resumed || uint64(len(resp.Changed)) != changes {
		f.beginRecheck()
	}
	progress.Recheck = f.store.Progress().Recheck
	progress.Cursor, f.marks = resp.Cursor, resp.Head.Marks
	if !resp.Resumed {
		progress.Cursor = f.continueListing(resp)
	}
	f.store.SetProgress(progress)
	return len(resp.Positives) < pb.MaxPositives && !resp.More, nil
}

// updatedSubjects returns the tubes that have had a late swab or a correction. A store names these even if the other
// changes are too many.
func updatedSubjects(updates []pb.TubeUpdate) (subjects []uint32) {
	for _, update := range updates {
		subjects = append(subjects, pb.TubeSubject(update.Tube))
	}
	return subjects
}

// continueListing notes a page of a listing. After the last page it returns the cursor to resume from.
func (f *follower) continueListing(page *pb.PositivesResponse) (cursor pb.Cursor) {
	if f.listing == nil {
		f.listing = &listingOfAll{cursor: page.Cursor}
	}
	if page.Cursor.Epoch != f.listing.cursor.Epoch { // another store has answered, and may lack reports of the first
		f.listing.cursor = pb.Cursor{}
	}
	if n := len(page.Positives); n >= pb.MaxPositives {
		f.listing.after = page.Positives[n-1]
		return pb.Cursor{}
	}
	cursor, f.listing = f.listing.cursor, nil
	return cursor
}

func (f *follower) addReports(reports []pb.Positive, oldest int64) error {
	var names []string
	latest := map[string]int64{}
	for _, r := range reports {
		if r.ReportedAt >= oldest {
			names, latest[r.Tube] = append(names, r.Tube), max(latest[r.Tube], r.ReportedAt)
		}
	}
	now := f.reader.Now()
	return f.store.Update(names, func(name string, tube *taskstore.Tube) *taskstore.Tube {
		if tube == nil {
			tube = &taskstore.Tube{Name: name}
		}
		if tube.ReportedAt < latest[name] {
			tube.ReportedAt, tube.ChangedAt, tube.Unread = latest[name], now, true
		}
		return tube
	})
}

// followRecords schedules the tubes of people whose records in display have changed, for example by a
// discharge or a new home.
func (f *follower) followRecords() error {
	subjects, missed := f.activity.takeTouched()
	if missed {
		f.beginRecheck()
	}
	return f.markChanged(subjects)
}

// followRuleSet rechecks all tubes when the rules change how a tube colours. Other changes, such as a grace
// period in an overload, must not cost a recheck.
func (f *follower) followRuleSet() {
	active, progress := f.reader.RuleSets.Active(f.reader.Now()), f.store.Progress()
	terms := fmt.Sprint(active.Positive, active.PoolPositive, active.Conflict, active.Inconclusive, active.Reach())
	if terms != progress.RuleSet {
		progress.RuleSet = terms
		f.store.SetProgress(progress)
		f.beginRecheck()
	}
}

// markChanged schedules an immediate read of the tubes that depend on any of the subjects.
func (f *follower) markChanged(subjects []uint32) error {
	if tubes, _ := f.store.Size(); tubes == 0 {
		return nil
	}
	names, err := f.store.Concerned(subjects)
	if err != nil {
		return err
	}
	now := f.reader.Now()
	return f.store.Update(names, func(_ string, tube *taskstore.Tube) *taskstore.Tube {
		if tube.NextRead > now {
			tube.ChangedAt, tube.NextRead = now, now
		}
		return tube
	})
}

// readNext reads one batch of tubes. If the batch has room to spare, the recheck or the walk fills it. The
// pass is done when only the walk is left. It also ends if the recheck was restarted, so that repeated
// restarts cannot keep the job running.
func (f *follower) readNext(ctx context.Context) (done bool, err error) {
	now := f.reader.Now()
	names, err := f.store.ToRead(now, pb.MaxSwabTubes)
	if err != nil {
		return false, err
	}
	stored, _ := f.store.Size()
	wave, room := stored > waveTubes, pb.MaxSwabTubes-len(names)
	if names, err = f.copyFromLeader(ctx, names, wave); err != nil {
		return false, err
	}
	if room > 0 && f.isRechecking() {
		if err := f.read(ctx, names, wave); err != nil {
			return false, err
		}
		err := f.recheck(ctx, room, wave)
		done, f.missedAgain = f.missedAgain || !f.isRechecking(), false
		return done, err
	}
	if n := min(room, f.walker.due(now, wave)); n > 0 {
		walked, err := f.walker.advance(f.store, n)
		if err != nil {
			return false, err
		}
		names = append(names, walked...)
		began := f.reader.Clock.Elapsed()
		defer func() { f.walker.walkedAt, f.walker.took = now, f.reader.Clock.Elapsed()-began }()
	}
	return room > 0, f.read(ctx, names, wave)
}

// read brings the stored tasks of some tubes up to date.
func (f *follower) read(ctx context.Context, names []string, wave bool) error {
	if len(names) == 0 {
		return nil
	}
	tubes, err := f.store.Tubes(names)
	if err != nil {
		return err
	}
	if err := f.reader.read(ctx, tubes, f.marks, wave); err != nil {
		return err
	}
	return f.replace(names, tubes)
}

// replace stores tubes that are up to date, and deletes the named tubes that are not among them.
func (f *follower) replace(names []string, tubes map[string]*taskstore.Tube) error {
	err := f.store.Update(names, func(name string, _ *taskstore.Tube) *taskstore.Tube { return tubes[name] })
	if err == nil {
		f.noteRechecked(names)
	}
	return err
}

// sweep returns the steps of a pass that removes the tasks of erased people and expired tests, first
// from the store and then from its files. It needs no middle store.
func (f *follower) sweep(terms *retention.Terms) jobs.Step {
	owner, after, swept := taskstore.FirstOwner, "", false
	return func(ctx context.Context) (done bool, err error) {
		if swept {
			return true, f.store.Purge(ctx)
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		if err := f.open(); err != nil {
			return false, err
		}
		owner, err = f.store.DeleteFollowUps(owner, rewriteTubes, func(task taskstore.FollowUp) bool { return isForgotten(terms, task) })
		if err != nil || owner != taskstore.LastOwner {
			return false, err
		}
		after, err = f.rewriteAfter(after, func(tube *taskstore.Tube) *taskstore.Tube { return sweepTube(terms, tube) })
		if err != nil {
			return false, err
		}
		swept = after == ""
		return false, f.store.FlushIfDue()
	}
}

func isForgotten(terms *retention.Terms, task taskstore.FollowUp) bool {
	person := retention.Person(task.Position.Person)
	return task.Since <= terms.ErasedUntil(person) || terms.Expires(retention.Measures, person, task.Position.Due)
}

func sweepTube(terms *retention.Terms, tube *taskstore.Tube) *taskstore.Tube {
	before := len(tube.Tasks)
	tube.Tasks = slices.DeleteFunc(tube.Tasks, func(task taskstore.Task) bool {
		person := retention.Person(task.Position.Person)
		return task.Since <= terms.ErasedUntil(person) || terms.Expires(retention.Tests, person, task.SampledAt)
	})
	if len(tube.Tasks) == 0 && tube.ReportedAt < terms.Horizons[retention.Tests] {
		return nil
	}
	if len(tube.Tasks) < before { // the next read finds the subjects that are left
		tube.Subjects, tube.NextRead = nil, 0
	}
	return tube
}
