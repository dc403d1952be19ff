package messages

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"qianma/cluster/pace"
	"qianma/display/displaypb"
	"qianma/display/internal/jobs"
)

const (
	// leaderGrace is how long a display waits for its leader to notice a message, before it sends the message itself.
	leaderGrace = 10 * time.Minute
	// gatewayPause follows an outage of the gateway, unless the gateway asks for another pause.
	gatewayPause = 15 * time.Second
	// deliveryPeriod is how long a pass takes new pages. A page of requests that all time out fits in the deadline.
	deliveryPeriod   = 5 * time.Minute
	deliveryDeadline = deliveryPeriod + (pageSize/connections+2)*requestTimeout
	// duePoll is how often a pass looks for new messages while it awaits slow replies.
	duePoll = 500 * time.Millisecond
)

// deliveryShare applies to preparing messages. Waiting for the gateway is not work.
var deliveryShare = pace.Share{Least: 0.1, Most: jobs.MaxShare, Urgent: true}

// delivery is one pass over the messages that are due. Its pool of workers outlives each page, so a slow
// reply occupies one connection and holds up no other message.
type delivery struct {
	*Service
	replies  chan reply
	inFlight map[string]bool // by the messages' keys
	answered bool            // the gateway has given a final answer
	failures int             // signs of an outage since its last final answer
	cause    error           // the error of the last of those failures
	err      error           // the first error of the outbox
}

type reply struct {
	sent *message
	err  error
}

// suggestsOutage reports whether a failed attempt says something about the gateway. If a working gateway
// refuses a retry, the cause is probably that message's number.
func (r reply) suggestsOutage() bool {
	refusal, isRefusal := errors.AsType[*statusError](r.err)
	isUnavailable := !isRefusal || refusal.status == http.StatusTooManyRequests || refusal.status >= http.StatusBadGateway
	isFirstAttempt := r.sent.NextTry == r.sent.At
	return isUnavailable || isFirstAttempt
}

// deliver is the only step of its pass, and paces itself.
func (s *Service) deliver(ctx context.Context) (done bool, err error) {
	d := &delivery{Service: s, replies: make(chan reply, connections), inFlight: map[string]bool{}}
	err = d.sendDue(ctx)
	for len(d.inFlight) > 0 {
		d.receive(<-d.replies)
	}
	isOutage := d.failures >= connections
	if isOutage {
		d.pauseFor(gatewayPause)
	}
	if isOutage || d.failures > 0 && !d.answered {
		s.failedAt.Store(s.Now())
		err = fmt.Errorf("the webhook's gateway takes no messages, and they are retried for a day: %w", d.cause)
	}
	return true, cmp.Or(d.err, err)
}

// gatewayFailing is the value of the metric: 1 if the gateway failed within two of the longest pauses, and otherwise 0.
// After that long without a failure, no message is waiting any more.
func (s *Service) gatewayFailing() float64 {
	if s.Now()-s.failedAt.Load() < 2*maxRetryPause.Milliseconds() {
		return 1
	}
	return 0
}

func (d *delivery) sendDue(ctx context.Context) (firstReadErr error) {
	var after message
	for end := time.Now().Add(deliveryPeriod); d.mayContinue(ctx) && time.Now().Before(end); {
		began := time.Now()
		page, err := d.outbox.due(after, d.Now())
		if err != nil || len(page) == 0 && len(d.inFlight) == 0 {
			return cmp.Or(err, firstReadErr)
		}
		if len(page) == 0 {
			select {
			case r := <-d.replies:
				d.receive(r)
			case <-time.After(duePoll):
			}
			continue
		}
		after = *page[len(page)-1]
		if page, err = d.followLeader(ctx, page); err != nil {
			return err
		}
		requests, err := d.prepare(ctx, page)
		firstReadErr = cmp.Or(firstReadErr, err)
		_ = pace.Rest(ctx, deliveryShare, time.Since(began))
		for _, r := range requests {
			if !d.start(ctx, r) {
				return firstReadErr
			}
		}
	}
	return firstReadErr
}

func (d *delivery) mayContinue(ctx context.Context) bool {
	return ctx.Err() == nil && d.err == nil && d.failures < connections && !d.isPaused() && d.outbox.isUsable()
}

// start posts a request as soon as a worker is free, and the message that it replaces has its reply.
// It returns false if the pass has to end instead.
func (d *delivery) start(ctx context.Context, r request) bool {
	for len(d.replies) > 0 || len(d.inFlight) == connections || d.inFlight[r.Key] {
		d.receive(<-d.replies)
	}
	g := d.gateway.Load()
	if g == nil || !d.mayContinue(ctx) {
		return false
	}
	d.inFlight[r.Key] = true
	go func() { d.replies <- reply{r.message, post(ctx, g, d.client, r.ID, r.body, d.Clock.Now())} }()
	return true
}

// receive records a reply, and obeys its Retry-After.
func (d *delivery) receive(r reply) {
	delete(d.inFlight, r.sent.Key)
	outcome, retryAfter := outcomeOf(r.err)
	d.err = cmp.Or(d.err, d.record(r.sent, outcome))
	d.pauseFor(retryAfter)
	isThrottled := 0 < retryAfter && retryAfter < gatewayPause
	if outcome != waiting {
		d.answered, d.failures = true, 0
		d.failedAt.Store(0)
	} else if !isThrottled && r.suggestsOutage() {
		d.failures, d.cause = d.failures+1, r.err
	}
}

func (d *delivery) pauseFor(pause time.Duration) {
	if pause > 0 {
		d.pausedUntil.Store(max(d.pausedUntil.Load(), d.Now()+min(pause, maxRetryPause).Milliseconds()))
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
	next.setOutcome(outcome, s.Now())
	s.attempts.WithLabelValues(string(next.State)).Inc()
	return s.outbox.replace(m, &next)
}

// followLeader copies the leader's outcomes, and returns the messages that this display must send itself.
func (s *Service) followLeader(ctx context.Context, page []*message) (toSend []*message, err error) {
	leaderMessages, leads := s.askLeader(ctx, page)
	if leads {
		return page, nil
	}
	now := s.Now()
	for _, m := range page {
		next := *m
		if leaders := leaderMessages[m.Key]; leaders.makesRedundant(m) {
			next.ID, next.State = leaders.ID, leaders.State
		} else if m.age(now) >= leaderGrace {
			toSend = append(toSend, m)
			continue
		}
		next.setOutcome(next.State, now)
		if err := s.outbox.replace(m, &next); err != nil {
			return nil, err
		}
	}
	return toSend, nil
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
