package consent

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Answer is the JSON form of an active consent.
type Answer struct {
	Person     string `json:"person"`
	Name       string `json:"name,omitempty"` // masked; not for a group
	Role       string `json:"role"`
	Holder     string `json:"holder"`
	HolderName string `json:"holder_name,omitempty"` // of a guardian, masked
	At         string `json:"at"`
	Until      string `json:"until,omitempty"`
	By         string `json:"by,omitempty"`       // only in a query by person
	Evidence   string `json:"evidence,omitempty"` // only in a query by person

	HolderUnknown bool `json:"holder_unknown,omitzero"` // no grant has the holder's name, so nobody can use it
}

type page struct {
	Consents []Answer `json:"consents"`
	Next     string   `json:"next,omitempty"`
}

// show is GET /v1/consents. With ?person= it lists the consents that the person has given, and otherwise
// the consents given to the caller.
func (h *Handler) show(w http.ResponseWriter, r *http.Request) error {
	q, v := r.URL.Query(), web.Visit(r)
	var person identity.Person
	var after []byte
	var prefixes [][]byte
	local := h.replica()
	if q.Has("person") {
		var err error
		if person, err = identity.ParsePerson(q.Get("person")); err != nil {
			return err
		}
		if err := h.maySee(v, person); err != nil {
			return err
		}
		for _, document := range local.documents(person) {
			prefixes = append(prefixes, personPrefix(displaypb.Person(document)))
		}
	} else {
		for _, grantee := range holdersOf(v.Caller) {
			prefixes = append(prefixes, grantee.prefix())
		}
		if q.Has("after") {
			last, err := identity.ParsePerson(q.Get("after"))
			if err != nil {
				return err
			}
			after = last[:]
		}
	}
	if len(prefixes) == 0 {
		return rest.Invalid("the query names no person, and the pass is none that holds consents", "ask with ?person=p_…")
	}
	snap := h.Open(r.Context())
	defer snap.Close()
	var found []*displaypb.Consented
	err := h.ReadNewest(r.Context(), shard, func(view machine.View) {
		for _, prefix := range prefixes {
			found = append(found, scanActive(view, prefix, after, snap.At, rest.PageRows+1)...)
		}
	})
	out := pageOf(snap, local, v, found, q.Has("person"))
	if err := cmp.Or(err, local.err); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// maySee lets only the person, their guardian or an officer list the person's consents. Other holders
// must not learn of each other.
func (h *Handler) maySee(v *access.Visit, p identity.Person) error {
	mandate, err := h.Delegation(v.Caller, p)
	if err != nil {
		return err
	}
	if !core.Owns(v, p) && mandate.Role != guardian {
		if bad := asOfficer(v, p); bad != nil {
			return bad
		}
	}
	if bad := h.ActFor(v, p); bad != nil {
		return bad
	}
	return nil
}

func pageOf(snap *office.Snapshot, local *replica, v *access.Visit, found []*displaypb.Consented, byPerson bool) *page {
	out := &page{Consents: []Answer{}}
	slices.SortStableFunc(found, func(a, b *displaypb.Consented) int { return bytes.Compare(a.Person[:], b.Person[:]) })
	if len(found) > rest.PageRows {
		end := rest.PageRows
		for end > 1 && found[end-1].Person == found[end].Person { // the next page begins with another person
			end--
		}
		found = found[:end]
		out.Next = identity.Person(found[len(found)-1].Person).String()
	}
	for _, f := range found {
		p := identity.Person(f.Person)
		if !local.isUsable(v.Caller, f) {
			continue
		}
		entry := Answer{Person: p.String(), Role: f.Role, Holder: f.Holder, At: rest.FormatTime(f.At)}
		if end := local.endOf(f); end != 0 {
			entry.Until = rest.FormatTime(end)
		}
		if byPerson {
			entry.By, entry.Evidence, entry.HolderUnknown = f.By, f.Evidence, !holderHasGrant(v, holderOf(f))
		}
		if actsForPerson(f.Role) {
			entry.Name = snap.MaskedOf(p).Name
		}
		if g, err := identity.ParsePerson(f.Holder); err == nil && f.Role == guardian {
			entry.HolderName = snap.MaskedOf(g).Name
		}
		out.Consents = append(out.Consents, entry)
	}
	return out
}
