package loadtest

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime/pprof"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/loadtest/internal/crash"
	"qianma/services/client"
)

// profileProcesses takes a CPU profile of this process and of every process of the province, over the
// middle of the run. With several generators, each profiles itself and their parent profiles the
// province. The returned function waits for the profiles. Profiles that cannot be fetched are omitted.
func (c *RunCommand) profileProcesses(ctx context.Context, s System) func() {
	if !c.Pprof || s.Endpoints == nil {
		return func() {}
	}
	dir := filepath.Join(c.Out, "pprof")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return func() {}
	}
	wait, length := c.Duration/4, max(time.Second, min(c.Duration/2, 30*time.Second))
	var wg sync.WaitGroup
	if c.Generators <= 1 {
		wg.Go(func() {
			defer crash.Guard()
			profileSelf(ctx, filepath.Join(dir, "generator.pb.gz"), wait, length)
		})
	}
	if c.Unmetered {
		return wg.Wait
	}
	transport := &http.Transport{TLSClientConfig: s.Endpoints.TLS(), DisableKeepAlives: true}
	sre := &http.Client{Transport: s.Endpoints.Passes().Transport(transport, access.SRE)}
	for carrier, subsystems := range s.Endpoints.Carriers {
		for subsystem, bases := range subsystems {
			for i, base := range bases {
				path := filepath.Join(dir, fmt.Sprintf("%s-%s-%d.pb.gz", carrier, subsystem, i+1))
				url := fmt.Sprintf("%s/debug/pprof/profile?seconds=%d", base, int(length.Seconds()))
				wg.Go(func() {
					defer crash.Guard()
					fetchProfile(ctx, sre, url, path, wait, length+30*time.Second)
				})
			}
		}
	}
	return wg.Wait
}

func profileSelf(ctx context.Context, path string, wait, length time.Duration) {
	if !clock.Wait(ctx, clock.Real, wait) {
		return
	}
	f, err := os.Create(path)
	if err != nil {
		return
	}
	defer f.Close()
	if pprof.StartCPUProfile(f) == nil {
		clock.Wait(ctx, clock.Real, length)
		pprof.StopCPUProfile()
	}
}

func fetchProfile(ctx context.Context, sre *http.Client, url, path string, wait, limit time.Duration) {
	if !clock.Wait(ctx, clock.Real, wait) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if res, err := client.Send(ctx, sre, url, client.Request{}); err == nil && os.WriteFile(path, res.Body, 0o666) != nil {
		_ = os.Remove(path)
	}
}
