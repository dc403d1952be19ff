package loadtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/exercise"
	"qianma/loadtest/console"
	"qianma/loadtest/guard"
	"qianma/loadtest/internal/crash"
	"qianma/loadtest/province"
	"qianma/services/client"
)

// Guards keep a load run from harming a live province, as they do a drill.
type Guards struct {
	HarmUsers bool `help:"Go on although the codes of a deployed province fail or become slow. For staging." env:"QIANMA_HARM_USERS"`
}

// stopped is why a guard ended a run.
type stopped struct{ error }

// stopReason returns why a guard cancelled ctx, or nil if no guard did.
func stopReason(ctx context.Context) []string {
	if why, ok := errors.AsType[stopped](context.Cause(ctx)); ok {
		return []string{why.Error()}
	}
	return nil
}

// begin refuses a run if the lever is pulled, and otherwise announces it to the province. The context
// that it returns ends when an operator stops the run, or when real users suffer.
func (g Guards) begin(ctx context.Context, system System, profile string, stderr io.Writer) (_ context.Context, end func(), _ error) {
	e := system.Endpoints
	if e == nil {
		return ctx, func() {}, nil
	}
	controls := guard.At(e.Data)
	if err := controls.Pulled(); err != nil {
		return nil, nil, err
	}
	watches := []func(context.Context) error{controls.Watch()}
	if _, err := os.Stat(filepath.Join(e.Data, "hosts.json")); err == nil && !g.HarmUsers {
		users := usersOf(e)
		if err := users.Check(ctx); err != nil {
			fmt.Fprintf(stderr, "warning: this run will not stop if users suffer: %v\n", err)
		}
		watches = append(watches, users.AwaitHarm)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	for _, watch := range watches {
		watching.Go(func() {
			defer crash.Guard()
			if why := watch(ctx); why != nil {
				cancel(stopped{why})
			}
		})
	}
	withdraw := exercise.Announce(e.Data, exercise.Load, profile)
	return ctx, func() {
		cancel(nil)
		watching.Wait()
		withdraw()
	}, nil
}

// usersOf watches the codes at all carriers, also at those that the run does not load. It asks the
// processes directly where it can, because a proxy does not pass metrics on.
func usersOf(e *province.Endpoints) (users guard.Users) {
	if direct, err := province.LoadEndpoints(e.Data); err == nil {
		e = direct
	}
	transport := &http.Transport{TLSClientConfig: e.TLS(), DisableKeepAlives: true}
	sre := &http.Client{Timeout: 3 * time.Second, Transport: e.Passes().Transport(transport, access.SRE)}
	for _, processes := range e.Carriers {
		for _, subsystem := range []string{catalog.CodeServer, catalog.Display} {
			for _, base := range processes[subsystem] {
				metrics := func(ctx context.Context) ([]byte, error) {
					res, err := client.Send(ctx, sre, base, client.Request{Path: "/metrics"})
					if err != nil {
						return nil, err
					}
					return res.Body, nil
				}
				users.Sources = append(users.Sources, guard.CodeSource{Name: base, Subsystem: subsystem, Metrics: metrics})
			}
		}
	}
	return users
}

// isBare reports whether a command line says neither what to send nor how much.
func isBare(k *kong.Context) bool {
	return !slices.ContainsFunc(k.Path, func(p *kong.Path) bool {
		return p.Positional != nil || p.Flag != nil && slices.Contains([]string{"rate", "duration", "plan", "closed"}, p.Flag.Name)
	})
}

// confirm asks before a bare run: somebody may only have wanted to see the subcommands.
func (c *RunCommand) confirm(ctx context.Context, in io.Reader, out io.Writer, system System) error {
	where := system.Name
	if system.Endpoints != nil {
		where = "the province in " + system.Endpoints.Data
	}
	fmt.Fprintf(out, "This sends %s tests a second for %.0f seconds to %s.\nThe tests are synthetic, and stay there. Start? [y/N] ",
		console.Count(defaultRates[c.Profile]), c.Duration.Seconds(), where)
	answer := make(chan string, 1)
	go func() { // after an interrupt it ends with the process
		line, _ := bufio.NewReader(in).ReadString('\n')
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case a := <-answer:
		if a == "y" || a == "yes" {
			return nil
		}
	case <-ctx.Done():
	}
	return usageError{errors.New("nothing was sent; for a small run, try: qianma load booth --rate 500 --duration 10s")}
}
