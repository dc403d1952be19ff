package control

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"qianma/services/qianma/internal/host/localstate"
)

// Host is a supervisor's response to GET /host.
type Host struct {
	Name     string    `json:"name"`
	Province string    `json:"province"`
	Folder   string    `json:"folder,omitempty"` // the data directory; empty from release 0.2
	Version  string    `json:"version"`          // of the supervisor
	Time     time.Time `json:"time"`             // by the host's clock
	Parcel   string    `json:"parcel"`           // digest of the last delivered files
	Stale    []string  `json:"stale"`            // processes that started before their files changed
	// Reload lists the stale processes that only need to reload the topology, which they do without a restart. It is
	// nil from supervisors before release 0.3.
	Reload []string `json:"reload"`
	// Builds maps each process to the build that it runs at its next start.
	Builds map[string]string `json:"builds"`
	// Subsystems lists the subsystems that the supervisor can run. It is empty from release 0.2.
	Subsystems []string `json:"subsystems,omitempty"`
	// Disk is the usage of the disk that holds Folder. It is zero from release 0.3.
	Disk Disk `json:"disk,omitzero"`
}

// Host returns the host's state. The supervisor of `qianma up` does not serve this route.
func (c *Client) Host(ctx context.Context) (Host, error) {
	var h Host
	err := c.call(ctx, http.MethodGet, "/host", nil, &h)
	return h, err
}

// Deliver sends a parcel: a tar archive of the host's configuration, certificates and secrets. The supervisor
// reloads, and its processes keep running.
func (c *Client) Deliver(ctx context.Context, digest string, parcel io.Reader) error {
	return c.send(ctx, http.MethodPut, "/parcels/"+url.PathEscape(digest), parcel, nil)
}

// Manifest decodes the province.Manifest of the last delivered parcel. Release 0.2 does not serve this route.
func (c *Client) Manifest(ctx context.Context, into any) error {
	return c.call(ctx, http.MethodGet, "/parcel", nil, into)
}

// Keys decodes the province.Fingerprints of the last delivered parcel. Earlier releases do not serve this route.
func (c *Client) Keys(ctx context.Context, into any) error {
	return c.call(ctx, http.MethodGet, "/keys", nil, into)
}

// Finding is the result of one check of `qianma doctor`.
type Finding struct {
	Check string `json:"check"` // disk, clock, ports…
	Level string `json:"level"` // ok, note, bad
	What  string `json:"what"`
	Fix   string `json:"fix,omitempty"`

	// Full is when the disk is expected to fill up.
	Full time.Time `json:"full,omitzero"`
}

// Levels of findings.
const (
	Fine = "ok"
	Note = "note" // slower than it could be, or trouble later
	Bad  = "bad"  // trouble now, or soon
)

// Doctor runs the checks of `qianma doctor` on the host.
func (c *Client) Doctor(ctx context.Context) ([]Finding, error) {
	var out []Finding
	err := c.call(ctx, http.MethodGet, "/doctor", nil, &out)
	return out, err
}

// Reach has the host test its connections to a list of netcheck.Target. Release 0.4 does not serve this route.
func (c *Client) Reach(ctx context.Context, targets any) ([]Finding, error) {
	var out []Finding
	err := c.call(ctx, http.MethodPost, "/reach", targets, &out)
	return out, err
}

// Log returns the end of a process's log on a host.
func (c *Client) Log(ctx context.Context, process string) (string, error) {
	var text string
	err := c.call(ctx, http.MethodGet, "/logs/"+url.PathEscape(process), nil, &text)
	return text, err
}

// AuditIndex describes the audit log of a process on a host.
func (c *Client) AuditIndex(ctx context.Context, process string) (localstate.Index, error) {
	var x localstate.Index
	err := c.call(ctx, http.MethodGet, "/state/"+url.PathEscape(process), nil, &x)
	return x, err
}

// LocalState is localstate.Read of a process on a host.
func (c *Client) LocalState(ctx context.Context, process, file string, offset int64) ([]byte, error) {
	var raw []byte
	q := url.Values{"file": {file}, "offset": {strconv.FormatInt(offset, 10)}}
	err := c.call(ctx, http.MethodGet, "/state/"+url.PathEscape(process)+"?"+q.Encode(), nil, &raw)
	return raw, err
}

// Dismiss removes the host from the province. Its processes stop and do not start at the next boot. Its data stays.
func (c *Client) Dismiss(ctx context.Context) error {
	return c.call(ctx, http.MethodDelete, "/parcel", nil, nil)
}

// Send gives a host the programs of a build.
func (c *Client) Send(ctx context.Context, build string, programs io.Reader) error {
	return c.send(ctx, http.MethodPut, "/builds/"+url.PathEscape(build), programs, nil)
}

// Use restarts a process with another build, which must already be on the host.
func (c *Client) Use(ctx context.Context, process, build string) error {
	return c.call(ctx, http.MethodPost, "/processes/"+url.PathEscape(process)+"/build/"+url.PathEscape(build), nil, nil)
}

// Empty restarts a backbone with an empty store. Other processes are refused, because their data may be the only
// copy.
func (c *Client) Empty(ctx context.Context, process string) error {
	return c.call(ctx, http.MethodDelete, "/stores/"+url.PathEscape(process), nil, nil)
}

// Retire deletes the stores of a removed process. It fails unless the process is stopped.
func (c *Client) Retire(ctx context.Context, process string) error {
	return c.call(ctx, http.MethodDelete, "/retired/"+url.PathEscape(process), nil, nil)
}
