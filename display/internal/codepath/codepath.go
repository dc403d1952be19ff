// Package codepath assembles everything that showing a code needs: the evaluation with all that
// contributes to it, and the routes of phones, gates and booths.
//
// A code server is a Path on a mirror of display's facts. A display is a Path on its raft replica,
// with the office added. So both give the same answer for the same facts. Nothing in a Path writes
// a fact, and no request or job of it evaluates more than one person.
package codepath

import (
	"context"
	"time"

	"qianma/cluster/trace"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/gates"
	"qianma/display/internal/healthcode/looks"
	"qianma/display/internal/immunisation"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/outbreak/rounds"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/privacy/closing"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/suppliers"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/keyring"
	"qianma/display/internal/service/pages"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/readguard"
	"qianma/display/minutes"
	pb "qianma/middle-store/middlestorepb"
)

// Config is what a Path is made of; api.Config describes the fields.
type Config struct {
	// Core needs neither Knows nor Erased. New hides erased people from all readers of Core.Proposer.
	Core          core.Config
	OtherCarriers []string
	Keys          *keyring.Keyring
	Cache         *code.Cache
	IssuePass     sessions.Issuer
	Pages         *web.Static
	PageOrigins   func() []string
	DoorsVersion  func() string
	LooksDir      string
	AskLooks      func(ctx context.Context, question []byte) (answers [][]byte, silent []string)
	Reminders     Reminders
	SweepFiles    bool
	Shown         *minutes.Log
	Traces        *trace.Tracer
}

// Path is the assembled parts. The office builds on its fields. It is safe for concurrent use.
type Path struct {
	Core      *core.Core
	Reads     *readguard.Replica
	Replica   forget.Replica
	Codes     *code.Handler
	Devices   *sessions.Devices
	Looks     *looks.Service
	Outbreaks *outbreaks.Board
	Measures  *measures.Evaluator
	Rounds    rounds.Outbreaks
	Areas     *areas.Board
	Peers     *peers.Book
	Schedules *immunisation.Book
	Suppliers *suppliers.Watch

	// Parts are the routes and jobs of a code server.
	Parts []core.Part

	closingNotice closing.Notice
	server        *web.Server // nil before Register
}

// knows reports whether the access guard of the server knows a division, or the division is a rehearsal's.
func (p *Path) knows(division string) bool {
	return p.server == nil || p.server.Knows(division) || residence.IsOfRehearsal(division)
}

// Overloaded reports whether the server's requests are waiting for a processor.
func (p *Path) Overloaded() bool { return p.server != nil && p.server.Overloaded() }

// New assembles a Path.
func New(cfg Config) *Path {
	reads := &readguard.Replica{Proposer: cfg.Core.Proposer}
	p := &Path{Reads: reads, Replica: forget.Replica{Proposer: reads}}
	cfg.Core.Proposer, cfg.Core.Erased = p.Replica, p.Replica.Erased
	cfg.Core.Knows = p.knows
	p.Core = core.New(cfg.Core, consent.Reader{}, sessions.Reader{})
	p.Devices = sessions.NewDevices(p.Core, cfg.IssuePass)
	p.Looks = looks.New(p.Core, looks.Config{Dir: cfg.LooksDir, AskOthers: cfg.AskLooks, TrailFrom: p.Devices.TrailFrom})
	p.Outbreaks = outbreaks.NewBoard(p.Core)
	p.Areas = areas.NewBoard(p.Core)
	p.Peers = peers.NewBook(p.Core)
	p.Schedules = immunisation.NewBook(p.Core)
	p.Suppliers = suppliers.NewWatch(p.Core, p.Peers, p.Outbreaks)
	p.Measures = measures.NewEvaluator(p.Core, p.Outbreaks, p.Schedules)
	p.Rounds = rounds.Outbreaks{Board: p.Outbreaks, KeptHome: p.Measures.KeptHome}
	p.Codes = code.New(p.Core, cfg.Keys, cfg.Cache, cfg.Traces,
		travel.Contributor(p.Peers),
		rounds.Contributor(p.Core, p.Rounds),
		p.Areas.Contributor(),
		paperreport.Contributor(),
		p.Suppliers.Contributor(),
		p.Measures.Contributor(),
	)
	if cfg.Keys != nil {
		cfg.Keys.SetLogger(cfg.Core.Logger)
	}
	if s := p.Core.Source; s != nil {
		s.Hide(func(person pb.PersonID) int64 { return p.Replica.Erased(displaypb.Person(person)) })
		s.WantAssays(
			func() bool { return p.Outbreaks.HasOther(p.Core.Now()) },
			func() int64 { return p.Core.Now() - p.Outbreaks.Reach(p.Core.Now()) },
		)
	}
	p.Codes.HasPrivacyNotice = cfg.Pages.Has("privacy.html")
	p.Parts = p.parts(&cfg)
	return p
}

func (p *Path) parts(cfg *Config) []core.Part {
	site := pages.New(cfg.Pages, cfg.PageOrigins, nil)
	maintenance := append(p.Looks.Part().PhoneJobs, p.closingNotice.Job(p.Core, cfg.OtherCarriers), p.Replica.AnybodyJob(&p.Codes.Erasures))
	if cfg.SweepFiles {
		maintenance = append(maintenance, p.Replica.Job("sweep-looks", p.Looks.Sweep), p.Replica.SourceJob(p.Core.Source, p.Outbreaks.Expired))
	}
	return []core.Part{
		p.Codes.Part(),
		p.Codes.OpeningPart(code.OpeningConfig{Devices: p.Devices, PagesVersion: site.Version, DoorsVersion: cfg.DoorsVersion}),
		p.Devices.RenewalPart(),
		gates.Part(p.Codes, p.Peers, p.Looks),
		p.Looks.BoothPart(p.Codes),
		figures.ShownPart(p.Codes, cfg.Shown),
		{PhoneRoutes: site.Part().PhoneRoutes},
		{PhoneJobs: maintenance},
		{PhoneJobs: p.reminderJobs(cfg.Reminders)},
	}
}

// CodesAtWork limits the concurrent requests for codes, for each processor. Admitted requests must finish
// before their phones time out, even if the process gets a tenth of a processor and serves only a few
// hundred codes a second. At four times this limit, every response would then be too late.
const CodesAtWork = 128

// Register mounts a process's routes, and adds the limits and checks that codes need.
func (p *Path) Register(s *web.Server, routes []web.Route, runner *jobs.Runner) {
	s.Bound(web.Vital, CodesAtWork)
	s.BoundTimes(web.Vital, time.Second, 400*time.Millisecond) // the proxy waits two seconds for a code
	for _, r := range routes {
		r.Handler = p.closingNotice.Wrap(r.Handler)
		s.Mount(r)
	}
	p.server = s
	s.UseHomes(p.Core.AppliedHomes)
	s.Metrics().MustRegister(runner)
	keys, clock := p.Codes.Keys, p.Core.Clock
	s.Ends("token-key", func() (time.Time, error) { return keys.Expiry(clock.Now()), nil })
	s.Check("token-key", func(context.Context) error { return keys.Check(clock.Now()) })
}
