// Package exercise tells a province that a drill, a load run or a drain is under way, so that the
// on-call engineer does not mistake it for an outage.
//
// A run announces itself in the registry of every carrier, and renews the announcement
// while it lasts. The announcement of a run that has died expires within half a minute.
// It is not a lock: it keeps no run out, and a run goes on if etcd is unreachable.
// A drain outlasts its command, so its announcement says when it ends.
package exercise

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"path/filepath"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/registry"
	"qianma/cluster/topology"
)

// Kind is the type of a run.
type Kind string

// The kinds.
const (
	Drill Kind = "drill"
	Load  Kind = "load"
)

func (k Kind) key() string { return "exercise." + string(k) }

// Run is a drill or a load run.
type Run struct {
	Kind  Kind      `json:"kind"`
	Name  string    `json:"name"` // of the drill, or of the load's profile
	Since time.Time `json:"since"`
}

const (
	renewEvery = 10 * time.Second
	validFor   = 3 * renewEvery
)

// UnderWay returns the runs that a process knows of, the drill first. Of several load runs it
// returns one. It never asks etcd.
func UnderWay(r *registry.Registry, now time.Time) []Run {
	var runs []Run
	for _, kind := range []Kind{Drill, Load} {
		p, _ := r.Get(kind.key())
		var run Run
		if json.Unmarshal(p.Value, &run) == nil && now.Sub(p.At).Abs() < validFor {
			runs = append(runs, run)
		}
	}
	return runs
}

// Announce announces a run to the province of a data directory, until end is called.
// It returns at once, and does nothing if the directory has no topology.
func Announce(data string, kind Kind, name string) (end func()) {
	t, err := topology.Load(filepath.Join(data, "topology.json"))
	if err != nil {
		return func() {}
	}
	run := Run{Kind: kind, Name: name, Since: time.Now().UTC().Truncate(time.Second)}
	ctx, cancel := context.WithCancel(context.Background())
	var carriers sync.WaitGroup
	for _, carrier := range t.Carriers {
		carriers.Go(func() {
			if r, err := OpenRegistry(data, t, carrier); err == nil {
				defer r.Close()
				renew(ctx, r, run)
			}
		})
	}
	return func() {
		cancel()
		carriers.Wait()
	}
}

// renew keeps an announcement valid until ctx ends, and then withdraws it.
func renew(ctx context.Context, r *registry.Registry, run Run) {
	value, _ := json.Marshal(run) // strings and a time
	lasting := context.WithoutCancel(ctx)
	for ctx.Err() == nil {
		next := renewEvery
		if _, err := r.Put(lasting, run.Kind.key(), value, registry.Newest); err != nil {
			next = time.Second // a drill may have killed etcd
		}
		select {
		case <-ctx.Done():
		case <-time.After(next):
		}
	}
	if p, _ := r.Get(run.Kind.key()); string(p.Value) == string(value) { // else another run has announced itself
		_, _ = r.Put(lasting, run.Kind.key(), nil, p.Version) // it expires anyway
	}
}

// OpenRegistry connects a command to a carrier's own etcd, with a certificate from the data directory.
func OpenRegistry(data string, t *topology.Topology, carrier string) (*registry.Registry, error) {
	cfg := registry.Config{Carrier: carrier, Name: "drill", Topology: t, CallTimeout: time.Second}
	for _, b := range t.Select(carrier, catalog.Backbone) {
		if _, _, err := net.SplitHostPort(b.Etcd); err != nil {
			continue
		}
		if cfg.TLS == nil {
			own := filepath.Join(data, b.Carrier, b.Name, "tls", b.Name)
			cfg.TLS, _ = pki.Client(pki.Files{CA: filepath.Join(data, "ca", "ca.pem"), Cert: own + ".pem", Key: own + ".key"}) // an insecure province has none
		}
		scheme := "https://"
		if cfg.TLS == nil {
			scheme = "http://"
		}
		cfg.Endpoints = append(cfg.Endpoints, scheme+b.Etcd)
	}
	if len(cfg.Endpoints) == 0 {
		return nil, fmt.Errorf("%s runs no etcd of its own", carrier)
	}
	return registry.Open(cfg)
}
