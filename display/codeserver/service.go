package codeserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/cluster/web"
	"qianma/display/internal/codepath"
	"qianma/display/minutes"
	"qianma/display/rules"
	pb "qianma/middle-store/middlestorepb"
)

// Service is one running code server. Wait blocks until it must end, and Close ends it.
type Service struct {
	*node.Base
	facts   *follower
	tests   *codepath.Tests
	handler *Handler
	shown   *minutes.Log
	sums    checksum.Server

	stop context.CancelFunc
	work sync.WaitGroup
}

// Open starts a code server. pages holds the web pages, and may be nil.
func Open(cfg node.Config, pages *web.Static) (*Service, error) {
	if cfg.Division != "" && !rules.IsDivision(cfg.Division) {
		return nil, fmt.Errorf("division %q is not a code of GB/T 2260", cfg.Division)
	}
	secrets, err := codepath.LoadSecrets(cfg)
	if err != nil {
		return nil, err
	}
	b, err := node.OpenBase(cfg)
	if err != nil {
		return nil, err
	}
	s := &Service{Base: b}
	answerBytes, tokenBytes := codepath.CacheBytes(cfg.MemoryMiB)
	cache := newCache(answerBytes, tokenBytes, sessionBytes(cfg.MemoryMiB))
	if s.facts, err = openFollower(b, cache.Machines(secrets.Hasher)); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	if s.tests, err = codepath.OpenTests(b, func() pb.Marks { return *s.facts.floors.marks.Load() }); err != nil {
		return nil, errors.Join(err, b.CloseAround(s.facts.Close))
	}
	s.shown = minutes.Open(filepath.Join(cfg.Dir, "figures", "shown"))
	s.handler = NewHandler(Config{
		Name: cfg.Name, Carrier: cfg.Carrier, OtherCarriers: b.Topology.Others(cfg.Carrier), Division: cfg.Division,
		Facts: s.facts, Cache: cache, Source: s.tests.Source, Secrets: secrets, IssuePass: b.IssuePass,
		Pages: pages, PageOrigins: func() []string { return b.Current().PageOrigins() }, DoorsVersion: b.DoorsVersion,
		LooksDir: filepath.Join(cfg.Dir, "looks"), SweepFiles: true, Shown: s.shown, Reminders: codepath.RemindersOf(b),
		Clock: b.Clock, Logger: b.Log, Traces: b.Traces,
	})
	s.handler.Register(b.Web)
	s.registerCalls()
	s.registerStatus()
	s.registerSessions(cache.sessions)
	b.Serve()

	var ctx context.Context
	ctx, s.stop = context.WithCancel(context.Background())
	s.work.Go(func() { s.facts.poll(ctx, s.tests.Source.Retire) })
	s.work.Go(func() { s.handler.RunJobs(ctx) })
	s.work.Go(func() { s.boundMemory(ctx, cache) })
	return s, nil
}

// registerCalls adds the RPC methods that other processes and `qianma verify` call.
func (s *Service) registerCalls() {
	s.RPC.Permit(map[string]rpc.Callers{
		codepath.MethodCheckpoint: {Kin: true},
		codepath.MethodLooks:      {Subsystems: []string{catalog.Display}},
	})
	s.RPC.Handle(codepath.MethodCheckpoint, func(context.Context, []byte) ([]byte, error) { return json.Marshal(s.facts.checkpoint()) })
	s.RPC.Handle(codepath.MethodLooks, s.handler.path.Looks.Answer)
	s.sums.Shards, s.sums.Open = s.facts.Shards(), s.facts.Pin
	s.sums.Register(s.RPC)
}

// Close ends the service: listeners, then jobs, then stores. It may be called twice.
func (s *Service) Close() error {
	return s.CloseAround(func() error {
		s.stop()
		s.work.Wait()
		s.sums.Close()
		return errors.Join(s.handler.path.Looks.Flush(), s.shown.Close(), s.tests.Close(), s.facts.Close())
	})
}
