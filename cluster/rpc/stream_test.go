package rpc

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"

	"qianma/cluster/mux"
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

func TestACallerOfRelease01IsAnswered(t *testing.T) {
	f := newFixture(t, ServerConfig{}, PoolConfig{})
	l, err := f.link("b")
	must(t, err)
	var in message
	must(t, l.cc.Invoke(patience(t), "/qianma.rpc/echo", &message{body: []byte("x")}, &in))
	if string(in.body) != "\x00x" {
		t.Errorf("%q", in.body)
	}
}

// Goal: a server of release 0.1 gets each call once, and is tried in the new form once.
func TestAServerOfRelease01IsCalledInItsForm(t *testing.T) {
	var mu sync.Mutex
	var asked []string
	old := grpc.NewServer(grpc.ForceServerCodecV2(codec{}), grpc.UnknownServiceHandler(func(_ any, st grpc.ServerStream) error {
		var req message
		if err := st.RecvMsg(&req); err != nil {
			return err
		}
		full, _ := grpc.MethodFromServerStream(st)
		method := strings.TrimPrefix(full, "/qianma.rpc/")
		mu.Lock()
		defer mu.Unlock()
		if method != ping {
			asked = append(asked, method)
		}
		if method != "echo" {
			return st.SendMsg(&message{head: []byte{1}, body: []byte(`{"code":"unsupported"}`)})
		}
		return st.SendMsg(&message{head: []byte{0}, body: req.body})
	}))
	m, err := mux.Listen("127.0.0.1:0", nil)
	must(t, err)
	defer m.Close()
	go func() { _ = old.Serve(m.RPC()) }()
	defer old.Stop()
	pool := NewPool(&mux.Dialer{Resolve: func(string) (string, error) { return m.Addr().String(), nil }}, PoolConfig{})
	defer pool.Close()
	for _, word := range []string{"one", "two"} {
		if got, err := pool.Call(patience(t), "b", "echo", []byte(word)); err != nil || string(got) != word {
			t.Fatalf("%q, %v", got, err)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if !slices.Equal(asked, []string{methodCalls, "echo", "echo"}) {
		t.Errorf("it was asked %q", asked)
	}
}
