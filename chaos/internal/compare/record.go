// Package compare compares the HTTP responses of two builds.
//
// A Recorder records the requests to the older build and its responses. An Explorer generates requests for every route
// of that build's OpenAPI files. Replay sends the same requests to the newer build, and a Report collects the
// differences. No model decides which response is right.
//
// The script chaos/compare copies this package into the older tree, so it may use only names
// that release 0.4 has.
package compare

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"qianma/chaos/internal/history"
)

// Action is a method of a province.
type Action string

// The actions that change a province or read from it.
const (
	Serve   Action = "serve"
	Settle  Action = "settle"
	Advance Action = "advance"
	Cut     Action = "cut"
	Heal    Action = "heal"
	Restart Action = "restart"
	Age     Action = "age"
	Sweep   Action = "sweep"
)

// Event is a call of a province, with the arguments of its action.
type Event struct {
	Action   Action
	Carriers []int
	Duration time.Duration
	Request  Request
	Answer   Answer
}

// Request is an HTTP request that can be sent again.
type Request struct {
	Carrier                      int
	Subsystem, Method, URL, Body string
	Header                       http.Header
	// Route is the operation, such as "display GET /v1/lists/{list}".
	Route string
}

// Answer is the part of a response that is compared.
type Answer struct {
	Status                      int
	ContentType, Location, Body string
}

// Send sends the request to a province.
func (r Request) Send(p history.Province) (Answer, error) {
	req, err := http.NewRequest(r.Method, r.URL, strings.NewReader(r.Body))
	if err != nil {
		return Answer{}, err
	}
	if r.Header != nil {
		req.Header = r.Header.Clone()
	}
	res, err := p.Serve(r.Carrier, r.Subsystem, req)
	if err != nil {
		return Answer{}, fmt.Errorf("%s %s: %w", r.Method, r.URL, err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	return Answer{res.StatusCode, res.Header.Get("Content-Type"), res.Header.Get("Location"), string(body)}, err
}

func (e Event) apply(p history.Province) (answer Answer, err error) {
	switch e.Action {
	case Serve:
		return e.Request.Send(p)
	case Settle:
		err = p.Settle()
	case Advance:
		err = p.Advance(e.Duration)
	case Cut, Heal:
		err = p.Cut(e.Action == Cut)
	case Restart:
		err = p.Restart(e.Carriers[0])
	case Age:
		err = p.(history.Forgetful).Age(e.Duration)
	case Sweep:
		err = p.(history.Forgetful).Sweep(e.Duration, e.Carriers...)
	}
	return answer, err
}

// Replay repeats recorded events on a province, and adds each pair of answers to the report.
func Replay(p history.Province, events []Event, report *Report) error {
	for i, e := range events {
		answer, err := e.apply(p)
		if err != nil {
			return fmt.Errorf("event %d (%s): %w", i, e.Action, err)
		}
		if e.Action == Serve {
			report.Add(e.Request, e.Answer, answer)
		}
	}
	return nil
}

// Recorder is a history.Province and a history.Forgetful that notes every call.
type Recorder struct {
	history.Province
	API    *API
	Events []Event
}

func (r *Recorder) record(e Event) (err error) {
	e.Answer, err = e.apply(r.Province)
	r.Events = append(r.Events, e)
	return err
}

// Serve implements history.Province.
func (r *Recorder) Serve(carrier int, subsystem string, req *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return nil, err
	}
	err = r.record(Event{Action: Serve, Request: Request{
		Carrier: carrier, Subsystem: subsystem, Method: req.Method, URL: req.URL.String(), Body: string(body),
		Header: req.Header, Route: r.API.routeOf(subsystem, req),
	}})
	answer := r.Events[len(r.Events)-1].Answer
	header := http.Header{"Content-Type": {answer.ContentType}, "Location": {answer.Location}}
	return &http.Response{StatusCode: answer.Status, Header: header, Body: io.NopCloser(strings.NewReader(answer.Body))}, err
}

// Until evaluates the condition once, so that its reads are recorded, and ignores the model's verdict.
func (r *Recorder) Until(holds func() error) error {
	_ = holds()
	return nil
}

// Settle implements history.Province.
func (r *Recorder) Settle() error { return r.record(Event{Action: Settle}) }

// Advance implements history.Province.
func (r *Recorder) Advance(d time.Duration) error {
	return r.record(Event{Action: Advance, Duration: d})
}

// Cut implements history.Province.
func (r *Recorder) Cut(cut bool) error {
	if cut {
		return r.record(Event{Action: Cut})
	}
	return r.record(Event{Action: Heal})
}

// Restart implements history.Province.
func (r *Recorder) Restart(carrier int) error {
	return r.record(Event{Action: Restart, Carriers: []int{carrier}})
}

// Age implements history.Forgetful.
func (r *Recorder) Age(d time.Duration) error { return r.record(Event{Action: Age, Duration: d}) }

// Sweep implements history.Forgetful.
func (r *Recorder) Sweep(ahead time.Duration, carriers ...int) error {
	return r.record(Event{Action: Sweep, Duration: ahead, Carriers: carriers})
}

// Held implements history.Forgetful.
func (r *Recorder) Held(pseudonym string) []history.Holding {
	return r.Province.(history.Forgetful).Held(pseudonym)
}
