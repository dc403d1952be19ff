package loadtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/peers"
)

// peer starts another system in the province's place.
func (r *Reach) peer(*Shape) (System, func(), error) {
	dir := r.PeerDir
	if dir == "" {
		dir = filepath.Join(r.Data, "peers", r.Target+"-"+itoa(uint64(os.Getpid())))
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return System{}, nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return System{}, nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	p, err := peers.Start(ctx, r.Target, dir, r.PeerCopies, r.PeerSet)
	if err != nil {
		return System{}, nil, fmt.Errorf("%s: %w", r.Target, errors.Join(err, r.removePeerData(dir)))
	}
	s := System{Name: p.Name, Carriers: p.Places, Processes: p.Processes, Settings: p.Settings}
	workers := cmp.Or(r.PeerWorkers, 2*r.Connections, peerWorkers())
	s.Settings["workers"], s.Settings["timeout_s"] = workers, r.Timeout.Seconds()
	s.Open = func(string) (drive.Target, error) {
		return p.Target(workers, r.Timeout)
	}
	return s, func() { _ = errors.Join(p.Close(), r.removePeerData(dir)) }, nil
}

// peerWorkers returns how many operations are in flight at PostgreSQL. It has a process for each connection, and
// is fastest with few: six for each processor and site, as its users advise. On two processors, that setting did
// 20,000 tests a second in batches at a p99 of 73 ms, whereas 64 for each site did 6,000 at a p99 of 1.4 s.
func peerWorkers() int {
	const perProcessor, places = 6, 2
	return perProcessor * places * runtime.NumCPU()
}

// removePeerData removes a peer's data unless the user chose its directory.
func (r *Reach) removePeerData(dir string) error {
	if r.PeerDir != "" {
		return nil
	}
	return os.RemoveAll(dir)
}
