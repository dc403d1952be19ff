// Package wire is `qianma wire`. It forwards packets between the carriers of `qianma up --links namespaces` if the
// kernel has no netem. Only the supervisor starts it.
package wire

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"qianma/internal/netfault/wire"
)

// Command is `qianma wire`.
type Command struct {
	Config string `required:"" type:"existingfile" help:"wire.json, as up writes it."`
}

// Run forwards packets until ctx ends. The control API closes first, so that no fault rule reaches a closing link.
func (c *Command) Run(ctx context.Context) error {
	cfg, err := wire.Load(c.Config)
	if err != nil {
		return err
	}
	a, b, err := cfg.Devices(ctx)
	if err != nil {
		return err
	}
	line := wire.Carry(cfg, a, b)
	defer line.Close()
	l, err := net.Listen("tcp", cfg.HTTP)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: line.Handler(), ReadHeaderTimeout: 5 * time.Second}
	stop := context.AfterFunc(ctx, func() { server.Close() })
	defer stop()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
