// Package api assembles the parts of display, which lie under display/internal, into its HTTP
// API and its background jobs. A new part is one line of New, and its routes in openapi.yaml.
//
// A code is answered as long as this one process runs: from the middle stores, from the last-known copy, or
// with a notice that nothing is known. Every answer says how old it is, and a client that sends `seen` back
// never gets older data without a warning. No part of a document's number is stored in plaintext, logged or
// repeated in an error. openapi.yaml describes exactly the routes that are served.
package api

import (
	"context"
	_ "embed"
	"errors"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/approvals"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/codepath"
	"qianma/display/internal/exchange/arrivals"
	"qianma/display/internal/exchange/exchanger"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/visitortask"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/looks"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/immunisation"
	"qianma/display/internal/jobs"
	"qianma/display/internal/outbreak/areas"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/outbreak/rounds"
	"qianma/display/internal/outbreak/rulesets"
	"qianma/display/internal/outbreak/tracing"
	"qianma/display/internal/outbreak/vehicles"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/person/consent"
	"qianma/display/internal/person/messages"
	"qianma/display/internal/person/sessions"
	"qianma/display/internal/privacy/closing"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/privacy/export"
	"qianma/display/internal/report/figures"
	"qianma/display/internal/report/record"
	"qianma/display/internal/restriction/appeals"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/restriction/measures"
	"qianma/display/internal/restriction/restrictions"
	"qianma/display/internal/restriction/suppliers"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/listfile"
	"qianma/display/internal/service/pages"
	"qianma/display/internal/service/remote"
	"qianma/display/internal/service/swabbed"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/task/help"
	"qianma/display/internal/task/tasks"
	"qianma/display/internal/task/taskstore"
	"qianma/display/rules"
	"qianma/internal/contract/redact"
	"qianma/internal/domain/identity"
)

//go:embed openapi.yaml
var openAPI []byte

var allKinds = codepath.Kinds

// Machines makes the machine of each shard, with all kinds of fact. The watcher may be nil.
func Machines(w rules.Watcher) func(shard int) machine.Machine { return KeyedMachines(w, nil) }

// KeyedMachines is like Machines. With the hasher, sweeps also find an erased person's document number in a text.
func KeyedMachines(w rules.Watcher, h *identity.Hasher) func(shard int) machine.Machine {
	return codepath.Machines(w, h)
}

// API answers requests. It is safe for concurrent use.
type API struct {
	Config
	// ForPlaces are the RPC methods that the places subsystem calls.
	ForPlaces map[string]tracing.Method
	// TellSchedules answers vaccine's schedule.MethodFiles.
	TellSchedules func(context.Context, []byte) ([]byte, error)
	// KeepDocument stores the document of somebody who signs in at the identity provider.
	KeepDocument func(context.Context, identity.Document)

	path       *codepath.Path
	core       *core.Core
	codes      *code.Handler
	figures    *figures.Handler
	dataPolicy *datapolicy.Handler
	declared   *outbreaks.Board
	looks      *looks.Service
	exchange   *exchanger.Service
	tasks      *taskstore.Store
	worklist   *tasks.Handler
	messages   *messages.Service
	parts      []core.Part
	runner     *jobs.Runner
}

