package peers

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// The default and the highest number of questions that a peer may ask in a day.
const (
	quotaDefault = 20_000
	quotaMax     = 1_000_000
)

// Own returns the parts of the province's card that the process knows itself: URLs, QR keys and root
// certificates.
type Own func() (protocol.Card, error)

// OfOperators returns a route that only an operator of the whole province may call.
func OfOperators(pattern string, handle web.HandlerFunc) web.Route {
	return web.Route{Pattern: pattern, Class: web.Normal, Access: access.Only(access.Operator).Within(access.ScopeDivision), Handler: func(w http.ResponseWriter, r *http.Request) error {
		if bad := web.Visit(r).Reach(kinds.Province); bad != nil {
			return bad
		}
		return handle(w, r)
	}}
}

// ErrUnknown is returned for a province code that belongs to no peer.
var ErrUnknown = problem.New("not_a_peer", "no trusted peer has this code", "qianma exchange status lists them")

type handler struct {
	*office.Office
	book *Book
	own  Own
}

// Part returns the routes.
func Part(o *office.Office, book *Book, own Own) core.Part {
	h := handler{o, book, own}
	return core.Part{
		Routes: []web.Route{
			{Pattern: "GET /v1/peers", Class: web.Normal, Access: access.Anyone, Handler: h.list},
			OfOperators("POST /v1/exchange/card", office.Write(o, h.card)),
			OfOperators("POST /v1/exchange/trust", office.Write(o, h.trust)),
			OfOperators("POST /v1/exchange/distrust", office.Write(o, h.distrust)),
		},
	}
}

// Public holds the details of a peer that need no access token.
type Public struct {
	Province  string      `json:"province"`
	Name      colour.Text `json:"name"`
	Telephone string      `json:"telephone"`
	Hub       bool        `json:"hub"`
}

// Public returns the peer's entry in GET /v1/peers.
func (p *Peer) Public() Public { return Public{p.Province, p.Name, p.Telephone, p.Hub} }

func (h handler) list(w http.ResponseWriter, _ *http.Request) error {
	all, err := h.book.All()
	if err != nil {
		return err
	}
	shown := []Public{}
	for _, p := range all {
		shown = append(shown, p.Public())
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]Public{"peers": shown})
}

func badCard(why string) error {
	return problem.New("invalid_card", "the card is refused: "+why, "have its province make it again with qianma exchange card")
}

type cardInput struct {
	Name      colour.Text `json:"name"`
	Telephone string      `json:"telephone"`
	URLs      *[]string   `json:"urls"`
	Keys      string      `json:"keys"`
}

// card is POST /v1/exchange/card. The first request also generates the province's key.
func (h handler) card(req *office.Request, in *cardInput) error {
	card, err := h.own()
	if err != nil {
		return err
	}
	card.Version, card.Province, card.Name, card.Telephone = protocol.Version, protocol.ProvinceOf(h.Division), in.Name, in.Telephone
	if card.Province == "" {
		return rest.Invalid("this province does not know its own division, by which peers name it", "give it one: qianma up --division, or division in province.yaml")
	}
	card.URLs = append([]string{}, *cmp.Or(in.URLs, &card.URLs)...)
	keys, change, err := h.keysAfter(req, in.Keys)
	if err != nil {
		return err
	}
	for _, k := range keys {
		card.Keys = append(card.Keys, k.Public())
	}
	raw, err := json.MarshalIndent(card, "", "  ")
	if err != nil {
		return err
	}
	if _, err := protocol.ParseCard(raw); err != nil {
		return badCard(err.Error())
	}
	if change != nil {
		if err := h.commitKeyChange(req, in, change); err != nil {
			return err
		}
	}
	web.WriteRaw(req.Writer, http.StatusOK, append(raw, '\n'))
	return nil
}

// commitKeyChange commits and audits a new key or a retirement, and shares it with the other carrier.
func (h handler) commitKeyChange(req *office.Request, in *cardInput, change *displaypb.ExchangeKeyMade) error {
	receipt, err := h.Intake.One(req.Context, web.Options{}, h.RowIn(Shard, change).Row)
	if err != nil {
		return err
	}
	if row := receipt.Rows[0]; row.Status == machine.Rejected {
		return h.Explain(row.Code)
	}
	req.Visit.Wrote("exchange keys: " + cmp.Or(in.Keys, "make"))
	h.Remote.Share(req.Context, req.Options, receipt)
	return nil
}

