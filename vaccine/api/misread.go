package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/vaccine/rules"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

// Releases up to 0.3 stored China's vaccine codes as COVID-19, or as the CVX code with the same digits.

// Limits of one page. Misread doses have no index, so a page may be empty although more pages follow.
const (
	maxScanned = 200_000
	maxMisread = 1000
)

// liveDose returns a dose that is neither voided nor erased, and its vaccine's ID. The ID is "" if there is no such dose.
func liveDose(view machine.Reader, p vaccinepb.Person, id vaccinepb.ID) (vaccinepb.DoseGiven, string) {
	for _, d := range rules.HistoryOf(view, p).Doses {
		if d.ID == id && d.State != vaccinepb.Withdrawn {
			return d.DoseGiven, schedule.Covid
		}
	}
	for _, d := range rules.ImmunisationsOf(view, p).Doses {
		if d.ID == id && d.State != vaccinepb.Withdrawn {
			return d.Given, d.Vaccine
		}
	}
	return vaccinepb.DoseGiven{}, ""
}

// nationalMeaning returns the ID of the product that a bare number means in China, or "" if that is unknown.
func nationalMeaning(c *schedule.Catalogue, number string) string {
	p, err := c.Identify("CN " + number)
	if err != nil {
		return ""
	}
	return p.ID
}

// parseCursor reads "SHARD.HEX".
func (a *API) parseCursor(text string) (shard int, cursor []byte, err error) {
	number, digits, _ := strings.Cut(cmp.Or(text, "0"), ".")
	n, badShard := strconv.ParseUint(number, 10, 16)
	cursor, badCursor := hex.DecodeString(digits)
	if cmp.Or(badShard, badCursor) != nil || int(n) >= a.proposer.Shards() {
		return 0, nil, problem.New(problem.Invalid, "after is not the next of an earlier page", "leave it out to start from the beginning")
	}
	return int(n), cursor, nil
}

// listMisread is GET /v1/doses/misread. An officer below the province sees the sites whose ids begin with their division.
func (a *API) listMisread(w http.ResponseWriter, r *http.Request) error {
	shard, cursor, err := a.parseCursor(r.URL.Query().Get("after"))
	if err != nil {
		return err
	}
	visit, site, territory := web.Visit(r), r.URL.Query().Get("site"), ""
	if visit.Caller != nil && len(visit.Caller.Division) > 2 {
		territory = visit.Caller.Division
	}
	wanted := func(d *vaccinepb.DoseGiven) bool {
		return strings.HasPrefix(d.Site, territory) && cmp.Or(site, d.Site) == d.Site && schedule.MayBeNational(d.Product)
	}
	catalogue := a.catalogue(r.Context())
	view, _, err := a.intake.View(r.Context(), shard)
	if err != nil {
		return err
	}
	var candidates []vaccinepb.Record
	scanned := 0
	cursor = rules.ScanFacts(view, cursor, func(id vaccinepb.ID, f *vaccinepb.Fact) bool {
		if d := f.Given(); d != nil && wanted(d) {
			candidates = append(candidates, vaccinepb.Record{ID: id, Fact: *f})
		}
		scanned++
		return scanned < maxScanned && len(candidates) < maxMisread
	})
	page := schedule.MisreadPage{Doses: []schedule.MisreadDose{}}
	var people []identity.Person
	for _, c := range candidates {
		if d, stored := liveDose(view, c.Fact.PersonOf(), c.ID); schedule.IsMisread(d.Product, stored) {
			people = append(people, identity.Person(d.Person))
			page.Doses = append(page.Doses, schedule.MisreadDose{
				Person: identity.Person(d.Person).String(), Fact: c.ID.String(), Site: d.Site, Day: schedule.Day(d.Day),
				Product: d.Product, Stored: stored, Means: nationalMeaning(catalogue, d.Product),
			})
		}
	}
	if err := view.Close(); err != nil {
		return err
	}
	if bad := visit.People(people); bad != nil {
		return bad
	}
	if cursor == nil {
		shard++
	}
	if shard < a.proposer.Shards() {
		page.Next = fmt.Sprintf("%d.%x", shard, cursor)
	}
	return web.WriteJSON(w, http.StatusOK, page)
}

// correctMisread is POST /v1/doses/misread/corrections. The right dose is committed before the wrong dose is
// voided, so a request that fails in between loses nothing, and can be repeated.
func (a *API) correctMisread(w http.ResponseWriter, r *http.Request) error {
	o, err := web.WriteOptions(r)
	if err != nil {
		return err
	}
	var in correction
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	if err := web.Visit(r).Named(&in.Operator); err != nil {
		return err
	}
	if in.Operator == "" || in.Reason == "" {
		return problem.New(problem.Invalid, "a correction needs an operator and a reason", "name both")
	}
	withdrawal := a.checkCorrectionScope(r, a.correctionRow(&in))
	receipt, err := a.intake.One(r.Context(), web.Options{Ack: machine.Committed}, a.replacement(r.Context(), withdrawal))
	if err != nil {
		return err
	}
	if entered := receipt.Rows[0]; entered.Status == machine.Rejected {
		return explain(entered.Code)
	}
	return a.submitOne(w, r, o, withdrawal)
}

// replacement returns the dose that a correction voids, changed to the vaccine that its code means in China.
func (a *API) replacement(ctx context.Context, withdrawal row) row {
	if withdrawal.Problem != nil {
		return withdrawal
	}
	f, err := vaccinepb.Decode(withdrawal.Command)
	if err != nil {
		return refused(err)
	}
	view, _, err := a.intake.View(ctx, withdrawal.Shard)
	if err != nil {
		return refused(err)
	}
	d, stored := liveDose(view, f.Corrected.Person, f.Corrected.Target)
	if err := view.Close(); err != nil {
		return refused(err)
	}
	means := nationalMeaning(a.catalogue(ctx), d.Product)
	if !schedule.IsMisread(d.Product, stored) || means == "" {
		return refused(problem.New(problem.NotFound, "no misread dose with a known code stands under this id", "GET /v1/doses/misread lists those that are left"))
	}
	d.Product, d.Outlives = fmt.Sprintf("CN %04s", d.Product), 0
	return a.rowOf(d.Person, factOf(&d, means))
}
