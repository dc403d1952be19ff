package equal

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"sync"
	"time"

	"qianma/cluster/fact"
	"qianma/internal/api/nodeapi"
	"qianma/services/client"
)

// Holder is a process that should store the facts of some subsystems, for the shards that are placed on it.
type Holder struct {
	Name       string
	URL        string
	Subsystems []string
}

// Mark is a holder's watermark for one origin.
type Mark struct {
	Seq    uint64 `json:"seq"`
	Digest string `json:"digest"`
}

// Difference describes a holder whose watermark differs from the highest watermark.
type Difference struct {
	Origin  string `json:"origin"`
	Process string `json:"process"`
	What    string `json:"what"`
	Have    Mark   `json:"have"`
	Want    Mark   `json:"want"`
}

// Report is the result of comparing the watermarks.
type Report struct {
	Equal       bool              `json:"equal"`
	Facts       uint64            `json:"facts"`   // the total over all origins
	Origins     map[string]Mark   `json:"origins"` // the highest watermark of each origin
	Holders     int               `json:"holders"`
	Differences []Difference      `json:"differences"`
	Unreachable map[string]string `json:"unreachable"`
	// Missing lists the origins for which the data directory has recorded more facts than any holder has.
	Missing []string `json:"missing,omitempty"`
	// Deep is set with --deep. Equal then covers both comparisons.
	Deep *Deep `json:"deep,omitempty"`
}

// marksResponse is the body of GET /v1/marks.
type marksResponse struct {
	Process string          `json:"process"`
	Origins map[string]Mark `json:"origins"`
	Holders [][]string      `json:"holders"` // each shard's holders, if shards are placed
}

// shouldHold reports whether a holder should have an origin. a is nil if the holder is unreachable.
func (h Holder) shouldHold(a *marksResponse, origin string) bool {
	o, err := fact.ParseOrigin(origin)
	placed := err == nil && a != nil && int(o.Shard) < len(a.Holders)
	if placed && !slices.Contains(a.Holders[o.Shard], a.Process) {
		return false
	}
	return slices.Contains(h.Subsystems, subsystem(origin))
}

func check(ctx context.Context, client *http.Client, holders []Holder) (Report, []*marksResponse) {
	r := Report{Origins: map[string]Mark{}, Holders: len(holders), Unreachable: map[string]string{}}
	answers := make([]*marksResponse, len(holders))
	var wg sync.WaitGroup
	var mu sync.Mutex
	for i, h := range holders {
		wg.Go(func() {
			a, err := fetchMarks(ctx, client, h)
			mu.Lock()
			defer mu.Unlock()
			answers[i] = a
			if err != nil {
				r.Unreachable[h.Name] = err.Error()
			}
		})
	}
	wg.Wait()
	r.compare(holders, answers)
	r.Equal = len(holders) > 0 && len(r.Differences) == 0 && len(r.Unreachable) == 0
	return r, answers
}

// requestTimeout limits one request.
const requestTimeout = 5 * time.Second

func fetchMarks(ctx context.Context, hc *http.Client, h Holder) (*marksResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	a := new(marksResponse)
	switch res, err := client.Send(ctx, hc, h.URL, nodeapi.ShowMarks().Request()); {
	case res == nil:
		return nil, errors.New("does not answer")
	case err != nil:
		return nil, fmt.Errorf("answers with status %d", res.Status)
	case res.Decode(a) != nil:
		return nil, errors.New("answers with something that is not marks")
	}
	return a, nil
}

func (r *Report) compare(holders []Holder, answers []*marksResponse) {
	for _, answer := range answers {
		if answer == nil {
			continue
		}
		for origin, m := range answer.Origins {
			if best, ok := r.Origins[origin]; !ok || m.Seq > best.Seq {
				r.Origins[origin] = m
			}
		}
	}
	origins := make([]string, 0, len(r.Origins))
	for o, m := range r.Origins {
		origins = append(origins, o)
		r.Facts += m.Seq
	}
	sort.Strings(origins)
	for _, o := range origins {
		for i, h := range holders {
			if answers[i] != nil && h.shouldHold(answers[i], o) {
				r.compareMark(o, h, answers[i].Origins[o])
			}
		}
	}
}

// compareMark records a Difference if a holder's watermark is not the highest.
func (r *Report) compareMark(origin string, h Holder, have Mark) {
	want := r.Origins[origin]
	d := Difference{Origin: origin, Process: h.Name, Have: have, Want: want}
	switch {
	case have == want, want.Seq == 0: // an origin without facts is complete everywhere
		return
	case have.Seq == want.Seq:
		d.What = "holds other facts at the same addresses"
	default:
		d.What = fmt.Sprintf("is %d facts behind", want.Seq-have.Seq)
	}
	r.Differences = append(r.Differences, d)
}

// subsystem returns the text between the first two slashes of an origin, or "".
func subsystem(origin string) string {
	slash := 0
	for i, c := range origin {
		if c != '/' {
			continue
		}
		if slash > 0 {
			return origin[slash+1 : i]
		}
		slash = i
	}
	return ""
}
