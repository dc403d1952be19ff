package appointments

import (
	"context"
	"crypto/rand"
	"encoding/json/v2"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/internal/appointments/sales"
	"qianma/nucleic/rules"
)

// suggestedSlots is how many free slots are suggested when the requested slot is full.
const suggestedSlots = 3

// Person identifies the subject of a request, and checks that the caller is that person or their guardian.
func (h *Handler) Person(r *http.Request, who Who) (identity.Person, error) {
	p, err := h.Identify(who)
	if err != nil {
		return p, err
	}
	v := web.Visit(r)
	c := v.Caller
	forOtherPerson := c != nil && !slices.Contains(c.Persons, p.String()) && !slices.Contains(c.Persons, access.EveryPerson)
	if forOtherPerson && v.Enforced() && h.IsGuardian != nil {
		guardian, err := h.IsGuardian(r.Context(), c, p)
		if err != nil {
			return p, problem.Wrap(err, problem.Unavailable, "consents cannot be read at the moment; nothing was done", "ask the other carrier, or come without a booking")
		}
		if guardian {
			v.Did("with consent, as guardian", p)
			return p, nil
		}
	}
	if bad := v.Person(p); bad != nil {
		return p, bad
	}
	return p, nil
}

// book is POST /v1/bookings.
func (h *Handler) book(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Who
		Site     string   `json:"site"`
		Start    web.Time `json:"start"`
		Replaces string   `json:"replaces"`
	}
	o, err := h.beginWrite(r, &in)
	if err != nil {
		return err
	}
	p, err := h.Person(r, in.Who)
	if err != nil {
		return err
	}
	replaces, validID := pb.ParseID(in.Replaces)
	switch {
	case len(in.Site) > rules.MaxID:
		return booking.ErrUnlisted
	case in.Replaces != "" && !validID:
		return booking.ErrUnknown
	}
	if !o.HasKey {
		rand.Read(o.Key[:])
	}
	b := &pb.Booked{Person: p, Site: in.Site, Start: in.Start.UnixMilli(), Replaces: replaces}
	b.ID = booking.NewID(o.Key, b)
	t, err := h.Seller.Book(r.Context(), b, o.Rest)
	if err != nil {
		h.Outcomes.WithLabelValues(string(problem.From(err).Code)).Inc()
		return h.addRefusalDetails(r.Context(), b, problem.From(err))
	}
	h.Outcomes.WithLabelValues(string(t.State)).Inc()
	return web.WriteJSON(w, http.StatusOK, t)
}

// addRefusalDetails adds details to a refusal: the next free slots if the slot is full, or the person's existing booking
// on that day. If the read fails, it returns the refusal unchanged.
func (h *Handler) addRefusalDetails(ctx context.Context, b *pb.Booked, refusal *problem.Problem) *problem.Problem {
	full, detailed := errors.Is(refusal, booking.ErrSlotFull), refusal
	if !full && !errors.Is(refusal, booking.ErrBooked) {
		return refusal
	}
	_, err := h.read(ctx, func(r machine.Reader) {
		if site := booking.Site(r, b.Site); full && site != nil {
			detailed = h.withNextSlots(r, site, b, refusal)
		} else if rival := booking.Rival(booking.OfPerson(r, b.Person, 0), b); rival != nil {
			detailed = refusal.With("booking", rival.ID.String())
		}
	})
	if err != nil {
		return refusal
	}
	return detailed
}

// withNextSlots returns a copy of refusal that lists the site's next free slots after b's slot.
func (h *Handler) withNextSlots(r machine.Reader, site *pb.Site, b *pb.Booked, refusal *problem.Problem) *problem.Problem {
	var next []string
	slots, _ := booking.Slots(r, site, h.now())
	for _, s := range slots {
		if s.Start > b.Start && s.Free > 0 && len(next) < suggestedSlots {
			next = append(next, sales.Local(s.Start).Format(time.RFC3339))
		}
	}
	detailed := refusal.With("next", strings.Join(next, ","))
	if len(next) > 0 {
		detailed.Message += "; the next with one begins at " + next[0]
	}
	return detailed
}

// cancel is POST /v1/bookings/cancel.
func (h *Handler) cancel(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Who
		Booking string `json:"booking"`
	}
	o, err := h.beginWrite(r, &in)
	if err != nil {
		return err
	}
	p, err := h.Person(r, in.Who)
	if err != nil {
		return err
	}
	id, ok := pb.ParseID(in.Booking)
	if !ok {
		return booking.ErrUnknown
	}
	t, err := h.Seller.Cancel(r.Context(), booking.Ref{Person: p, ID: id}, o.Rest)
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, t)
}

// lookup is POST /v1/bookings/lookup.
func (h *Handler) lookup(w http.ResponseWriter, r *http.Request) error {
	var in Who
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	p, err := h.Person(r, in)
	if err != nil {
		return err
	}
	var out struct {
		Bookings []sales.Ticket `json:"bookings"`
		Stale    bool           `json:"stale"`
	}
	out.Stale, err = h.read(r.Context(), func(r machine.Reader) {
		bookings := booking.OfPerson(r, p, booking.DayOf(h.now()))
		for _, b := range bookings {
			if b.Live() {
				out.Bookings = append(out.Bookings, sales.TicketOf(r, b, bookings))
			}
		}
	})
	if err != nil {
		return err
	}
	out.Stale = out.Stale || h.Seller.Partitioned(r.Context())
	return web.WriteJSON(w, http.StatusOK, out)
}

// Export returns all of a person's stored bookings as JSON, for their data export.
func (h *Handler) Export(ctx context.Context, p identity.Person) ([]byte, error) {
	type exported struct {
		Booking string        `json:"booking"`
		At      time.Time     `json:"at"`
		Start   time.Time     `json:"start"`
		State   booking.State `json:"state"`
		Site    string        `json:"site"`
	}
	v, err := h.Intake.Proposer.View(ctx, booking.Shard, true)
	if err != nil {
		return nil, err
	}
	var all []exported
	for _, b := range booking.OfPerson(v, p, 0) {
		all = append(all, exported{b.ID.String(), sales.Local(b.At), sales.Local(b.Start), b.State(v), b.Site})
	}
	raw, err := json.Marshal(all)
	return raw, errors.Join(err, v.Close())
}
