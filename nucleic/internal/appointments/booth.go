package appointments

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"time"

	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/internal/appointments/sales"
)

var errAfter = problem.New("invalid_after", "after is not a place in this list", "send the value of next from the page before")

// listBooked is GET /v1/sites/{site}/bookings.
func (h *Handler) listBooked(w http.ResponseWriter, r *http.Request) error {
	site, now := r.PathValue("site"), h.now()
	if err := h.MayServe(r, site); err != nil {
		return err
	}
	from, err := hex.DecodeString(r.URL.Query().Get("after"))
	if err != nil {
		return errAfter
	}
	out := struct {
		Site     string       `json:"site"`
		Day      string       `json:"day"`
		Bookings []sales.Seat `json:"bookings"`
		Next     string       `json:"next,omitzero"`
		Stale    bool         `json:"stale"`
	}{Site: site, Day: sales.Local(now).Format(time.DateOnly)}
	listed := false
	out.Stale, err = h.read(r.Context(), func(r machine.Reader) {
		page, next := booking.OfSite(r, site, booking.DayOf(now), from, pageSize)
		for _, b := range page {
			out.Bookings = append(out.Bookings, sales.SeatOf(r, b))
		}
		out.Next, listed = hex.EncodeToString(next), booking.Site(r, site) != nil
	})
	switch {
	case err != nil:
		return err
	case !listed:
		return siteNotFound(out.Stale)
	case len(out.Bookings) > 0:
		web.Visit(r).Wrote(fmt.Sprintf("saw %d bookings of site %s", len(out.Bookings), site))
	}
	out.Stale = out.Stale || h.Seller.Partitioned(r.Context())
	return web.WriteJSON(w, http.StatusOK, out)
}

// reportQueue is POST /v1/sites/{site}/queue.
func (h *Handler) reportQueue(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Minutes *uint32 `json:"minutes"`
	}
	site := r.PathValue("site")
	o, err := h.beginWrite(r, &in)
	if err == nil {
		err = h.MayServe(r, site)
	}
	if err != nil {
		return err
	}
	if in.Minutes == nil {
		return booking.ErrWait
	}
	receipt, err := h.Intake.One(r.Context(), o, intake.Row{Shard: booking.Shard, Command: booking.Wrap(&pb.Queue{Site: site, Minutes: *in.Minutes})})
	if err != nil {
		return err
	}
	return web.WriteOne(w, receipt, booking.Explain)
}
