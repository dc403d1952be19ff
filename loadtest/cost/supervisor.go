package cost

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"qianma/services/client"
)

// Supervisor lists the processes of the province in a data directory, from
// its control socket: by subsystem, and the supervisor itself.
func Supervisor(data string) Source {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		// A socket's path may be too long for its address; its directory,
		// entered through /proc, is short.
		dir, err := os.Open(data)
		if err != nil {
			return nil, err
		}
		defer dir.Close()
		return (&net.Dialer{}).DialContext(ctx, "unix", filepath.Join("/proc/self/fd", fmt.Sprint(dir.Fd()), "control.sock"))
	}
	hc := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	return func() ([]Process, error) {
		var report struct {
			PID       int `json:"pid"`
			Processes []struct {
				Name      string `json:"name"`
				Subsystem string `json:"subsystem"`
				PID       int    `json:"pid"`
			} `json:"processes"`
		}
		if err := client.Call(context.Background(), hc, "http://supervisor", client.Request{Path: "/processes"}, &report); err != nil {
			return nil, fmt.Errorf("control socket: %w", err)
		}
		var out []Process
		for _, p := range report.Processes {
			if p.PID > 0 {
				out = append(out, Process{Name: p.Name, Role: p.Subsystem, PID: p.PID})
			}
		}
		if report.PID > 0 {
			out = append(out, Process{Name: "supervisor", Role: "supervisor", PID: report.PID, Parent: true})
		}
		return out, nil
	}
}

// Every caches a source's answer for a period, because listing the processes costs the supervisor CPU time too.
func Every(period time.Duration, s Source) Source {
	var last []Process
	var at time.Time
	return func() ([]Process, error) {
		if last != nil && time.Since(at) < period {
			return last, nil
		}
		got, err := s()
		if err == nil {
			last, at = got, time.Now()
		}
		return got, err
	}
}

// Self is the generator.
func Self() Process { return Process{Name: "generator", Role: Generator, PID: os.Getpid()} }

// Generator is the role of the load generator's processes.
const Generator = "generator"

// Proxy is the role of a carrier's reverse proxy.
const Proxy = "proxy"

// With adds processes to a source.
func With(s Source, more ...Process) Source {
	return func() ([]Process, error) {
		if s == nil {
			return more, nil
		}
		out, err := s()
		return slices.Concat(out, more), err
	}
}
