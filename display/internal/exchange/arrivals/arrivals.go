package arrivals

import (
	"cmp"
	"fmt"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/outbreak/outbreaks"
	"qianma/display/internal/person/citizens"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

type handler struct {
	*office.Office
	book        *peers.Book
	desk        *Desk
	declared    *outbreaks.Board
	covidCovers func(identity.Person, *rules.State) bool
}

// Part returns the routes for arrivals and set-asides, and the job that finds arrivals' tasks.
func Part(o *office.Office, book *peers.Book, desk *Desk, declared *outbreaks.Board, covidCovers func(identity.Person, *rules.State) bool) core.Part {
	h := handler{o, book, desk, declared, covidCovers}
	return core.Part{Jobs: desk.jobs(), Routes: []web.Route{
		{Pattern: "POST /v1/arrivals", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(o, h.declare)},
		{Pattern: "GET /v1/arrivals", Class: web.Normal, Access: core.ForPerson, Handler: h.show},
		{Pattern: "POST /v1/arrivals/end", Class: web.Normal, Access: core.ForPerson, Handler: office.Write(o, h.end)},
		{Pattern: "POST /v1/set-asides", Class: web.Normal, Access: access.Only(access.Officer).Within(access.ScopeDivision), Handler: office.Write(o, h.setAside)},
	}}
}

const maxOrigins = 3

var (
	errNoPeer   = problem.New("no_peer", "this province exchanges with no other, so nobody can be asked; nothing was done", "show the report of the test to an officer")
	errStopped  = problem.New(outbreaks.CodeNone, "no outbreak is in force in this province, so it takes no arrival; nothing was done", "nothing has to be declared until GET /v1/outbreaks shows one")
	errDocument = problem.New("document_needed", "the other province has to be told the document, and this one does not hold all of it; nothing was done", "send document in place of person")
	errDoubtful = problem.New("document_doubtful", "the number cannot be right, and may be somebody else's; nobody was asked", "compare it with the card")
	errUnknown  = problem.New(problem.NotFound, "the person has nothing of this id here", "take it from GET /v1/arrivals; if it is new, repeat in a moment")
)

type input struct {
	rest.Who
	From  []string `json:"from"`
	To    string   `json:"to"`
	Day   string   `json:"day"`
	Means string   `json:"means"`
	Phone string   `json:"phone"`
}

func (in *input) check(now int64) error {
	switch {
	case !areOrigins(in.From):
		return rest.Invalid("from is not one to three divisions", `name provinces or counties by GB/T 2260, as in ["120000"]`)
	case in.Day != "" && !isArrivalDay(in.Day, now):
		return rest.Invalid("day is none of the last 14 or the next 7", "write it as 2022-03-01, or leave it out for today")
	case !slices.Contains([]string{"", "rail", "air", "road", "water", "other"}, in.Means):
		return rest.Invalid("means is not rail, air, road, water or other", "send one of them, or leave it out")
	case len(in.Phone) > rest.MaxPhone || in.Phone != "" && rest.Telephone(in.Phone) == "":
		return rest.Explain(rest.CodePhone)
	}
	return nil
}

func areOrigins(from []string) bool {
	if len(from) == 0 || len(from) > maxOrigins {
		return false
	}
	return !slices.ContainsFunc(from, func(d string) bool { return !rules.IsDivision(d) })
}

// isArrivalDay reports whether day lies within the last 14 days or the next 7.
func isArrivalDay(day string, now int64) bool {
	first, last := protocol.DayOf(now-protocol.Term), protocol.DayOf(now+protocol.Term/2)
	return protocol.IsDay(day) && first <= day && day <= last
}

func (h handler) identifyAndAuthorize(req *office.Request, who *rest.Who) (identity.Person, error) {
	person, _, bad := h.Identify(who)
	if bad == nil {
		bad = h.ActFor(req.Visit, person)
	}
	if bad != nil {
		return person, bad
	}
	return person, nil
}

// declare is POST /v1/arrivals.
func (h handler) declare(req *office.Request, in *input) error {
	person, err := h.identifyAndAuthorize(req, &in.Who)
	if err = cmp.Or(err, in.check(req.At)); err != nil {
		return err
	}
	if h.declared.Period(req.At).IsOver(req.At) {
		return errStopped
	}
	if err := h.checkDestination(req, person, in); err != nil {
		return err
	}
	trusted, err := h.book.All()
	if err != nil {
		return err
	}
	createsTask := in.To != "" && h.desk.isEnabled()
	if len(trusted) == 0 && !createsTask {
		return errNoPeer
	}
	reader, err := req.ViewOf(person)
	if err != nil {
		return err
	}
	doc, err := h.documentOf(reader, person, in.Document, req.At)
	if err != nil {
		return err
	}
	at, err := citizens.DateOnce(req, person, req.At)
	if err != nil {
		return err
	}
	f := h.newArrivedFact(person, doc, in, at)
	earlier := travel.Arrivals(travel.Entries(reader, f.Person), req.At)
	isDuplicate := slices.ContainsFunc(earlier, func(a travel.Arrival) bool { return a.At != at && a.Follows(req.At) && sameTrip(a.Arrived, f) })
	if isDuplicate && (in.Phone == "" || h.isNewestPhone(earlier, in)) {
		return req.SubmitDuplicate(h.RowOf(f))
	}
	details, err := disclosure.AsRequest(req.Context, h.Core, req.Visit, person, vault.Citizen{Number: doc.Number, Phone: in.Phone})
	if err != nil {
		return err
	}
	if f.KeyID, f.Sealed, err = h.Vault.Seal(person, details); err != nil {
		return err
	}
	if createsTask {
		risk, text := h.desk.instructionsFor(in.From)
		req.Waits = problem.New("arrival_asks", "the arrival is declared; "+text.EN, "GET /v1/arrivals says it as rules and areas change").With("risk", risk).With("zh", text.ZH)
	}
	row := h.RowOf(f)
	row.Location = "/v1/arrivals?person=" + person.String()
	return req.SubmitOne(row)
}

// checkDestination validates in.To. An officer may declare arrivals only in their own territory.
func (h handler) checkDestination(req *office.Request, p identity.Person, in *input) error {
	if core.ByOfficer(req.Visit, p) {
		if bad := req.Source(&in.To); bad != nil {
			return bad
		}
	}
	if in.To == "" {
		return nil
	}
	if bad := req.Recipient(in.To); bad != nil {
		return bad
	}
	if protocol.ProvinceOf(in.To) != protocol.ProvinceOf(h.Division) {
		return rest.Explain(rest.CodeDivisionUnknown)
	}
	if bad := req.Township(in.To); bad != nil {
		return bad
	}
	return nil
}

// documentOf returns the normalized document for p: the document in the request, or else a stored document.
func (h handler) documentOf(reader machine.Reader, p identity.Person, sent *identity.Document, now int64) (identity.Document, error) {
	candidates := travel.Documents(reader, h.Vault, displaypb.Person(p), now)
	if sent != nil {
		candidates = []identity.Document{*sent}
	}
	for _, candidate := range candidates {
		if doc, flags, err := candidate.Normalize(); err == nil && h.Hasher.Person(doc) == p {
			if flags.Doubt() != "" {
				return doc, errDoubtful
			}
			return doc, nil
		}
	}
	return identity.Document{}, errDocument
}

// newArrivedFact builds an arrival, with a handle for each origin. The caller adds the encrypted number and
// telephone.
func (h handler) newArrivedFact(p identity.Person, doc identity.Document, in *input, at int64) *displaypb.Arrived {
	f := &displaypb.Arrived{
		Person: displaypb.Person(p), At: at, Until: at + protocol.Term, To: in.To, Day: cmp.Or(in.Day, protocol.DayOf(at)), Means: in.Means,
		DocumentKind: string(doc.Kind), Country: doc.Country, Arrival: displaypb.IDOf(fmt.Appendln(p[:], at, in.From, in.To, in.Day, in.Means)),
	}
	for _, division := range slices.Compact(slices.Sorted(slices.Values(in.From))) {
		f.From = append(f.From, displaypb.ArrivalOrigin{Division: division, Handle: travel.Alias(h.Hasher, protocol.ProvinceOf(division), f.Arrival.String())})
	}
	return f
}

// isNewestPhone reports whether in.Phone is already the newest telephone, both overall and for the destination's county.
func (h handler) isNewestPhone(earlier []travel.Arrival, in *input) bool {
	toCounty := slices.DeleteFunc(slices.Clone(earlier), func(a travel.Arrival) bool { return core.County(a.To) != core.County(in.To) })
	phone := rest.Telephone(in.Phone)
	return phone == h.newestPhone(earlier) && phone == h.newestPhone(toCounty)
}

// newestPhone returns the digits of the most recently declared telephone number, or "".
func (h handler) newestPhone(newestFirst []travel.Arrival) string {
	for _, a := range newestFirst {
		if details, err := h.Vault.Open(a.Person, a.KeyID, a.Sealed); err == nil && details.Phone != "" {
			return rest.Telephone(details.Phone)
		}
	}
	return ""
}

// sameTrip reports whether two arrivals have the same origins, destination, day and means of travel.
func sameTrip(a, b *displaypb.Arrived) bool {
	sameOrigins := slices.EqualFunc(a.From, b.From, func(a, b displaypb.ArrivalOrigin) bool { return a.Division == b.Division })
	sameRoute := sameOrigins && a.To == b.To
	return sameRoute && a.Day == b.Day && a.Means == b.Means
}

type endInput struct {
	rest.Who
	Arrival string `json:"arrival"`
}

// end is POST /v1/arrivals/end. It needs no approver, because it changes no colour: see travel.Following.Open.
func (h handler) end(req *office.Request, in *endInput) error {
	person, err := h.identifyAndAuthorize(req, &in.Who)
	if err != nil {
		return err
	}
	entries := entriesOf(req.Snapshot, person)
	for _, a := range travel.Arrivals(entries, req.At) {
		if a.Arrival.String() != in.Arrival {
			continue
		}
		if core.ByOfficer(req.Visit, person) {
			if err := h.addResponsibleOffice(req, person, a.To); err != nil {
				return err
			}
		}
		return req.SubmitOne(h.RowOf(&displaypb.ArrivalEnded{Person: a.Person, Arrival: a.Arrival, ArrivedAt: a.At, Until: a.Until, At: max(req.At, a.At)}))
	}
	return errUnknown
}
