package desk

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

// Page is GET /v1/access/grants.
type Page struct {
	Grants []access.Grant `json:"grants"`
	Next   string         `json:"next,omitempty"` // send it as after
}

// MaxPage is the highest limit of a page.
const MaxPage = 1000

func (d *Desk) list(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	f := access.Filter{Principal: q.Get("principal"), State: q.Get("state"), Role: q.Get("role"), After: q.Get("after"), For: web.Visit(r).Caller}
	if _, known := access.ParseRole(f.Role); f.Role != "" && !known {
		return problem.New(problem.Invalid, "the parameter role is no role", "the roles are "+access.RolesOf(access.AllRoles()...).String()).With("cause", "role_unknown")
	}
	if f.State != "" && !slices.Contains(access.States(), f.State) {
		return problem.New(problem.Invalid, "the parameter state is no state of a grant", "the states are "+strings.Join(access.States(), ", ")).
			With("cause", "filter_form")
	}
	if s := q.Get("limit"); s != "" {
		var err error
		if f.Limit, err = strconv.Atoi(s); err != nil || f.Limit < 1 || f.Limit > MaxPage {
			return problem.New(problem.Invalid, "the parameter limit is not a number from 1 to 1000", "send fewer, and go on with after= the field next").
				With("cause", "filter_form")
		}
	}
	var out Page
	out.Grants, out.Next = d.Grants.Find(f, d.Clock.Now())
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (d *Desk) grant(w http.ResponseWriter, r *http.Request) error {
	var in access.Wish
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	line, id, code, err := d.Grants.Grant(in, web.Visit(r).Caller, d.Clock.Now())
	if err != nil {
		return err
	}
	if !in.NewDivision && !web.Visit(r).Knows(in.Division) {
		return problem.New(problem.Invalid, "the province has no prefecture or county with this code",
			"correct it; for a new county or zone add --new-division, or send new_division: true").With("cause", "territory_unknown")
	}
	if !in.NewDivision && !web.Visit(r).Knows(access.CountyInID(strings.TrimSpace(in.Unit))) {
		return problem.New(problem.Invalid, "the unit's id begins with a code that no prefecture or county of the province has",
			"correct it; for a new county or zone add --new-division, or send new_division: true").With("cause", "unit_unknown")
	}
	return d.give(w, r, "grant", line, &Shared{Grant: id, Code: code})
}

func (d *Desk) confirm(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Grant string `json:"grant"`
	}
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	line, err := d.Grants.Countersign(in.Grant, web.Visit(r).Caller, d.Clock.Now())
	if err != nil {
		return err
	}
	return d.give(w, r, "confirm", line, &Shared{Grant: in.Grant})
}

// give shares a grant and logs it, also under each person whose code it opens.
func (d *Desk) give(w http.ResponseWriter, r *http.Request, verb, line string, out *Shared) error {
	err := d.share(r, line, out)
	for _, g := range d.find(out.Grant) { // it counts here even if the disk refused it
		what := fmt.Sprintf("%s %s to %s: %s", verb, g.ID, g.Principal, strings.Join(g.Roles, ", "))
		if place := strings.TrimSpace(g.Division + " " + g.Unit); place != "" {
			what += " for " + place
		}
		if out.Waits = g.State == access.Waiting; out.Waits {
			what += "; waits for a second operator"
		}
		var people []identity.Person
		for _, name := range g.Persons {
			if p, err := identity.ParsePerson(name); err == nil {
				people = append(people, p)
			}
		}
		web.Visit(r).Did(what, people...)
	}
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// find returns the grant with an id, or the grants of a principal.
func (d *Desk) find(what string) []access.Grant {
	found, _ := d.Grants.Find(access.Filter{Principal: what}, d.Clock.Now())
	return found
}

// Revocation is POST /v1/access/revocations.
type Revocation struct {
	What    string `json:"what"` // a grant, or a principal
	Reason  string `json:"reason"`
	NoGrant bool   `json:"no_grant,omitempty"` // a principal that has passes without a grant
}

// Revoked answers it.
type Revoked struct {
	Shared
	Unknown bool `json:"unknown,omitempty"` // nothing was granted to the name; an enforcing province refuses it
}

// ErrNoGrant refuses the revocation of a name that may be misspelt.
var ErrNoGrant = problem.New(problem.NotFound, "no grant has this id or principal",
	"look it up with qianma access list; the passes of somebody without a grant are ended with --no-grant").With("cause", "grant_unknown")

// revocationRounds is how often a revocation is sent before the answer names who lacks it.
const revocationRounds = 3

func (d *Desk) revoke(w http.ResponseWriter, r *http.Request) error {
	var in Revocation
	if err := web.ReadJSON(r, &in); err != nil {
		return err
	}
	line, err := d.Grants.Revoke(in.What, in.Reason, web.Visit(r).Caller, d.Clock.Now())
	if err != nil {
		return err
	}
	out := Revoked{Unknown: !in.NoGrant && !access.IsLocal(in.What) && len(d.find(in.What)) == 0}
	if out.Unknown && d.Guard.Mode() == access.Enforce {
		return ErrNoGrant
	}
	web.Visit(r).Wrote("revoke " + in.What + ": " + in.Reason)
	for round := 0; round == 0 || round < revocationRounds && len(out.Missing) > 0; round++ {
		var got Shared
		if err := d.shareBy(r.Context(), d.Lines.AddUrgent, line, &got); err != nil {
			return err
		}
		if round > 0 {
			got.Missing = slices.DeleteFunc(got.Missing, func(peer string) bool { return !slices.Contains(out.Missing, peer) })
		}
		out.With, out.Missing = len(d.Lines.Peers())-len(got.Missing), got.Missing
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}
