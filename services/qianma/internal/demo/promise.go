package demo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/client"
	"qianma/services/qianma/internal/province"
)

// promise is the colour, and one of the reasons, that a person's code is expected to show.
type promise struct {
	person         *person
	colour, reason string
}

// codes fetches the people's codes, in the same order.
func (u user) codes(ctx context.Context, people ...*person) ([]displayapi.MemberCode, error) {
	var rows []displayapi.Member
	for _, p := range people {
		rows = append(rows, displayapi.Member{Document: p.document})
	}
	answer, err := displayapi.ShowCodes(displayapi.ShowCodesRequest{Rows: rows}).Do(ctx, u.Client)
	if err == nil && len(answer.Codes) != len(people) {
		err = fmt.Errorf("%d codes came for %d people", len(answer.Codes), len(people))
	}
	return answer.Codes, err
}

const pollInterval = 200 * time.Millisecond

// await waits until each carrier shows all promised colours.
func (s *session) await(ctx context.Context, promised []promise) error {
	if len(promised) == 0 {
		return nil
	}
	for _, carrier := range province.Carriers {
		u := s.as(anyPhone)
		u.Endpoints = client.Endpoints{carrier: u.Endpoints[carrier]}
		for broken := u.check(ctx, promised); broken != nil; broken = u.check(ctx, promised) {
			if !clock.Wait(ctx, clock.Real, pollInterval) {
				return problem.Wrap(broken, problem.Unavailable, fmt.Sprintf("%s does not show the demo's colours: %v", carrier, broken),
					"look for what is down or behind with qianma status, and run the demo again")
			}
		}
	}
	return nil
}

// check returns an error for the first promise that does not hold.
func (u user) check(ctx context.Context, promised []promise) error {
	var people []*person
	for _, p := range promised {
		people = append(people, p.person)
	}
	codes, err := u.codes(ctx, people...)
	if err != nil {
		return err
	}
	for i, p := range promised {
		if c := codes[i]; c.Colour != p.colour || !slices.Contains(c.Reasons, p.reason) {
			return fmt.Errorf("a code is %s %v, and should be %s for %s", c.Colour, c.Reasons, p.colour, p.reason)
		}
	}
	return nil
}
