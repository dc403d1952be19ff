package apply

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// deliverIssuersMax bounds DeliverIssuers.
const deliverIssuersMax = time.Minute

// DeliverIssuers sends the keys that sign access tokens to all hosts concurrently, without any other change. The
// error lists the hosts that still have the old keys. It does nothing for a single-machine province.
func DeliverIssuers(ctx context.Context, data string) error {
	hosts, err := fleet.Open(province.Layout(data))
	if err != nil || hosts == nil {
		return err
	}
	lock, err := province.LockSite(data)
	if err != nil {
		return problem.Wrap(err, problem.Conflict, "the hosts trust the old keys, and not the new ones: "+data+" is in use", "run qianma apply as soon as it is free")
	}
	defer lock.Close()
	ctx, cancel := context.WithTimeout(ctx, deliverIssuersMax)
	defer cancel()
	j := &job{Command: &Command{Source: Source{Data: data}, Unattended: true, Wait: deliverIssuersMax}, out: term.New(io.Discard, io.Discard), fleet: hosts}
	var mu sync.Mutex
	var wg sync.WaitGroup
	var failures []string
	for _, h := range hosts.Hosts {
		wg.Go(func() {
			if err := j.deliverIssuers(ctx, h); err != nil {
				mu.Lock()
				defer mu.Unlock()
				failures = append(failures, h.Name+": "+problem.From(err).Message)
			}
		})
	}
	wg.Wait()
	if len(failures) == 0 {
		return nil
	}
	return problem.New(problem.Unavailable, "these hosts trust the old keys, and not the new ones:\n  "+strings.Join(failures, "\n  "), "run qianma apply now")
}

// deliverIssuers copies the keys into a host's parcel. It delivers the parcel only if the keys are its only change.
func (j *job) deliverIssuers(ctx context.Context, h province.Host) error {
	l := province.Layout(j.Data)
	parcel := province.Layout(filepath.Join(l.HostFolder(h.Name), "parcel"))
	before, err := province.Digest(string(parcel))
	if err != nil {
		return err
	}
	for _, name := range []string{access.IssuersFile, access.IssuerFile(h.Carrier)} {
		to := filepath.Join(parcel.Secrets(), name)
		if _, err := os.Stat(to); errors.Is(err, fs.ErrNotExist) {
			continue // the host's processes issue no access tokens
		}
		raw, err := os.ReadFile(filepath.Join(l.Secrets(), name))
		if err == nil {
			err = province.Replace(to, raw, 0o600)
		}
		if err != nil {
			return err
		}
	}
	state, err := j.fleet.Host(h.Name).Host(ctx)
	if err != nil {
		return err
	}
	if state.Parcel != before {
		return problem.New(problem.Conflict, "its folder has other changes that were not applied yet", "")
	}
	return j.updateHost(ctx, h)
}
