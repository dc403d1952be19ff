package control

import (
	"context"
	"net/http"
)

// Closing asks a host to perform a step of `qianma close`. Package teardown defines the steps and their types.
func (c *Client) Closing(ctx context.Context, step string, in, out any) error {
	return c.call(ctx, http.MethodPost, "/closing/"+step, in, out)
}
