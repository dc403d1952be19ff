package town

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/topology"
)

const evidence = "a drill"

// measure is a restriction of one person, with what every server must then say.
type measure struct {
	reason string
	from   time.Duration // after the rehearsal began; 0: at once
	suits  func(*person) bool
	verify func(*Rehearsal, context.Context, topology.Process, *person) error
}

const (
	lockdownIn    = 2 * time.Hour
	restrictedFor = 12 * time.Hour
)

var measures = []measure{
	{reason: "initial_positive", suits: (*person).isPositive, verify: (*Rehearsal).verifyNextSteps},
	{reason: "close_contact", suits: isHealthyCommuter, verify: (*Rehearsal).verifyStopped},
	{reason: "spacetime", suits: (*person).isFree, verify: (*Rehearsal).verifyQuestioned},
	{reason: "sealed_zone", from: lockdownIn, suits: (*person).isFree, verify: (*Rehearsal).verifyOfflineToken},
}

// isHealthyCommuter reports whether nothing but a restriction can bring a person under the town's outbreak.
func isHealthyCommuter(p *person) bool { return p.isKnownCommuter() && p.isFree() && !p.everRestricted }

// hasCard reports whether a synthetic office may decide about the person, which needs a reserved resident number.
func (p *person) hasCard() bool { return p.document.Kind == "resident" }

// imposeMeasures restricts one person for each measure, and returns those people.
func (r *Rehearsal) imposeMeasures(ctx context.Context, people []*person) (restricted []*person, err error) {
	for _, m := range measures {
		suitable := filter(people, func(p *person) bool { return p.hasCard() && m.suits(p) && !slices.Contains(restricted, p) })
		if len(suitable) == 0 {
			continue
		}
		p := suitable[0]
		body := object{"document": p.document, "reason": m.reason, "evidence": evidence, "until": r.ago(-restrictedFor)}
		if m.from != 0 {
			body["from"] = r.ago(-m.from)
		}
		if err := r.decide(ctx, townOfficer, "/v1/restrictions", body); err != nil {
			return nil, err
		}
		p.everRestricted, restricted = true, append(restricted, p)
		expect(ctx, r.tally, checkMeasures, []*person{p}, func(p *person) error {
			for _, server := range r.serversFor(p) {
				if err := m.verify(r, ctx, server, p); err != nil {
					return fmt.Errorf("restricted for %s: %w", m.reason, err)
				}
			}
			return nil
		})
	}
	return restricted, nil
}

func (r *Rehearsal) verifyStopped(ctx context.Context, server topology.Process, p *person) error {
	seen, err := r.showCard(ctx, server, p)
	if err == nil && seen.Instruction != "stop" {
		return seen.err()
	}
	return err
}

func (r *Rehearsal) verifyQuestioned(ctx context.Context, server topology.Process, p *person) error {
	seen, err := r.showCard(ctx, server, p)
	if err == nil && (!seen.Managed || seen.Instruction != "ask") {
		return seen.err()
	}
	return err
}

func (r *Rehearsal) verifyOfflineToken(ctx context.Context, server topology.Process, p *person) error {
	var code struct {
		Expires time.Time `json:"offline_expires_at"`
	}
	if err := r.ask(ctx, server, phoneOf(p), "/v1/code?include=offline&person="+p.pseudonym, nil, &code); err != nil {
		return err
	}
	if code.Expires.After(r.began.Add(lockdownIn)) {
		return fmt.Errorf("%s signs an offline token that outlasts the restriction's start", server.Name)
	}
	return nil
}

func (r *Rehearsal) verifyNextSteps(ctx context.Context, server topology.Process, p *person) error {
	type period struct {
		Code  string
		Until time.Time
	}
	var code struct {
		Reasons   []period
		NextSteps []period `json:"next_steps"`
	}
	if err := r.ask(ctx, server, phoneOf(p), "/v1/code?person="+p.pseudonym, nil, &code); err != nil {
		return err
	}
	if !slices.ContainsFunc(code.Reasons, func(reason period) bool { return strings.HasSuffix(reason.Code, "initial_positive") }) {
		return errors.New(server.Name + " does not show the restriction")
	}
	for _, step := range code.NextSteps {
		if step.Code == "wait" && !step.Until.After(r.began.Add(restrictedFor)) {
			return errors.New(server.Name + " names the restriction's end, although the positive test lasts longer")
		}
	}
	return nil
}

func (r *Rehearsal) release(ctx context.Context, p *person) error {
	var held struct{ Restrictions []struct{ ID string } }
	if _, err := r.call(ctx, townOfficer, displayRequest("/v1/restrictions?person="+p.pseudonym, nil), &held); err != nil {
		return err
	}
	var ids []string
	for _, restriction := range held.Restrictions {
		ids = append(ids, restriction.ID)
	}
	return r.decide(ctx, supervisor, "/v1/releases", object{"document": p.document, "restrictions": ids, "reason": evidence, "evidence": evidence})
}

// retestCases gives each case a single tube, and reports its true outcome.
func (r *Rehearsal) retestCases(ctx context.Context, cases []*person, times schedule) error {
	var tubes []*tube
	for _, p := range cases {
		tubes = append(tubes, r.town.newTube(1, []*person{p}))
	}
	if err := r.sendSwabs(ctx, tubes, times, replicated); err != nil {
		return err
	}
	return r.sendResults(ctx, tubes, times, replicated)
}

// discharge has cases recover and test negative. They stay red until the office records their recovery, in one decision.
func (r *Rehearsal) discharge(ctx context.Context, cases []*person) error {
	for _, p := range cases {
		p.recovered = true
	}
	if err := r.retestCases(ctx, cases, recoveryTimes); err != nil {
		return err
	}
	clock.Wait(ctx, clock.Real, r.config.StopWithin)
	r.checkGates(ctx, cases)
	err := forEach(ctx, cases, func(p *person) error {
		body := object{"document": p.document, "evidence": evidence}
		err := r.decide(ctx, supervisor, "/v1/discharges", body)
		p.discharged = err == nil
		return err
	})
	if err != nil {
		return err
	}
	expect(ctx, r.tally, checkRecovered, cases, func(p *person) error {
		seen, unanswered := r.visitGates(ctx, p)
		return errors.Join(firstWrong(seen, gateAnswer.showsRisk), unanswered)
	})
	return nil
}
