package access

import (
	"context"
	"time"

	"qianma/cluster/access"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

// askMax bounds a request to one process.
const askMax = 15 * time.Second

// connection asks a province's processes, one after the other until one answers.
type connection struct {
	province *province.Province
	as       []access.Role
	timeout  time.Duration
}

func open(ctx context.Context, f province.Flags, as ...access.Role) (*connection, error) {
	p, err := f.Find(ctx)
	return &connection{p, as, askMax}, err
}

// connectionFlags belong to a command whose Run takes a *connection, which kong gets from ProvideConnection.
type connectionFlags struct{ province.Flags }

func (f connectionFlags) ProvideConnection(ctx context.Context) (*connection, error) {
	return open(ctx, f.Flags)
}

// client returns a client for a carrier; "": for any.
func (h *connection) client(carrier string) *client.Client {
	return h.province.API(carrier, h.timeout, h.as...)
}
