package backbone

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// hosts refuses the processes of replaced hosts. It follows the topology's file, because the topology from the
// backbone's start would take a successor for the replaced host.
type hosts struct {
	file string

	mu       sync.Mutex
	read     os.FileInfo // the version of the file that province is from
	province *topology.Topology
}

func newHosts(c *Config) *hosts { return &hosts{file: c.Topology, province: c.Province} }

// current returns the newest valid topology.
func (h *hosts) current() *topology.Topology {
	h.mu.Lock()
	defer h.mu.Unlock()
	now, err := os.Stat(h.file)
	if err != nil || os.SameFile(now, h.read) && now.ModTime().Equal(h.read.ModTime()) {
		return h.province
	}
	if t, err := topology.Load(h.file); err == nil {
		h.province, h.read = t, now
	}
	return h.province
}

func (h *hosts) check(cs tls.ConnectionState) error {
	name := pki.PeerName(cs)
	if name != "" && h.current().IsReplaced(name, cs.PeerCertificates[0]) {
		return fmt.Errorf("backbone: %s now runs on another host; wipe the host that was replaced", name)
	}
	return nil
}

// guardTLS adds the check to each handshake.
func (h *hosts) guardTLS(c *tls.Config) {
	verify := c.VerifyConnection
	c.VerifyConnection = func(cs tls.ConnectionState) error {
		if err := verify(cs); err != nil {
			return err
		}
		return h.check(cs)
	}
}

// guardCalls adds the check to each call of etcd's clients, because etcd has no hook into its handshakes. Its peer
// port needs none: a successor removes the earlier member, and etcd refuses a member that was removed.
func (h *hosts) guardCalls() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			if err := h.checkCall(ctx); err != nil {
				return nil, err
			}
			return handle(ctx, request)
		}),
		grpc.ChainStreamInterceptor(func(server any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
			if err := h.checkCall(stream.Context()); err != nil {
				return err
			}
			return handle(server, stream)
		}),
	}
}

func (h *hosts) checkCall(ctx context.Context) error {
	if from, ok := peer.FromContext(ctx); ok {
		proven, _ := from.AuthInfo.(credentials.TLSInfo)
		if err := h.check(proven.State); err != nil {
			return status.Error(codes.PermissionDenied, err.Error())
		}
	}
	return nil
}
