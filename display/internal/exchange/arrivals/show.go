package arrivals

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Answer is the response of GET /v1/arrivals.
type Answer struct {
	Arrivals   []Arrival  `json:"arrivals"`
	Tests      []Test     `json:"tests"`
	Doses      []Dose     `json:"doses"`
	Measures   []Measure  `json:"measures"`
	FollowedBy []Follower `json:"followed_by"`
	Stopped    bool       `json:"stopped,omitempty"` // no outbreak is in force
	Masked     bool       `json:"masked,omitzero"`   // the caller sees only a part of the person's history
}

// IsZero reports whether the answer has no records.
func (a Answer) IsZero() bool {
	return len(a.Arrivals)+len(a.Tests)+len(a.Doses)+len(a.Measures)+len(a.FollowedBy) == 0
}

// Arrival is a traveller's declaration that they came from other provinces.
type Arrival struct {
	ID        string     `json:"id"`
	From      []string   `json:"from"`
	To        string     `json:"to,omitempty"`
	Day       string     `json:"day"`
	Means     string     `json:"means,omitempty"`
	Phone     string     `json:"phone,omitempty"` // only in the person's data export
	At        kinds.Time `json:"at"`
	Until     kinds.Time `json:"until"`
	State     string     `json:"state"` // following, checking, ended
	Provinces []Asked    `json:"provinces"`

	// Risk and Asks (the instructions for the traveller) are set only if the province has the trip card.
	Risk string      `json:"risk,omitempty"`
	Asks colour.Text `json:"asks,omitzero"`
}

// Asked is the state of the query to one of the provinces that the traveller came from.
type Asked struct {
	Province string      `json:"province"`
	Name     colour.Text `json:"name,omitzero"`
	State    string      `json:"state"` // asking, heard, unanswered, not_a_peer
	AsOf     kinds.Time  `json:"as_of,omitzero"`
}

// Test is a test received from another province.
type Test struct {
	ID         string     `json:"id"`
	Province   string     `json:"province"`
	Outcome    string     `json:"outcome"`
	Pool       uint32     `json:"pool"`
	SampledAt  kinds.Time `json:"sampled_at"`
	ReportedAt kinds.Time `json:"reported_at,omitzero"`
	SetAside   bool       `json:"set_aside"`
}

// Dose is a dose received from another province.
type Dose struct {
	Province string `json:"province"`
	protocol.Dose
}

// Measure is a restriction received from another province.
type Measure struct {
	ID         string      `json:"id"`
	Province   string      `json:"province"`
	Cause      string      `json:"cause"`
	Office     string      `json:"office"`
	OfficeName colour.Text `json:"office_name"`
	Telephone  string      `json:"telephone"`
	From       kinds.Time  `json:"from"`
	Until      kinds.Time  `json:"until"`
	Level      string      `json:"level,omitempty"` // under the local rule set; empty if the restriction affects no colour
	SetAside   bool        `json:"set_aside"`
}

// Follower is a peer that receives, or has received, the person's records.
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
	from, err := h.HistoryFrom(r.Context(), web.Visit(r).Caller, person)
	if err != nil {
		return err
	}
	tx := h.Begin(r.Context())
	out := Of(h.Core, h.book, tx, Reader{From: from, Sender: disclosure.SenderOf(web.Visit(r))}, tx.Documents(person)...)
	if len(out.Measures) > 0 && !h.covidCovers(person, tx.State(displaypb.Person(person))) {
		for i := range out.Measures {
			out.Measures[i].Level = ""
		}
	}
	if err := tx.Close(); err != nil {
		return err
	}
	if core.ByOfficer(web.Visit(r), person) && web.Visit(r).Enforced() {
		out.FollowedBy = out.FollowedBy[:0] // officers may not see where the person has travelled
	}
	for i, a := range out.Arrivals {
		if h.desk.isEnabled() && h.Now() < int64(a.At)+protocol.Term {
			out.Arrivals[i].Risk, out.Arrivals[i].Asks = h.desk.instructionsFor(a.From)
		}
	}
	out.Stopped = h.declared.Period(h.Now()).IsOver(h.Now())
	out.Masked = from > 0
	return web.WriteJSON(w, http.StatusOK, out)
}

// Reader is the caller for whom Of reads. It sees the journeys since From, and the arrivals that it has sent itself.
type Reader struct {
	From   int64  // the result of core.Core.HistoryFrom, in Unix ms
	Sender string // the result of disclosure.SenderOf
	// Disclose returns the details of an arrival as the caller may see them. If it is nil, no telephone is shown.
	Disclose func(storedAt int64, details vault.Citizen) vault.Citizen
}

