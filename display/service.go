// Package display is the display daemon. It replicates citizens, restrictions and rule sets with raft, and
// serves health codes over HTTP, with tests and doses from the middle stores.
//
// A code is shown as long as this one process runs. Tests and doses come only from the middle stores. Only the
// office's routes call nucleic, to learn whose swab is in a tube. See docs/internals/codes.md.
package display

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"qianma/cluster/catalog"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/web"
	"qianma/display/api"
	"qianma/display/internal/codepath"
	"qianma/display/minutes"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

// PersonKey is the name of the secret file with the key that hashes documents to pseudonyms.
const PersonKey = codepath.PersonKey

// Service is one running replica of the subsystem. Wait blocks until the replica must stop.
type Service struct {
	*node.Node
	tests   *codepath.Tests
	awaited atomic.Pointer[awaited]

	api     *api.API
	stop    context.CancelFunc // stops the jobs
	jobs    sync.WaitGroup
	minutes *minutes.Log
	shown   *minutes.Log
}

// servesCodesOnly validates the setting serves, and reports whether it leaves out the office's routes.
func servesCodesOnly(serves []string) (bool, error) {
	isUnknown := func(s string) bool { return s != "codes" && s != "office" }
	if len(serves) > 0 && !slices.Contains(serves, "codes") || slices.ContainsFunc(serves, isUnknown) {
		return false, fmt.Errorf(`a display cannot serve %q: write ["codes"], or leave serves out for codes and office`, serves)
	}
	return len(serves) > 0 && !slices.Contains(serves, "office"), nil
}

// Readers parse the files that are uploaded through the web pages. Any may be nil.
type Readers struct {
	Lists   api.ListReader
	Areas   api.AreaReader
	Senders api.SenderFiles
}

// Open starts a replica and its listeners. pages holds the web pages, and may be nil.
func Open(cfg node.Config, pages *web.Static, read Readers) (*Service, error) {
	codesOnly, err := servesCodesOnly(cfg.Serves)
	if err != nil {
		return nil, err
	}
	secrets, err := codepath.LoadSecrets(cfg)
	if err != nil {
		return nil, err
	}
	cache := api.NewCache(codepath.CacheBytes(cfg.MemoryMiB))
	n, err := node.Open(cfg, api.KeyedMachines(cache, secrets.Hasher))
	if err != nil {
		return nil, err
	}
	s := &Service{Node: n}
	n.OnExpected(s.await)
	retired := s.awaited.Load().retired
	if s.tests, err = codepath.OpenTests(n.Base, func() pb.Marks { return s.awaited.Load().tests }); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.tests.Source.Retire(retired)
	if cfg.Division != "" && !rules.IsDivision(cfg.Division) {
		return nil, errors.Join(fmt.Errorf("division %q is not a code of GB/T 2260", cfg.Division), s.Close())
	}
	tasks, err := s.taskStorage(codesOnly)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	webhook, err := s.webhook(codesOnly)
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.minutes, s.shown = minutes.Open(filepath.Join(cfg.Dir, "figures")), minutes.Open(filepath.Join(cfg.Dir, "figures", "shown"))
	level := n.WatchLevel()
	server := api.New(api.Config{
		LegacyProposals: filepath.Join(cfg.Dir, "proposals"), Version: n.Replica.Rules, Minutes: s.minutes, Shown: s.shown, AskCounts: s.askCounts, HurryLeader: s.hurryLeader, CodesOnly: codesOnly, IssuePass: n.IssuePass, Grants: n,
		Closing:        api.Closing{Topology: *n.Topology, Current: n.Current, Rehearsal: cfg.Drills, Sign: n.SignStatement},
		AskParticulars: s.askParticulars(),
		Webhook:        webhook,
		Reminders:      codepath.RemindersOf(n.Base),
		AskBookings: func(ctx context.Context, p identity.Person) ([]byte, error) {
			return n.BriefOf(ctx, catalog.Nucleic, p)
		},

		Tasks: tasks, AskTubes: s.askTubes, Exchange: s.exchange(), RunsPlaces: s.runsPlaces, AskPlaces: s.askPlaces, AskBasis: s.askBasis,
		LooksDir: filepath.Join(cfg.Dir, "looks"), SweepFiles: true, AskLooks: s.askLooks, SearchAudit: n.SearchAudit, UnusualReaders: n.UnusualReaders, ListReader: read.Lists, AreaReader: read.Areas, SenderFiles: read.Senders,
		Name: cfg.Name, Carrier: cfg.Carrier, Division: cfg.Division, Proposer: n.Replica, Chains: n.Replica, Heard: s.heard, Others: level.AsOf, CatchingUp: level.CatchingUp, Starting: level.Starting, DoorsVersion: n.DoorsVersion, Sync: level.Sync, Source: s.tests.Source,
		Hasher: secrets.Hasher, Vault: secrets.Vault, Keys: secrets.Keys, Cache: cache, Pages: pages, DoorsNow: func() []string { return n.Current().PageOrigins() }, Runs: reports(filepath.Dir(cfg.Topology)), Clock: n.Clock, Logger: n.Log, Traces: n.Traces,
	})
	server.Register(n.Web)
	n.RPC.Permit(map[string]rpc.Callers{methodCounts: {Members: true}, methodHurry: {Members: true}, methodLooks: {Kin: true}, methodDiseases: {Subsystems: []string{catalog.Nucleic}}})
	n.RPC.Handle(methodCounts, server.TellCounts)
	n.RPC.Handle(methodHurry, server.HurryCount)
	n.RPC.Handle(methodLooks, server.TellLooks)
	n.RPC.Handle(methodDiseases, server.TellDiseases)
	n.RPC.Permit(map[string]rpc.Callers{schedule.MethodFiles: {Subsystems: []string{catalog.Vaccine}}})
	n.RPC.Handle(schedule.MethodFiles, server.TellSchedules)
	n.OnOwnSearch(server.LooksAt)
	n.OnJoined(server.Documents)
	n.OnProviderDocument(server.KeepDocument)
	n.ServeGuardians(server.IsGuardian)
	n.ServeHistory(server.HistoryFrom)
	n.Govern(server.Orders)
	n.ExpectPlaced(catalog.Nucleic)
	s.api = server
	s.answerPlaces()
	s.answerTubes()
	s.answerMessages()
	s.serveCheckpoints(level, retired)
	n.Serve()
	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	s.jobs.Go(func() { server.RunJobs(ctx) })
	return s, nil
}

