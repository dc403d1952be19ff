package appointments

import (
	"context"
	"log/slog"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/appointments/sales"
)

// pageSize is the maximum number of sites or bookings in a response.
const pageSize = 1000

// Who names a person in a request, by pseudonym or by document.
type Who struct {
	Person   string             `json:"person"`
	Document *identity.Document `json:"document"`
}

// Handler answers the routes. It is safe for concurrent use.
type Handler struct {
	Seller   *sales.Seller
	Intake   *intake.Intake
	Clock    clock.Clock
	Identify func(Who) (identity.Person, error)
	// ShardOf returns the shard that stores a site's opening, the fact that registers the site with its county.
	ShardOf func(site []byte) int
	// IsGuardian is called for a person whom the caller's access token does not name. It may be nil.
	IsGuardian func(context.Context, *access.Caller, identity.Person) (bool, error)
	// Ready returns an error if the process cannot accept writes yet.
	Ready func() error
	// MayServe returns an error unless the calling booth belongs to the site.
	MayServe func(r *http.Request, site string) error
	// Outcomes is made by NewOutcomes.
	Outcomes *prometheus.CounterVec
	// Log may be nil.
	Log *slog.Logger

	directory    directoryCache
	unreadShards sync.Map // the shards whose openings could not be read last time
}

// NewOutcomes makes the counter of a Handler.
func NewOutcomes() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "qianma_bookings_total", Help: "Requests for a seat, by the state or the code that they were answered with.",
	}, []string{"outcome"})
}

// Routes lists the endpoints.
func (h *Handler) Routes() []web.Route {
	own, booth := access.Only(access.Citizen).Within(access.ScopePerson), access.Only(access.Booth).Within(access.ScopeSite)
	return []web.Route{
		{Pattern: "GET /v1/sites", Class: web.Optional, Access: access.Anyone, Handler: h.listSites},
		{Pattern: "GET /v1/sites/{site}/slots", Class: web.Optional, Access: access.Anyone, Handler: h.listSlots},
		{Pattern: "GET /v1/sites/{site}/bookings", Class: web.Optional, Access: booth, Handler: h.listBooked},
		{Pattern: "POST /v1/sites/{site}/queue", Class: web.Optional, Access: booth, Handler: h.reportQueue},
		{Pattern: "POST /v1/bookings", Class: web.Optional, Access: own, Handler: h.book},
		{Pattern: "POST /v1/bookings/cancel", Class: web.Optional, Access: own, Handler: h.cancel},
		{Pattern: "POST /v1/bookings/lookup", Class: web.Optional, Access: own, Handler: h.lookup},
	}
}

func (h *Handler) now() int64 { return h.Clock.Now().UnixMilli() }

// read calls fn with a view of booking.Shard. stale means that the view may lack an acknowledged write.
func (h *Handler) read(ctx context.Context, fn func(machine.Reader)) (stale bool, err error) {
	v, stale, err := h.Intake.View(ctx, booking.Shard)
	if err != nil {
		return false, err
	}
	fn(v)
	return stale, v.Close()
}

// beginWrite parses a write's options, decodes its JSON into body, and checks that writes are possible.
func (h *Handler) beginWrite(r *http.Request, body any) (web.Options, error) {
	o, err := web.WriteOptions(r)
	if err == nil {
		err = web.ReadJSON(r, body)
	}
	if err == nil {
		err = h.Ready()
	}
	return o, err
}

var errNoSite = problem.New(problem.NotFound, booking.ErrUnlisted.Message, booking.ErrUnlisted.Fix)
