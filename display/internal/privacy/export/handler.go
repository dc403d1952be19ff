package export

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/looks"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

const (
	maxExportsPerHour    = 10 // copies for one principal at one display
	maxConcurrentExports = 4  // further requests wait
)

// AuditSearch returns one page from all processes' audit logs. next is the Query.To of the next page, or zero at the end.
// whole is false if a process did not answer.
type AuditSearch func(context.Context, audit.Query) (entries []audit.Entry, next time.Time, whole bool)

type handler struct {
	*office.Office
	codes  *code.Handler
	looks  *looks.Service
	search AuditSearch
	slots  chan struct{}

	bookings AskBookings
	places   Places
	grants   datapolicy.Grants

	mu                 sync.Mutex
	hour               time.Duration  // the start of the current hour, by Clock.Elapsed
	exportsByPrincipal map[string]int // the exports in that hour
}

// Part returns the export's route. If search is nil, every export reports the audit log as missing.
func Part(o *office.Office, codes *code.Handler, gates *looks.Service, search AuditSearch, bookings AskBookings, places Places, grants datapolicy.Grants) core.Part {
	h := &handler{Office: o, codes: codes, looks: gates, search: search, bookings: bookings, places: places, grants: grants, slots: make(chan struct{}, maxConcurrentExports), exportsByPrincipal: map[string]int{}}
	return core.Part{Routes: []web.Route{
		{Pattern: "POST /v1/persons/export", Class: web.Normal, Access: access.Only(access.Citizen).Within(access.ScopePerson).Strict(), Handler: h.export},
	}}
}

var (
	errNotTheirs = problem.New(problem.ScopeForbidden, "a copy is for the person or their guardian alone", "send the person's own access token, or that of a guardian who has their consent")
	errRate      = problem.New(problem.RateExceeded, "this device has had ten copies within the hour", "use the last one, or wait as long as Retry-After says")
	errBehind    = problem.New(problem.Unavailable, "this display is catching up, and does not know yet who may have a copy", "ask another display, or again later")
)

// export is POST /v1/persons/export.
func (h *handler) export(w http.ResponseWriter, r *http.Request) error {
	var in rest.Who
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	person, _, bad := h.Identify(&in)
	if bad != nil {
		return bad
	}
	ctx, v := r.Context(), web.Visit(r)
	unmasked, auditText, err := h.authorize(ctx, v, person)
	if err != nil {
		return err
	}
	if pause := h.chargeQuota(v.Caller.Principal); pause > 0 {
		return errRate.After(pause)
	}
	select {
	case h.slots <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	out, documents, err := h.gather(ctx, v, person, unmasked)
	<-h.slots
	if err != nil {
		return err
	}
	v.Did(auditText, documents...)
	v.Flush()
	w.Header().Set("Cache-Control", "no-store")
	return web.WriteJSON(w, http.StatusOK, out)
}

// authorize refuses every caller except the person and their guardian. An access token for all people is not
// enough. authorize returns the document that may be shown unmasked, and the text for the audit log.
func (h *handler) authorize(ctx context.Context, v *access.Visit, p identity.Person) (unmasked identity.Person, auditText string, err error) {
	if v.Caller == nil {
		return unmasked, "", errNotTheirs
	}
	if h.AnyShard(h.IsUnknown) {
		return unmasked, "", errBehind
	}
	unmasked, auditText = p, "took a copy"
	if !slices.Contains(v.Caller.Persons, p.String()) {
		m, err := h.Delegation(v.Caller, p)
		if err != nil {
			return unmasked, "", err
		}
		if m.Role != "guardian" {
			v.About = &p
			_ = v.As() // with no roles, As only records the refusal
			return unmasked, "", errNotTheirs
		}
		unmasked = m.Document
		auditText += " as guardian, by a consent that " + cmp.Or(m.Officer, "the person") + " entered"
	}
	slip, err := h.SlipOf(ctx, v.Caller, p) // fails if the device's session has been ended
	if slip.Issuer != "" {
		auditText += ", on a device that a slip or grant of " + slip.Issuer + " signed in"
	}
	return unmasked, auditText, err
}

// chargeQuota counts an export against the principal's hourly limit. It returns 0 if the export is allowed, and
// otherwise how long the principal must wait.
func (h *handler) chargeQuota(principal string) time.Duration {
	now := h.Clock.Elapsed()
	h.mu.Lock()
	defer h.mu.Unlock()
	if hour := now.Truncate(time.Hour); hour != h.hour {
		h.hour, h.exportsByPrincipal = hour, map[string]int{}
	}
	h.exportsByPrincipal[principal]++
	if h.exportsByPrincipal[principal] <= maxExportsPerHour {
		return 0
	}
	return h.hour + time.Hour - now
}
