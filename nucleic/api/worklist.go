package api

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Bounds of a worklist's page.
const (
	pageDefault = 100
	pageMax     = 1000
	hoursMax    = 8760
	placeMax    = 128
)

type worklistAnswer struct {
	Worklist string        `json:"worklist"`
	Entries  []entryAnswer `json:"entries"`
	// Next is the cursor of the next page. The last page has none.
	Next string `json:"next,omitempty"`
	freshness
}

type entryAnswer struct {
	Tube         string   `json:"tube"`
	Since        *string  `json:"since"`
	HoursWaiting *float64 `json:"hours_waiting"`
	Conflicts    []string `json:"conflicts,omitempty"`
	// Uses shows what was put into a tube and found in it, each time that it was used.
	Uses []useAnswer `json:"uses,omitempty"`
}

// An empty worklist would say that nothing waits, so these errors take its place where that is not known.
var (
	errOtherLab        = problem.New(problem.ScopeForbidden, "a lab sees only its own worklist", "leave lab out, or name the lab of the access token")
	errWorklistUnknown = problem.New(problem.Unavailable, "this process lacks recent records, so it cannot say that no tube waits",
		"ask another process, or again later").After(time.Second)
)

// takenBackFor is how long a retracted positive stays on its worklist.
const takenBackFor = 14 * 24 * time.Hour

