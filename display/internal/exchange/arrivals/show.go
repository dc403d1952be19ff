package arrivals

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// Answer is what GET /v1/arrivals says.
type Answer struct {
	Arrivals   []Arrival  `json:"arrivals"`
	Tests      []Test     `json:"tests"`
	Doses      []Dose     `json:"doses"`
	Measures   []Measure  `json:"measures"`
	FollowedBy []Follower `json:"followed_by"`
	Stopped    bool       `json:"stopped,omitempty"` // no outbreak is in force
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
	State     string     `json:"state"` // following, checking, ended
	Provinces []Asked    `json:"provinces"`

	// Where the province has the trip card.
	Risk string      `json:"risk,omitempty"`
	Asks colour.Text `json:"asks,omitzero"`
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
	held := h.Begin(r.Context())
	out := Of(h.Core, h.book, held, false, held.Documents(person)...)
	if len(out.Measures) > 0 && !h.covidCovers(person, held.State(displaypb.Person(person))) {
		for i := range out.Measures {
			out.Measures[i].Level = ""
		}
	}
	if err := held.Close(); err != nil {
		return err
	}
	if core.ByOfficer(web.Visit(r), person) && web.Visit(r).Enforced() {
		out.FollowedBy = out.FollowedBy[:0] // where somebody went is their own business
	}
	for i, a := range out.Arrivals {
		if h.desk.runs() && h.Now() < int64(a.At)+protocol.Term {
			out.Arrivals[i].Risk, out.Arrivals[i].Asks = h.desk.asks(a.From)
		}
	}
	out.Stopped = h.declared.Period(h.Now()).IsOver(h.Now())
	return web.WriteJSON(w, http.StatusOK, out)
}

// Of is what is held about the travels of some documents. It counts if the lookup closes without an error.
func Of(c *core.Core, book *peers.Book, held *core.Tx, phones bool, documents ...identity.Person) Answer {
	out, now, first := Answer{[]Arrival{}, []Test{}, []Dose{}, []Measure{}, []Follower{}, false}, c.Now(), held.Shard(peers.Shard)
	var entries []stored.Entry
	for _, document := range documents {
		p := displaypb.Person(document)
		entries = append(entries, travel.Entries(held.Reader(p), p)...)
		out.FollowedBy = append(out.FollowedBy, followers(travel.Follows(held.Reader(p), p), first, now)...)
	}
	for _, a := range travel.Arrivals(entries, now) {
		one := arrivalOf(a, a.Followings(entries, book.In(first), c.RuleSets.Active(now), c.Division, now), now)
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

// followers has one for each arrival elsewhere, with its checks. first reads peers.Shard.
func followers(follows []*displaypb.Followed, first machine.Reader, now int64) (all []Follower) {
	compare := func(a, b *displaypb.Followed) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Peer, b.Peer), cmp.Compare(a.Asker, b.Asker))
	}
	follows = slices.DeleteFunc(follows, func(f *displaypb.Followed) bool { return now >= f.Until+travel.Kept })
	slices.SortFunc(follows, func(a, b *displaypb.Followed) int { return cmp.Or(compare(a, b), cmp.Compare(a.Until, b.Until)) })
	for i, f := range follows {
		if i == 0 || compare(f, follows[i-1]) != 0 || f.Unasked != follows[i-1].Unasked {
			all = append(all, Follower{Province: f.Peer, Asker: f.Asker, At: kinds.Time(f.TakenAt), Unasked: f.Unasked, Ended: true})
		}
		one, ended := &all[len(all)-1], now >= f.Until || !f.Unasked && travel.IsEnded(first, f.Peer, f.Handle)
		one.At = min(one.At, kinds.Time(f.TakenAt))
		if one.Ended || !ended {
			one.Until, one.Ended = kinds.Time(f.Until), ended
		}
	}
	return all
}

func askedOf(f travel.Following, now int64) Asked {
	one := Asked{Province: f.Province, State: "unanswered", AsOf: kinds.Time(f.HeardAt)}
	if f.Peer.Province == f.Province {
		one.Name = f.Peer.Name
	}
	if f.HeardAt != 0 {
		one.State = "heard"
	} else if f.Open || f.Follows(now) {
		one.State = "asking"
	}
	return one
}

func arrivalOf(a travel.Arrival, followings []travel.Following, now int64) Arrival {
	out := Arrival{ID: a.Arrival.String(), To: a.To, Day: a.Day, Means: a.Means, At: kinds.Time(a.At), Until: kinds.Time(a.End), State: "ended"}
	if a.Follows(now) {
		out.State = "following"
	} else if slices.ContainsFunc(followings, func(f travel.Following) bool { return f.Open }) {
		out.State = "checking"
	}
	for _, from := range a.From {
		one := Asked{Province: protocol.ProvinceOf(from.Division), State: "not_a_peer"}
		if i := slices.IndexFunc(followings, func(f travel.Following) bool { return f.Province == one.Province }); i >= 0 {
			one = askedOf(followings[i], now)
		}
		out.From = append(out.From, from.Division)
		out.Provinces = slices.Compact(append(out.Provinces, one))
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
