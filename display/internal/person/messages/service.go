package messages

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/raftlog"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/internal/task/tasks"
	"qianma/internal/contract/webhook"
	"qianma/internal/domain/identity"
)

// pageSize is how many people or messages one step of a job handles.
const pageSize = 512

// Config connects the service to its process. The zero value sends nothing.
type Config struct {
	// File has the webhook's settings. It is read every few seconds, and nothing is sent while it does not exist.
	File string
	// FS and Dir hold the outbox. If FS is nil, it is kept in memory.
	FS  vfs.FS
	Dir string
	// AskLeader calls Tell of the display that sends for this carrier, unless this display leads.
	// The reply is nil if the leader does not answer. If AskLeader is nil, this display leads.
	AskLeader func(ctx context.Context, request []byte) (reply []byte, leads bool)
	// AskContacts calls placespb.MethodContacts. It may be nil.
	AskContacts func(ctx context.Context, request []byte) ([]byte, error)
}

// Sources are the parts that know whose code may have changed.
type Sources struct {
	Codes   *code.Handler
	Roster  *roster.Roster
	Tasks   *tasks.Handler
	Touched *core.Backlog[identity.Person] // people whose records have changed
}

// Service derives and sends messages. It is safe for concurrent use.
type Service struct {
	*office.Office
	config   Config
	sources  Sources
	client   *http.Client
	attempts *prometheus.CounterVec
	gateway  atomic.Pointer[webhook.Gateway] // the last valid settings

	configuring sync.Mutex   // held while the outbox may be opened or closed
	opening     sync.RWMutex // held for reading while the outbox is used
	outbox      *outbox      // nil while the webhook is off, or the outbox cannot be opened

	checking    sync.Mutex   // keeps an older evaluation from overwriting a newer
	pausedUntil atomic.Int64 // no request is made before this time
	failedAt    atomic.Int64 // when a pass last found the gateway down; 0 once it accepts a message
}

// New returns a service that is off until its first job has read the settings.
func New(o *office.Office, config Config, sources Sources) *Service {
	if config.FS == nil {
		config.FS, config.Dir = vfs.NewMem(), "outbox"
	}
	attempts := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "qianma_display_webhook_attempts_total", Help: "Attempts to send a message to a person, by the state in which they left it.",
	}, []string{"outcome"})
	return &Service{Office: o, config: config, sources: sources, client: newClient(), attempts: attempts}
}

// Part is the route, the jobs and the metrics.
func (s *Service) Part() core.Part {
	desk := access.Only(access.Officer, access.Approver).Within(access.ScopeDivision)
	return core.Part{
		Routes: []web.Route{{Pattern: "GET /v1/messages", Class: web.Normal, Access: desk, Handler: s.Bulk(s.showCounts)}},
		Metrics: []prometheus.Collector{s.attempts, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "qianma_display_webhook_failing", Help: "1 while the webhook's gateway takes none of the messages that wait.",
		}, s.gatewayFailing)},
		Jobs: []jobs.Job{
			{Name: "webhook-settings", Every: 5 * time.Second, Share: 0.1, Begin: jobs.Single(s.configure)},
			{Name: "webhook-records", Every: 2 * time.Second, Share: 0.05, Begin: s.whileOutboxOpen(s.beginRecords)},
			{Name: "webhook-restricted", Every: 10 * time.Second, Share: 0.1, Begin: s.whileOutboxOpen(s.beginRestricted)},
			{Name: "webhook-positives", Every: 10 * time.Second, Share: 0.05, Begin: s.whileOutboxOpen(s.beginPositives)},
			{Name: "webhook-searches", Every: 10 * time.Second, Share: 0.05, Begin: s.whileOutboxOpen(s.beginSearches)},
			{Name: "webhook-review", Every: time.Minute, Share: 0.02, Begin: s.whileOutboxOpen(s.beginReview)},
			{Name: "webhook-deliver", Every: 2 * time.Second, Share: 0.1, Deadline: deliveryDeadline, Begin: s.whileOutboxOpen(func() jobs.Step { return s.deliver })},
		},
	}
}

// whileOutboxOpen makes a job's steps run only while the outbox is open and healthy.
func (s *Service) whileOutboxOpen(begin func() jobs.Step) func() jobs.Step {
	return func() jobs.Step {
		step := begin()
		return func(ctx context.Context) (done bool, err error) {
			s.opening.RLock()
			defer s.opening.RUnlock()
			if !s.outbox.isUsable() {
				return true, nil
			}
			return step(ctx)
		}
	}
}

// configure applies the settings, and flushes the outbox. If the settings are invalid, messages are kept,
// and sent under the last valid settings.
func (s *Service) configure(context.Context) error {
	s.configuring.Lock()
	defer s.configuring.Unlock()
	gateway, loadErr := webhook.Load(s.config.File)
	if loadErr == nil {
		s.gateway.Store(gateway)
	}
	wanted := gateway != nil || loadErr != nil
	if wanted && s.outbox.isUsable() {
		return errors.Join(loadErr, s.outbox.flush(0))
	}
	return errors.Join(loadErr, s.reopen(wanted))
}

// reopen closes the outbox, and opens it again if it is wanted. A full disk or a failed read passes, so
// only a corrupt outbox is replaced. The other displays have its messages too.
func (s *Service) reopen(wanted bool) error {
	s.opening.Lock()
	defer s.opening.Unlock()
	fs, dir := s.config.FS, s.config.Dir
	var failure error
	if s.outbox != nil {
		failure = cmp.Or(context.Cause(s.outbox.healthy), s.outbox.db.Close())
		s.outbox = nil
	}
	if wanted && !raftlog.IsCorruption(failure) {
		s.outbox, failure = openOutbox(fs, dir, s.Logger)
	}
	if s.outbox != nil {
		s.sources.Touched.Begin()
		return nil
	}
	s.sources.Touched.Lose()
	if !wanted || raftlog.IsCorruption(failure) {
		return errors.Join(failure, fs.RemoveAll(dir))
	}
	return failure
}

// Close writes the outbox to disk. Call it after the jobs have ended.
func (s *Service) Close() (err error) {
	s.client.CloseIdleConnections()
	s.configuring.Lock()
	defer s.configuring.Unlock()
	s.opening.Lock()
	defer s.opening.Unlock()
	if s.outbox != nil {
		err, s.outbox = s.outbox.close(), nil
	}
	return err
}

// hash is keyed with the province's secret, so it is the same at both carriers and tells others nothing.
func (s *Service) hash(parts ...string) string {
	sum := s.Hasher.Person(identity.Document{Kind: "message", Number: strings.Join(parts, " ")})
	return strings.TrimPrefix(sum.String(), "p_")
}

func (s *Service) keyOf(topic string, p identity.Person) string {
	return topic + "/" + s.hash(topic, p.String())
}

// newMessage returns a message that is due now. Its id is the hash of occasion.
func (s *Service) newMessage(key string, p identity.Person, n content, office, occasion string) *message {
	now := s.Now()
	return &message{Key: key, ID: "msg_" + s.hash(occasion), Person: p, News: n, Office: office, State: waiting, At: now, NextTry: now}
}