// New assembles the parts that show codes (package codepath), and then the office's parts on top of them.
func New(c Config) *API {
	c.fill()
	path := codepath.New(c.codePath())
	shared, replica, codes := path.Core, path.Replica, path.Codes
	declared, book, roundOutbreaks := path.Outbreaks, path.Peers, path.Rounds
	o := &office.Office{Core: shared, Kinds: allKinds, Version: c.Version, RestrictedSince: citizens.RestrictedSince(codes), Outside: codes.Contributed}
	o.HasCovidIn = declared.HasCovidIn
	o.Remote = &remote.Carrier{Proposer: shared.Intake.Proposer, Alone: o.Alone, Linked: o.Linked, Sync: c.Sync}
	o.Swabbed = swabbed.Reader{Core: shared, Carriers: c.AskParticulars}
	drafts := outbreaks.Drafts{Board: declared, Check: datapolicy.CheckDisease}
	diseases := measures.New(o, codes, path.Measures, drafts)
	codes.Counties = &c.Cache.counties
	restrictedRoster := roster.New(shared, codes, &c.Cache.roster)
	policies := datapolicy.New(o, datapolicy.Config{
		Codes: codes, Outbreaks: declared, Chains: c.Chains, IsClosing: closing.IsOrdered,
		Elsewhere: export.HeldElsewhere(o, c.AskBookings), Grants: c.Grants, AskPlaces: c.AskPlaces,
	})
	previewer := &preview.Previewer{
		Codes: codes, Kinds: allKinds, Undo: editions.Undoer{Office: o, Roster: restrictedRoster}.Revisions, Receipt: policies.Receipt, Retell: policies.Retell,
		Detail: func(lookup kinds.Lookup, f displaypb.Body, row *preview.Row) {
			policies.Detail(lookup, f, row)
			diseases.Detail(lookup, f, row)
		},
	}
	listPart := lists.New(o, restrictedRoster, previewer)
	taskStore := taskstore.New(taskstore.Config{FS: c.Tasks.FS, Dir: c.Tasks.Dir, CacheBytes: c.Tasks.CacheBytes, Clock: c.Clock, Logger: c.Logger})
	taskPart := tasks.New(listPart, restrictedRoster, codes, declared, &c.Cache.activity, taskStore, c.AskTubes)
	o.Approvals = approvals.New(approvals.Config{
		Carrier: c.Carrier, Kinds: allKinds, Intake: shared.Intake, Vault: c.Vault, LegacyFile: c.LegacyProposals, Lists: rounds.Guard(tracing.Guard(o, listPart.ForApprovals(), c.AskBasis), o, codes, roundOutbreaks), Clock: c.Clock, Logger: c.Logger,
		Version: c.Version, Explain: o.Explain, Lookup: shared.Begin, Preview: previewer, AcquireBulk: shared.AcquireBulkSlot, Remote: o.Remote,
		CheckNew: appeals.CheckNew(o), Moot: appeals.Moot(o), Heads: shared.Lists.Finder, Erased: replica.Erasure,
		Recheck: func(ctx context.Context, facts []displaypb.Body, made approvals.Premises) error {
			return o.Recheck(restrictions.Recheck, restrictions.RecheckReleases, appeals.Recheck, citizens.Recheck, rounds.Recheck(roundOutbreaks),
				citizens.RecheckCounties(made.Offices), citizens.RecheckEffect(previewer, made.Effect), peers.Recheck(book),
				consent.Recheck, paperreport.Recheck(book, made.Offices), policies.Recheck(made.Offices), rulesets.Recheck(made.At), editions.RecheckMatch(tasks.Misplaced), lists.Recheck(listPart))(ctx, facts)
		},
	})
	a := &API{Config: c, core: shared, codes: codes, dataPolicy: policies, tasks: taskStore, declared: declared, runner: jobs.NewRunner(c.Clock, c.Logger)}
	a.figures = figures.New(o, figures.Config{Codes: a.codes, Tasks: taskPart, Roster: restrictedRoster, CovidCovers: diseases.CovidCovers, Visitors: visitortask.Source{Book: book}, Minutes: c.Minutes, AskCounts: c.AskCounts, HurryLeader: c.HurryLeader, UnusualReaders: c.UnusualReaders})
	consents := consent.New(o, a.codes)
	a.path, a.looks, a.TellSchedules = path, path.Looks, path.Schedules.Tell
	a.worklist = taskPart
	taskPart.Add(help.Source{Open: &c.Cache.help})
	taskPart.Add(diseases)
	taskPart.Add(visitortask.Source{Book: book})
	a.exchange = exchanger.New(o, codes, book, declared, &c.Cache.touched, c.Exchange)
	desk := &arrivals.Desk{Core: shared, Board: path.Areas, Declared: declared, Runs: c.RunsPlaces}
	taskPart.Add(desk)
	a.messages = messages.New(o, c.Webhook, messages.Sources{Codes: codes, Roster: restrictedRoster, Tasks: taskPart, Touched: &c.Cache.toTell})
	a.ForPlaces = tracing.Methods(o, path.Areas, declared, path.Devices.TripsFrom)
	signIns := sessions.New(o, codes, path.Devices)
	a.KeepDocument = signIns.KeepDocument
	a.parts = append(path.Parts, []core.Part{
		codes.FormsPart(),
		{Routes: pages.New(c.Pages, c.doors, c.Runs).Part().Routes},
		citizens.New(o, a.codes, consents.EndUnbound).Part(),
		signIns.Part(),
		restrictions.New(o, restrictedRoster).Part(),
		{Jobs: []jobs.Job{restrictedRoster.Job(), c.Cache.counties.Job(shared.Proposer)}},
		listPart.Part(),
		lists.LeadsPart(listPart),
		listfile.Part(c.ListReader),
		listfile.SendersPart(c.SenderFiles, path.Schedules.Catalogue),
		taskPart.Part(),
		taskPart.LedgerPart(diseases.Results),
		appeals.New(o, a.codes, &c.Cache.appeals).Part(),
		consents.Part(),
		immunisation.Part(o, path.Schedules, consents.Pupils),
		record.Part(o, a.codes, declared, taskPart),
		export.Part(o, a.codes, a.looks, c.SearchAudit, c.AskBookings, export.Places{Ask: c.AskPlaces, TripsFrom: path.Devices.TripsFrom}, c.Grants),
		a.messages.Part(),
		help.Part(o, a.codes),
		rounds.Part(o, a.codes, roundOutbreaks),
		areas.Part(o, path.Areas, c.AreaReader),
		outbreaks.Part(o, drafts),
		diseases.Part(),
		vehicles.Part(o, a.codes),
		peers.Part(o, book, a.exchange.Own),
		arrivals.Part(o, book, desk, declared, diseases.CovidCovers),
		a.exchange.Part(),
		closing.Part(o, c.Closing),
		{Routes: a.looks.Part().Routes},
		rulesets.New(o, datapolicy.CheckRuleSet).Part(),
		policies.Part(),
		{Jobs: []jobs.Job{datapolicy.GrantsJob(policies), replica.Job("sweep-heads", shared.Lists.Sweep)}},
		paperreport.Part(o, book),
		{Routes: o.Approvals.Routes(), Jobs: []jobs.Job{o.Approvals.Job(), replica.ProposalsJob(c.Vault, c.Hasher)}},
		suppliers.Part(listPart, path.Suppliers),
		a.figures.Part(),
	}...)
	if c.CodesOnly && c.Source != nil {
		a.parts = append(a.parts, core.Part{PhoneJobs: []jobs.Job{path.FollowPositives()}})
	}
	if c.SweepFiles {
		a.parts = append(a.parts, core.Part{Jobs: []jobs.Job{replica.Job("sweep-tasks", taskPart.Sweep), replica.Job("sweep-outbox", a.messages.Sweep)}})
	}
	return a
}

