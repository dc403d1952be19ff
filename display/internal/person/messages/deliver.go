package messages

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
)

const (
	// leaderGrace is how long a display waits for its leader to notice a message, before it sends the message itself.
	leaderGrace = 10 * time.Minute
	// gatewayPause follows a group of requests that have all failed, unless the gateway asks for another pause.
	gatewayPause     = 15 * time.Second
	deliveryDeadline = (pageSize/connections + 1) * requestTimeout
)

// beginDelivery handles the messages that are due.
func (s *Service) beginDelivery() jobs.Step {
	var after message
	return func(ctx context.Context) (done bool, err error) {
		if s.isPaused() {
			return true, nil
		}
		page, err := s.outbox.due(after, s.Now())
		if err != nil || len(page) == 0 {
			return true, err
		}
		after = *page[len(page)-1]
		if page, err = s.followLeader(ctx, page); err != nil {
			return false, err
		}
		requests, unreadable := s.prepare(ctx, page)
		for group := range slices.Chunk(requests, connections) {
			if err := s.send(ctx, group); err != nil || s.isPaused() {
				return true, err
			}
		}
		return false, unreadable
	}
}

func (s *Service) isPaused() bool { return s.gateway.Load() == nil || s.Now() < s.pausedUntil.Load() }

// request is a message with its encoded body.
type request struct {
	*message
	body []byte
}

// prepare settles the messages that cannot be sent, and returns the others. It also returns those beside an
// error, since one unreadable record must not hold up everybody else.
func (s *Service) prepare(ctx context.Context, page []*message) (requests []request, failure error) {
	snap := s.Open(ctx)
	defer snap.Close()
	for i, to := range s.recipientsOf(snap, page) {
		m, err := page[i], to.err
		switch {
		case snap.Err() != nil:
			return requests, snap.Err()
		case err != nil:
			err = errors.Join(err, s.record(m, waiting))
		case to.synthetic || m.At <= s.Erased(displaypb.Person(m.Person)):
			err = s.record(m, omitted)
		case to.phone == "":
			err = s.record(m, noTelephone)
		default:
			r := request{message: m}
			if r.body, err = m.encode(to); err == nil {
				requests = append(requests, r)
			}
		}
		failure = cmp.Or(failure, err)
	}
	return requests, failure
}

// send posts requests side by side. If the gateway takes none, it pauses delivery and returns the cause.
func (s *Service) send(ctx context.Context, group []request) error {
	g := s.gateway.Load()
	if g == nil {
		return nil
	}
	results := make([]error, len(group))
	var posting sync.WaitGroup
	for i, r := range group {
		posting.Go(func() { results[i] = g.post(ctx, s.client, r.ID, r.body, s.Clock.Now()) })
	}
	posting.Wait()

	pause, allFailed := time.Duration(0), true
	for i, r := range group {
		outcome, retryAfter := outcomeOf(results[i])
		pause, allFailed = max(pause, retryAfter), allFailed && outcome == waiting
		if err := s.record(r.message, outcome); err != nil {
			return err
		}
	}
	var outage error
	if onlyThrottled := 0 < pause && pause < gatewayPause; allFailed && !onlyThrottled {
		pause = max(pause, gatewayPause)
		outage = fmt.Errorf("the webhook's gateway takes no messages, and they are retried for a day: %w", results[0])
	}
	s.pausedUntil.Store(s.Now() + min(pause, maxRetryPause).Milliseconds())
	return outage
}

// outcomeOf classifies the result of a request. Only 422 is final: gateways answer a wrong signature with
// 400 or 401, and no message may be lost to a wrong setting.
func outcomeOf(err error) (_ state, retryAfter time.Duration) {
	refusal, answered := errors.AsType[*statusError](err)
	switch {
	case err == nil:
		return sent, 0
	case !answered:
		return waiting, 0
	case refusal.status == http.StatusUnprocessableEntity:
		return failed, 0
	}
	return waiting, refusal.retryAfter
}

// record stores and counts the outcome of an attempt.
func (s *Service) record(m *message, outcome state) error {
	next := *m
	next.settle(outcome, s.Now())
	s.attempts.WithLabelValues(string(next.State)).Inc()
	return s.outbox.replace(m, &next)
}

// followLeader copies the leader's outcomes, and returns the messages that this display must send itself.
func (s *Service) followLeader(ctx context.Context, page []*message) (own []*message, err error) {
	ofLeader, leads := s.askLeader(ctx, page)
	if leads {
		return page, nil
	}
	now := s.Now()
	for _, m := range page {
		next := *m
		if theirs := ofLeader[m.Key]; theirs.standsFor(m) {
			next.ID, next.State = theirs.ID, theirs.State
		} else if m.age(now) >= leaderGrace {
			own = append(own, m)
			continue
		}
		next.settle(next.State, now)
		if err := s.outbox.replace(m, &next); err != nil {
			return nil, err
		}
	}
	return own, nil
}

// askLeader returns the leader's messages under the same keys. A leader that does not answer has none.
func (s *Service) askLeader(ctx context.Context, page []*message) (byKey map[string]*message, leads bool) {
	if s.config.AskLeader == nil {
		return nil, true
	}
	keys := make([]string, len(page))
	for i, m := range page {
		keys[i] = m.Key
	}
	reply, leads := s.config.AskLeader(ctx, []byte(strings.Join(keys, " ")))
	if json.Unmarshal(reply, &byKey) != nil {
		return nil, leads
	}
	return byKey, leads
}

// Tell answers another display's Config.AskLeader.
func (s *Service) Tell(_ context.Context, request []byte) (reply []byte, err error) {
	s.opening.RLock()
	defer s.opening.RUnlock()
	if s.outbox == nil {
		return nil, nil
	}
	byKey := map[string]*message{}
	for key := range strings.FieldsSeq(string(request)) {
		if byKey[key], err = s.outbox.get(key); err != nil {
			return nil, err
		}
	}
	return json.Marshal(byKey)
}
