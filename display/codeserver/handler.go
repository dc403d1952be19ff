package codeserver

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/trace"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/codepath"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/signedin"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
	"qianma/display/minutes"
	"qianma/display/source"
	"qianma/internal/domain/identity"
)

// Facts is a copy of display's facts, folded by Cache.Machines. Nothing is ever proposed to it.
// Sessions are kept in memory only if it also has the method AwaitFolds of replica.Mirror.
type Facts interface {
	machine.Proposer
	// AsOf returns when the copy last had all facts of some carrier, and of the other carriers. Both are zero while no
	// code may rest on the copy.
	AsOf() (newest, others time.Time)
	// Sync waits until the copy has what all carriers hold now, and reports whether it does.
	Sync(ctx context.Context) bool
}

// Secrets are the keys of pseudonyms, names and tokens.
type Secrets = codepath.Secrets

// Config holds the dependencies of a Handler. The fields mean what they do in api.Config.
type Config struct {
	Name          string
	Carrier       string
	OtherCarriers []string
	Division      string
	Facts         Facts
	Cache         *Cache
	Source        *source.Source
	Secrets       Secrets
	IssuePass     func(c access.Caller, life time.Duration) (string, error)
	DoorsVersion  func() string
	Clock         clock.Clock
	Logger        *slog.Logger

	// The rest may be left out.
	Pages       *web.Static
	PageOrigins func() []string
	LooksDir    string
	Reminders   codepath.Reminders
	SweepFiles  bool
	Shown       *minutes.Log
	Traces      *trace.Tracer
}

// Handler is a code server's routes and jobs, without its disk and network. It is safe for concurrent use.
type Handler struct {
	facts  Facts
	path   *codepath.Path
	runner *jobs.Runner
}

// NewHandler assembles a Handler.
func NewHandler(cfg Config) *Handler {
	never := func(int) bool { return false } // a mirror that is catching up has a zero Facts.AsOf instead
	path := codepath.New(codepath.Config{
		Core: core.Config{
			Name: cfg.Name, Carrier: cfg.Carrier, Division: cfg.Division, Proposer: cfg.Facts, Changes: &cfg.Cache.changes,
			Mirrored: true, CatchingUp: never, Starting: never,
			Heard: func(int) time.Time {
				newest, _ := cfg.Facts.AsOf()
				return newest
			},
			Others: func(int) (time.Time, bool) {
				_, others := cfg.Facts.AsOf()
				return others, len(cfg.OtherCarriers) > 0
			},
			Sync:   func(ctx context.Context, _ int) bool { return cfg.Facts.Sync(ctx) },
			Source: cfg.Source, Hasher: cfg.Secrets.Hasher, Vault: cfg.Secrets.Vault, Clock: cfg.Clock, Logger: cfg.Logger,
		},
		OtherCarriers: cfg.OtherCarriers, Keys: cfg.Secrets.Keys, Cache: cfg.Cache.codes, IssuePass: cfg.IssuePass,
		Pages: cfg.Pages, PageOrigins: cfg.PageOrigins, DoorsVersion: cfg.DoorsVersion, Reminders: cfg.Reminders,
		LooksDir: cfg.LooksDir, SweepFiles: cfg.SweepFiles, Shown: cfg.Shown, Traces: cfg.Traces,
	})
	path.Parts = append(path.Parts, core.Part{PhoneJobs: []jobs.Job{path.FollowPositives()}})
	if mirror, ok := cfg.Facts.(interface{ AwaitFolds() }); ok {
		path.Parts = append(path.Parts, core.Part{PhoneJobs: []jobs.Job{path.UseSessions(cfg.Cache.sessions, mirror.AwaitFolds)}})
	}
	return &Handler{facts: cfg.Facts, path: path, runner: jobs.NewRunner(cfg.Clock, cfg.Logger)}
}

var errCatchingUp = problem.New(problem.Unavailable, "this code server is catching up with the displays, and does not know all restrictions yet",
	"ask another code server or a display, or show the saved code")

// Register adds the routes to a server. They all refuse while the facts are not known to be complete.
func (h *Handler) Register(s *web.Server) {
	var routes []web.Route
	for _, part := range h.path.Parts {
		routes = append(routes, part.PhoneRoutes...)
		for _, r := range part.Routes {
			r.Handler = h.path.Reads.Guard(r.Handler)
			routes = append(routes, r)
		}
	}
	for i := range routes {
		routes[i].Handler = h.whenKnown(routes[i].Handler)
	}
	h.path.Register(s, routes, h.runner)
}

func (h *Handler) known() bool {
	newest, _ := h.facts.AsOf()
	return !newest.IsZero()
}

func (h *Handler) whenKnown(next web.HandlerFunc) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !h.known() {
			return errCatchingUp
		}
		return next(w, r)
	}
}

// RunJobs runs the background jobs until the context ends.
func (h *Handler) RunJobs(ctx context.Context) {
	var all []jobs.Job
	for _, part := range h.path.Parts {
		all = append(all, part.PhoneJobs...)
	}
	h.runner.Run(ctx, all...)
}

// Cache holds recent answers, tokens and the sessions, and drops the entries that a new fact outdates.
type Cache struct {
	changes  core.Changes
	codes    *code.Cache
	sessions *signedin.Table
}

// NewCache takes byte limits for answers and tokens (0: 16 and 64 MiB). It has room for three million sessions.
func NewCache(answers, tokens int64) *Cache { return newCache(answers, tokens, sessionBytes(0)) }

func newCache(answers, tokens, sessions int64) *Cache {
	return &Cache{codes: code.NewCache(answers, tokens), sessions: signedin.NewTable(sessions)}
}

// Machines makes display's state machines, which tell the cache what they fold.
func (c *Cache) Machines(h *identity.Hasher) func(shard int) machine.Machine {
	return codepath.Machines(watcher{c}, h)
}

// watcher implements rules.Watcher.
type watcher struct{ *Cache }

func (w watcher) Touched(p displaypb.Person) {
	if p == (displaypb.Person{}) { // a rule set or a list: every answer may change
		w.changes.Shared.Add(1)
		w.codes.Clear()
		return
	}
	w.changes.People.Add(1)
	w.codes.Drop(identity.Person(p))
	w.sessions.Drop(p)
}

func (watcher) Acted(displaypb.ID, displaypb.Person) {}

func (w watcher) Replaced() {
	w.sessions.Clear()
	w.changes.People.Add(1)
	w.Touched(displaypb.Person{})
}