// Of returns the travel records of the documents. Failed reads are recorded in tx, so the answer is valid only if
// tx.Close returns nil.
func Of(c *core.Core, book *peers.Book, tx *core.Tx, reader Reader, documents ...identity.Person) Answer {
	out := Answer{Arrivals: []Arrival{}, Tests: []Test{}, Doses: []Dose{}, Measures: []Measure{}, FollowedBy: []Follower{}}
	now, peersShard := c.Now(), tx.Shard(peers.Shard)
	var entries []stored.Entry
	for _, document := range documents {
		p := displaypb.Person(document)
		entries = append(entries, travel.Entries(tx.Reader(p), p)...)
		out.FollowedBy = append(out.FollowedBy, followers(travel.Follows(tx.Reader(p), p), peersShard, now)...)
	}
	out.FollowedBy = slices.DeleteFunc(out.FollowedBy, func(f Follower) bool { return int64(f.At) < reader.From })
	for _, a := range travel.Arrivals(entries, now) {
		details, err := c.Vault.Open(a.Person, a.KeyID, a.Sealed)
		if a.At < reader.From && details.Sender != reader.Sender {
			continue
		}
		arrival := arrivalAnswer(a, a.Followings(entries, book.In(peersShard), c.RuleSets.Active(now), c.Division, now), now)
		if reader.Disclose != nil {
			tx.Fail(err)
			arrival.Phone = reader.Disclose(a.At, details).Phone
		}
		out.Arrivals = append(out.Arrivals, arrival)
	}
	known, err := travel.Read(book, entries, now)
	tx.Fail(err)
	out.add(known, c.RuleSets.Active(now))
	return out
}

// followers returns one Follower for each of the person's arrivals in another province, merging the arrival's
// question with its daily checks. It modifies follows.
func followers(follows []*displaypb.Followed, peersShard machine.Reader, now int64) (all []Follower) {
	compare := func(a, b *displaypb.Followed) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Peer, b.Peer), cmp.Compare(a.Asker, b.Asker))
	}
	follows = slices.DeleteFunc(follows, func(f *displaypb.Followed) bool { return now >= f.Until+travel.Kept })
	slices.SortFunc(follows, func(a, b *displaypb.Followed) int { return cmp.Or(compare(a, b), cmp.Compare(a.Until, b.Until)) })
	for i, f := range follows {
		firstOfArrival := i == 0 || compare(f, follows[i-1]) != 0 || f.Unasked != follows[i-1].Unasked
		if firstOfArrival {
			all = append(all, Follower{Province: f.Peer, Asker: f.Asker, At: kinds.Time(f.TakenAt), Unasked: f.Unasked, Ended: true})
		}
		follower := &all[len(all)-1]
		ended := now >= f.Until || (!f.Unasked && travel.IsEnded(peersShard, f.Peer, f.Handle))
		follower.At = min(follower.At, kinds.Time(f.TakenAt))
		if follower.Ended || !ended {
			follower.Until, follower.Ended = kinds.Time(f.Until), ended
		}
	}
	return all
}

// provinceAnswer returns the JSON form of the query to one province.
func provinceAnswer(f travel.Following, now int64) Asked {
	asked := Asked{Province: f.Province, State: "unanswered", AsOf: kinds.Time(f.HeardAt)}
	if f.Peer.Province == f.Province {
		asked.Name = f.Peer.Name
	}
	if f.HeardAt != 0 {
		asked.State = "heard"
	} else if f.Open || f.Follows(now) {
		asked.State = "asking"
	}
	return asked
}

// arrivalAnswer returns the JSON form of an arrival, with the state of the query to each origin.
func arrivalAnswer(a travel.Arrival, followings []travel.Following, now int64) Arrival {
	out := Arrival{ID: a.Arrival.String(), To: a.To, Day: a.Day, Means: a.Means, At: kinds.Time(a.At), Until: kinds.Time(a.End), State: "ended"}
	if a.Follows(now) {
		out.State = "following"
	} else if slices.ContainsFunc(followings, func(f travel.Following) bool { return f.Open }) {
		out.State = "checking"
	}
	for _, from := range a.From {
		asked := Asked{Province: protocol.ProvinceOf(from.Division), State: "not_a_peer"}
		if i := slices.IndexFunc(followings, func(f travel.Following) bool { return f.Province == asked.Province }); i >= 0 {
			asked = provinceAnswer(followings[i], now)
		}
		out.From = append(out.From, from.Division)
		out.Provinces = slices.Compact(append(out.Provinces, asked))
	}
	return out
}

// add appends the received tests, doses and restrictions. rs gives the restrictions their levels.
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
		measure := Measure{
			ID: m.Ref.String(), Province: m.Province, Cause: m.Cause, Office: m.Office, OfficeName: colour.Text{ZH: m.Chinese, EN: m.English},
			Telephone: m.Telephone, From: kinds.Time(m.From), Until: kinds.Time(m.Until), SetAside: m.Aside >= m.Until,
		}
		if level, _, ok := rs.For(m.Cause); ok && protocol.IsNational(m.Cause) {
			measure.Level = level.String()
		}
		a.Measures = append(a.Measures, measure)
	}
}