// keysAfter returns the province's keys after a rotation step ("", "rotate" or "retire"), and the fact to
// commit for that step. The fact is nil if nothing changes, as when a step is repeated.
func (h handler) keysAfter(req *office.Request, step string) ([]protocol.Key, *displaypb.ExchangeKeyMade, error) {
	if step != "" && step != "rotate" && step != "retire" {
		return nil, nil, rest.Invalid("keys is neither rotate nor retire", "send one of them, or leave it out")
	}
	if h.IsUnknown(Shard) {
		return nil, nil, problem.New(problem.Unavailable, "this display does not know yet which keys the province has", "try again when it has caught up")
	}
	v, err := req.ViewOf(identity.Person{})
	if err != nil {
		return nil, nil, err
	}
	current, newest := keysIn(v), int64(0)
	self, err := h.book.Self(v)
	if len(current) > 0 {
		newest = current[len(current)-1].At
		if err != nil {
			return nil, nil, err
		}
	}
	switch {
	case step == "retire" && len(current) > 1:
		return self.Keys[len(current)-1:], &displaypb.ExchangeKeyMade{At: newest}, req.Err()
	case len(current) > 1, len(current) == 1 && step != "rotate":
		return self.Keys, nil, req.Err()
	}
	secret, err := protocol.NewSecret()
	if err != nil {
		return nil, nil, err
	}
	made := &displaypb.ExchangeKeyMade{At: max(req.At, newest+1)}
	made.KeyID, made.Sealed = h.Vault.SealBytes(sealedAs, secret)
	k, err := protocol.ParseKey(secret)
	return append(self.Keys, k), made, cmp.Or(err, req.Err())
}

type trustInput struct {
	Card     string `json:"card"`
	Hub      bool   `json:"hub"`
	Quota    *int   `json:"quota"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

// trust is POST /v1/exchange/trust.
func (h handler) trust(req *office.Request, in *trustInput) error {
	card, err := protocol.ParseCard([]byte(in.Card))
	if err != nil {
		return badCard(err.Error())
	}
	v, err := req.ViewOf(identity.Person{})
	if err != nil {
		return err
	}
	self, err := h.book.Self(v)
	previous := cmp.Or(h.book.In(v).Find(card.Province), &Peer{Quota: quotaDefault}) // supplies the values that the request omits
	quota := *cmp.Or(in.Quota, &previous.Quota)
	switch {
	case err != nil:
		return err
	case card.Province == self.Province:
		return badCard("it has this province's own code")
	case quota < 0 || quota > quotaMax:
		return rest.Invalid("the quota is not from 0 to 1000000", "say how many people the peer may ask about in a day")
	}
	if err := h.book.In(v).checkConflicts(&card, in.Hub); err != nil {
		return err
	}
	f := &displaypb.PeerDecided{Province: card.Province, Card: []byte(in.Card), Hub: in.Hub, Quota: uint32(quota), Since: previous.Since, Operator: in.Operator, Approver: in.Approver}
	if previous.Fingerprint == protocol.Fingerprint(f.Card) {
		f.CardSince = previous.TrustedAt
	}
	return h.decide(req, v, f)
}

// checkConflicts returns an error if a card conflicts with the peers that are already trusted.
func (l List) checkConflicts(card *protocol.Card, hub bool) error {
	previous := l.Find(card.Province)
	others := slices.DeleteFunc(slices.Clone(l), func(p *Peer) bool { return p == previous })
	switch {
	case slices.ContainsFunc(others, func(p *Peer) bool { return p.SharesKey(card) }):
		return badCard("another peer has one of its keys")
	case hub && others.Hub() != nil:
		return rest.Invalid("another peer is the hub", "distrust that one first")
	case !hub && previous != nil && previous.Hub: // the restrictions that the hub has relayed would stop counting
		return rest.Invalid("this peer is the hub, and would cease to be", "trust its card as the hub's (--hub), or distrust it first")
	}
	return nil
}

// Recheck returns the check that refuses to approve a card which now conflicts with a trusted peer.
func Recheck(b *Book) office.Check {
	return func(snap *office.Snapshot, facts []displaypb.Body) error { return recheck(b, snap, facts) }
}

func recheck(b *Book, snap *office.Snapshot, facts []displaypb.Body) error {
	for _, fact := range facts {
		f, ok := fact.(*displaypb.PeerDecided)
		if !ok || len(f.Card) == 0 {
			continue
		}
		card, bad := protocol.ParseCard(f.Card)
		v, err := snap.ViewOf(identity.Person{})
		if err = cmp.Or(err, bad); err != nil {
			return err
		}
		if b.In(v).checkConflicts(&card, f.Hub) != nil {
			return office.Outdated("a hub was trusted, or another peer with one of its keys")
		}
	}
	return nil
}

type distrustInput struct {
	Province string `json:"province"`
	Reason   string `json:"reason"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

// distrust is POST /v1/exchange/distrust.
func (h handler) distrust(req *office.Request, in *distrustInput) error {
	v, err := req.ViewOf(identity.Person{})
	if err != nil {
		return err
	}
	if _, exists := decisionOf(v, in.Province); !exists {
		return ErrUnknown
	}
	return h.decide(req, v, &displaypb.PeerDecided{Province: in.Province, Reason: in.Reason, Operator: in.Operator, Approver: in.Approver})
}

// decide signs and submits a decision about a peer.
func (h handler) decide(req *office.Request, r machine.Reader, f *displaypb.PeerDecided) error {
	if err := req.Sign(&f.Operator, &f.Approver); err != nil {
		return err
	}
	f.At = req.At
	if current, ok := decisionOf(r, f.Province); ok {
		f.At = max(f.At, current.At+1) // after the previous decision, even if this clock is behind
	}
	return req.SubmitOne(h.RowIn(Shard, f))
}