const (
	methodCounts   = "display.Counts"
	methodHurry    = "display.HurryCount"
	methodLooks    = codepath.MethodLooks
	methodDiseases = "display.diseases"
)

// peers returns the names of the other displays, at both carriers.
func (s *Service) peers() (names []string) {
	for _, p := range s.Current().Select("", "display") {
		if p.Name != s.Config.Name {
			names = append(names, p.Name)
		}
	}
	return names
}

// askLooks asks all other displays and all code servers at once.
func (s *Service) askLooks(ctx context.Context, question []byte) (answers [][]byte, silent []string) {
	var mu sync.Mutex
	var calls sync.WaitGroup
	names := s.peers()
	for _, p := range s.Current().Select("", catalog.CodeServer) {
		names = append(names, p.Name)
	}
	for _, name := range names {
		calls.Go(func() {
			answer, err := s.Calls.Call(ctx, name, methodLooks, question)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				silent = append(silent, name)
			} else {
				answers = append(answers, answer)
			}
		})
	}
	calls.Wait()
	return answers, silent
}

// askCounts asks the leader of the first shard, which counts everybody for its carrier.
func (s *Service) askCounts(ctx context.Context) ([]byte, bool) {
	leader, self := s.Replica.Leader(0)
	if self || leader == "" {
		return nil, false
	}
	answer, err := s.Calls.Call(ctx, leader, methodCounts, nil)
	return answer, err == nil
}

// hurryLeader tells the same leader that its count has readers. A failure only leaves the count slower
// until the next read.
func (s *Service) hurryLeader(ctx context.Context) {
	if leader, self := s.Replica.Leader(0); !self && leader != "" {
		_, _ = s.Calls.Call(ctx, leader, methodHurry, nil)
	}
}

// reports returns the folders of a province's directory that hold the reports of drills and load runs.
func reports(province string) map[string]fs.FS {
	return map[string]fs.FS{"drill": os.DirFS(filepath.Join(province, "drills", "reports")), "load": os.DirFS(filepath.Join(province, "load"))}
}

// Close stops the jobs and the node, and then closes the API and its stores. It may be called twice.
func (s *Service) Close() error {
	if s.stop != nil {
		s.stop()
		s.jobs.Wait()
	}
	err := s.Node.Close() // closes the listeners first, so no request uses what is closed below
	if s.api != nil {
		err = errors.Join(err, s.api.Close())
	}
	if s.tests != nil {
		err = errors.Join(err, s.tests.Close())
	}
	if s.minutes != nil {
		err = errors.Join(err, s.minutes.Close(), s.shown.Close())
	}
	return err
}
