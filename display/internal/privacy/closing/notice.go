package closing

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"qianma/cluster/machine"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/core"
)

// Notice is a response header that tells phones and gates when the province may close, because no server can tell them
// afterwards. The zero value is ready, and it is safe for concurrent use.
type Notice struct{ at atomic.Pointer[string] }

const noticeHeader = "Province-Closes"

// Job returns the job that keeps the notice up to date.
func (n *Notice) Job(c *core.Core, otherCarriers []string) jobs.Job {
	carriers := append([]string{c.Carrier}, otherCarriers...)
	update := func(r machine.Reader) {
		var at *string
		if orders := activeOrders(r); len(orders) > 0 {
			left := duration(secondsLeft(r, orders[0], carriers))
			at = new(c.Clock.Now().Add(left).UTC().Format(http.TimeFormat))
		}
		n.at.Store(at)
	}
	return jobs.Job{Name: "closing-notice", Every: 5 * time.Second, Begin: jobs.Single(func(context.Context) error { return c.ReadLocal(shard, update) })}
}

// Wrap adds the notice to a handler's answers.
func (n *Notice) Wrap(next func(http.ResponseWriter, *http.Request) error) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if at := n.at.Load(); at != nil {
			w.Header().Set(noticeHeader, *at)
			w.Header().Add("Access-Control-Expose-Headers", noticeHeader)
		}
		return next(w, r)
	}
}
