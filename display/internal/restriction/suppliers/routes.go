package suppliers

import (
	"cmp"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/restriction/lists"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

type handler struct {
	*office.Office
	lists *lists.Handler
	watch *Watch
}

// Part returns the package's routes and metrics.
func Part(l *lists.Handler, watch *Watch) core.Part {
	h := &handler{Office: l.Office, lists: l, watch: watch}
	operators, officers := access.Only(access.Operator).Within(access.ScopeDivision), access.Only(access.Officer).Within(access.ScopeDivision)
	return core.Part{Metrics: []prometheus.Collector{watch}, Routes: []web.Route{
		{Pattern: "GET /v1/suppliers", Class: web.Normal, Access: access.Only(access.Officer, access.Approver, access.Operator, access.SRE), Handler: h.show},
		{Pattern: "POST /v1/suppliers/names", Class: web.Normal, Access: operators, Handler: office.Write(h.Office, h.addOrChange)},
		{Pattern: "POST /v1/suppliers/retirements", Class: web.Normal, Access: operators, Handler: office.Write(h.Office, h.retire)},
		{Pattern: "POST /v1/suppliers/deliveries", Class: web.Normal, Access: officers, Handler: h.Bulk(h.deliver((*office.Request).SubmitOne))},
		{Pattern: "POST /v1/suppliers/deliveries/check", Class: web.Normal, Access: officers, Handler: h.Bulk(h.deliver((*office.Request).CheckOne))},
	}}
}

var errBehind = problem.New(problem.Unavailable, "this display is catching up, and may not know every supplier", "try again, or ask another display")

func (h *handler) show(w http.ResponseWriter, r *http.Request) error {
	if h.IsUnknown(rules.ListShard) {
		return errBehind
	}
	var out struct {
		Suppliers []Standing `json:"suppliers"`
	}
	if err := h.ReadNewest(r.Context(), rules.ListShard, func(v machine.View) { out.Suppliers = h.watch.read(v).all }); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

// lookUp reads the newest decision about a supplier linearizably. It returns nil if there is none.
func (h *handler) lookUp(req *office.Request, supplier string) (fact *displaypb.SupplierNamed, err error) {
	err = h.ReadNewest(req.Context, rules.ListShard, func(v machine.View) { fact = latestDecision(v, supplier) })
	return fact, err
}

// requireSupplier is like lookUp, but fails for an unknown supplier.
func (h *handler) requireSupplier(req *office.Request, supplier string) (*displaypb.SupplierNamed, error) {
	fact, err := h.lookUp(req, supplier)
	if err == nil && fact == nil {
		return nil, h.Explain(codeUnknown)
	}
	return fact, err
}

type decisionInput struct {
	Supplier string `json:"supplier"`
	Operator string `json:"operator"`
	Approver string `json:"approver"`
}

type nameInput struct {
	decisionInput
	Name     colour.Text `json:"name"`
	DueHours uint32      `json:"due_hours"`
	Source   string      `json:"source"`
}

// addOrChange is POST /v1/suppliers/names. It adds a supplier, or changes an existing supplier.
func (h *handler) addOrChange(req *office.Request, in *nameInput) error {
	existing, err := h.lookUp(req, in.Supplier)
	if err != nil {
		return err
	}
	existing = cmp.Or(existing, &displaypb.SupplierNamed{Source: h.Division})
	in.Source = cmp.Or(in.Source, existing.Source)
	if bad := req.Imposer(&in.Source); bad != nil {
		return bad
	}
	return h.decide(req, &in.decisionInput, &displaypb.SupplierNamed{
		Supplier: in.Supplier, Chinese: in.Name.ZH, English: cmp.Or(in.Name.EN, in.Name.ZH), DueHours: in.DueHours, Source: in.Source, At: existing.At,
	})
}

// retire is POST /v1/suppliers/retirements.
func (h *handler) retire(req *office.Request, in *decisionInput) error {
	if bad := req.Visit.Over(kinds.Province); bad != nil {
		return bad
	}
	fact, err := h.requireSupplier(req, in.Supplier)
	if err != nil {
		return err
	}
	fact.Retired = true
	return h.decide(req, in, fact)
}

// decide signs and submits fact. On entry, fact.At is the time of the previous decision about the supplier;
// decide sets a later time.
func (h *handler) decide(req *office.Request, in *decisionInput, fact *displaypb.SupplierNamed) error {
	if err := req.Sign(&in.Operator, &in.Approver); err != nil {
		return err
	}
	fact.Operator, fact.Approver, fact.At = in.Operator, in.Approver, max(req.At, fact.At+1)
	return req.SubmitOne(h.RowIn(rules.ListShard, fact))
}

type deliveryInput struct {
	Supplier string   `json:"supplier"`
	List     string   `json:"list"` // empty if the supplier has nothing new
	AsOf     web.Time `json:"as_of"`
	Operator string   `json:"operator"`
}

// deliver returns the handler for a delivery. submit commits the delivery, or only validates it.
func (h *handler) deliver(submit func(*office.Request, office.Row) error) web.HandlerFunc {
	return office.Write(h.Office, func(req *office.Request, in *deliveryInput) error {
		if err := req.Visit.Named(&in.Operator); err != nil {
			return err
		}
		fact := &displaypb.SupplierDelivered{Supplier: in.Supplier, AsOf: req.At, NothingNew: true, Operator: in.Operator, At: req.At}
		if in.List != "" {
			if err := h.addList(req, fact, in.List); err != nil {
				return err
			}
		}
		supplier, err := h.requireSupplier(req, in.Supplier)
		if err != nil {
			return err
		}
		if bad := req.Visit.Over(supplier.Source); bad != nil {
			return bad
		}
		fact.AsOf = rest.TimeOr(in.AsOf, fact.AsOf)
		return submit(req, h.RowIn(rules.ListShard, fact))
	})
}

// addList dates a delivery by its list, so that yesterday's file does not pass for today's.
func (h *handler) addList(req *office.Request, fact *displaypb.SupplierDelivered, id string) (err error) {
	l, bad := h.lists.Find(req.Snapshot, id)
	if bad != nil {
		return bad
	}
	if bad := req.Visit.Over(l.Opened.Source); bad != nil {
		return bad
	}
	if l.Withdrawn != nil {
		return h.Explain(rules.CodeListWithdrawn)
	}
	fact.List, fact.AsOf = l.ID, l.Opened.At
	fact.NothingNew, err = lists.HasNothingNew(req.Context, h.lists, &l)
	return err
}
