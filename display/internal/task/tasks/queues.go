package tasks

import (
	"math"

	"qianma/display/internal/service/core"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
)

// eachQueue calls fn with each stored queue of a division that has tasks now. An empty division stands for all.
func (h *Handler) eachQueue(division string, now int64, fn func(taskstore.Queue, Count) error) error {
	if !h.store.Available() {
		return nil
	}
	queues, err := h.store.Queues()
	for _, q := range queues {
		if sample := (Task{Division: q.Division}); !sample.in(division) || !mayHave(core.County(q.Division), division) {
			continue
		}
		horizon := listHorizon(now)
		if q.FollowUps { // a survey stores only tasks that have begun
			horizon = math.MaxInt64
		}
		listed, overdue, err := h.store.Count(q, horizon, now)
		count := Count{Open: listed, Overdue: overdue}
		if rules.TaskState(q.State) == rules.TaskReturned {
			count = Count{Returned: listed}
		}
		if err == nil && listed > 0 {
			err = fn(q, count)
		}
		if err != nil {
			return err
		}
	}
	return err
}

// offerQueue adds a stored queue's earliest tasks that match q to the collector first. A page therefore
// costs one seek in each queue, however many tasks the queue has.
func (h *Handler) offerQueue(queue taskstore.Queue, q *query, now int64, first *earliest) error {
	var after *taskstore.Position
	if q.after != nil {
		after = new(q.after.position())
	}
	offered := 0
	offer := func(task Task) (more bool) {
		if !q.selectsUrgency(&task, now) { // nor does it select a later task of this queue
			return false
		}
		if h.mayBe(&task, q.state) {
			first.add(&task)
			offered++
		}
		return offered < first.most && first.takes(&task)
	}
	// An act moves the task of a positive to another queue at once, and a follow-up with the next survey.
	switch state := rules.TaskState(queue.State); {
	case queue.FollowUps && (state == rules.TaskReturned) == (q.state == "returned"):
		return h.store.WalkFollowUps(queue, after, func(f taskstore.FollowUp) bool { return offer(followUpTask(f)) })
	case !queue.FollowUps && q.selectsState(state):
		return h.store.Walk(queue, after, listHorizon(now), func(at taskstore.Position) bool { return offer(queuedTask(queue, at)) })
	}
	return nil
}

// storedOfTube returns the stored tasks of a division that are about one tube.
func (h *Handler) storedOfTube(tube, division string, now int64) ([]Task, error) {
	found, err := h.calls.ofTube(tube, division, now)
	if err != nil {
		return nil, err
	}
	err = h.eachQueue(division, now, func(queue taskstore.Queue, _ Count) error {
		if queue.Kind != KindOutside {
			return nil
		}
		return h.store.WalkFollowUps(queue, nil, func(f taskstore.FollowUp) bool {
			if f.Tube == tube {
				found = append(found, followUpTask(f))
			}
			return true
		})
	})
	return found, err
}

func (c *Task) position() taskstore.Position {
	return taskstore.Position{Due: c.Due, Person: c.Person, About: c.About}
}
