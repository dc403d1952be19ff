package rpc

import (
	"context"
	"testing"

	"google.golang.org/grpc"

	"qianma/cluster/problem"
)

func TestCallsInTurnShareAStream(t *testing.T) {
	f := newFixture(t, ServerConfig{}, PoolConfig{})
	streams := make(chan grpc.ServerTransportStream, 2)
	f.Handle("where", func(ctx context.Context, _ []byte) ([]byte, error) {
		streams <- grpc.ServerTransportStreamFromContext(ctx)
		return nil, nil
	})
	for range 2 {
		ctx, cancel := context.WithCancel(patience(t))
		_, err := f.Call(ctx, "b", "where", nil)
		cancel()
		must(t, err)
	}
	if first, second := <-streams, <-streams; first == nil || first != second {
		t.Error("the second call had a stream of its own")
	}
}

// Goal: a caller that gives up ends its handler, and the next one does not get its answer.
func TestALateAnswerReachesNobody(t *testing.T) {
	f := newFixture(t, ServerConfig{}, PoolConfig{})
	ctx, giveUp := context.WithCancel(patience(t))
	defer giveUp()
	ended := make(chan error, 1)
	f.Handle("slow", func(ctx context.Context, _ []byte) ([]byte, error) {
		giveUp()
		<-ctx.Done()
		ended <- ctx.Err()
		return []byte("late"), nil
	})
	if _, err := f.Call(ctx, "b", "slow", nil); code(err) != problem.Unknown {
		t.Fatalf("a call that was given up: %v", err)
	}
	if why := <-ended; why != context.Canceled {
		t.Errorf("the handler ended by %v", why)
	}
	if got, err := f.Call(patience(t), "b", "echo", []byte("next")); err != nil || string(got) != "next" {
		t.Errorf("the next caller got %q, %v", got, err)
	}
}

// Goal: a stream that has ended while it was idle costs no call.
func TestAnEndedStreamIsPassedOver(t *testing.T) {
	f := newFixture(t, ServerConfig{}, PoolConfig{})
	_, err := f.Call(patience(t), "b", "echo", nil)
	must(t, err)
	idle := f.peers["b"].idle[0]
	idle.cancel()
	if idle.RecvMsg(new(message)) == nil {
		t.Fatal("the stream goes on")
	}
	if got, err := f.Call(patience(t), "b", "echo", []byte("x")); err != nil || string(got) != "x" {
		t.Errorf("%q, %v", got, err)
	}
}
