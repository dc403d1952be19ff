package lists

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// view returns a listView for the caller, and the lists that satisfy matches, newest first.
func (h *Handler) view(ctx context.Context, v *access.Visit, matches func(*displaypb.ListOpened) bool) (*listView, []rules.List, error) {
	if err := h.ReadNewest(ctx, rules.ListShard, func(machine.View) {}); err != nil { // waits for acknowledged writes
		return nil, nil, err
	}
	return h.localView(ctx, v, matches)
}

// localView is view without a wait for a quorum.
func (h *Handler) localView(ctx context.Context, v *access.Visit, matches func(*displaypb.ListOpened) bool) (_ *listView, all []rules.List, err error) {
	err = h.ReadLocal(rules.ListShard, func(v machine.Reader) {
		all = h.Lists.WithHanded(v, func(l listindex.Head) bool { return matches(l.ListOpened) })
	})
	view := newListView(v, h.Now(), h.Lists, all, func(id displaypb.ID) (found bool, err error) {
		err = listApprovals{h}.EachPerson(ctx, id, "", func(displaypb.Person, string) bool { found = true; return false })
		return found, err
	})
	return view, slices.DeleteFunc(all, func(l rules.List) bool { return !matches(l.Opened) }), err
}

// maxLists limits the lists in one response.
const maxLists = 500

// showLists is GET /v1/lists. It returns the lists of the caller's office and of lower offices, newest first.
func (h *Handler) showLists(w http.ResponseWriter, r *http.Request) error {
	q, v := r.URL.Query(), web.Visit(r)
	limit, err := rest.Limit(q, maxLists)
	if err != nil {
		return err
	}
	source, state := q.Get("source"), q.Get("state")
	matches := func(l listindex.Head) bool {
		if synthetic.Hidden(l.Source, cmp.Or(source, v.Home())) {
			return false
		}
		return (source == "" || territory.Office(source) == territory.Office(l.Source)) && (!v.Waits() || v.Covers(l.Source))
	}
	var pages []listindex.Page
	var found bool
	err = h.ReadNewest(r.Context(), rules.ListShard, func(shard machine.View) {
		pages, found = h.Lists.Pages(shard, matches, q.Get("after"), state == core.ListWaiting, limit+1)
	})
	if err != nil || !found {
		return cmp.Or[error](err, rest.Invalid("after is not one of these lists", "send the next of the last answer, with the same source"))
	}
	out := struct {
		Lists []Answer `json:"lists"`
		Next  string   `json:"next,omitempty"` // cursor for ?after=; empty on the last page
	}{Lists: []Answer{}}
	for ; len(pages) > 0 && out.Next == ""; pages = pages[1:] {
		view, all, err := h.view(r.Context(), v, pages[0].Has)
		if err != nil {
			return err
		}
		for i := range all {
			if len(out.Lists) == limit {
				out.Next = out.Lists[limit-1].List
				break
			}
			if state == core.ListWaiting && !view.Awaited(&all[i]) { // without counting its rows
				continue
			}
			if answer := view.Answer(&all[i]); state == "" || state == answer.State {
				out.Lists = append(out.Lists, answer)
			}
		}
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// Waiting returns up to limit pending lists of an office and of lower offices, newest first, and their
// total number. It reads the local replica, so the caller must have waited for acknowledged writes.
func (h *Handler) Waiting(ctx context.Context, v *access.Visit, office string, limit int) (newest []Answer, count int, err error) {
	view, all, err := h.localView(ctx, v, func(l *displaypb.ListOpened) bool {
		return access.Above(office, l.Source) && !synthetic.Hidden(l.Source, office) && !hasLapsed(v, &rules.List{Opened: l}, h.Now())
	})
	all, newest = slices.DeleteFunc(all, func(l rules.List) bool { return !view.Awaited(&l) }), []Answer{}
	for i := range all[:min(len(all), limit)] {
		newest = append(newest, view.Answer(&all[i]))
	}
	return newest, len(all), err
}

// showList is GET /v1/lists/{list}, with its counts.
func (h *Handler) showList(w http.ResponseWriter, r *http.Request) error {
	snap := h.Open(r.Context())
	defer snap.Close()
	l, err := h.ownListInPath(snap, r)
	if err != nil {
		return err
	}
	c, err := h.recentCensus(r.Context(), &l)
	if err != nil {
		return err
	}
	view, others, err := h.view(r.Context(), web.Visit(r), func(f *displaypb.ListOpened) bool { return editions.Of(f, l.Opened.Source, l.Opened.Reference) })
	if err != nil {
		return err
	}
	out := view.Answer(&l)
	out.Rows, out.Known, out.Missing = &c.changed, &c.unchanged, new(len(c.missing))
	if isPending(&l) {
		out.Milder, out.Marked, out.EndsByTests, out.FewestNegatives, out.Staying = c.milder, c.exceedRules, c.endByTests, c.fewestNegatives, c.staying
	}
	out.Ended, out.Late, out.TestsUnknown = c.ended, c.late, c.testsUnknown
	if isDeciding(web.Visit(r), &l) {
		listApprovals{h}.noteShown(r.Context(), web.Visit(r), &l, c, false)
	}
	if isPending(&l) && c.changed == 0 {
		if out.Renews, err = (listApprovals{h}).renews(r.Context(), &l, c); err != nil {
			return err
		}
	}
	view.Relate(&out, &l, others)
	return web.WriteJSON(w, http.StatusOK, &out)
}

// findMissing returns the people whom an earlier edition of l, or a lead of that edition, still
// restricts, but whom l has neither under any linked document nor through a lead. It includes rows that
// have their own reference. Being left out frees nobody; that needs a release. effects has the people on
// l.
func (h *Handler) findMissing(ctx context.Context, l *rules.List, effects map[identity.Person]effect) (missing []identity.Person, err error) {
	editions, err := h.editions(ctx, l.Opened.Source, l.Opened.Reference)
	if err != nil {
		return nil, err
	}
	earlier := map[displaypb.ID]bool{}
	for _, old := range editions {
		if old.Opened.At <= l.Opened.At && old.ID != l.ID && old.Withdrawn == nil {
			earlier[old.ID] = true
		}
	}
	if len(earlier) == 0 {
		return nil, nil
	}
	isListed := func(p identity.Person) bool { return effects[p] != absent }
	_, err = h.roster.FindExcept(ctx, roster.Filter{Under: l.Opened.Source, Table: l.Opened.Reference}, isListed, identity.Person{}, roster.Everybody, func(f *roster.Found) bool {
		fromEarlierEdition := func(h rules.Held) bool {
			return earlier[cmp.Or(h.List, h.Matched)] && !roster.StandsOn(&f.State, &h, l.ID)
		}
		if !slices.ContainsFunc(f.Fitting, fromEarlierEdition) {
			return true
		}
		listedUnderLink := len(f.Joins) > 0 && slices.ContainsFunc(h.Joined(f.Person, &f.State, core.Basis{}).Persons, isListed)
		if !listedUnderLink {
			missing = append(missing, f.Person)
		}
		return true
	})
	return missing, err
}

// HasNothingNew reports whether a pending list has received rows, all of which were unchanged or handed over.
func HasNothingNew(ctx context.Context, h *Handler, l *rules.List) (bool, error) {
	if !isPending(l) {
		return false, nil
	}
	c, err := h.freshCensus(ctx, l)
	if err != nil || c.changed > 0 {
		return false, err
	}
	handed, err := h.selectLists(ctx, func(o *displaypb.ListOpened) bool { return o.Parent == l.ID })
	return c.unchanged+len(handed) > 0, err
}
