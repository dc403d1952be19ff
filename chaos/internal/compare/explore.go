package compare

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"qianma/chaos/internal/history"
	"qianma/cluster/access"
)

var pseudonym = regexp.MustCompile(`\bp_\w+`)

// Explorer makes up requests from a seed, and sends them through a Recorder.
type Explorer struct {
	// Err is the first failure to get any answer. No request is sent after it.
	Err error

	recorder *Recorder
	values   values
	learned  int // number of the recorder's events already learned from
	sent     int
}

// NewExplorer returns an explorer that reuses values from the recorder's events, and prefers those of the JSON text
// vocabulary.
func NewExplorer(r *Recorder, seed uint64, vocabulary string) *Explorer {
	e := &Explorer{recorder: r, values: values{Rand: rand.New(rand.NewPCG(seed, 0)), now: r.Now, known: map[string][]any{}, seen: map[string]bool{}}}
	e.values.learn(vocabulary)
	e.values.preferred = maps.Clone(e.values.known)
	return e
}

// Accepted reports whether a request was answered, and none of its rows refused.
func (a Answer) Accepted() bool {
	var counts struct{ Rejected int }
	_ = json.Unmarshal([]byte(a.Body), &counts) // other answers have no rows
	return a.Status < http.StatusBadRequest && counts.Rejected == 0
}

// Caller returns a caller that has one role in the whole province.
func Caller(role string) access.Caller {
	roles, _ := access.ParseRoles([]string{role})
	return access.Caller{Principal: "explorer-" + role, Roles: roles, Division: history.Division}
}

// Send sends a request to either carrier. If that makes a proposal, a second person approves it.
func (e *Explorer) Send(by access.Caller, subsystem, method, target string, body any) Answer {
	request := Request{Carrier: e.values.IntN(2), Subsystem: subsystem, Method: method, URL: target}
	answer := e.send(by, request, body)
	if _, proposal, waits := strings.Cut(answer.Location, "proposal="); waits {
		second := Caller("approver")
		if by.Roles == access.RolesOf(access.Operator) {
			second = Caller("operator")
		}
		second.Principal += "-2"
		request.URL = "/v1/approvals"
		e.send(second, request, object{"proposal": proposal})
	}
	if method != http.MethodGet && answer.Accepted() {
		e.Err = cmp.Or(e.Err, e.recorder.Settle())
	}
	return answer
}

func (e *Explorer) send(by access.Caller, request Request, body any) (answer Answer) {
	pass, passErr := e.recorder.Pass(by)
	text, bodyErr := json.Marshal(body)
	if e.Err = cmp.Or(e.Err, passErr, bodyErr); e.Err != nil {
		return answer
	}
	e.sent++
	request.Header = http.Header{"Authorization": {"Bearer " + pass}}
	if body != nil {
		request.Body = string(text)
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Idempotency-Key", fmt.Sprint("explorer-", e.sent))
	}
	answer, e.Err = request.Send(e.recorder)
	return answer
}

// Try generates a request for an operation and sends it. A refusal counts as an answer.
func (e *Explorer) Try(o Operation) Answer { return e.try(o, false) }

// TryExample is Try with the body of one of the operation's examples.
func (e *Explorer) TryExample(o Operation) Answer { return e.try(o, true) }

func (e *Explorer) try(o Operation, fromExample bool) Answer {
	e.learn()
	path, query := o.Path, url.Values{}
	for _, ref := range o.spec.Parameters {
		p := ref.Value
		value := fmt.Sprint(e.values.value(p.Name, p.Schema.Value))
		filters := o.Method == http.MethodGet && e.values.IntN(4) == 0
		if p.In == "path" {
			path = strings.ReplaceAll(path, "{"+p.Name+"}", url.PathEscape(value))
		} else if p.In == "query" && (p.Required || filters) {
			query.Set(p.Name, value)
		}
	}
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	var body any
	if b := o.spec.RequestBody; b != nil && b.Value.Content["application/json"] != nil {
		media := b.Value.Content["application/json"]
		if examples := examplesOf(media); fromExample && len(examples) > 0 {
			body = e.values.adapt("", pick(e.values.Rand, examples), pick(e.values.Rand, []float64{0, 0, 0.3}))
		} else {
			body = e.values.value("", media.Schema.Value)
		}
	}
	return e.Send(e.callerOf(o, fmt.Sprint(path, body)), o.Subsystem, o.Method, path, body)
}

// callerOf returns a caller with a role that may call the operation. A citizen is the person whom the request names.
func (e *Explorer) callerOf(o Operation, request string) access.Caller {
	roles, _ := o.spec.Extensions["x-roles"].([]any)
	role := fmt.Sprint(pick(e.values.Rand, roles))
	if role == "anyone" {
		role = "officer"
	}
	by := Caller(role)
	by.Principal += fmt.Sprint("-of-", e.sent/20) // each principal has a rate limit
	if role == "citizen" {
		by.Division, by.Persons = "", pseudonym.FindAllString(request, 2)
	}
	return by
}

func (e *Explorer) learn() {
	for _, event := range e.recorder.Events[e.learned:] {
		if event.Action == Serve && event.Answer.Accepted() {
			e.values.learn(event.Request.Body)
			e.values.learn(event.Answer.Body)
		}
	}
	e.learned = len(e.recorder.Events)
}
