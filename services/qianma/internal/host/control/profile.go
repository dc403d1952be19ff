package control

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"qianma/cluster/web"
)

const profileSeconds = 3

// Profile records a CPU profile of the local process whose directory is dir. It uses the process's operations socket,
// which responds even under overload.
func Profile(ctx context.Context, dir string) ([]byte, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", web.Socket(dir))
	}
	client := http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}, Timeout: 5 * profileSeconds * time.Second}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprint("http://localhost/debug/pprof/profile?seconds=", profileSeconds), nil)
	if err != nil {
		return nil, err
	}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the process answers %s", res.Status)
	}
	return io.ReadAll(io.LimitReader(res.Body, maxResponseBytes/2)) // base64 in the supervisor's JSON adds a third
}

// Profile is the function Profile for a process on a host. Release 0.6 does not serve this route.
func (c *Client) Profile(ctx context.Context, process string) ([]byte, error) {
	var raw []byte
	err := c.call(ctx, http.MethodGet, "/profiles/"+url.PathEscape(process), nil, &raw)
	return raw, err
}
