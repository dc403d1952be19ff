package appointments

import (
	"net/http"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/geo"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/internal/appointments/hours"
	"qianma/nucleic/internal/appointments/sales"
)

const (
	queueLife      = 30 * time.Minute
	busyMinutes    = 25
	crowdedMinutes = 50
)

// publicSite is a site as anybody sees it.
type publicSite struct {
	Site     string        `json:"site"`
	Name     string        `json:"name"`
	Division string        `json:"division"`
	Address  string        `json:"address"`
	Note     string        `json:"note"`
	Position *geo.Position `json:"position"`
	Hours    string        `json:"hours"`
	Today    []string      `json:"today"`
	Open     bool          `json:"open"`
	OpensAt  time.Time     `json:"opens_at,omitzero"`
	ClosesAt time.Time     `json:"closes_at,omitzero"`
	Seats    uint32        `json:"seats"`
	Queue    *queue        `json:"queue"` // nil: not known
}

type queue struct {
	Minutes uint32    `json:"minutes"`
	Level   string    `json:"level"`
	At      time.Time `json:"at"`
}

func pointOf(s *pb.Site) (p geo.Point, known bool) {
	return geo.FromE6(s.Lat, s.Lon), s.Lat != 0 || s.Lon != 0
}

func publicSiteOf(s *pb.Site, q *pb.Queue, at int64) publicSite {
	week, now := hours.Week(s.Week), sales.Local(at)
	out := publicSite{Site: s.Site, Name: s.Name, Division: s.Division, Address: s.Address, Note: s.Note, Hours: s.Hours, Today: week.On(now), Seats: s.Seats}
	if p, known := pointOf(s); known {
		out.Position = new(p.Position())
	}
	if open, until := week.At(now); open {
		out.Open, out.ClosesAt = true, until
	} else {
		out.OpensAt = until
	}
	if q != nil && now.Sub(sales.Local(q.At)).Abs() < queueLife {
		out.Queue = &queue{q.Minutes, levelOf(q.Minutes), sales.Local(q.At)}
	}
	return out
}

func levelOf(minutes uint32) string {
	switch {
	case minutes >= crowdedMinutes:
		return "crowded"
	case minutes >= busyMinutes:
		return "busy"
	}
	return "short"
}

var errMayLackSites = problem.New(problem.Unavailable, "this carrier may lack sites at the moment", "ask the other carrier, or again later")

// siteNotFound returns the error for a read that found no site. After a stale read, the site may still exist.
func siteNotFound(stale bool) error {
	if stale {
		return errMayLackSites
	}
	return errNoSite
}

type slot struct {
	Start  time.Time `json:"start"`
	End    time.Time `json:"end"`
	Free   int       `json:"free"`
	Booked int       `json:"booked"`
}

// listSlots is GET /v1/sites/{site}/slots.
func (h *Handler) listSlots(w http.ResponseWriter, r *http.Request) error {
	var out struct {
		Site   publicSite `json:"site"`
		Slots  []slot     `json:"slots"`
		Paused []string   `json:"paused,omitempty"`
	}
	id, now := r.PathValue("site"), h.now()
	var site *pb.Site
	stale, err := h.read(r.Context(), func(r machine.Reader) {
		site = booking.Site(r, id)
		if site == nil {
			return
		}
		out.Site = publicSiteOf(site, booking.Queue(r, id, now), now)
		slots, paused := booking.Slots(r, site, now)
		for _, s := range slots {
			out.Slots = append(out.Slots, slot{sales.Local(s.Start), sales.Local(s.Start).Add(booking.SlotLength), s.Free, s.Booked})
		}
		for _, d := range paused {
			out.Paused = append(out.Paused, sales.Local(d.Start()).Format(time.DateOnly))
		}
	})
	if err != nil {
		return err
	}
	if site == nil {
		return siteNotFound(stale)
	}
	h.applyOwnerDivisions(r.Context(), site)
	out.Site.Division = site.Division
	return web.WriteJSON(w, http.StatusOK, out)
}
