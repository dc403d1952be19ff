package arrivals

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/core"
	"qianma/display/internal/kinds"
	"qianma/display/internal/peers"
	"qianma/display/internal/protocol"
	"qianma/display/internal/stored"
	"qianma/display/internal/travel"
)

// Answer is what GET /v1/arrivals says.
type Answer struct {
	Arrivals   []Arrival  `json:"arrivals"`
	Tests      []Test     `json:"tests"`
	Doses      []Dose     `json:"doses"`
	Measures   []Measure  `json:"measures"`
	FollowedBy []Follower `json:"followed_by"`
}

// IsZero reports whether it says nothing.
func (a Answer) IsZero() bool {
	return len(a.Arrivals)+len(a.Tests)+len(a.Doses)+len(a.Measures)+len(a.FollowedBy) == 0
}

// Arrival is a declaration.
type Arrival struct {
	ID        string     `json:"id"`
	From      []string   `json:"from"`
	To        string     `json:"to,omitempty"`
	Day       string     `json:"day"`
	Means     string     `json:"means,omitempty"`
	Phone     string     `json:"phone,omitempty"` // in a person's copy alone
	At        kinds.Time `json:"at"`
	Until     kinds.Time `json:"until"`
	State     string     `json:"state"` // following, ended
	Provinces []Asked    `json:"provinces"`
}

// Asked is a province that an arrival names.
type Asked struct {
	Province string      `json:"province"`
	Name     colour.Text `json:"name,omitzero"`
	State    string      `json:"state"` // asking, heard, unanswered, not_a_peer
	AsOf     kinds.Time  `json:"as_of,omitzero"`
}

// Test is one that was heard.
type Test struct {
	ID         string     `json:"id"`
	Province   string     `json:"province"`
	Outcome    string     `json:"outcome"`
	Pool       uint32     `json:"pool"`
	SampledAt  kinds.Time `json:"sampled_at"`
	ReportedAt kinds.Time `json:"reported_at,omitzero"`
	SetAside   bool       `json:"set_aside"`
}

// Dose is one that was heard.
type Dose struct {
	Province string `json:"province"`
	protocol.Dose
}

// Measure is one that was heard.
type Measure struct {
	ID         string      `json:"id"`
	Province   string      `json:"province"`
	Cause      string      `json:"cause"`
	Office     string      `json:"office"`
	OfficeName colour.Text `json:"office_name"`
	Telephone  string      `json:"telephone"`
	From       kinds.Time  `json:"from"`
	Until      kinds.Time  `json:"until"`
	Level      string      `json:"level,omitempty"` // by the rules here; none: it colours nobody
	SetAside   bool        `json:"set_aside"`
}

// Follower is a peer that is or was told about the person.
type Follower struct {
	Province string     `json:"province"`
	Asker    string     `json:"asker,omitempty"`
	At       kinds.Time `json:"at"`
	Until    kinds.Time `json:"until"`
	Unasked  bool       `json:"unasked"`
	Ended    bool       `json:"ended"`
}

// show is GET /v1/arrivals.
func (h handler) show(w http.ResponseWriter, r *http.Request) error {
	person, err := identity.ParsePerson(r.URL.Query().Get("person"))
	if err != nil {
		return err
	}
	if bad := h.ActFor(web.Visit(r), person); bad != nil {
		return bad
	}
	held := h.OpenLookup(r.Context())
	out := Of(h.Core, h.book, held, false, held.Documents(person)...)
	if err := held.Close(); err != nil {
		return err
	}
	if core.ByOfficer(web.Visit(r), person) && web.Visit(r).Enforced() {
		out.FollowedBy = out.FollowedBy[:0] // where somebody went is their own business
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

// Of is what is held about the travels of some documents. It counts if the lookup closes without an error.
func Of(c *core.Core, book *peers.Book, held *core.Lookup, phones bool, documents ...identity.Person) Answer {
	out, now, first := Answer{[]Arrival{}, []Test{}, []Dose{}, []Measure{}, []Follower{}}, c.Now(), held.Shard(peers.Shard)
	var entries []stored.Entry
	for _, document := range documents {
		p := displaypb.Person(document)
		entries = append(entries, travel.Entries(held.Reader(p), p)...)
		for _, f := range travel.Follows(held.Reader(p), p) {
			if ended := now >= f.Until || !f.Unasked && travel.IsEnded(first, f.Peer, f.Handle); now < f.Until+travel.Kept {
				out.FollowedBy = append(out.FollowedBy, Follower{f.Peer, f.Asker, kinds.Time(f.TakenAt), kinds.Time(f.Until), f.Unasked, ended})
			}
		}
	}
	for _, a := range travel.Arrivals(entries, now) {
		one := arrivalOf(a, entries, book.In(first), c.Division, now)
		if phones {
			said, err := c.Vault.Open(a.Person, a.KeyID, a.Sealed)
			held.Fail(err)
			one.Phone = said.Phone
		}
		out.Arrivals = append(out.Arrivals, one)
	}
	known, err := travel.Read(book, entries, now)
	held.Fail(err)
	out.add(known, c.RuleSets.Active(now))
	return out
}

func arrivalOf(a travel.Arrival, entries []stored.Entry, trusted peers.List, own string, now int64) Arrival {
	out := Arrival{ID: a.Arrival.String(), To: a.To, Day: a.Day, Means: a.Means, At: kinds.Time(a.At), Until: kinds.Time(a.End), State: "ended"}
	waiting := "unanswered"
	if a.Follows(now) {
		out.State, waiting = "following", "asking"
	}
	for _, from := range a.From {
		one := Asked{Province: protocol.ProvinceOf(from.Division), State: waiting}
		if peer := trusted.Find(one.Province); peer != nil {
			one.Name = peer.Name
		}
		if trusted.For(one.Province) == nil || one.Province == protocol.ProvinceOf(own) {
			one.State = "not_a_peer"
		} else if at := travel.HeardAt(entries, a.Arrival, one.Province); at != 0 {
			one.State, one.AsOf = "heard", kinds.Time(at)
		}
		out.From, out.Provinces = append(out.From, from.Division), slices.Compact(append(out.Provinces, one))
	}
	return out
}

func (a *Answer) add(k travel.Known, rs *colour.RuleSet) {
	for _, t := range k.Tests {
		a.Tests = append(a.Tests, Test{t.Ref.String(), t.Province, protocol.Outcomes[t.Outcome], t.Pool, kinds.Time(t.SampledAt), kinds.Time(t.ReportedAt), t.Aside != 0})
	}
	slices.SortStableFunc(a.Tests, func(a, b Test) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
	for _, d := range k.Doses {
		day := time.UnixMilli(int64(d.Day) * retention.Day).UTC().Format(time.DateOnly)
		a.Doses = append(a.Doses, Dose{d.Province, protocol.Dose{Dose: d.Dose, Day: day, Product: d.Product}})
	}
	for _, m := range k.Measures {
		one := Measure{
			ID: m.Ref.String(), Province: m.Province, Cause: m.Cause, Office: m.Office, OfficeName: colour.Text{ZH: m.Chinese, EN: m.English},
			Telephone: m.Telephone, From: kinds.Time(m.From), Until: kinds.Time(m.Until), SetAside: m.Aside >= m.Until,
		}
		if level, _, ok := rs.For(m.Cause); ok && protocol.IsNational(m.Cause) {
			one.Level = level.String()
		}
		a.Measures = append(a.Measures, one)
	}
}
