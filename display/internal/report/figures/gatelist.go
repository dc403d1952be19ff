package figures

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/pace"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const (
	gateListMaxPeople = 2_000_000 // people: more than any county has, and what a browser can store
	gateListInline    = 100_000   // people: a longer list is made by a job, and not within a request
	gateListPart      = 5000      // people whose documents are looked up between two rests
)

var errGateListPending = problem.New(problem.Unavailable, "the list of this division is long, and is being made", "ask again in a minute; the list that the gate has counts until midnight").After(20 * time.Second)

// showGateList is GET /v1/gate-list. It returns a division's offline restriction list.
func (h *Handler) showGateList(w http.ResponseWriter, r *http.Request) error {
	division := r.URL.Query().Get("division")
	if !rules.IsDivision(division) {
		return rest.Explain(rules.CodeDivision)
	}
	if bad := web.Visit(r).Reach(division); bad != nil {
		return bad
	}
	raw, err := h.gateListOf(r.Context(), division)
	if err != nil {
		return err
	}
	if raw == nil {
		return errGateListPending
	}
	web.WriteRaw(w, http.StatusOK, raw)
	return nil
}

// gateListOf returns a division's list. While the job builds a long list, it returns the day's previous list, or nil.
func (h *Handler) gateListOf(ctx context.Context, division string) ([]byte, error) {
	cached := func() (raw []byte, final bool) {
		queued := h.gateLists.isQueued(division)
		made, current := h.gateLists.get(division, h.Now(), h.surveyDay(), h.Tasks.KnowsPositives())
		current = current && !h.missesApproval(division, made)
		return made.raw, current || queued
	}
	if raw, final := cached(); final {
		return raw, nil
	}
	h.survey.await(ctx)
	release, err := h.AcquireBulkSlot(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	previous, final := cached() // somebody may have made it meanwhile
	if final {
		return previous, nil
	}
	draft, err := h.beginGateList(ctx, division)
	if err != nil {
		return nil, err
	}
	if len(draft.people)+len(draft.candidates) > h.GateListInline {
		h.gateLists.enqueue(division)
		return previous, nil
	}
	for {
		began := h.Clock.Elapsed()
		if raw, err := h.continueGateList(ctx, draft); raw != nil || err != nil {
			return raw, err
		}
		if err := pace.Rest(ctx, pace.Awaited, h.Clock.Elapsed()-began); err != nil {
			return nil, err
		}
	}
}

// gateListJob makes the long lists that gates have asked for, one a pass. It holds no bulk slot.
func (h *Handler) gateListJob() jobs.Job {
	return jobs.Job{Name: "gate-lists", Every: 2 * time.Second, Share: pace.Awaited.Least, Urgent: true, Begin: func() jobs.Step {
		var draft *gateListDraft
		return func(ctx context.Context) (done bool, err error) {
			division := h.gateLists.firstQueued()
			if division == "" {
				return true, nil
			}
			if draft == nil {
				if draft, err = h.beginGateList(ctx, division); err != nil { // the next request is told why
					h.gateLists.dequeue()
				}
				return false, err
			}
			raw, err := h.continueGateList(ctx, draft)
			if raw != nil {
				h.gateLists.dequeue()
			}
			return raw != nil, err
		}
	}}
}

// surveyDay returns the day of the year on which the last complete survey began, or 0.
func (h *Handler) surveyDay() int {
	if found := h.survey.result.Load(); found != nil {
		return time.UnixMilli(found.asOf).In(moment.Zone).YearDay()
	}
	return 0
}

// gateListDraft is a list that is being made.
type gateListDraft struct {
	division   string
	asOf       time.Time // when the survey began
	begunAt    int64
	whole      bool               // the positives were known
	people     []displaypb.Person // listed people whose documents must still be looked up
	candidates []identity.Person  // unchecked people who may have been restricted since the survey
	unnumbered []personDocuments  // people whose numbers must be fetched from their swabs
	missing    int                // people who could not be listed
	builder    *token.GateListBuilder

	swabsUnread bool // the documents of some swabs could not be read
}

// beginGateList gathers the people whom the survey has found restricted, those who are positive,
// and those who may have been restricted since.
func (h *Handler) beginGateList(ctx context.Context, division string) (*gateListDraft, error) {
	whole := h.Tasks.KnowsPositives()
	found := h.survey.result.Load()
	if found == nil {
		return nil, errUnknown
	}
	indexed, err := h.Roster.Candidates(ctx, division)
	if err != nil {
		return nil, err
	}
	people, unread, err := h.Tasks.Positives(division)
	if err != nil {
		return nil, err
	}
	for home, restricted := range found.listed {
		if colour.Meet(home, division) {
			people = append(people, restricted...)
		}
	}
	slices.SortFunc(people, comparePeople)
	people = slices.Compact(people)
	if len(people) > gateListMaxPeople {
		return nil, problem.New(problem.TooLarge, "more than "+rest.People(gateListMaxPeople)+" are restricted there", "ask for the list of a smaller division")
	}
	// A record that has failed the survey would fail the list too, so it counts as missing.
	candidates := slices.DeleteFunc(unlisted(indexed, people), func(p identity.Person) bool { return slices.Contains(found.skipped, p) })
	checked := min(len(candidates), gateListMaxPeople-len(people))
	missing := len(found.skipped) + unread + len(candidates) - checked
	return &gateListDraft{
		division: division, asOf: time.UnixMilli(found.asOf), whole: whole, people: people, missing: missing, builder: token.NewGateListBuilder(),
		begunAt: h.Now(), candidates: candidates[:checked],
	}, nil
}

// continueGateList adds the next people's documents to the draft, and returns nil while people remain. At
// the end it signs, caches and returns the list. It may be called again after an error.
func (h *Handler) continueGateList(ctx context.Context, d *gateListDraft) ([]byte, error) {
	snap := h.Open(ctx)
	defer snap.Close()
	snap.Tx.ReadAhead()
	if err := h.checkCandidates(snap, d); err != nil {
		return nil, err
	}
	for range min(len(d.people), gateListPart) {
		documents, err := documentsOf(snap, identity.Person(d.people[0]))
		if err = cmp.Or(err, snap.Err()); err != nil {
			return nil, err
		}
		if len(documents.unnumbered) > 0 {
			d.unnumbered = append(d.unnumbered, documents)
		}
		d.people = d.people[1:]
		for _, document := range documents.numbers {
			d.builder.Add(document)
		}
	}
	h.addSwabbed(ctx, d)
	if len(d.people)+len(d.candidates) > 0 {
		return nil, nil
	}
	made, err := d.builder.Sign(h.Codes.Keys.At(h.Now()/1000).Signer, d.division, d.asOf, d.missing)
	if err != nil {
		return nil, err
	}
	made.PositivesUnknown = !d.whole || d.swabsUnread
	raw, err := json.Marshal(made)
	if err == nil {
		h.gateLists.put(d.division, gateList{begunAt: d.begunAt, at: h.Now(), day: d.asOf.In(moment.Zone).YearDay(), whole: d.whole, swabsUnread: d.swabsUnread, raw: raw})
	}
	return raw, err
}

// addSwabbed adds the documents that a draft's unnumbered people showed for their swabs. If those cannot be
// read, the list says that it lacks positives, so that a gate also keeps its last whole list.
func (h *Handler) addSwabbed(ctx context.Context, d *gateListDraft) {
	var pseudonyms []identity.Person
	for _, person := range d.unnumbered {
		pseudonyms = append(pseudonyms, person.unnumbered...)
	}
	documents, err := h.Tasks.SwabbedDocuments(ctx, pseudonyms)
	d.swabsUnread = d.swabsUnread || err != nil
	for _, person := range d.unnumbered {
		listed := len(person.numbers) > 0
		for _, p := range person.unnumbered {
			if document := documents[p]; document.Number != "" {
				d.builder.Add(string(document.Kind) + ":" + document.Number)
				listed = true
			}
		}
		if !listed {
			d.missing++
		}
	}
	d.unnumbered = nil
}

// personDocuments has all documents of one person.
type personDocuments struct {
	numbers    []string          // each as "kind:number"
	unnumbered []identity.Person // the documents whose numbers display lacks
}

// documentsOf returns p and its linked documents.
func documentsOf(snap *office.Snapshot, p identity.Person) (out personDocuments, err error) {
	v, err := snap.ViewOf(p)
	if err != nil {
		return out, err
	}
	all := []identity.Person{p}
	if stored.RecordOf(v, displaypb.Person(p)).Count(stored.TagJoined) > 0 {
		snap.State.Read(v, displaypb.Person(p))
		found := snap.Office.Joined(p, &snap.State, snap.Office.BasisOf(snap.Office.ShardOf(p)))
		if !found.Basis.Known() {
			return out, errUnknown
		}
		all = append(all, found.Persons...)
	}
	for _, document := range all {
		if v, err = snap.ViewOf(document); err != nil {
			return out, err
		}
		before := len(out.numbers)
		if kind, key, sealed, ok := rules.DocumentOf(v, displaypb.Person(document)); ok {
			out.numbers = addDocument(snap.Office.Vault, out.numbers, document, kind, key, sealed)
		} else if all := travel.Arrivals(travel.Entries(v, displaypb.Person(document)), snap.At); len(all) > 0 {
			out.numbers = addDocument(snap.Office.Vault, out.numbers, document, all[0].DocumentKind, all[0].KeyID, all[0].Sealed)
		}
		if len(out.numbers) == before {
			out.unnumbered = append(out.unnumbered, document)
		}
	}
	return out, nil
}

// addDocument decrypts a document number and appends it. It skips a number that cannot be decrypted or is
// invalid.
func addDocument(v *vault.Vault, to []string, p identity.Person, kind, key string, sealed []byte) []string {
	c, err := v.Open(p, key, sealed)
	if err != nil {
		return to
	}
	// A gate's list omits the country of a passport, so a placeholder satisfies Normalize.
	known, _, err := identity.Document{Kind: identity.Kind(kind), Number: c.Number, Country: "XXX"}.Normalize()
	if err != nil {
		return to
	}
	return append(to, string(known.Kind)+":"+known.Number)
}
