package access

import (
	"context"
	"time"

	"qianma/cluster/access"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

// requestTimeout bounds a request to one process.
const requestTimeout = 15 * time.Second

// connection sends each request to the province's processes in turn, until one responds.
type connection struct {
	province *province.Province
	as       []access.Role
	timeout  time.Duration
}

func open(ctx context.Context, f province.Flags, as ...access.Role) (*connection, error) {
	p, err := f.Find(ctx)
	return &connection{p, as, requestTimeout}, err
}

// connectionFlags are for commands whose Run takes a *connection. Kong gets that argument from ProvideConnection.
type connectionFlags struct{ province.Flags }

func (f connectionFlags) ProvideConnection(ctx context.Context) (*connection, error) {
	return open(ctx, f.Flags)
}

// client returns a client for one carrier, or for both if carrier is empty.
func (c *connection) client(carrier string) *client.Client {
	return c.province.API(carrier, c.timeout, c.as...)
}