// showWorklist is GET /v1/worklists/{list}. It pages through tubes that need attention, the longest waiting first.
func (a *API) showWorklist(w http.ResponseWriter, r *http.Request) error {
	now, params := a.now(), r.URL.Query()
	list, ok := rules.ParseWorklist(r.PathValue("list"))
	if !ok {
		return withCode(explain(unknownList), problem.NotFound)
	}
	span, err := readSpan(list, params.Get("hours"), now)
	if err != nil {
		return err
	}
	p, err := a.readPage(params)
	if err != nil {
		return err
	}
	if len(p.after) > 0 && !list.IsPlace(p.after) {
		return explain(invalidAfter)
	}
	out := worklistAnswer{Worklist: r.PathValue("list")}
	err = a.read(r, func(q *query) error {
		p.lab = []byte(cmp.Or(params.Get("lab"), q.soleLab()))
		if own := q.soleLab(); own != "" && own != string(p.lab) {
			return errOtherLab
		}
		q.stale = a.isRestoring != nil && a.isRestoring(q.ctx)
		var entries []rules.Entry
		keep := q.worklistFilter(list, params.Get("lab"))
		forOffices := list == rules.ConflictsToSettle || list == rules.PositivesTakenBack
		isOfficer := q.visit.Caller != nil && q.visit.Caller.Roles.Has(access.Officer)
		if (forOffices || isOfficer) && !synthetic.IsDivision(q.visit.Home()) {
			keep = withoutSynthetic(keep)
		}
		entries, out.Next = q.page(span, p, keep)
		if q.stale && len(entries) == 0 && out.Next == "" {
			return errWorklistUnknown
		}
		out.Entries, out.freshness = mapSlice(entries, func(e *rules.Entry) entryAnswer { return answerEntry(e, now) }), q.freshness()
		if !forOffices {
			return nil
		}
		q.prefetch(entries)
		var shown []rules.Member
		for i := range entries {
			if t, ok := q.tube(entries[i].Tube); ok && q.trimToVisible(t) {
				if out.Entries[i].Uses = answerUses(t); out.Entries[i].Uses != nil {
					shown = append(shown, t.Members...)
				}
			}
		}
		return q.auditRead(peopleOf(shown))
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// readSpan returns the range of a list's entries that have waited for at least the given hours.
func readSpan(list rules.Worklist, hoursParam string, now int64) (rules.Range, error) {
	hours, err := intParam(hoursParam, 0, 0, hoursMax, invalidHours)
	// Without hours, the range also covers entries that a booth's clock has dated slightly in the future.
	from, before := int64(math.MinInt64), now+rules.Ahead.Milliseconds()+1
	if hours > 0 {
		before = now - int64(hours)*time.Hour.Milliseconds()
	}
	if list == rules.PositivesTakenBack {
		from = now - takenBackFor.Milliseconds()
	}
	return list.Range(from, before), err
}

// worklistFilter returns a filter for the tubes that the caller may see and, if lab is not empty, that the lab has
// received. It returns nil if no filter is needed.
func (q *query) worklistFilter(list rules.Worklist, lab string) func(*rules.Entry) bool {
	if lab == "" && !q.hidesRows() && list != rules.PositivesTakenBack {
		return nil
	}
	return func(e *rules.Entry) bool {
		t, ok := q.tube(e.Tube)
		if ok {
			t.Narrow(list, e)
		}
		return ok && (list != rules.PositivesTakenBack || t.TakenBack()) && q.trimToVisible(t) &&
			(lab == "" || slices.ContainsFunc(t.Receptions, func(l nucleicpb.LabReceived) bool { return string(l.Lab) == lab }))
	}
}

// page selects a page of a list.
type page struct {
	after []byte
	limit int
	lab   []byte // if set, the filter keeps only tubes that this lab has received or reported on
}

func (a *API) readPage(params url.Values) (p page, err error) {
	if p.limit, err = intParam(params.Get("limit"), pageDefault, 1, pageMax, invalidLimit); err != nil {
		return p, err
	}
	p.after, err = base64.RawURLEncoding.DecodeString(params.Get("after"))
	if err != nil || len(p.after) > placeMax {
		return p, explain(invalidAfter)
	}
	p.after = []byte(a.hasher.PrintedBarcode(string(p.after)))
	return p, nil
}

func intParam(s string, fallback, least, most int, code string) (int, error) {
	if s == "" {
		return fallback, nil
	}
	n, err := strconv.Atoi(s)
	if err != nil || n < least || n > most {
		return 0, explain(code)
	}
	return n, nil
}

// page merges one page of a list from all shards. keep filters the entries; nil keeps all. next is the cursor of the next
// page. It may be set after a short page, if the scan of a shard stopped early.
func (q *query) page(list rules.Range, p page, keep func(*rules.Entry) bool) (entries []rules.Entry, next string) {
	var end []byte
	for shard := range q.api.proposer.Shards() {
		listed, reached := q.pageOfShard(shard, list, p, keep)
		if reached != nil && (end == nil || bytes.Compare(reached, end) < 0) {
			end = reached
		}
		entries = append(entries, listed...)
	}
	slices.SortFunc(entries, func(a, b rules.Entry) int { return bytes.Compare(a.Place, b.Place) })
	if end != nil { // later entries of other shards belong to the next page
		entries = slices.DeleteFunc(entries, func(e rules.Entry) bool { return bytes.Compare(e.Place, end) > 0 })
	}
	if len(entries) > p.limit {
		entries, end = entries[:p.limit], entries[p.limit-1].Place
	}
	return entries, base64.RawURLEncoding.EncodeToString([]byte(q.api.hasher.AliasBarcode(string(end)))) // a place ends with a tube's code
}

// scanMax bounds the entries of a shard that are filtered for one page.
var scanMax = 2000

// pageOfShard lists a shard's part of a page, plus one entry to show that another page follows. end is the cursor at
// which scanMax stopped the scan, or nil if the list ended or the page is full.
func (q *query) pageOfShard(shard int, list rules.Range, p page, keep func(*rules.Entry) bool) (listed []rules.Entry, end []byte) {
	v := q.view(shard)
	if keep == nil {
		return list.List(v, p.after, p.limit+1), nil
	}
	looked, isCandidate := q.scanCandidates(shard, list, p)
	for some := range slices.Chunk(looked, prefetchTubes) {
		some = candidates(v, some, isCandidate)
		prefetch(v, some)
		for i := range some {
			if !keep(&some[i]) {
				continue
			}
			if listed = append(listed, some[i]); len(listed) > p.limit {
				return listed, nil
			}
		}
	}
	if len(looked) == scanMax {
		end = looked[scanMax-1].Place
	}
	return listed, end
}

// entryCheck reports, from at most one key, whether an entry may belong on the page.
type entryCheck func(machine.Reader, rules.Entry) bool

// scanCandidates returns the next entries of a shard that may be on a page.
func (q *query) scanCandidates(shard int, list rules.Range, p page) ([]rules.Entry, entryCheck) {
	v := q.view(shard)
	if len(p.lab) > 0 && q.api.labPlaces != nil {
		find := func(wanted rules.LabQuery) ([][]byte, bool) { return q.api.labPlaces(q.ctx, shard, wanted) }
		if own, ok := list.ListOfLab(v, p.lab, p.after, scanMax, find); ok {
			return own, rules.IsWaiting
		}
	}
	return list.List(v, p.after, scanMax), func(r machine.Reader, e rules.Entry) bool {
		return len(p.lab) == 0 || rules.MayHaveReached(r, e.Tube, p.lab)
	}
}

func candidates(v machine.Reader, entries []rules.Entry, isCandidate entryCheck) []rules.Entry {
	machine.Prefetch(v, func(r machine.Reader) {
		for _, e := range entries {
			isCandidate(r, e)
		}
	})
	return slices.DeleteFunc(slices.Clone(entries), func(e rules.Entry) bool { return !isCandidate(v, e) })
}

func answerEntry(e *rules.Entry, now int64) entryAnswer {
	out := entryAnswer{Tube: string(e.Tube), Conflicts: rules.ConflictNames(e.Conflicts)}
	if e.Since != 0 {
		hours := float64(max(0, now-e.Since)/360_000) / 10
		out.Since, out.HoursWaiting = formatMillis(e.Since), &hours
	}
	return out
}

// withoutSynthetic narrows a filter, which may be nil, to real tubes.
func withoutSynthetic(keep func(*rules.Entry) bool) func(*rules.Entry) bool {
	return func(e *rules.Entry) bool { return !synthetic.IsLabel(string(e.Tube)) && (keep == nil || keep(e)) }
}
