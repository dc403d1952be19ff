//go:build system && !race

package modeltest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/chaos/internal/history"
	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/internal/admin"
	"qianma/internal/netfault/link"
)

// TestProcessesAgreeWithTheModel plays the first seeds against one province of real processes,
// with real restarts and cuts. Its clock cannot be driven, so no days pass.
func TestProcessesAgreeWithTheModel(t *testing.T) {
	p := startProcesses(t)
	for seed := *from; seed < *from+3; seed++ {
		drawn := slices.DeleteFunc(history.Draw(seed, 50), func(s history.Step) bool { return s.Verb == "wait" })
		if f := history.Play(p, seed, drawn); f != nil {
			t.Fatalf("seed %d:\n%v", seed, f)
		}
		check(errors.Join(p.Cut(false), p.Settle()))
	}
}

const (
	// patience is how long what must come may take.
	patience = 3 * time.Minute
	// commandWait is the same for a command, which may fill a whole demo.
	commandWait = 8 * time.Minute
	// answersStand is how long a display may use an answer of a middle store that has changed.
	answersStand = time.Second
)

// processes is a history.Province that `qianma up` has started. Requests go to the first
// process of each subsystem, and those for one carrier's codes to its code server.
type processes struct {
	ctx    context.Context
	world  *admin.World
	issuer *access.Keys
	urls   map[string]map[string][]string // by carrier and subsystem
	client http.Client

	cut      bool
	tested   bool      // nucleic was written to since the last Settle
	standing time.Time // until when displays may not know of that
}

// commandOf returns a function that runs the command of a build on a data directory.
func commandOf(t *testing.T, bin, data string) func(args ...string) {
	if bin == "" {
		t.Fatal("QIANMA_BIN names no folder of programs: run make system")
	}
	return func(args ...string) {
		if out, err := exec.Command(filepath.Join(bin, "qianma"), append(args, "--wait", commandWait.String(), "--data", data)...).CombinedOutput(); err != nil {
			t.Fatalf("qianma %s: %v\n%s", args[0], err, out)
		}
	}
}

func startProcesses(t *testing.T) *processes {
	data := filepath.Join(t.TempDir(), "data")
	qianma := commandOf(t, os.Getenv("QIANMA_BIN"), data)
	t.Cleanup(func() { qianma("down") })
	qianma("up", "--detach", "--links", "proxied", "--division", history.Division)
	return openProcesses(t, data)
}

// openProcesses connects to a province that runs.
func openProcesses(t *testing.T, data string) *processes {
	var endpoints struct {
		Carriers map[string]map[string][]string
	}
	check(json.Unmarshal(must(os.ReadFile(filepath.Join(data, "endpoints.json"))), &endpoints))
	p := &processes{ctx: t.Context(), world: must(admin.Open(data)), urls: endpoints.Carriers, client: http.Client{Timeout: time.Minute}}
	p.issuer = must(access.OpenKeys(filepath.Join(data, "secrets"), history.Carriers[0]))
	t.Cleanup(p.world.Close)
	return p
}

func (p *processes) Now() time.Time { return time.Now() }

func (p *processes) Pass(c access.Caller) (string, error) {
	return p.issuer.Issue(p.world.Topology.Province, c, time.Now(), 0)
}

// Serve repeats a request, as every client does, while the province says that it cannot answer.
func (p *processes) Serve(carrier int, subsystem string, r *http.Request) (res *http.Response, err error) {
	if carrier == 0 && r.URL.Path == "/v1/code" && p.world.Topology.Runs(catalog.CodeServer) {
		subsystem = catalog.CodeServer
	}
	r.URL.Scheme, r.URL.Host, _ = strings.Cut(p.urls[history.Carriers[carrier]][subsystem][0], "://")
	if subsystem == catalog.Nucleic {
		p.tested = true
	} else if r.Method != http.MethodGet && r.URL.Path != "/v1/codes/batch" {
		<-time.After(time.Until(p.standing))
	}
	err = p.Until(func() error {
		r.Body = must(r.GetBody())
		if res, err = p.client.Do(r); err != nil {
			return err
		}
		if res.StatusCode == http.StatusTooManyRequests || res.StatusCode > http.StatusInternalServerError {
			defer res.Body.Close()
			said, _ := io.ReadAll(res.Body)
			return fmt.Errorf("%s: %s", res.Status, said)
		}
		return nil
	})
	return res, err
}

func (p *processes) Until(holds func() error) error {
	for deadline := time.Now().Add(patience); ; <-time.After(50 * time.Millisecond) {
		if err := holds(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func (p *processes) Settle() error {
	err := p.Until(func() error {
		if p.cut {
			return errors.Join(p.level(history.Carriers[0]), p.level(history.Carriers[1]))
		}
		return p.level("")
	})
	if p.tested {
		p.tested, p.standing = false, time.Now().Add(answersStand)
	}
	return err
}

// level says which process of a carrier ("": of both) lacks facts that another one has.
func (p *processes) level(carrier string) error {
	for _, holders := range [][]string{{catalog.Display}, {catalog.Nucleic, catalog.MiddleStore}} {
		var first *admin.Marks
		for _, subsystem := range holders {
			for _, process := range p.world.Topology.Select(carrier, subsystem) {
				marks, err := p.world.Marks(p.ctx, process.Name)
				if err != nil {
					return err
				}
				if first == nil {
					first = &marks
				}
				for _, origins := range []map[string]admin.Mark{first.Origins, marks.Origins} {
					for origin := range origins {
						shared := strings.Contains(origin, "/"+holders[0]+"/") // a middle store also has vaccine's
						if shared && first.Origins[origin].Seq != marks.Origins[origin].Seq {
							return fmt.Errorf("%s and %s differ in %s", first.Process, marks.Process, origin)
						}
					}
				}
			}
		}
	}
	return nil
}

func (p *processes) Advance(time.Duration) error { return errors.ErrUnsupported }

func (p *processes) Cut(cut bool) error {
	const id = "model"
	if p.cut = cut; !cut {
		return p.world.RemoveRule(p.ctx, id)
	}
	between := link.Rule{ID: id, From: link.Selector{Carrier: history.Carriers[0]}, To: link.Selector{Carrier: history.Carriers[1]}, Both: true, Refuse: true, Reset: true}
	return p.world.SetRule(p.ctx, between, time.Hour)
}

func (p *processes) Restart(carrier int) error {
	for _, subsystem := range []string{catalog.Nucleic, catalog.MiddleStore, catalog.Display} {
		name := p.world.Topology.Select(history.Carriers[carrier], subsystem)[0].Name
		before, err := p.world.Process(p.ctx, name)
		if err == nil {
			err = p.world.Do(p.ctx, name, "restart")
		}
		if err == nil {
			err = p.Until(func() error {
				if now, err := p.world.Process(p.ctx, name); err != nil || now.PID == before.PID || now.State != admin.Ready {
					return errors.Join(fmt.Errorf("%s is not ready after its restart", name), err)
				}
				return nil
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
