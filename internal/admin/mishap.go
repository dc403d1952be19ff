package admin

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"

	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/api/nodeapi"
)

// ErrNoDrills is returned when a process does not accept injected faults.
var ErrNoDrills = problem.New(problem.Unsupported, "this process was not started for drills", "apply a province.yaml with drills: true, or use qianma up without --no-drills")

// Harmable reports whether drills can inject faults inside a process. A backbone is third-party code, so they cannot.
func Harmable(p topology.Process) bool { return p.Subsystem != "backbone" }

func (w *World) orders(name string) (string, error) {
	p, ok := w.Topology.Find(name)
	if !ok {
		return "", fmt.Errorf("no process is called %s", name)
	}
	return mishap.Dir(filepath.Join(w.Data, p.Carrier, p.Name)), nil
}

// writeOrder stores an order (a fault to inject) as a file in a process's directory, through its supervisor if it is remote.

func (w *World) writeOrder(ctx context.Context, name string, o mishap.Order) error {
	if w.Hosts != nil {
		return w.command(ctx, name, http.MethodPost, "/mishaps/"+name, o, nil)
	}
	dir, err := w.orders(name)
	if err != nil {
		return err
	}
	return mishap.Write(dir, o)
}

func (w *World) removeOrder(ctx context.Context, name, id string) error {
	if w.Hosts != nil {
		return w.command(ctx, name, http.MethodDelete, "/mishaps/"+name+"/"+url.PathEscape(id), nil, nil)
	}
	dir, err := w.orders(name)
	if err != nil {
		return err
	}
	return mishap.Remove(dir, id)
}

func (w *World) readOrders(ctx context.Context, name string) (orders []mishap.Order, err error) {
	if w.Hosts != nil {
		err = w.command(ctx, name, http.MethodGet, "/mishaps/"+name, nil, &orders)
		return orders, err
	}
	dir, err := w.orders(name)
	if err != nil {
		return nil, err
	}
	return mishap.Read(dir)
}

// Order injects a fault into a process, and returns once the process confirms that the fault is active.
func (w *World) Order(ctx context.Context, name string, o mishap.Order) error {
	if _, err := w.ask(ctx, name); err != nil {
		return err // write nothing for a process that cannot take orders
	}
	if err := w.writeOrder(ctx, name, o); err != nil {
		return err
	}
	under, err := w.ask(ctx, name)
	if err == nil && !slices.ContainsFunc(under, func(x mishap.Order) bool { return x.ID == o.ID }) {
		err = fmt.Errorf("%s does not say that it is under the order %s", name, o.ID)
	}
	return err
}

// Withdraw removes an order, whether or not the process is running. Use Free to check that the fault has ended.
func (w *World) Withdraw(ctx context.Context, name, id string) error {
	if err := w.removeOrder(ctx, name, id); err != nil {
		return err
	}
	_, _ = w.ask(ctx, name) // makes it reread its orders; a process that is down will not find the order later
	return nil
}

// Free returns nil if the process confirms that the order is not active, and the order's file is gone too.
func (w *World) Free(ctx context.Context, name, id string) error {
	if w.Waits(name, id) {
		return fmt.Errorf("the order %s still lies before %s", id, name)
	}
	under, err := w.ask(ctx, name)
	if err == nil && slices.ContainsFunc(under, func(x mishap.Order) bool { return x.ID == id }) {
		err = fmt.Errorf("%s is still under the order %s", name, id)
	}
	return err
}

// Waits reports whether an order's file is still stored for a process.
func (w *World) Waits(name, id string) bool {
	lie, err := w.readOrders(context.Background(), name)
	if err != nil && w.Hosts != nil {
		return true // an unreachable host may still have it
	}
	return slices.ContainsFunc(lie, func(x mishap.Order) bool { return x.ID == id })
}

// Orders returns the IDs of a process's active and stored orders. A process that is down has no active orders.
func (w *World) Orders(ctx context.Context, name string) (ids []string) {
	lie, _ := w.readOrders(ctx, name)
	under, _ := w.ask(ctx, name)
	for _, o := range slices.Concat(lie, under) {
		if !slices.Contains(ids, o.ID) {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// Obeys returns ErrNoDrills if a process reports that it takes no orders, and otherwise nil.
func (w *World) Obeys(ctx context.Context, name string) error {
	if _, err := w.ask(ctx, name); problem.Is(err, ErrNoDrills.Code) {
		return err
	}
	return nil
}

func (w *World) ask(ctx context.Context, name string) ([]mishap.Order, error) {
	var a struct {
		Orders []mishap.Order `json:"orders"`
	}
	err := w.Get(ctx, name, nodeapi.ShowMishaps().Request().Path, &a)
	if problem.Is(err, problem.NotFound) {
		return nil, fmt.Errorf("%s: %w", name, ErrNoDrills)
	}
	return a.Orders, err
}
