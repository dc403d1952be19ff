package exchanger

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
)

const (
	// maxQueuedRows bounds a lane's queue. Repeats may fill half of it. The next pass finds the rows that did not fit.
	maxQueuedRows = 20_000
	// backlogRows is the number of due rows at which a pass pauses.
	backlogRows = 1000
	// maxTries limits the attempts to get a final, durable result for a row. After that the row waits for the next pass.
	maxTries = 10

	helloInterval = 2 * time.Minute
	maxRetryDelay = 4 * time.Second // after all of a peer's addresses have failed
)

// lane is the outgoing queue for one peer. It sends one message at a time, so a peer that hangs blocks only its own lane.
type lane struct {
	service   *Service
	lifetime  context.Context
	stop      context.CancelFunc
	province  string
	trustedAt int64
	hub       bool
	line      *line // nil if the peer exchanges only files

	mu       sync.Mutex
	rows     map[string]*waiting
	busy     bool
	dropped  bool // a row did not fit
	failures int  // consecutive failed deliveries
	resumeAt time.Duration
	helloAt  time.Duration
}

// waiting is a queued row. due is the Clock.Elapsed from which it may be sent.
type waiting struct {
	row
	tries int
	due   time.Duration
}

func newLane(ctx context.Context, s *Service, p *peers.Peer) *lane {
	l := &lane{service: s, province: p.Province, trustedAt: p.TrustedAt, hub: p.Hub, rows: map[string]*waiting{}}
	l.lifetime, l.stop = context.WithCancel(ctx)
	if len(p.URLs) > 0 {
		l.line = newLine(l.lifetime, s.Clock, p.URLs)
	}
	return l
}

func (l *lane) close() {
	l.stop()
	l.service.metrics.waiting.DeleteLabelValues(l.province)
	l.service.metrics.failing.DeleteLabelValues(l.province)
}

// put queues a row, replacing a queued row with the same key. A repeat only makes the queued row due.
func (l *lane) put(r row) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.line == nil {
		return
	}
	limit := maxQueuedRows
	if r.repeat {
		limit = maxQueuedRows / 2
	}
	old, queued := l.rows[r.key]
	switch {
	case queued && r.repeat:
		old.due = 0
	case !queued && len(l.rows) >= limit:
		l.dropped = true
	default:
		l.rows[r.key] = &waiting{row: r}
	}
}

// countDue counts the rows that are due, up to a limit. The caller holds mu.
func (l *lane) countDue(limit int) (n int) {
	now := l.service.Clock.Elapsed()
	for _, w := range l.rows {
		if w.due <= now {
			n++
			if n == limit {
				break
			}
		}
	}
	return n
}

// backlogged reports whether the peer is reachable, but accepts rows more slowly than they are queued.
func (l *lane) backlogged() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failures == 0 && l.countDue(backlogRows) == backlogRows
}

// takeRecovered reports whether the lane has dropped rows and now has room again. If so, it clears l.dropped,
// so that the caller starts only one pass to find those rows.
func (l *lane) takeRecovered() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	hasRoom := l.failures == 0 && len(l.rows) < backlogRows
	if !l.dropped || !hasRoom {
		return false
	}
	l.dropped = false
	return true
}

// ready reports whether the lane is idle and has a row or a hello to send. It also updates the lane's gauges.
func (l *lane) ready(hello bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, m := l.service.Clock.Elapsed(), l.service.metrics
	m.waiting.WithLabelValues(l.province).Set(float64(len(l.rows)))
	m.failing.WithLabelValues(l.province).Set(float64(min(l.failures, 1)))
	if l.line == nil || l.busy || now < l.resumeAt {
		return false
	}
	helloDue := hello && now >= l.helloAt
	return helloDue || l.countDue(1) > 0
}

// start begins a delivery in the background. It includes a hello if hello is set and a hello is due.
func (l *lane) start(self protocol.Self, p *peers.Peer, hello bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.service
	l.busy = true
	hello = hello && s.Clock.Elapsed() >= l.helloAt
	s.deliveries.Go(func() {
		err := l.send(self, p, hello)
		l.finish(hello, err)
	})
}

// finish makes the lane idle after a delivery, and schedules the next attempt or hello.
func (l *lane) finish(hello bool, err error) {
	s := l.service
	l.mu.Lock()
	defer l.mu.Unlock()
	l.busy = false
	switch {
	case err != nil:
		l.failures++
		if l.failures == 1 && l.lifetime.Err() == nil {
			s.Logger.Warn("a peer takes no messages; they wait", "peer", l.province, "error", err)
		}
		l.resumeAt = s.Clock.Elapsed() + min(maxRetryDelay, time.Duration(l.failures)*pollInterval)
	case hello:
		l.failures, l.helloAt = 0, s.Clock.Elapsed()+helloInterval
	default:
		l.failures = 0
	}
}

