package tasks

import (
	"encoding/json/v2"

	"qianma/cluster/retention"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
)

// Every open office page asks for the head of its worklist every few seconds. In a wave, nearly all of those
// tasks are calls that nobody has claimed yet. Their answers are cached, so that a page reads and encodes
// only the tasks that have changed. That halves the time of a poll.

const (
	answerCacheBytes = 16 << 20
	// answerOverhead is about what a cached answer refers to, beside its encoding.
	answerOverhead = 1 << 10
)

// cachedAnswer is the answer for a task of a positive tube that has no acts.
type cachedAnswer struct {
	answer  Answer
	located *taskstore.Located
	mark    cacheMark
}

// cacheMark says when an answer was read. A survey or an erasure outdates all cached answers.
type cacheMark struct {
	activity int // Activity.mark
	erasures uint64
}

// beginPage returns the mark of a new snapshot. It opens all views, which waits until Activity has
// every acknowledged act.
func (h *Handler) beginPage(snap *office.Snapshot) (cacheMark, error) {
	mark := cacheMark{activity: h.activity.mark()}
	snap.Tx.ViewAll()
	mark.erasures = retention.HeadOf(snap.Tx.Shard(rules.RuleSetShard)).ErasuresSum
	return mark, snap.Err()
}

// cachedAnswerOf returns the answer for a candidate, or nil unless that is cached and still true.
func (h *Handler) cachedAnswerOf(snap *office.Snapshot, listed *Task, mark cacheMark) *Answer {
	cached, ok := h.answers.Get(listed.Person)
	if !ok || cached.answer.due != listed.Due || cached.answer.Overdue != (snap.At > listed.Due) {
		return nil
	}
	if cached.mark != mark || !h.activity.isQuietSince(taskKey{listed.About, listed.Person}, mark.activity) {
		return nil
	}
	if h.locateCall(listed) != cached.located {
		return nil
	}
	return &cached.answer
}

// cacheAnswer encodes and caches a, if it qualifies. located and mark must have been read before a.
func (h *Handler) cacheAnswer(a *Answer, located *taskstore.Located, mark cacheMark) (err error) {
	if located == nil || len(a.acts.Acts) > 0 {
		return nil
	}
	if a.encoded, err = json.Marshal(a); err == nil {
		h.answers.Put(a.task.Person, &cachedAnswer{*a, located, mark}, len(a.encoded)+answerOverhead)
	}
	return err
}

// locateCall returns the stored task of a positive or a pool's member, or nil.
func (h *Handler) locateCall(listed *Task) *taskstore.Located {
	if listed.Kind != KindPool && listed.Kind != KindPositive {
		return nil
	}
	located, _ := h.store.Locate(listed.About, listed.Person) // without the store, nothing is cached
	return located
}

// encode returns the worklist as JSON. It copies the answers that are encoded already.
func (w *worklist) encode() ([]byte, error) {
	const head, usualAnswerBytes = `{"tasks":[`, 400
	envelope := *w
	envelope.Tasks = nil
	empty, err := json.Marshal(&envelope)
	if err != nil {
		return nil, err
	}
	out := append(make([]byte, 0, len(empty)+usualAnswerBytes*len(w.Tasks)), head...)
	for i := range w.Tasks {
		encoded := w.Tasks[i].encoded
		if encoded == nil {
			if encoded, err = json.Marshal(&w.Tasks[i]); err != nil {
				return nil, err
			}
		}
		if i > 0 {
			out = append(out, ',')
		}
		out = append(out, encoded...)
	}
	return append(out, empty[len(head):]...), nil
}
