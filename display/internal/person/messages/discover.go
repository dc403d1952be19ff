package messages

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"time"

	"qianma/cluster/retention"
	"qianma/display/internal/jobs"
	"qianma/internal/contract/placespb"
	"qianma/internal/domain/identity"
)

// beginRecords checks the people whose records have changed, so that a single decision is told within seconds.
func (s *Service) beginRecords() jobs.Step {
	return func(ctx context.Context) (done bool, err error) {
		touched, complete := s.sources.Touched.Pending()
		if len(touched) == 0 {
			if !complete { // the other jobs make up for the changes that were lost
				s.sources.Touched.Begin()
			}
			return true, nil
		}
		snap := s.Open(ctx)
		snap.Tx.ViewAll() // a change is queued before the replica shows it
		snap.Close()
		page := touched[:min(len(touched), pageSize)]
		if err := s.check(ctx, page); err != nil {
			return false, err
		}
		s.sources.Touched.Done(len(page))
		return len(page) == len(touched), nil
	}
}

// beginRestricted finds the restrictions that begin without a change of the record, as when a list is approved.
func (s *Service) beginRestricted() jobs.Step {
	var after identity.Person
	return func(ctx context.Context) (done bool, err error) {
		people := s.sources.Roster.IndexedAfter(after, 4*pageSize)
		if len(people) == 0 {
			return true, nil
		}
		if err := s.checkNotNotified(ctx, people); err != nil {
			return false, err
		}
		after = people[len(people)-1]
		return false, nil
	}
}

// beginPositives finds the people whose results colour their codes.
func (s *Service) beginPositives() jobs.Step {
	after := ""
	return func(ctx context.Context) (done bool, err error) {
		people, next, err := s.sources.Tasks.PeopleOfTubes(after)
		if err != nil {
			return false, err
		}
		if err := s.checkNotNotified(ctx, people); err != nil {
			return false, err
		}
		after = next
		return next == "", nil
	}
}

// checkNotNotified skips the people who were told of a restriction. The review checks those.
func (s *Service) checkNotNotified(ctx context.Context, people []identity.Person) error {
	var notNotified []identity.Person
	for _, p := range people {
		last, err := s.outbox.get(s.keyOf(topicCode, p))
		if err != nil {
			return err
		}
		if last == nil || last.News == plainGreen {
			notNotified = append(notNotified, p)
		}
	}
	return s.check(ctx, notNotified)
}

// beginSearches asks the contacts of the last day's searches to test, one search in each step.
func (s *Service) beginSearches() jobs.Step {
	return func(ctx context.Context) (done bool, err error) {
		if s.config.AskContacts == nil {
			return true, nil
		}
		oldest, queued := s.Now()-lifetime.Milliseconds(), s.outbox.searches
		maps.DeleteFunc(queued, func(_ string, ranAt int64) bool { return ranAt < oldest })
		request, err := json.Marshal(placespb.ContactsRequest{Since: oldest, Known: queued})
		if err != nil {
			return true, err
		}
		reply, err := s.config.AskContacts(ctx, request)
		if err != nil || len(reply) == 0 {
			return true, err
		}
		var found placespb.Contacts
		if err := json.Unmarshal(reply, &found); err != nil || found.Search == "" {
			return true, err
		}
		for _, p := range found.People {
			key := s.keyOf(found.Search, p)
			m := s.newMessage(key, p, content{}, found.Office, key)
			if err := s.outbox.update(key, func(stored *message) *message { return cmp.Or(stored, m) }); err != nil {
				return false, err
			}
		}
		queued[found.Search] = found.RanAt
		return false, nil
	}
}

// searchRetention is how long the outcomes of a search's messages are counted. Places keeps a search no longer.
const searchRetention = 14 * 24 * time.Hour

// beginReview goes through the outbox. It checks everybody who is restricted, because time, tests and the
// withdrawal of a list free people without a change of their records. It also deletes old messages.
func (s *Service) beginReview() jobs.Step {
	return s.walk(func(ctx context.Context, page []*message) error {
		var restricted []identity.Person
		for _, m := range page {
			if m.reportsRestriction() {
				restricted = append(restricted, m.Person)
			}
			if err := s.expire(m); err != nil {
				return err
			}
		}
		return s.check(ctx, restricted)
	})
}

// expire ends the attempts for a message whose lifetime is over, and later deletes it.
func (s *Service) expire(m *message) error {
	switch age := m.age(s.Now()); {
	case age < lifetime:
		return nil
	case m.NextTry != 0:
		return s.record(m, m.State)
	case m.reportsRestriction(), m.isOfSearch() && age < searchRetention:
		return nil
	}
	return s.outbox.replace(m, nil)
}

var errOutboxClosed = errors.New("the outbox is not open, so erased people may remain in it: see the failures of the job webhook-settings")

// Sweep returns the steps of a pass that takes erased people off the disk. The steps fail while an outbox
// exists that is not open.
func (s *Service) Sweep(terms *retention.Terms) jobs.Step {
	_ = s.configure(context.Background()) // after a start the outbox may not be open yet; the settings' job reports errors
	var swept *outbox
	var step jobs.Step
	return func(ctx context.Context) (done bool, err error) {
		s.opening.RLock()
		defer s.opening.RUnlock()
		if !s.outbox.isUsable() {
			if _, err := s.config.FS.Stat(s.config.Dir); errors.Is(err, fs.ErrNotExist) {
				return true, nil
			}
			return false, errOutboxClosed
		}
		if swept != s.outbox { // reopening loses the last deletions
			swept, step = s.outbox, s.deleteErased(terms)
		}
		return step(ctx)
	}
}

func (s *Service) deleteErased(terms *retention.Terms) jobs.Step {
	return s.walk(func(ctx context.Context, page []*message) error {
		for _, m := range page {
			if m.At > terms.ErasedUntil(retention.Person(m.Person)) {
				continue
			}
			if err := s.outbox.update(m.Key, func(*message) *message { return nil }); err != nil {
				return err
			}
		}
		if len(page) < pageSize {
			return s.outbox.purge(ctx)
		}
		return nil
	})
}

// walk returns steps that visit all messages, a page at a time.
func (s *Service) walk(visit func(context.Context, []*message) error) jobs.Step {
	after := ""
	return func(ctx context.Context) (done bool, err error) {
		page, err := s.outbox.page("", after)
		if err != nil {
			return false, err
		}
		if err := visit(ctx, page); err != nil {
			return false, err
		}
		if len(page) < pageSize {
			return true, nil
		}
		after = page[len(page)-1].Key
		return false, nil
	}
}
