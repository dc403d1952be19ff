package tasks

import (
	"cmp"
	"context"
	"iter"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// board is the Source of leads, which it keeps in memory. It reads all leads once, and afterwards only the
// tasks that Activity reports as changed. It passes changed tasks that are not leads on to calls.
type board struct {
	office *office.Office
	unread *core.Backlog[taskKey]
	calls  calls

	mu       sync.Mutex
	counties map[string]map[taskKey]*Task // the leads of each county
	county   map[taskKey]string           // the county of each lead
}

// leadsLast is how long after its list was opened a lead is listed.
const leadsLast = 30 * 24 * time.Hour

// job refreshes the board in the background, so that requests seldom have changes to read.
func (b *board) job() jobs.Job {
	return jobs.Job{Name: "leads", Every: 5 * time.Second, Begin: jobs.Single(b.refresh)}
}

// put adds or replaces a task, with the lock held.
func (b *board) put(c *Task) {
	k, county := taskKey{c.About, c.Person}, core.County(c.Division)
	if b.remove(k); b.counties == nil {
		b.counties, b.county = map[string]map[taskKey]*Task{}, map[taskKey]string{}
	}
	if b.counties[county] == nil {
		b.counties[county] = map[taskKey]*Task{}
	}
	b.counties[county][k], b.county[k] = c, county
}

func (b *board) remove(k taskKey) {
	delete(b.counties[b.county[k]], k)
	delete(b.county, k)
}

// update stores a lead's current state, or removes the lead if it is matched. The caller holds mu.
func (b *board) update(t *rules.Task) {
	switch {
	case t.State == rules.TaskMatched:
		b.remove(taskKey{t.About, t.Person})
	case t.Lead != nil:
		b.put(leadTask(t))
	}
}

func leadTask(t *rules.Task) *Task {
	return &Task{Kind: KindLead, About: t.About, Person: t.Person, Division: t.Division, Since: t.Since, Due: t.Due(), State: t.State}
}

// refresh reads the tasks that have changed.
func (b *board) refresh(ctx context.Context) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	changed, whole := b.unread.Pending()
	if !whole {
		b.unread.Begin()
		err := b.readLeads(ctx)
		if err != nil {
			b.unread.Lose()
		}
		return err
	}
	snap := b.office.Open(ctx)
	defer snap.Close()
	for _, k := range changed {
		t, err := taskOf(snap, k)
		if err != nil {
			return err
		}
		if t.Lead != nil {
			b.update(t)
		} else if err := b.calls.noteActs(t); err != nil {
			return err
		}
	}
	b.unread.Done(len(changed))
	return nil
}

func (b *board) readLeads(ctx context.Context) error {
	all, err := b.office.Lists.Since(b.office.Now() - leadsLast.Milliseconds())
	for shard := 0; shard < b.office.Proposer.Shards() && err == nil; shard++ {
		err = b.office.ReadNewest(ctx, shard, func(v machine.View) {
			for i := range all {
				if b.hasLeads(&all[i]) {
					rules.EachLead(v, all[i].ID, func(t *rules.Task) bool { b.update(t); return ctx.Err() == nil })
				}
			}
		})
	}
	return cmp.Or(err, ctx.Err())
}

// hasLeads reports whether a list is recent enough for its leads to stay on the board. A list that has not
// arrived counts as recent. A withdrawal is ignored here, because the other carrier may have approved the
// list.
func (b *board) hasLeads(l *rules.List) bool {
	return l.Opened == nil || l.Opened.At >= b.office.Now()-leadsLast.Milliseconds()
}

// Tasks implements Source. While it iterates, it also removes the leads of lists that have become too old.
func (b *board) Tasks(snap *office.Snapshot, division string) (iter.Seq[*Task], error) {
	return func(yield func(*Task) bool) {
		b.mu.Lock()
		defer b.mu.Unlock()
		lists := map[displaypb.ID]rules.List{}
		for county, tasks := range b.counties {
			if !mayHave(county, division) {
				continue
			}
			for k, c := range tasks {
				l, known := lists[c.About]
				if !known {
					l = b.office.Lists.Find(c.About, false).List
					lists[c.About] = l
				}
				if !b.hasLeads(&l) {
					b.remove(k)
				} else if l.Withdrawn == nil && c.in(division) && !yield(c) {
					return
				}
			}
		}
	}, b.refresh(snap.Context)
}

// Find implements Source, for leads and for the tasks of positive tubes.
func (b *board) Find(snap *office.Snapshot, t *rules.Task) (*Task, error) {
	if t.Lead != nil {
		c := leadTask(t)
		l, err := snap.List(t.About)
		if l.Opened != nil {
			c.Details = &Details{List: l.ID.String(), Source: l.Opened.Source, Reference: l.Opened.Reference, Reason: l.Opened.Cause.String()}
		}
		return c, err
	}
	return b.calls.find(t)
}
