package tasks

import (
	"math"

	"qianma/display/displaypb"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Survey stores the follow-up tasks that one pass over all records finds, in the order of
// core.EachPerson. It holds in memory only the tasks since its last commit.
//
// A failure of the store does not stop the pass, which also makes the gates' lists. Gaps then
// reports the follow-ups as unknown until a later pass has stored them all.
type Survey struct {
	h         *Handler
	opening   int64 // Store.Opening when the pass began
	failed    bool
	committed taskstore.Owner
	found     map[taskstore.Owner][]taskstore.FollowUp
}

// BeginSurvey starts a Survey. Call it before the pass reads anything.
func (h *Handler) BeginSurvey() *Survey {
	h.activity.begin()
	err := h.positives.ensureOpen()
	return &Survey{h: h, opening: h.store.Opening(), failed: err != nil, found: map[taskstore.Owner][]taskstore.FollowUp{}}
}

// Add adds a task of a person who comes after the last commit.
func (s *Survey) Add(c Task) {
	f := taskstore.FollowUp{Queue: taskstore.Queue{Division: c.Division, Kind: c.Kind, State: uint8(c.State)}, Position: c.position(), Since: c.Since}
	if c.Details != nil {
		f.Tube = c.Details.Tube
	}
	owner := s.h.ownerOf(c.Person)
	s.found[owner] = append(s.found[owner], f)
}

// Commit stores the added tasks. They replace the follow-ups of everybody since the previous commit, up to
// and including last.
func (s *Survey) Commit(last displaypb.Person) { s.commit(s.h.ownerOf(last)) }

// Finish commits the remaining tasks, and marks the follow-ups as complete unless a commit has failed.
func (s *Survey) Finish() {
	s.commit(taskstore.LastOwner)
	if !s.failed {
		s.h.surveyed.Store(s.opening)
		s.h.activity.end()
	}
}

// IsStored reports whether the store still has all tasks of a finished survey.
func (s *Survey) IsStored() bool { return !s.failed && s.h.knowsFollowUps() }

func (s *Survey) commit(last taskstore.Owner) {
	if err := s.h.store.ReplaceFollowUps(s.committed, last, s.found); err != nil {
		s.failed = true // the store has logged the cause
	}
	s.committed = last
	clear(s.found)
}

// knowsFollowUps reports whether a whole survey was stored since the store was last opened.
func (h *Handler) knowsFollowUps() bool {
	return h.store.Available() && h.surveyed.Load() == h.store.Opening()
}

func (h *Handler) ownerOf(p displaypb.Person) taskstore.Owner {
	return taskstore.OwnerOf(h.ShardOf(identity.Person(p)), p)
}

// followUpTask is a stored follow-up, without details.
func followUpTask(f taskstore.FollowUp) Task {
	return Task{
		Kind: f.Queue.Kind, Division: f.Queue.Division, State: rules.TaskState(f.Queue.State),
		About: f.Position.About, Person: f.Position.Person, Since: f.Since, Due: f.Position.Due,
	}
}

// deadline returns when a task from Source.Find is due. For a restriction, that is the earliest deadline of
// its stored follow-ups.
func (h *Handler) deadline(c *Task) int64 {
	if !c.followsRestriction() {
		return c.Due
	}
	first := int64(math.MaxInt64)
	stored, _ := h.store.FollowUpsOf(h.ownerOf(c.Person)) // without the store, the task is not overdue
	for _, f := range stored {
		if f.Position.About == c.About {
			first = min(first, f.Position.Due)
		}
	}
	return first
}