// send delivers a bounded number of messages, so that the next call of start picks up new keys.
func (l *lane) send(self protocol.Self, p *peers.Peer, hello bool) error {
	for range backlogRows / protocol.MaxRows {
		batch, m := l.next()
		if len(batch) == 0 {
			break
		}
		receipt, err := l.line.send(self, p, m)
		if err != nil {
			l.postpone(batch)
			return err
		}
		l.applyReceipt(batch, receipt)
	}
	if !hello {
		return nil
	}
	own, err := l.service.Own()
	if err == nil {
		_, err = l.line.send(self, p, protocol.Message{Type: protocol.Hello, TokenKeys: own.TokenKeys, Authorities: own.Authorities})
	}
	return err
}

// next returns the most urgent rows of one type, and their message. New rows go before retries and repeats,
// and otherwise the longest wait goes first. Obsolete rows are dropped.
func (l *lane) next() (batch []*waiting, m protocol.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.service
	elapsed, now, stopped := s.Clock.Elapsed(), s.Now(), s.isStopped()
	var rows []row
	for _, w := range l.dueByUrgency(elapsed) {
		if len(rows) == protocol.MaxRows {
			break
		}
		if len(rows) > 0 && w.kind != rows[0].kind {
			continue
		}
		if s.isObsolete(&w.row, now, stopped) {
			delete(l.rows, w.key)
			continue
		}
		batch = append(batch, w)
		rows = append(rows, w.row)
	}
	m = pack(rows)
	return batch[:len(m.Rows)], m
}

// dueByUrgency returns the rows that are due, the most urgent first. The caller holds mu.
func (l *lane) dueByUrgency(elapsed time.Duration) []*waiting {
	var due []*waiting
	for _, w := range l.rows {
		if w.due <= elapsed {
			due = append(due, w)
		}
	}
	rank := func(w *waiting) int {
		if w.repeat {
			return maxTries
		}
		return w.tries
	}
	slices.SortFunc(due, func(a, b *waiting) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.due, b.due)) })
	return due
}

// isObsolete reports whether a queued row must no longer be sent. stopped means that no outbreak is in force.
func (s *Service) isObsolete(r *row, now int64, stopped bool) bool {
	switch {
	case now >= r.until:
		return true
	case r.kind == protocol.Questions && stopped:
		return true
	case r.kind == protocol.Ends:
		return false // a cancellation is sent even for an erased person
	}
	return s.Erased(r.person) >= r.at
}

// postpone moves a failed batch behind the other rows, because the peer may be refusing only this type of row.
func (l *lane) postpone(batch []*waiting) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, w := range batch {
		w.due = l.service.Clock.Elapsed() + 1
	}
}

// applyReceipt removes the rows that are done, and schedules the others with exponential backoff.
func (l *lane) applyReceipt(batch []*waiting, receipt *protocol.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	unsettled := 0
	for i, w := range batch {
		result := knownResult(receipt.Results[i])
		l.service.metrics.sent.WithLabelValues(l.province, string(w.kind), string(result)).Inc()
		w.due = l.service.Clock.Elapsed() + time.Second<<w.tries
		w.tries++
		if l.rows[w.key] != w {
			continue // a newer row has replaced w
		}
		mayBeLost := result == protocol.Taken && !receipt.Durable && !w.repeat
		switch {
		case result.Final() && !mayBeLost:
			delete(l.rows, w.key)
		case w.tries == maxTries:
			delete(l.rows, w.key)
			unsettled++
		}
	}
	if unsettled > 0 {
		kind := string(batch[0].kind)
		l.service.metrics.unsettled.WithLabelValues(l.province, kind).Add(float64(unsettled))
		l.service.Logger.Warn("a peer has answered rows ten times without settling them; they wait for the next pass", "peer", l.province, "type", kind, "rows", unsettled)
	}
}

// knownResult maps a result that the protocol does not define to Later, so that a peer cannot create metric labels.
func knownResult(r protocol.Result) protocol.Result {
	switch r {
	case protocol.OverQuota, protocol.UnknownHandle, protocol.InFuture:
		return r
	}
	if r.Final() {
		return r
	}
	return protocol.Later
}
