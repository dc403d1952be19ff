package search

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/internal/contract/placespb"
	"qianma/internal/places/core"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
	"qianma/internal/places/visits"
)

// infectiousPeriod is how long before the swab a case's visits count.
const infectiousPeriod = 4 * retention.Day

var (
	errLapsed        = problem.New("search_lapsed", "the search was not approved within a day; nothing was opened", "have it asked for again")
	errOutdated      = problem.New("case_unconfirmed", "the positive that this search rests on no longer counts; nothing was done", "withdraw any list of it; another positive takes another search")
	errOvertaken     = problem.New("search_overtaken", "the positive stands, but is over 14 days old, or an earlier one has been reported; nothing more was opened", "keep its list; for an earlier positive, ask for another search")
	errNeedsProvince = problem.New("search_needs_province", "the search finds more than 5,000 people; nobody was told or named", "ask for fewer metres, or have an approver of the province approve it")
	errTooWide       = problem.New("search_too_wide", "the search finds more than 50,000 people; nobody was told or named", "ask for fewer metres, or call a round of tests")
)

// approve is POST /v1/searches/{search}/approval. It runs the search; a rerun adds people whose visits arrived later.
func (h *Handler) approve(r *http.Request, _ *struct{}) (*answer, error) {
	v, synced := web.Visit(r), h.Sync(r.Context())
	s, err := h.searchInPath(r)
	if err = cmp.Or(err, h.InOutbreak(r.Context())); err != nil {
		return nil, err
	}
	for _, asker := range s.askers {
		if bad := v.Approve(asker, nil); bad != nil {
			return nil, h.refuse(r, s.Asked, bad)
		}
	}
	ran := &factpb.Ran{Search: s.Search, At: h.Now()}
	c, err := h.caseOf(r.Context(), s.Person)
	switch err = cmp.Or(err, v.Named(&ran.Approver)); {
	case err != nil:
		return nil, err
	case s.lapsed(ran.At):
		return nil, errLapsed
	case c.NoCovid:
		return nil, h.refuse(r, s.Asked, errNoCovid)
	case !c.Stands(s.SampledAt):
		return nil, h.refuse(r, s.Asked, errOutdated)
	case c.SampledAt != s.SampledAt:
		return nil, errOvertaken
	}
	var found []store.Record
	var people int
	err = h.Read(r.Context(), func(held store.Held) error {
		found, people, ran.Whole = h.Find(held, s.Asked, c)
		found = s.newMeetings(held, found, ran.At)
		ran.Whole = ran.Whole && synced && !h.lacksKey(held, s, c)
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case people > h.Most:
		return nil, h.refuse(r, s.Asked, errTooWide)
	case people > h.Local && !v.Covers("province"):
		return nil, h.refuse(r, s.Asked, errNeedsProvince)
	}
	if err := h.commitRun(r, s, ran, found, people); err != nil {
		return nil, err
	}
	return h.details(r.Context(), s, c)
}

// newMeetings returns the records from Find whose meetings the search does not have yet, stamped with ranAt.
func (s *state) newMeetings(held store.Held, found []store.Record, ranAt int64) (records []store.Record) {
	valid, _ := s.meetings(held)
	has := map[factpb.Found]bool{}
	for _, f := range valid {
		f.RanAt = 0
		has[*f] = true
	}
	for _, r := range found {
		if f, ok := r.Body.(*factpb.Found); ok && !has[*f] {
			f.RanAt = ranAt
			records = append(records, recordOf(r.Day, f))
		}
	}
	return records
}

// lacksKey reports whether some visits of a search's days cannot be decrypted here. Stays cross midnight.
func (h *Handler) lacksKey(held store.Held, s *state, c placespb.Case) bool {
	return held.LacksKey(max(daykeys.DayOf(s.SampledAt-infectiousPeriod)-1, h.Today()-daykeys.Life+1), daykeys.DayOf(c.ReportedAt)+1)
}

// commitRun commits a run: the public tally first, then the notices, and last the Ran fact, without which no office sees
// anything.
func (h *Handler) commitRun(r *http.Request, s *state, ran *factpb.Ran, found []store.Record, people int) error {
	if s.ran != nil {
		ran.At = max(ran.At, s.ran.At+1)
	}
	s.add(ran)
	day := daykeys.DayOf(s.At)
	facts, err := h.Seal(append(found, recordOf(day, &factpb.Found{Person: s.Person, Search: s.Search, Office: s.Office, At: s.At}), s.record(fmt.Sprint(ran.At), ran))...)
	if err != nil {
		return err
	}
	web.Visit(r).Did("approved a search", s.Person)
	web.Visit(r).Flush()
	t := factpb.Tally{Day: uint32(day), Office: s.Office, Name: s.Search, Found: uint32(people)}
	_, err = h.Commit(r, slices.Insert(facts, 0, factpb.Append(nil, &t))...)
	return err
}

func recordOf(day daykeys.Day, f *factpb.Found) store.Record {
	return store.Record{Day: day, Group: "found " + f.Search, Name: string(factpb.Append(nil, f)), Index: daykeys.Told.Of(f.Person), Body: f}
}

// Find returns a record for each person and stay, which expires no later than the visits that it is based on. It stops once
// it finds more than Most people. complete is false if two venues shared the code of a stay.
func (h *Handler) Find(held store.Held, s *factpb.Asked, c placespb.Case) (records []store.Record, people int, complete bool) {
	type meeting struct {
		person factpb.Person
		stay   string
	}
	now, complete := h.Now(), true
	last, seen, stays := map[meeting][2]*factpb.Visit{}, map[factpb.Person]bool{}, map[*factpb.Visit]string{}
	for own, other := range visits.Near(held, s.Person, c.SampledAt-infectiousPeriod, c.ReportedAt, s.Metres) {
		if slices.Contains(c.Documents, other.Person) {
			continue
		}
		if visits.MayBeApart(held, own, other) {
			complete = false
			continue
		}
		if seen[other.Person] = true; len(seen) > h.Most {
			return nil, len(seen), false
		}
		if day := daykeys.DayOf(own.At); stays[own] == "" {
			stays[own] = day.String() + "-" + h.Hash("stay", fmt.Sprintln(s.Search, day, own.Venue))[:6]
		}
		if m := (meeting{other.Person, stays[own]}); last[m][1] == nil || visits.LastMet(own, other, now) > visits.LastMet(last[m][0], last[m][1], now) {
			last[m] = [2]*factpb.Visit{own, other}
		}
	}
	for m, pair := range last {
		f := &factpb.Found{Person: m.person, Search: s.Search, Office: s.Office, Stay: m.stay, Type: cmp.Or(pair[0].Type, visits.Position), At: visits.LastMet(pair[0], pair[1], now)}
		records = append(records, recordOf(daykeys.DayOf(min(pair[0].At, pair[1].At)), f))
	}
	return records, len(seen), complete
}

// validMeetings returns the meetings that a search has notified. It omits the case, and people who had withdrawn consent earlier,
// even if a partition hid that from the search.
func (h *Handler) validMeetings(ctx context.Context, s *state, c placespb.Case) (all []*factpb.Found, err error) {
	if s.ran == nil {
		return nil, nil
	}
	err = h.Read(ctx, func(held store.Held) error {
		if s.ran.Whole && h.lacksKey(held, s, c) {
			return core.ErrNoKey
		}
		all, _ = s.meetings(held)
		return nil
	})
	return all, err
}

// meetings splits a search's notified meetings into those still valid, and those hidden by an erasure or a withdrawal. A
// withdrawal counts if it came before the run that found the meeting.
func (s *state) meetings(held store.Held) (valid, dropped []*factpb.Found) {
	var all []*factpb.Found
	for _, body := range held.Group("found " + s.Search) {
		if f, ok := body.(*factpb.Found); ok && f.Stay != "" {
			all = append(all, f)
		}
	}
	byCase := map[int64]func(*factpb.Found) bool{}
	for _, f := range all {
		run := max(f.RanAt, s.firstRan)
		if byCase[run] == nil {
			byCase[run] = visits.HadWithdrawn(held, s.Person, run)
		}
		if f.At <= held.Erased(f.Person) || byCase[run](f) || visits.HadWithdrawn(held, f.Person, run)(f) {
			dropped = append(dropped, f)
		} else {
			valid = append(valid, f)
		}
	}
	return valid, dropped
}
