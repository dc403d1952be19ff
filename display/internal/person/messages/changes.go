package messages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// remindBefore is how long before its deadline a required test is announced. Deadlines fall at midnight, so this is 08:00.
const remindBefore = 16 * time.Hour

// check evaluates people's codes, and queues a message for each change that the person has not been told about.
func (s *Service) check(ctx context.Context, people []identity.Person) error {
	if len(people) == 0 {
		return nil
	}
	s.checking.Lock()
	defer s.checking.Unlock()
	now := s.Now()
	var failure error
	err := s.sources.Codes.EvaluateWave(ctx, people, now, func(_ int, e *code.Evaluation) {
		e.Judge(now, s.Division, "")
		if isCertain(e) && !hasSyntheticCause(e) {
			failure = cmp.Or(failure, s.queueColourChange(e), s.queueTestReminder(e))
		}
	})
	return cmp.Or(err, failure)
}

// isCertain reports whether the code was evaluated from current data, so that its colour is not caused by missing data.
func isCertain(e *code.Evaluation) bool {
	return e.Unread == nil && !e.Verdict.Blind && !e.Input.Behind && !e.Unheard()
}

func hasSyntheticCause(e *code.Evaluation) bool {
	for _, tube := range e.Positives() {
		if synthetic.IsLabel(tube.Tube) {
			return true
		}
	}
	bySyntheticOffice := func(r colour.Reason) bool { return synthetic.IsDivision(r.Source) }
	return synthetic.IsPerson(e.Who) || slices.ContainsFunc(e.Verdict.Reasons, bySyntheticOffice)
}

// lowestDocument identifies a person under any of their linked documents.
func lowestDocument(e *code.Evaluation) identity.Person {
	lowest := e.Who
	for document := range e.States() {
		if slices.Compare(document[:], lowest[:]) < 0 {
			lowest = document
		}
	}
	return lowest
}

// queueColourChange queues a message if the colour differs from the last message's. No message counts as plain green.
func (s *Service) queueColourChange(e *code.Evaluation) error {
	key, shown := s.keyOf(topicCode, e.Who), content{Colour: e.Verdict.Colour.String(), Managed: e.Verdict.Managed}
	return s.outbox.update(key, func(stored *message) *message {
		last := cmp.Or(stored, &message{News: plainGreen})
		if last.News == shown {
			return stored
		}
		var cause colour.Reason
		if shown != plainGreen && len(e.Verdict.Reasons) > 0 {
			cause = firstCause(&e.Verdict)
		}
		// With the last id in it, the id is new even if a colour returns for the same cause.
		occasion := fmt.Sprintln(lowestDocument(e), last.ID, shown.Colour, shown.Managed, cause.Since)
		next := s.newMessage(key, e.Who, shown, cmp.Or(cause.Source, last.Office), occasion)
		next.After = last.After
		if last.State == sent {
			next.After = last.At
		}
		return next
	})
}

// firstCause returns the earliest of the reasons with the highest level.
func firstCause(v *colour.Verdict) colour.Reason {
	return slices.MinFunc(v.Reasons, func(a, b colour.Reason) int {
		return cmp.Or(cmp.Compare(b.Level, a.Level), cmp.Compare(a.Since, b.Since))
	})
}

// queueTestReminder queues a reminder of a test that a restriction requires today. It withdraws a reminder that is no longer true.
func (s *Service) queueTestReminder(e *code.Evaluation) error {
	var due colour.Reason
	for _, r := range e.Verdict.Reasons {
		isToday := e.Input.Now < r.TestBy && r.TestBy <= e.Input.Now+remindBefore.Milliseconds()
		if isToday && r.TestBy > due.TestBy {
			due = r
		}
	}
	key := s.keyOf(topicTest, e.Who)
	return s.outbox.update(key, func(stored *message) *message {
		switch {
		case due.TestBy == 0:
			return nil
		case stored != nil && stored.News.TestBy == due.TestBy:
			return stored
		}
		return s.newMessage(key, e.Who, content{TestBy: due.TestBy}, due.Source, fmt.Sprintln(lowestDocument(e), due.TestBy))
	})
}