var errCodesOnly = problem.New(problem.Unavailable, "this display serves codes alone, and nothing was done", "ask another display")

// degradingRoutes serve codes. After a failed read they answer with what is known, while other routes refuse.
var degradingRoutes = []string{
	"GET /v1/opening", "GET /v1/code", "GET /v1/code.png", "GET /v1/vaccinations",
	"POST /v1/codes/batch", "POST /v1/verify", "POST /v1/booths/looks", "POST /v1/sessions/passes",
	"GET /plain", "POST /plain",
}

// routes returns all routes. With CodesOnly, the office's routes answer 503, so that clients try the next display.
func (a *API) routes() []web.Route {
	all, redactor := []web.Route{web.ContractRoute(openAPI)}, redact.Redactor{Hasher: a.core.Hasher}
	for _, p := range a.parts {
		for _, r := range p.PhoneRoutes {
			if !slices.Contains(degradingRoutes, r.Pattern) {
				r.Handler = a.path.Reads.Guard(redactor.Handler(r.Handler))
			}
			all = append(all, r)
		}
		for _, r := range p.Routes {
			r.Handler = a.path.Reads.Guard(redactor.Handler(r.Handler))
			if strings.HasPrefix(r.Pattern, http.MethodPost) {
				r.Handler = web.Lingering(r.Handler)
			}
			if a.CodesOnly {
				r.Handler = func(http.ResponseWriter, *http.Request) error { return errCodesOnly }
			}
			all = append(all, r)
		}
	}
	return all
}

