package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/population"
	"qianma/loadtest/province"
)

const (
	gatePeople   = 10 // healthy, and as many positive
	healthySeed  = 3
	positiveSeed = 4
	scanInterval = 500 * time.Millisecond
)

// gate scans saved green codes during the overloads, and asks about them as the gate's page does.
type gate struct {
	passes            *access.Passes
	healthy, positive scans
}

type scans struct {
	tokens                   []string
	scanned, passed, stopped int // the others were asked for a document
}

// newGate has two groups save a green code. One group then tests positive.
func (r *stepRun) newGate(ctx context.Context, e *province.Endpoints) (*gate, error) {
	g := &gate{passes: e.Passes()}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: e.TLS()}}
	defer client.CloseIdleConnections()
	carriers, _ := e.Pick(nil) // all of them: no error
	display := e.Carriers[carriers[0]]["display"][0]
	for seed, group := range map[int]*scans{healthySeed: &g.healthy, positiveSeed: &g.positive} {
		if err := r.preload(ctx, seed, gatePeople, 1); err != nil {
			return nil, err
		}
		var people []string
		if err := province.EachPhone(e, population.New(uint64(seed), gatePeople), func(person, _ string) { people = append(people, person) }); err != nil {
			return nil, err
		}
		for _, person := range people {
			var code struct {
				Token string `json:"offline_token"`
			}
			if err := exchangeJSON(ctx, client, http.MethodGet, display+"/v1/code?include=offline&person="+person, g.passes.For(access.Officer), "", &code); err != nil {
				return nil, fmt.Errorf("saving a code: %w", err)
			}
			group.tokens = append(group.tokens, code.Token)
		}
	}
	_, err := r.load(ctx, "preload", "--seed", positiveSeed, "--people", gatePeople, "--positive", 1, "--shared")
	r.catchUp(ctx)
	return g, err
}

// watch scans through a proxy until stop is called.
func (g *gate) watch(ctx context.Context, p *proxy) (stop func()) {
	watching, cancel := context.WithCancel(ctx)
	var scanner sync.WaitGroup
	scanner.Go(func() {
		client := &http.Client{Timeout: crowd.Patience, Transport: &http.Transport{TLSClientConfig: trustIn(p), ForceAttemptHTTP2: true}}
		defer client.CloseIdleConnections()
		for pause(watching, scanInterval) {
			g.scan(ctx, client, p, &g.healthy)
			g.scan(ctx, client, p, &g.positive)
		}
	})
	return func() {
		cancel()
		scanner.Wait()
	}
}

func (g *gate) scan(ctx context.Context, client *http.Client, p *proxy, group *scans) {
	body := fmt.Sprintf(`{"token":%q}`, group.tokens[group.scanned%len(group.tokens)])
	group.scanned++
	var answer struct{ Current *struct{ Instruction string } }
	err := exchangeJSON(ctx, client, http.MethodPost, p.origins().Reserved+"/v1/verify?current=true", g.passes.For(access.Gate), body, &answer)
	switch {
	case err != nil || answer.Current == nil:
	case answer.Current.Instruction == "pass":
		group.passed++
	default:
		group.stopped++
	}
}

// judge also wants healthy people to pass: a gate that passes nobody proves nothing.
func (g *gate) judge() measurement {
	text := fmt.Sprintf("%d of %d passed, %d were stopped at once; %d of %d healthy people passed without a document",
		g.positive.passed, g.positive.scanned, g.positive.stopped, g.healthy.passed, g.healthy.scanned)
	return measurement{verdict: heldIf(g.positive.passed == 0 && g.healthy.passed > 0), value: float64(g.positive.passed), text: text}
}

func exchangeJSON(ctx context.Context, client *http.Client, method, url, pass, body string, answer any) error {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header = http.Header{"Authorization": {"Bearer " + pass}, "Content-Type": {"application/json"}}
	res, err := client.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answered %s", req.URL.Path, res.Status)
	}
	return json.NewDecoder(res.Body).Decode(answer)
}
