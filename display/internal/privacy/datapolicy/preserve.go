package datapolicy

import (
	"context"
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

type preserveInput struct {
	rest.Who
	From  web.Time `json:"from"`
	Until web.Time `json:"until"`
	Case  string   `json:"case"`
	Ends  web.Time `json:"ends"`
	signers
}

// preserve is POST /v1/preservations.
func (h *Handler) preserve(req *office.Request, in *preserveInput) (err error) {
	if err := in.sign(req); err != nil {
		return err
	}
	f := &displaypb.PreservationOrdered{
		From: rest.TimeOr(in.From, 0), Until: rest.TimeOr(in.Until, 0), Case: in.Case, Ends: rest.TimeOr(in.Ends, req.At+MaxTerm),
		Operator: in.Operator, Approver: in.Approver, Source: in.Source, At: req.At,
	}
	if in.Who == (rest.Who{}) {
		return h.submit(req, f, nil)
	}
	p, _, bad := h.Identify(&in.Who)
	if bad != nil {
		return bad
	}
	f.Person = displaypb.Person(p)
	if f.Others, err = addResponsibleOffices(req, p, in.Document, in.Source); err != nil {
		return err
	}
	return h.submit(req, f, req.DocumentFact(p, in.Document))
}

type liftInput struct {
	Order string `json:"order"`
	signers
}

// lift is POST /v1/preservations/lift.
func (h *Handler) lift(req *office.Request, in *liftInput) error {
	if err := in.sign(req); err != nil {
		return err
	}
	if repeated, err := h.answerRepeat(req); repeated || err != nil {
		return err
	}
	orders, err := h.readOrders(req.Context)
	if err != nil {
		return err
	}
	for _, o := range orders {
		if o.ID.String() == in.Order {
			return h.submit(req, &displaypb.PreservationLifted{
				Person: o.Person, Others: o.Others, From: o.From, Until: o.Until, Case: o.Case, Terms: o.terms, Source: o.Source,
				Operator: in.Operator, Approver: in.Approver, At: req.At,
			}, nil)
		}
	}
	return h.Explain(codeNoOrder)
}

// readOrders returns the orders that can be lifted. While the province is closing, these include expired
// orders: a closing does not trust the clock, so they must be lifted too.
func (h *Handler) readOrders(ctx context.Context) (orders []*Order, err error) {
	err = h.ReadNewest(ctx, shard, func(v machine.View) {
		at := h.Now()
		if h.closing(v) {
			at = 0
		}
		orders = OrdersInForce(v, at)
	})
	return orders, err
}

// recheckLift refuses to lift an order that was renewed after the lift was proposed.
func (h *Handler) recheckLift(snap *office.Snapshot, f *displaypb.PreservationLifted) error {
	orders, err := h.readOrders(snap.Context)
	id := orderID(&displaypb.PreservationOrdered{Person: f.Person, From: f.From, Until: f.Until, Case: f.Case, Source: f.Source})
	notInLift := func(term displaypb.ID) bool { return !slices.Contains(f.Terms, term) }
	if slices.ContainsFunc(orders, func(o *Order) bool { return o.ID == id && slices.ContainsFunc(o.terms, notInLift) }) {
		return office.Outdated("the order was renewed")
	}
	return err
}

type shownOrder struct {
	Order    string     `json:"order"`
	Person   string     `json:"person,omitempty"`
	From     kinds.Time `json:"from,omitzero"`
	Until    kinds.Time `json:"until,omitzero"`
	Case     string     `json:"case"`
	Ends     kinds.Time `json:"ends"`
	Source   string     `json:"source"`
	Operator string     `json:"operator"`
	Approver string     `json:"approver"`
}

// listOrders is GET /v1/preservations. It lists the orders of the caller's territory, and the orders about everybody.
func (h *Handler) listOrders(w http.ResponseWriter, r *http.Request) error {
	orders, err := h.readOrders(r.Context())
	if err != nil {
		return err
	}
	visit, shown := web.Visit(r), []shownOrder{}
	var people []identity.Person
	for _, o := range orders {
		order := shownOrder{o.ID.String(), "", kinds.Time(o.From), kinds.Time(o.Until), o.Case, kinds.Time(o.Ends), o.Source, o.Operator, o.Approver}
		if p := identity.Person(o.Person); p != (identity.Person{}) {
			if !visit.Covers(o.Source) {
				continue
			}
			order.Person = p.String()
			people = append(people, p)
		}
		shown = append(shown, order)
	}
	if len(people) > 0 {
		visit.Did("looked at preservation orders", people...)
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]shownOrder{"orders": shown})
}
