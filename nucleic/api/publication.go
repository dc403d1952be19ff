package api

import (
	"bytes"
	"cmp"
	"net/http"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/nucleic/internal/appointments/booking"
	"qianma/nucleic/internal/appointments/bookingpb"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// This file orders a batch of sites relative to other changes of those sites.

var (
	errBatchAge    = problem.New(problem.Invalid, "the parameter age is no duration from zero on", "send how long ago the rows were first sent, such as age=90s")
	errSiteChanged = problem.New("site_changed", "the site was changed after this upload began, and that change stands", "look at qianma site list; if the row is still right, upload it again")
	errSiteUnknown = problem.New("site_unknown", "the row closes a site, but this carrier knows none of this id; nothing was closed", "check the id with qianma site list; leave out a site that was never public")
	// A later row at the other carrier would not move the site back.
	errNotMoved = problem.New("site_not_moved", "a site cannot move to another county while the other carrier does not answer", "send the row again when both carriers answer, or keep the site's county")
)

// publication holds the values that the rows of one batch share.
type publication struct {
	life        uint64 // the incarnation of this carrier's raft group for bookings
	at          int64  // when the rows were first sent
	hasAge      bool   // the sender gave the batch's age
	partitioned bool   // the other carrier is unreachable
}

// publicationOf takes an age in place of a time, so that the sender's clock need not be right.
func (a *API) publicationOf(r *http.Request) (*publication, error) {
	ageParam := r.URL.Query().Get("age")
	age, err := time.ParseDuration(cmp.Or(ageParam, "0s"))
	if err != nil || age < 0 {
		return nil, errBatchAge
	}
	p := &publication{at: a.now() - age.Milliseconds(), hasAge: ageParam != ""}
	if p.life, err = a.appointments.Seller.Life(r.Context()); err != nil {
		return nil, err
	}
	p.partitioned = a.appointments.Seller.PartitionedNow(r.Context())
	return p, nil
}

// order sets the times of a row's two facts, or returns why the row cannot follow the stored state.
func (p *publication) order(q *query, opening *nucleicpb.SiteOpened, public *bookingpb.Site) error {
	owner, opened := rules.ReadSite(q.view(q.api.shardOf(opening.Site)), opening.Site)
	held := booking.Site(q.view(booking.Shard), public.Site)
	// Ignore a change dated in the future, which would otherwise block the site until then.
	isLater := func(at int64) bool { return p.at < at && at <= q.api.now() }
	changedSince, moves := held != nil && isLater(held.At), !bytes.Equal(owner.Division, opening.Division)
	switch {
	case len(public.Week) == 0 && !opened && held == nil:
		return errSiteUnknown
	case changedSince && !booking.SameSite(held, public), moves && isLater(owner.OpenedAt):
		return errSiteChanged
	case p.partitioned && len(owner.Division) >= countyDigits && !access.Above(string(owner.Division[:countyDigits]), public.Division):
		return errNotMoved
	case moves:
		opening.OpenedAt = max(p.at, owner.OpenedAt+1)
	}
	public.Life = p.life
	if (p.hasAge || p.partitioned) && !changedSince { // an earlier change may still arrive
		public.At = p.at
	}
	return nil
}
