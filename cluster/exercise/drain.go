package exercise

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sync"
	"time"

	"qianma/cluster/registry"
	"qianma/cluster/topology"
)

func drainKey(address string) string { return "drain." + address }

// announceTimeout is how long AnnounceDrain tries at one carrier, whose etcd may just be starting.
const announceTimeout = 5 * time.Second

// AnnounceDrain tells every carrier that the host at address is drained until end. The zero time ends the drain.
func AnnounceDrain(ctx context.Context, data, address string, end time.Time) error {
	t, err := topology.Load(filepath.Join(data, "topology.json"))
	if err != nil {
		return err
	}
	failures := make([]error, len(t.Carriers))
	var carriers sync.WaitGroup
	for i, carrier := range t.Carriers {
		carriers.Go(func() {
			r, err := OpenRegistry(data, t, carrier)
			if err == nil {
				defer r.Close()
				err = putDrain(ctx, r, address, end)
			}
			if err != nil {
				failures[i] = fmt.Errorf("at %s: %w", carrier, err)
			}
		})
	}
	carriers.Wait()
	return errors.Join(failures...)
}

func putDrain(ctx context.Context, r *registry.Registry, address string, end time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	for {
		_, err := r.Put(ctx, drainKey(address), []byte(end.Format(time.RFC3339)), registry.Newest)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(time.Second):
		}
	}
}

// DrainEnds returns when the last announced drain of each host ends, by the host's address. It never asks etcd.
func DrainEnds(r *registry.Registry, t *topology.Topology) map[string]time.Time {
	ends := map[string]time.Time{}
	for _, p := range t.Processes {
		address, _, _ := net.SplitHostPort(p.HTTP)
		announced, _ := r.Get(drainKey(address))
		if end, err := time.Parse(time.RFC3339, string(announced.Value)); err == nil {
			ends[address] = end
		}
	}
	return ends
}
