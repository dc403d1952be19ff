package mux

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"qianma/cluster/pki"
	"qianma/cluster/socket"
)

// DialTimeout bounds a dial whose context allows more time.
const DialTimeout = 3 * time.Second

// ErrHandshakeTimeout means that the peer's host accepted the connection, but the TLS handshake did
// not finish in time.
var ErrHandshakeTimeout = errors.New("the handshake timed out")

// Dialer reaches other processes by name. The zero value of every field but
// Resolve is usable. A Dialer must not be changed once in use.
type Dialer struct {
	// TLS is the configuration of pki.Client; nil means plain text. The peer
	// must prove to be the process that was asked for.
	TLS *tls.Config
	// Resolve says where a process listens now. It is asked at every dial.
	Resolve func(name string) (addr string, err error)
	// From is a local IP address to dial from; empty: any.
	From string
	// Connect opens a connection to an address; nil: TCP, from From.
	Connect func(ctx context.Context, addr string) (net.Conn, error)
	// Wrap, if set, replaces each new connection to a process, below TLS.
	Wrap func(name string, c net.Conn) net.Conn

	handshakes handshakeLimit
}

// RPC connects to a process's RPC server.
func (d *Dialer) RPC(ctx context.Context, name string) (net.Conn, error) {
	return d.RPCWithin(ctx, name, DialTimeout)
}

// RPCWithin is RPC with another time limit. Only the TLS handshake may use more than DialTimeout.
func (d *Dialer) RPCWithin(ctx context.Context, name string, limit time.Duration) (net.Conn, error) {
	// The mux recognises RPC by the caller's HTTP/2 preface.
	return d.dial(ctx, name, limit, nil)
}

// Group connects to one raft group of a process. A process that does not have the group closes the
// connection.
func (d *Dialer) Group(ctx context.Context, name, group string) (net.Conn, error) {
	if len(group) > MaxGroupID {
		return nil, fmt.Errorf("mux: the id of group %q is longer than %d bytes", group, MaxGroupID)
	}
	return d.dial(ctx, name, DialTimeout, append([]byte{openGroup, byte(len(group))}, group...))
}

// Ping checks that a process's port accepts connections. It costs neither side a TLS handshake.
func (d *Dialer) Ping(ctx context.Context, name string) error {
	c, err := d.open(ctx, name)
	if err != nil {
		return err
	}
	return c.Close()
}

func (d *Dialer) dial(ctx context.Context, name string, limit time.Duration, hello []byte) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	c, err := d.open(ctx, name)
	if err != nil {
		return nil, err
	}
	if forGroup := hello != nil; forGroup && d.TLS != nil {
		release, err := d.handshakes.acquire(ctx, name)
		if err != nil {
			c.Close()
			return nil, fmt.Errorf("mux: earlier handshakes with %s are still under way: %w", name, err)
		}
		defer release()
	}
	if c = socket.Direct(c); d.Wrap != nil {
		c = d.Wrap(name, c)
	}
	if c, err = d.greet(ctx, c, name, hello); err != nil {
		if os.IsTimeout(err) {
			err = fmt.Errorf("%w: %w", ErrHandshakeTimeout, err)
		}
		return nil, fmt.Errorf("mux: greet %s: %w", name, err)
	}
	return c, nil
}

func (d *Dialer) open(ctx context.Context, name string) (net.Conn, error) {
	addr, err := d.Resolve(name)
	if err != nil {
		return nil, fmt.Errorf("mux: where is %s? %w", name, err)
	}
	connect := d.Connect
	if connect == nil {
		connect = d.tcp
	}
	c, err := connect(ctx, addr)
	if err != nil {
		return nil, fmt.Errorf("mux: dial %s: %w", name, err)
	}
	return c, nil
}

func (d *Dialer) tcp(ctx context.Context, addr string) (net.Conn, error) {
	nd := net.Dialer{Timeout: DialTimeout, KeepAliveConfig: keepAlive}
	if d.From != "" {
		ip := net.ParseIP(d.From)
		if ip == nil {
			return nil, fmt.Errorf("%q is not an IP address to dial from", d.From)
		}
		nd.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return nd.DialContext(ctx, "tcp", addr)
}

// greet secures the connection and sends its purpose. It closes c on error.
func (d *Dialer) greet(ctx context.Context, c net.Conn, name string, hello []byte) (net.Conn, error) {
	deadline, _ := ctx.Deadline()
	err := c.SetDeadline(deadline)
	if err == nil && d.TLS != nil {
		cfg := d.TLS.Clone()
		cfg.ServerName = name
		t := tls.Client(c, cfg)
		err, c = t.HandshakeContext(ctx), t
		// A third-party server's certificate may have the same host name.
		if is := pki.PeerName(t.ConnectionState()); err == nil && is != name {
			err = fmt.Errorf("what answers there has a certificate that is not of %s", name)
		}
	}
	if err == nil && len(hello) > 0 {
		_, err = c.Write(hello)
	}
	if err == nil {
		err = c.SetDeadline(time.Time{})
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}
