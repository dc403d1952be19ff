package demo

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

// session sends requests to a demo's province on behalf of its users. It is safe for concurrent use.
type session struct {
	*week
	base *client.Client
	keys *access.Keys
}

func newSession(data string, w *week) (*session, error) {
	l := province.Layout(data)
	base, err := client.Open(l.Endpoints())
	if err != nil {
		return nil, err
	}
	keys, err := access.OpenKeys(l.Secrets(), province.Carriers[0])
	return &session{week: w, base: base, keys: keys}, err
}

// caller returns a user with one role, within a division.
func caller(name string, role access.Role, division string) access.Caller {
	return access.Caller{Principal: name, Roles: access.RolesOf(role), Division: division}
}

// The users whom several parts need. The approver is the province's, and so can approve any list
// that is made on the office's page. anyPhone may act for every person.
var (
	officer  = caller("demo-officer", access.Officer, guiyang)
	approver = caller("demo-approver", access.Approver, guizhou)
	anyPhone = access.Caller{Principal: "demo-phones", Roles: access.RolesOf(access.Citizen), Persons: []string{access.EveryPerson}}
)

func (s *session) pass(c access.Caller) (string, error) {
	return s.keys.Issue(provinceName, c, time.Now(), 0)
}

// user is a client with somebody's access token.
type user struct{ *client.Client }

// as returns a client for the caller that prefers the first carrier.
func (s *session) as(c access.Caller) user {
	pass, err := s.pass(c)
	return user{&client.Client{
		Endpoints: s.base.Endpoints, HTTP: s.base.HTTP, Prefer: province.Carriers[0], Timeout: 30 * time.Second,
		Pass: func(context.Context, *client.Client) (string, error) { return pass, err },
	}}
}

// asAt returns a client for the caller that prefers the site's carrier.
func (s *session) asAt(at *site, c access.Caller) user {
	u := s.as(c)
	u.Prefer = province.Carriers[at.carrier]
	return u
}

// operation is a request from any of the generated clients.
type operation interface{ Request() client.Request }

func timestamp(t time.Time) string { return t.Format(time.RFC3339Nano) }

// write sends an operation, waits a while for the other carrier, and returns the answer's Location.
// The idempotency key is the request's digest, so a later run repeats it.
func (u user) write(ctx context.Context, op operation) (location string, err error) {
	request := op.Request()
	raw, err := sortedJSON(request.Body)
	if err != nil {
		return "", err
	}
	path := request.Path
	request.Key = fmt.Sprintf("demo-%x", sha256.Sum256(append([]byte(path), raw...)))
	request.Path += "?ack=replicated&wait=10s"
	res, err := u.Do(ctx, request)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	var receipt client.Receipt
	if err := res.Decode(&receipt); err != nil {
		return "", err
	}
	return res.Header.Get("Location"), checkAccepted(receipt)
}

// sortedJSON encodes a body with its fields in alphabetical order, so that its key does not depend on its Go type.
func sortedJSON(body any) ([]byte, error) {
	var fields map[string]json.RawMessage
	raw, err := json.Marshal(body)
	if err = cmp.Or(err, json.Unmarshal(raw, &fields)); err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}

// decide sends an operation that needs two people, as the caller first. The
// operation becomes a proposal, which the caller second approves.
func (s *session) decide(ctx context.Context, first, second access.Caller, op operation) error {
	location, err := s.as(first).write(ctx, op)
	if err != nil {
		return err
	}
	_, id, proposed := strings.Cut(location, "?proposal=")
	if !proposed {
		return nil
	}
	_, err = s.as(second).write(ctx, displayapi.DecideProposal(displayapi.DecideProposalRequest{Proposal: id}))
	return err
}

// pseudonym looks up the id under which the province knows a person.
func (s *session) pseudonym(ctx context.Context, p *person) (string, error) {
	answer, err := displayapi.ResolvePerson(displayapi.ResolvePersonRequest{Document: p.document}).Do(ctx, s.as(anyPhone).Client)
	return answer.Person, err
}

// upload sends rows with one of a client's methods, and waits until both carriers hold them.
func upload[T any](ctx context.Context, send func(context.Context, ...T) (*client.Upload, error), rows []T) error {
	u, err := send(ctx, rows...)
	if err != nil {
		return err
	}
	receipt, err := u.Wait(ctx)
	if err != nil {
		return err
	}
	return checkAccepted(receipt)
}

func checkAccepted(r client.Receipt) error {
	for _, row := range r.Rows {
		if row.Status != "accepted" {
			return fmt.Errorf("row %d has the status %s: %s: %s", row.Row, row.Status, row.Code, row.Message)
		}
	}
	return nil
}

// concurrency limits the simultaneous calls that the function each makes.
const concurrency = 64

// each calls fn for all items concurrently, and stops at the first error.
func each[T any](ctx context.Context, items []T, fn func(context.Context, T) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	slots := make(chan struct{}, concurrency)
	for _, item := range items {
		slots <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		wg.Go(func() {
			if err := fn(ctx, item); err != nil {
				cancel(err)
			}
			<-slots
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}
