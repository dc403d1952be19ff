package exchanger

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/fact"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
)

// Config connects the exchange to its process. With the zero Config, the service receives messages but sends
// none.
type Config struct {
	// Leads reports whether this process sends for its carrier.
	Leads func() bool
	// Marks returns the replica's watermarks for a shard. Any later read includes at least those facts.
	Marks func(shard int) map[fact.Origin]fact.Mark
	// URLs returns the province's current addresses, which are the default for a new card. It may be nil.
	URLs func() []string
	// Authorities returns the root certificates for URLs, in PEM. It may be nil.
	Authorities func() ([]byte, error)
}

// Service runs the exchange in one process. All methods except Step are safe for concurrent use.
type Service struct {
	*office.Office
	config   Config
	codes    *code.Handler
	book     *peers.Book
	declared *outbreaks.Board
	touched  *core.Backlog[identity.Person]
	metrics  metrics
	quotas   sync.Map // province -> *quota

	mu         sync.Mutex
	sender     *sender // nil: this process does not send
	deliveries sync.WaitGroup
}

// New returns the service. The caller must add to touched every person whose records change.
func New(o *office.Office, codes *code.Handler, book *peers.Book, declared *outbreaks.Board, touched *core.Backlog[identity.Person], c Config) *Service {
	if c.Marks == nil {
		c.Marks = func(int) map[fact.Origin]fact.Mark { return nil }
	}
	return &Service{Office: o, config: c, codes: codes, book: book, declared: declared, touched: touched, metrics: newMetrics()}
}

// pollInterval is how often the sender looks for changes.
const pollInterval = 250 * time.Millisecond

// Part returns the routes, the job and the metrics.
func (s *Service) Part() core.Part {
	part := core.Part{
		Routes: []web.Route{
			{Pattern: "POST " + protocol.Path, Class: web.Normal, Access: access.Anyone, Handler: s.receive},
			{Pattern: "GET /v1/exchange", Class: web.Normal, Access: access.Only(access.Operator, access.SRE), Handler: s.status},
			peers.OfOperators("POST /v1/exchange/exports", s.Bulk(office.Write(s.Office, s.export))),
			peers.OfOperators("POST /v1/exchange/imports", s.Bulk(office.Write(s.Office, s.importLine))),
		},
		Metrics: s.metrics.all(),
	}
	if s.config.Leads != nil { // PhoneJobs, because the leader may be a display that serves only codes
		part.PhoneJobs = []jobs.Job{{Name: "exchange", Every: pollInterval, Share: 0.25, Begin: func() jobs.Step { return s.Step }}}
	}
	return part
}

// Own implements peers.Own.
func (s *Service) Own() (card protocol.Card, err error) {
	card.TokenKeys = s.codes.Keys.At(s.Now() / 1000).Published
	if s.config.URLs != nil {
		urls := s.config.URLs()
		card.URLs = urls[:min(len(urls), protocol.MaxURLs)]
	}
	if s.config.Authorities != nil {
		pem, err := s.config.Authorities()
		card.Authorities = string(pem)
		return card, err
	}
	return card, nil
}

// Step queues the rows that are due, and starts their delivery. It returns false if it has more work at once.
func (s *Service) Step(ctx context.Context) (done bool, err error) {
	var trusted peers.List
	if s.config.Leads() {
		if trusted, err = s.book.All(); err != nil {
			return true, err
		}
	}
	if len(trusted) == 0 {
		s.Close()
		return true, nil
	}
	s.mu.Lock()
	if s.sender == nil {
		s.sender = newSender(s)
	}
	sender := s.sender
	s.mu.Unlock()
	return sender.step(ctx, trusted)
}

// Wait waits for the deliveries that are under way.
func (s *Service) Wait() { s.deliveries.Wait() }

// Close cancels the deliveries in progress, and discards the queued rows. A later Step starts a new sender.
func (s *Service) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sender != nil {
		s.sender.stop()
		s.Wait()
		s.touched.Lose()
		s.metrics.waiting.Reset()
		s.metrics.failing.Reset()
		s.sender = nil
	}
}

type metrics struct {
	sent, unsettled, received, refused, ignored *prometheus.CounterVec
	waiting, failing                            *prometheus.GaugeVec
}

func newMetrics() metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"peer"})
	}
	m := metrics{
		sent:      counter("qianma_exchange_sent_total", "Rows that a peer has answered, by its answer.", "peer", "type", "result"),
		unsettled: counter("qianma_exchange_unsettled_total", "Rows that left the queue after ten answers that settled nothing.", "peer", "type"),
		received:  counter("qianma_exchange_received_total", "Rows that a peer has sent, by our answer.", "peer", "type", "result"),
		refused:   counter("qianma_exchange_refused_total", "Envelopes that were refused whole.", "code"),
		ignored:   counter("qianma_exchange_ignored_total", "Measures that colour nobody or were not sent: unknown_cause, passed_on, no_document.", "why"),
		waiting:   gauge("qianma_exchange_waiting", "Rows that this process has yet to deliver to a peer."),
		failing:   gauge("qianma_exchange_failing", "1 while no address of a peer takes this process's messages."),
	}
	for _, p := range []string{string(protocol.ErrKey.Code), string(protocol.ErrSignature.Code), string(protocol.ErrReceiver.Code)} {
		m.refused.WithLabelValues(p) // start at zero, so that the first refusal shows as an increase
	}
	for _, why := range []string{unknownCause, passedOn, noDocument} {
		m.ignored.WithLabelValues(why)
	}
	return m
}

// The reasons why a restriction is ignored, as values of the metric label "why".
const (
	unknownCause = "unknown_cause"
	passedOn     = "passed_on"
	noDocument   = "no_document"
)

func (m metrics) all() []prometheus.Collector {
	return []prometheus.Collector{m.sent, m.unsettled, m.received, m.refused, m.ignored, m.waiting, m.failing}
}
