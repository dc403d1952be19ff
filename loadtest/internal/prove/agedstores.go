package main

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
	"qianma/internal/metrictext"
)

func (r *stepRun) middleStores(ctx context.Context) ([]process, error) {
	all, err := r.processes(ctx)
	return slices.DeleteFunc(all, func(p process) bool { return p.Subsystem != catalog.MiddleStore }), err
}

// seeksEach is the seeks for a person in all middle stores since they started, for codes or scans.
func (m *agedMorning) seeksEach(ctx context.Context, purpose string) (float64, error) {
	var seeks, people float64
	for _, address := range m.city.Addresses(catalog.MiddleStore) {
		metrics, err := m.city.Inspect(ctx, address, "/metrics")
		if err != nil {
			return 0, err
		}
		seeks += metrictext.Parse(metrics).Sum("qianma_middlestore_seeks_total", "purpose="+purpose)
		people += metrictext.Parse(metrics).Sum("qianma_middlestore_read_people_total", "purpose="+purpose)
	}
	if people == 0 {
		return 0, errors.New("this build counts no seeks")
	}
	return seeks / people, nil
}

type sweepStatus struct {
	Sweeping bool
	Swept    time.Time
}

func (m *agedMorning) sweepStatus(ctx context.Context, store process) (sweepStatus, error) {
	var status struct{ Store sweepStatus }
	raw, err := m.city.Inspect(ctx, store.HTTP, "/v1/status")
	if err == nil {
		err = json.Unmarshal(raw, &status)
	}
	return status.Store, err
}

// beginSweep erases a person, and has one store sweep without waiting for its night. A store does that when it
// is asked for a checksum. qianma verify --deep would ask all stores and replicas at once.
func (m *agedMorning) beginSweep(ctx context.Context, store process) error {
	calls, err := m.callsTo(store)
	if err != nil {
		return err
	}
	defer calls.Close()
	erased := time.Now()
	if err := m.city.EraseLast(ctx); err != nil {
		return err
	}
	return m.await(ctx, time.Second, readyMax, func() error {
		if status, err := m.sweepStatus(ctx, store); err != nil || status.Swept.After(erased) {
			return err // a small store sweeps at once
		}
		pinned, err := checksum.Pin(ctx, calls, store.Name)
		if err != nil || !pinned.Shards[0].Sweeping {
			return errors.Join(errors.New("the store has nothing to sweep"), err)
		}
		_, err = pinned.Sum(ctx, calls, store.Name) // releases the snapshot, unread
		return err
	})
}

// callsTo connects to a process with the process's own certificate, as qianma verify does.
func (r *stepRun) callsTo(p process) (*rpc.Pool, error) {
	t, err := topology.Load(filepath.Join(r.data(), "topology.json"))
	if err != nil {
		return nil, err
	}
	own := filepath.Join(p.Dir, "tls", p.Name)
	config, err := pki.Client(pki.Files{CA: filepath.Join(r.data(), "ca", "ca.pem"), Cert: own + ".pem", Key: own + ".key"})
	if err != nil {
		return nil, err
	}
	found, _ := t.Find(p.Name)
	return rpc.NewPool(&mux.Dialer{TLS: config, Resolve: func(string) (string, error) { return found.Node, nil }}, rpc.PoolConfig{}), nil
}
