// Package tasks serves officers' worklists: leads to identify, positives and their pools to call,
// restricted people to follow up, and proposals that were both approved and withdrawn.
//
// Tasks are not replicated. Each display computes them from its data, and only officers' acts on them are
// committed as facts. So there are two types: a [Task] is the computed entry of a worklist, and a
// rules.Task has the acts. Tasks come from three places:
//
//   - A [Source] keeps a small number of tasks in memory, or computes them on request.
//   - The follower turns positive tubes into tasks. There can be millions, so they are in a
//     taskstore.Store.
//   - Package figures scans all records for follow-ups, and adds them to the same store through a [Survey].
//
// All three may lag, so a worklist reads the current state of each task on the page that it returns.
//
// A display polls a middle store once a second for new reports, and for the tubes whose people or boxes have changed.
// The store asks nucleic who is in a tube, because a row from tube to person would double the cost of every swab. A
// slow walk over all tubes catches missed changes. With over 1,000 positive tubes, only the leader of the first shard
// reads new tubes, and the other displays copy its tasks (sharing.go).
package tasks

import (
	"context"
	"iter"
	"slices"
	"sync/atomic"

	"qianma/cluster/retention"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/task/taskstore"
	"qianma/display/lru"
	"qianma/display/rules"
	"qianma/internal/domain/synthetic"
)

// Source is where tasks of some kinds come from. It is safe for concurrent use.
type Source interface {
	// Tasks yields the tasks of a division, or all tasks if division is empty, in any order. They may be
	// slightly out of date. The caller must not keep the pointers, or call any Source while it iterates.
	Tasks(snap *office.Snapshot, division string) (iter.Seq[*Task], error)
	// Find returns the current task with t's About and Person. The caller applies t's handovers and
	// completion. Find returns nil if the task belongs to another Source or no longer exists.
	Find(snap *office.Snapshot, t *rules.Task) (*Task, error)
}

// Lister is implemented by a Source that also supplies people for the gates' offline restriction lists.
type Lister interface {
	// Listed calls add with each such person and their division.
	Listed(add func(division string, p displaypb.Person))
	// IsWhole reports whether both those people and the source's tasks are complete.
	IsWhole() bool
}

// Handler answers the part's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	lists     *lists.Handler
	roster    *roster.Roster
	activity  *Activity
	board     *board
	calls     calls
	positives *follower
	store     *taskstore.Store
	answers   *lru.Map[displaypb.Person, *cachedAnswer]
	surveyed  atomic.Int64 // Store.Opening at the start of the last complete survey
	sources   []Source
	listers   []Lister
}

// New returns the handler. The caller must notify activity of acts and changed records. ask may be nil.
func New(l *lists.Handler, r *roster.Roster, codes *code.Handler, declared *outbreaks.Board, activity *Activity, store *taskstore.Store, ask AskLeader) *Handler {
	h := &Handler{Office: l.Office, lists: l, roster: r, activity: activity, store: store, calls: calls{l.Office, store}}
	h.answers = lru.New[displaypb.Person, *cachedAnswer](answerCacheBytes)
	h.board = &board{office: l.Office, unread: &activity.unread, calls: h.calls}
	h.positives = &follower{reader: &tubeReader{l.Office, codes}, store: store, declared: declared, activity: activity, askLeader: ask}
	h.sources = []Source{conflicts{}, h.board, followUps{}}
	return h
}

// Add adds a source, before the first request.
func (h *Handler) Add(s Source) {
	h.sources = append(h.sources, s)
	if l, ok := s.(Lister); ok {
		h.listers = append(h.listers, l)
	}
}

func (h *Handler) listersWhole() bool {
	return !slices.ContainsFunc(h.listers, func(l Lister) bool { return !l.IsWhole() })
}

// Sweep returns the steps of a pass that takes erased people and expired tests off the disk.
func (h *Handler) Sweep(terms *retention.Terms) jobs.Step { return h.positives.sweep(terms) }

// Count counts all tasks, as of some time ago. It may call add several times for a kind and division.
func (h *Handler) Count(ctx context.Context, now int64, add func(kind, division string, n Count)) error {
	snap := h.Open(ctx)
	defer snap.Close()
	err := h.eachInMemory(snap, "", func(c *Task) { add(c.Kind, c.Division, c.counted(now)) })
	if err != nil {
		return err
	}
	return h.eachQueue("", now, func(q taskstore.Queue, n Count) error {
		add(q.Kind, q.Division, n)
		return nil
	})
}

// eachInMemory calls fn with the tasks of a division that are not in the store.
func (h *Handler) eachInMemory(snap *office.Snapshot, division string, fn func(*Task)) error {
	h.positives.walker.askedAt.Store(snap.At)
	for _, s := range h.sources {
		tasks, err := s.Tasks(snap, division)
		if err != nil {
			return err
		}
		for c := range tasks {
			fn(c)
		}
	}
	return nil
}

// Gaps say which tasks may be missing from an answer.
type Gaps struct {
	PositivesUnknown bool `json:"positives_unknown,omitempty"`  // positive tubes cannot be read now, or some are not read yet
	FollowUpsUnknown bool `json:"follow_ups_unknown,omitempty"` // no survey has ended since the start, or since the store failed
	TubesToCheck     int  `json:"tubes_to_check,omitempty"`     // the display is catching up, and has about so many tubes left
}

// Gaps reports which tasks may be missing now. Call it before reading the tasks.
func (h *Handler) Gaps() Gaps {
	toCheck := h.positives.tubesToCheck()
	return Gaps{
		PositivesUnknown: toCheck > 0 || !h.positives.complete() || !h.listersWhole(),
		FollowUpsUnknown: !h.knowsFollowUps(),
		TubesToCheck:     toCheck,
	}
}

// KnowsPositives reports whether Positives has caught up since the start, or the last outage.
func (h *Handler) KnowsPositives() bool {
	return h.positives.caughtUp.Load() && !h.positives.isRechecking() && h.store.Available() && h.listersWhole()
}

// Positives returns the people of a division whose own or pooled test is positive or in conflict, whether or
// not they were called, and the people of each Lister. People may repeat. A person belongs to the county of
// the swab, their home at the time of the test, their home now, and each division to which their task was
// handed on. unread is the number of positive tubes in the whole province whose people are not known yet.
func (h *Handler) Positives(division string) (people []displaypb.Person, unread int, err error) {
	wanted := func(home string) bool { return colour.Meet(home, division) && !synthetic.Hidden(home, division) }
	for _, l := range h.listers {
		l.Listed(func(home string, p displaypb.Person) {
			if wanted(home) {
				people = append(people, p)
			}
		})
	}
	store := h.store
	if !store.Available() {
		return people, 0, nil
	}
	_, unread = store.Size()
	err = store.Listed(wanted, func(p displaypb.Person) { people = append(people, p) })
	return people, unread, err
}
