package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/display/token"
	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/province"
)

const (
	groupSize    = 4 // people who stay healthy, or turn red together
	gatePeople   = 3 * groupSize
	scanInterval = 1500 * time.Millisecond // of each person
)

// The groups, by the overload in which they turn red.
const (
	healthyGroup = iota
	proxyGroup
	codeServerGroup
)

// gate scans saved green codes through a proxy, and asks about them as the gate's page does.
type gate struct {
	passes           *access.Passes
	direct           *http.Client
	display, nucleic string // of the other carrier, so that a restriction or positive result has the longest path

	mu      sync.Mutex // guards what the holders count
	holders []*holder
}

// holder is a person who shows a saved green code again and again.
type holder struct {
	person   string
	saved    token.Saved
	turnsRed bool
	redSince time.Time // when the restriction or result was acknowledged

	scans, passes, stops int           // after the other scans the gate asks for a document
	lastPass             time.Duration // after redSince
	passedAfterStop      bool
}

type object = map[string]any

// newGate has people save a green code. All but the first group will turn red.
func newGate(ctx context.Context, e *province.Endpoints, phones []crowd.Phone) (*gate, error) {
	carriers, _ := e.Pick(nil) // all of them: no error
	other := e.Carriers[carriers[len(carriers)-1]]
	g := &gate{passes: e.Passes(), display: other["display"][0], nucleic: other["nucleic"][0]}
	g.direct = &http.Client{Transport: &http.Transport{TLSClientConfig: e.TLS(), DisableKeepAlives: true}}
	for i, phone := range phones {
		var code struct {
			Colour string
			token.Saved
		}
		if _, err := g.call(ctx, g.direct, access.Officer, g.display+"/v1/code?include=offline&person="+phone.Person, nil, &code); err != nil {
			return nil, fmt.Errorf("saving a code: %w", err)
		}
		if code.Colour != "green" {
			return nil, fmt.Errorf("a healthy person saved a %s code", code.Colour)
		}
		g.holders = append(g.holders, &holder{person: phone.Person, saved: code.Saved, turnsRed: i >= groupSize})
	}
	return g, nil
}

// uncounted returns a gate that makes the same load, but whose scans are not judged.
func (g *gate) uncounted() *gate {
	twin := &gate{passes: g.passes}
	for _, h := range g.holders {
		twin.holders = append(twin.holders, &holder{saved: h.saved})
	}
	return twin
}

// watch scans every holder's code until ctx ends.
func (g *gate) watch(ctx context.Context, p *proxy) {
	client := &http.Client{Timeout: crowd.Patience, Transport: &http.Transport{TLSClientConfig: trustIn(p), ForceAttemptHTTP2: true}}
	defer client.CloseIdleConnections()
	var scans sync.WaitGroup
	defer scans.Wait()
	for i := 0; clock.Wait(ctx, clock.Real, scanInterval/time.Duration(len(g.holders))); i++ {
		scans.Go(func() { g.scan(ctx, client, p, g.holders[i%len(g.holders)]) })
	}
}

func (g *gate) scan(ctx context.Context, client *http.Client, p *proxy, h *holder) {
	var answer struct{ Current struct{ Instruction string } }
	// After a failure there is no instruction, and the gate asks for a document.
	_, _ = g.call(ctx, client, access.Gate, p.origins().Reserved+"/v1/verify?current=true", object{"token": h.saved.At(time.Now())}, &answer)
	if ctx.Err() != nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	h.count(answer.Current.Instruction, time.Now())
}

func (h *holder) count(instruction string, now time.Time) {
	h.scans++
	switch instruction {
	case "stop":
		h.stops++
	case "pass":
		h.passes++
		h.passedAfterStop = h.stops > 0
		if !h.redSince.IsZero() {
			h.lastPass = now.Sub(h.redSince)
		}
	}
}

// turnRed restricts half of a group, and reports the other half positive.
func (g *gate) turnRed(ctx context.Context, group int) error {
	for i, h := range g.holders[group*groupSize:][:groupSize] {
		turn := g.restrict
		if i%2 == 1 {
			turn = g.reportPositive
		}
		if err := turn(ctx, h.person); err != nil {
			return fmt.Errorf("turning a code red: %w", err)
		}
		g.mu.Lock()
		h.redSince = time.Now()
		g.mu.Unlock()
	}
	return nil
}

func (g *gate) restrict(ctx context.Context, person string) error {
	restriction := object{"person": person, "reason": "close_contact", "evidence": "load test", "source": "520103", "scope": "province"}
	header, err := g.call(ctx, g.direct, access.Officer, g.display+"/v1/restrictions", restriction, new(object))
	if err != nil {
		return err
	}
	location, err := url.Parse(header.Get("Location"))
	if err != nil {
		return err
	}
	_, err = g.call(ctx, g.direct, access.Approver, g.display+"/v1/approvals", object{"proposal": location.Query().Get("proposal")}, new(object))
	return err
}

func (g *gate) reportPositive(ctx context.Context, person string) error {
	now := time.Now()
	tube := fmt.Sprint("G", now.UnixMicro())
	swab := object{"tube": tube, "pool": 1, "site": "520103-load", "person": person, "sampled_at": now}
	if _, err := g.call(ctx, g.direct, access.Booth, g.nucleic+"/v1/registrations", swab, new(object)); err != nil {
		return err
	}
	result := object{"tube": tube, "lab": "lab-1", "outcome": "positive", "tested_at": now, "reported_at": now}
	_, err := g.call(ctx, g.direct, access.Lab, g.nucleic+"/v1/results", result, new(object))
	return err
}

// judge requires that everybody who turned red is stopped within the target, and never passes
// again. Healthy people must pass: a gate that only asks for documents proves nothing.
func (g *gate) judge() measurement {
	g.mu.Lock()
	defer g.mu.Unlock()
	var red, stopped, healthyScans, healthyPasses int
	var lastPass time.Duration
	for _, h := range g.holders {
		if !h.turnsRed {
			healthyScans += h.scans
			healthyPasses += h.passes
			continue
		}
		red++
		lastPass = max(lastPass, h.lastPass)
		if h.stops > 0 && !h.passedAfterStop {
			stopped++
		}
	}
	seconds := lastPass.Seconds()
	text := fmt.Sprintf("%d of %d were stopped, and none of those passed again; the last pass was %.1f s after turning red; %d of %d scans of healthy people needed no document",
		stopped, red, seconds, healthyPasses, healthyScans)
	return measurement{verdict: heldIf(stopped == red && gateRefusesRed.meets(seconds) && healthyPasses > 0), value: seconds, text: text}
}

// call posts body with a role's access token, or sends a GET if body is nil.
func (g *gate) call(ctx context.Context, client *http.Client, role access.Role, target string, body object, answer any) (http.Header, error) {
	method, encoded := http.MethodGet, []byte(nil)
	if body != nil {
		method = http.MethodPost
		encoded, _ = json.Marshal(body) // it has only strings, numbers and times
	}
	req, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(encoded))
	if err != nil {
		return nil, err
	}
	req.Header = http.Header{"Authorization": {"Bearer " + g.passes.For(role)}, "Content-Type": {"application/json"}}
	res, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusMultipleChoices {
		problem, _ := io.ReadAll(res.Body)
		return nil, fmt.Errorf("%s answered %s: %s", req.URL.Path, res.Status, problem)
	}
	return res.Header, json.NewDecoder(res.Body).Decode(answer)
}
