package vehicles

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/token"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

const pageSize = 500

// Answer is the JSON form of a pass. It discloses no health code.
type Answer struct {
	Pass string `json:"pass"`
	Haul
	From   string   `json:"from"`
	Until  string   `json:"until"`
	Office string   `json:"office"`
	State  string   `json:"state"`
	Reason string   `json:"reason,omitempty"`
	Crew   []Member `json:"crew"`
	Token  string   `json:"token,omitempty"`
}

// Member is the JSON form of a crew member.
type Member struct {
	Number    string `json:"number"` // masked
	Own       bool   `json:"own"`
	Agreed    bool   `json:"agreed"`
	EnteredBy string `json:"entered_by,omitempty"`
}

type page struct {
	Passes []Answer `json:"passes"`
	Next   string   `json:"next,omitempty"`
	Masked bool     `json:"masked,omitzero"` // the caller sees only a part of the person's history
}

func dayOf(ms int64) string { return moment.DayOf(ms).String() }

// answer decrypts the pass for a response. readersDocuments has the documents of the person who reads it. Failures are
// recorded in tx, so the answer is valid only if tx.Close returns nil.
func (p pass) answer(c *core.Core, tx *core.Tx, readersDocuments []identity.Person) Answer {
	var secret sealedDetails
	plain, err := c.Vault.OpenBytes(sealName(p.Pass), p.KeyID, p.Sealed)
	tx.Fail(cmp.Or(err, json.Unmarshal(plain, &secret)))
	out := Answer{Pass: p.Pass.String(), Haul: secret.Haul, From: dayOf(p.From), Until: dayOf(p.Until - 1), Office: p.Office, State: p.state(c.Now())}
	for i, number := range secret.Numbers {
		m := Member{Number: number, Own: slices.Contains(readersDocuments, identity.Person(p.Crew[i]))}
		if f := p.findAct(agreed, uint32(i+1)); f != nil {
			m.Agreed, m.EnteredBy = true, f.Operator
		}
		out.Crew = append(out.Crew, m)
	}
	if f := p.findAct(revoked, 0); f != nil {
		reason, err := c.Vault.OpenBytes(sealName(p.Pass), f.KeyID, f.Sealed)
		tx.Fail(err)
		out.Reason = string(reason)
	}
	return out
}

// passesFrom returns a document's passes that had not ended by a time.
func passesFrom(tx *core.Tx, document identity.Person, from int64) []pass {
	return slices.DeleteFunc(passesOfMember(tx.Shard(shard), document), func(p pass) bool { return p.Until < from })
}

// Of returns a document's passes for its holder's data export, without the other crew members. from is
// core.Core.HistoryFrom.
func Of(c *core.Core, tx *core.Tx, document identity.Person, from int64) (all []Answer) {
	for _, p := range passesFrom(tx, document, min(from, c.Now())) {
		entry := p.answer(c, tx, []identity.Person{document})
		entry.Crew = slices.DeleteFunc(entry.Crew, func(m Member) bool { return !m.Own })
		all = append(all, entry)
	}
	return all
}

// signToken returns the signed QR token of an approved pass.
func (h handler) signToken(p pass, a Answer) (string, error) {
	var tails []string
	for _, m := range a.Crew {
		tails = append(tails, "*"+m.Number[strings.LastIndex(m.Number, "*")+1:])
	}
	now := h.Now() / 1000
	return token.SignVehicle(h.codes.Keys.At(now).Signer, token.Vehicle{
		Issuer: h.Carrier, Issued: now, From: p.From / 1000, Until: p.Until / 1000,
		Pass: p.Pass, Plate: a.Plate, Origin: a.Origin, Destination: a.Destination, Crew: strings.Join(tails, " "),
	})
}

// writePasses closes tx, and responds with out, to which it adds the passes.
func (h handler) writePasses(w http.ResponseWriter, tx *core.Tx, all []pass, readersDocuments []identity.Person, out page) (err error) {
	out.Passes = []Answer{}
	for _, p := range all {
		entry := p.answer(h.Core, tx, readersDocuments)
		if entry.State == approved && !h.IsUnknown(shard) { // a replica that is catching up may lack a revocation
			entry.Token, err = h.signToken(p, entry)
			tx.Fail(err)
		}
		out.Passes = append(out.Passes, entry)
	}
	if err := tx.Close(); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// showOwn is GET /v1/vehicles. An officer sees only the passes of their territory.
func (h handler) showOwn(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return err
	}
	v := web.Visit(r)
	if bad := h.ActFor(v, person); bad != nil {
		return bad
	}
	from, err := h.HistoryFrom(r.Context(), v.Caller, person)
	if err != nil {
		return err
	}
	tx := h.Begin(r.Context())
	readersDocuments := tx.Documents(person)
	var all []pass
	for _, document := range readersDocuments {
		all = slices.DeleteFunc(all, func(p pass) bool { return p.member(document) != 0 }) // avoids duplicates: the next line adds them again
		all = append(all, passesFrom(tx, document, min(from, h.Now()))...)
	}
	all = slices.DeleteFunc(all, func(p pass) bool { return core.ByOfficer(v, person) && !v.Covers(p.Office) })
	return h.writePasses(w, tx, all, readersDocuments, page{Masked: from > 0})
}

// showOffice is GET /v1/vehicles/office.
func (h handler) showOffice(w http.ResponseWriter, r *http.Request) error {
	q, v := r.URL.Query(), web.Visit(r)
	division, bad := v.Office(q.Get("division"))
	if bad != nil {
		return bad
	}
	after, err := hex.DecodeString(q.Get("after"))
	invalidDivision := q.Get("division") != "" && !rules.IsDivision(division)
	if err != nil || invalidDivision {
		return rest.Invalid("division is no code, or after is not the next of an answer", "fix it, or leave it out")
	}
	limit, err := rest.Limit(q, pageSize)
	if err != nil {
		return err
	}
	if !rules.IsDivision(division) { // the province
		division = ""
	}
	territory, tx := divisions.Code(division).Prefix(), h.Begin(r.Context())
	if q.Get("pass") == "" {
		all, next := scanIndex(tx.Shard(shard), key(tableByOffice, []byte(territory)), after, limit)
		return h.writePasses(w, tx, all, nil, page{Next: hex.EncodeToString(next)})
	}
	id, _ := displaypb.ParseID(q.Get("pass")) // no pass has the zero id
	if p := passOf(tx.Shard(shard), id); p.VehicleApplied != nil && strings.HasPrefix(p.Office, territory) {
		return h.writePasses(w, tx, []pass{p}, nil, page{})
	}
	return h.writePasses(w, tx, nil, nil, page{})
}
