package display

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/rpc"
	"qianma/display/api"
	"qianma/internal/contract/placespb"
	"qianma/internal/contract/webhook"
)

const (
	methodMessages  = "display.Messages"
	messagesTimeout = 5 * time.Second
)

// webhook says where the webhook's settings and its outbox are stored. A display that serves only codes deletes the
// outbox of an earlier run, since nothing would sweep it.
func (s *Service) webhook(codesOnly bool) (api.Webhook, error) {
	w := api.Webhook{
		File: filepath.Join(s.Config.Secrets, webhook.File), FS: cmp.Or(s.FS, vfs.Default), Dir: filepath.Join(s.Config.Dir, "outbox"),
		AskLeader: s.askMessages, AskContacts: s.askContacts,
	}
	if codesOnly {
		return w, w.FS.RemoveAll(w.Dir)
	}
	return w, nil
}

func (s *Service) answerMessages() {
	s.RPC.Permit(map[string]rpc.Callers{methodMessages: {Members: true}})
	s.RPC.Handle(methodMessages, s.api.TellMessages)
}

// askMessages asks the leader of the first shard, which sends messages for its carrier.
func (s *Service) askMessages(ctx context.Context, request []byte) (reply []byte, leads bool) {
	leader, self := s.Replica.Leader(0)
	if self || leader == "" {
		return nil, self
	}
	ctx, cancel := context.WithTimeout(ctx, messagesTimeout)
	defer cancel()
	reply, _ = s.Calls.Call(ctx, leader, methodMessages, request) // without a reply, this display sends after a while
	return reply, false
}

func (s *Service) askContacts(ctx context.Context, request []byte) ([]byte, error) {
	return s.callPlaces(ctx, placespb.MethodContacts, request)
}
