package town

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"qianma/cluster/access"
	"qianma/cluster/topology"
	"qianma/display/token"
)

// gateAnswer is one server's answer to a gate about a person.
type gateAnswer struct {
	Colour      string `json:"colour"`
	Instruction string `json:"instruction"` // only for a card
	Managed     bool   `json:"under_management"`

	of, server string
}

// admits reports whether a guard or a turnstile may let the person in. A guard admits a green code even if it is stale.
func (s gateAnswer) admits() bool {
	return s.Colour == "green" || s.Instruction == "pass" || s.Instruction == "register"
}

// showsRisk reports whether the server states a risk for the person. Yellow only says that data is missing.
func (s gateAnswer) showsRisk() bool {
	showsRisk := s.Colour == "red" || s.Colour == "orange"
	return showsRisk || s.Instruction == "stop"
}

func (s gateAnswer) err() error {
	return fmt.Errorf("%s calls the %s %s, with the instruction %q", s.server, s.of, s.Colour, s.Instruction)
}

func (r *Rehearsal) showCard(ctx context.Context, server topology.Process, p *person) (gateAnswer, error) {
	answer := struct{ Present gateAnswer }{gateAnswer{of: "card", server: server.Name}}
	err := r.ask(ctx, server, staff(access.Gate, townCounty, p.index), "/v1/verify", object{"document": p.document}, &answer)
	return answer.Present, err
}

// showCode has the phone fetch a fresh code, and a gate scan it.
func (r *Rehearsal) showCode(ctx context.Context, server topology.Process, p *person) (gateAnswer, error) {
	var code struct{ Colour, Token string }
	err := r.ask(ctx, server, phoneOf(p), "/v1/code?person="+p.pseudonym, nil, &code)
	answer := struct{ Claims gateAnswer }{gateAnswer{of: "code", server: server.Name, Colour: code.Colour}}
	if err == nil && code.Token != "" {
		err = r.ask(ctx, server, staff(access.Gate, townCounty, p.index), "/v1/verify", object{"token": code.Token}, &answer)
	}
	return answer.Claims, err
}

// visitGates shows a person's card and code at each server. The error is about the servers that did not answer.
// A person who is not watched shows only the card, at one server.
func (r *Rehearsal) visitGates(ctx context.Context, p *person) (seen []gateAnswer, unanswered error) {
	note := func(s gateAnswer, err error) {
		if err != nil {
			unanswered = err
		} else {
			seen = append(seen, s)
		}
	}
	servers := r.serversFor(p)
	if !p.tube.watched {
		note(r.showCard(ctx, servers[p.index%len(servers)], p))
		return seen, unanswered
	}
	for _, server := range servers {
		note(r.showCard(ctx, server, p))
		if p.phone != "" {
			note(r.showCode(ctx, server, p))
		}
	}
	return seen, unanswered
}

// firstWrong returns an error about the first sighting that is wrong, or nil.
func firstWrong(seen []gateAnswer, isWrong func(gateAnswer) bool) error {
	for _, s := range seen {
		if isWrong(s) {
			return s.err()
		}
	}
	return nil
}

// checkGates sends people to the gates of a healthy province. Every server must answer.
func (r *Rehearsal) checkGates(ctx context.Context, people []*person) {
	// People who were never stopped before go first: their deadline has just passed.
	newlyPositive := filter(people, func(p *person) bool { return p.isPositive() && !p.everRestricted })
	stoppedBefore := filter(people, func(p *person) bool { return p.isPositive() && p.everRestricted })
	expect(ctx, r.tally, checkStopped, append(newlyPositive, stoppedBefore...), func(p *person) error {
		p.everRestricted = true
		seen, unanswered := r.visitGates(ctx, p)
		if passed := firstWrong(seen, gateAnswer.admits); passed != nil {
			r.tally.recordLate(p, passed)
			return passed
		}
		return unanswered
	})
	expect(ctx, r.tally, checkFree, filter(people, (*person).isFree), func(p *person) error {
		seen, unanswered := r.visitGates(ctx, p)
		if accused := firstWrong(seen, gateAnswer.showsRisk); accused != nil && !p.everRestricted {
			r.tally.record(checkFree, p, accused) // fails at once: no pending release could explain it
		}
		delays := func(s gateAnswer) bool { return s.Colour != "green" || s.Managed || s.showsRisk() }
		return errors.Join(firstWrong(seen, delays), unanswered)
	})
}

// checkGatesInFault sends each person to the gates once, and reports whether any server answered.
// A server may refuse, or say that it lacks data.
func (r *Rehearsal) checkGatesInFault(ctx context.Context, people []*person) bool {
	var answered atomic.Bool
	inParallel(ctx, faultWorkers, len(people), func(i int) {
		p := people[i]
		seen, _ := r.visitGates(ctx, p)
		if len(seen) == 0 {
			return
		}
		answered.Store(true)
		if p.isPositive() {
			r.tally.record(checkStopped, p, firstWrong(seen, gateAnswer.admits))
		} else {
			r.tally.record(checkFree, p, firstWrong(seen, gateAnswer.showsRisk))
		}
	})
	return answered.Load()
}

// checkBooths has a booth look people up before their retest.
func (r *Rehearsal) checkBooths(ctx context.Context, people []*person) {
	expect(ctx, r.tally, checkSingleTube, people, func(p *person) error {
		var look struct {
			SingleTube bool `json:"single_tube"`
		}
		servers := r.serversFor(p)
		server := servers[p.index%len(servers)]
		if err := r.ask(ctx, server, staff(access.Booth, townCounty, p.index), "/v1/booths/looks", object{"document": p.document}, &look); err != nil {
			return err
		}
		if look.SingleTube != p.isPositive() {
			return fmt.Errorf("%s tells the booth single_tube=%t", server.Name, look.SingleTube)
		}
		return nil
	})
}

// checkOfflineLists checks that each positive person is on the offline restriction list of the town, which swabbed them.
// A commuter who has given a home address must also be on that township's list. Displays cache a list for minutes, so a
// rehearsal can do this only once.
func (r *Rehearsal) checkOfflineLists(ctx context.Context, people []*person) error {
	var inTown, atHome token.GateList
	for county, list := range map[string]*token.GateList{townCounty: &inTown, commuterCounty: &atHome} {
		request := displayRequest("/v1/gate-list?division="+township(county, r.town.run), nil)
		if _, err := r.call(ctx, staff(access.Gate, county, 0), request, list); err != nil {
			return err
		}
	}
	for _, p := range filter(people, (*person).isPositive) {
		card := p.document.Kind + ":" + p.document.Number
		r.tally.record(checkOfflineList, p, errorIf(!inTown.Has(card), "the card is not on the town's offline list"))
		r.tally.record(checkOfflineList, p, errorIf(p.declaredOutsideHome() && !atHome.Has(card), "the card is not on the offline list of their home"))
	}
	return nil
}