// jobs returns the jobs that this process runs.
func (a *API) jobs() (all []jobs.Job) {
	for _, p := range a.parts {
		if all = append(all, p.PhoneJobs...); !a.CodesOnly {
			all = append(all, p.Jobs...)
		}
	}
	return all
}

// Register adds the endpoints to a server.
func (a *API) Register(s *web.Server) {
	a.path.Register(s, a.routes(), a.runner)
	a.figures.Enforced = s.Enforced()
	for _, p := range a.parts {
		s.Metrics().MustRegister(p.Metrics...)
	}
	s.Check("restrictions", func(context.Context) error { return a.core.Ready() })
}

// RunJobs runs all background jobs until the context ends.
func (a *API) RunJobs(ctx context.Context) {
	defer a.exchange.Close()
	a.runner.Run(ctx, a.jobs()...)
	if err := a.tasks.Close(); err != nil { // a job has opened it
		a.Logger.Warn("closing the store of tasks", "error", err)
	}
}

// TellCounts answers another process's Config.AskCounts.
func (a *API) TellCounts(context.Context, []byte) ([]byte, error) {
	if a.CodesOnly {
		return nil, errCodesOnly
	}
	return a.figures.TellCounts()
}

// HurryCount answers another process's Config.HurryLeader.
func (a *API) HurryCount(context.Context, []byte) ([]byte, error) {
	if a.CodesOnly {
		return nil, errCodesOnly
	}
	a.figures.HurryCount()
	return nil, nil
}

// TellTubes answers another process's Config.AskTubes.
func (a *API) TellTubes(ctx context.Context, request []byte) ([]byte, error) {
	if a.CodesOnly {
		return nil, errCodesOnly
	}
	if a.path.Overloaded() {
		return nil, problem.New(problem.Unavailable, "this display is busy with codes", "read the tubes without it")
	}
	return a.worklist.TellTubes(ctx, request)
}

// TellMessages answers another process's Webhook.AskLeader.
func (a *API) TellMessages(ctx context.Context, request []byte) ([]byte, error) {
	return a.messages.Tell(ctx, request)
}

// TellLooks answers another process's Config.AskLooks.
func (a *API) TellLooks(ctx context.Context, question []byte) ([]byte, error) {
	return a.looks.Answer(ctx, question)
}

// TellDiseases answers nucleic with the published tests and the outbreaks. It fails while those are not known.
func (a *API) TellDiseases(ctx context.Context, question []byte) ([]byte, error) {
	return a.declared.Tell(ctx, question)
}

// LooksAt returns the gates' lookups of a person, which only that person may see, and the displays that did not answer.
func (a *API) LooksAt(ctx context.Context, c *access.Caller, q audit.Query) ([]audit.Entry, []string) {
	return a.looks.Entries(ctx, c, q)
}

// Documents returns a person's document and its linked documents.
func (a *API) Documents(p identity.Person) ([]identity.Person, error) { return a.core.Documents(p) }

// Orders returns the retention periods and preservations in force. It fails while the replica may lack decisions.
func (a *API) Orders(ctx context.Context) (retention.Orders, error) {
	o, err := a.dataPolicy.Orders(ctx)
	o.Travel = o.Travel || a.RunsPlaces != nil && a.RunsPlaces()
	if err == nil && !o.Travel {
		o.Travel, err = vehicles.NeedExpiry(a.core)
	}
	return o, err
}

// Close flushes the looks, and closes the stores of tasks and messages. Call it after the last request has ended.
func (a *API) Close() error { return errors.Join(a.looks.Flush(), a.tasks.Close(), a.messages.Close()) }
