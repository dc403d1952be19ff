package display

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/rpc"
	"qianma/display/api"
)

// taskStorage says where the tasks of positives are stored. A display that serves only codes deletes the tasks of an
// earlier run, since nothing would sweep them.
func (s *Service) taskStorage(codesOnly bool) (api.TaskStorage, error) {
	storage := api.TaskStorage{FS: cmp.Or(s.FS, vfs.Default), Dir: filepath.Join(s.Config.Dir, "tasks"), CacheBytes: int64(s.Config.MemoryMiB) << 20 / 20}
	if codesOnly {
		return storage, storage.FS.RemoveAll(storage.Dir)
	}
	return storage, nil
}

const methodTubes = "display.Tubes"

func (s *Service) answerTubes() {
	s.RPC.Permit(map[string]rpc.Callers{methodTubes: {Members: true}})
	s.RPC.Handle(methodTubes, s.api.TellTubes)
}

// askTubes asks the leader of the first shard, which reads a wave's positive tubes for its carrier.
func (s *Service) askTubes(ctx context.Context, request []byte) (reply []byte, ok bool) {
	leader, self := s.Replica.Leader(0)
	if self || leader == "" {
		return nil, false
	}
	reply, err := s.Calls.Call(ctx, leader, methodTubes, request)
	if err != nil {
		s.Log.Info("the leader did not send the tasks of positive tubes; this display reads them by itself", "leader", leader, "error", err)
	}
	return reply, err == nil
}
