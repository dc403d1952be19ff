package demo

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/internal/api/nucleicapi"
	"qianma/services/qianma/internal/cli/term"
)

const tianjin = "120000"

// The travellers from Tianjin, where both are red.
var localRed, confirmedCase = visitor(2), visitor(3)

// neighbour starts a second province, and returns the part that makes the two provinces peers.
func (c *Command) neighbour(ctx context.Context, out *term.Output) (part, error) {
	if c.Neighbour == c.Data {
		return part{}, problem.New(problem.Invalid, "the neighbour needs a directory of its own", "name another one with --neighbour")
	}
	st, err := openState(c.Neighbour, time.Now())
	if err != nil {
		return part{}, err
	}
	other := Command{Data: c.Neighbour, Wait: c.Wait}
	if err := other.start(ctx, out, tianjin); err != nil {
		return part{}, err
	}
	there, err := newSession(c.Neighbour, &week{end: st.End})
	if err != nil {
		return part{}, err
	}
	return travellersPart(there), fill(ctx, out, there, st, []part{tianjinPart})
}

var tianjinPart = part{
	name:    "tianjin",
	summary: "a man who tested negative and is red for a risk area, and a confirmed case",
	send:    sendTianjin,
	promises: func(*week) []promise {
		return []promise{{localRed, "red", "risk_area"}, {confirmedCase, "red", "confirmed"}}
	},
}

func sendTianjin(ctx context.Context, s *session) error {
	const tube = "DEMO-TJ-1"
	at, booth, lab := timestamp(s.at(lastDay, 6)), caller("demo-booth", access.Booth, tianjin), caller("demo-lab", access.Lab, tianjin)
	booth.Unit, lab.Unit = booth.Principal, lab.Principal
	swab := nucleicapi.Registration{Tube: tube, Pool: "1", Site: booth.Unit, SampledAt: timestamp(s.at(lastDay, 0)), Document: localRed.document}
	if _, err := s.as(booth).write(ctx, nucleicapi.Register(swab)); err != nil {
		return err
	}
	result := nucleicapi.Result{Tube: tube, Lab: lab.Unit, Outcome: "negative", TestedAt: at, ReportedAt: at}
	if _, err := s.as(lab).write(ctx, nucleicapi.Report(result)); err != nil {
		return err
	}
	restrict := func(row displayapi.Restriction) error {
		row.Evidence, row.At, row.From = "流调"+invented, at, at
		row.Source, row.Approver = tianjin, approver.Principal
		return s.decide(ctx, caller(officer.Principal, access.Officer, tianjin), caller(approver.Principal, access.Approver, tianjin), displayapi.Restrict(row))
	}
	return errors.Join(
		restrict(displayapi.Restriction{Document: localRed.document, Reason: "risk_area", Level: "red"}),
		restrict(displayapi.Restriction{Document: confirmedCase.document, Reason: "confirmed", Scope: "national"}))
}

func travellersPart(there *session) part {
	return part{
		name:    "peer",
		summary: "Tianjin is trusted, and both have arrived from there",
		send: func(ctx context.Context, here *session) error {
			if err := makePeers(ctx, here, there); err != nil {
				return err
			}
			return each(ctx, []*person{localRed, confirmedCase}, func(ctx context.Context, p *person) error {
				arrival := displayapi.DeclareArrivalRequest{Document: p.document, From: []string{tianjin}, To: "520103", Means: "rail"}
				_, err := here.as(anyPhone).write(ctx, displayapi.DeclareArrival(arrival))
				return err
			})
		},
		promises: func(*week) []promise {
			return []promise{{localRed, "green", "negative_valid"}, {confirmedCase, "red", "confirmed"}}
		},
		links: func(*week) []link {
			links := []link{phoneLink("his red holds in Tianjin alone; his test counts here", "红码只在天津有效，核酸结果本省认可", localRed), phoneLink("a case of Tianjin", "天津的确诊病例", confirmedCase)}
			links[0].title, links[1].title = "traveller", "traveller"
			return links
		},
	}
}

// makePeers has two provinces trust each other's cards.
func makePeers(ctx context.Context, here, there *session) error {
	var ours, theirs json.RawMessage
	err := errors.Join(here.makeCard(ctx, "贵州", "Guizhou", &ours), there.makeCard(ctx, "天津", "Tianjin", &theirs))
	if err != nil {
		return err
	}
	return errors.Join(here.trustPeer(ctx, theirs), there.trustPeer(ctx, ours))
}

// makeCard creates the card by which peers know the province, under its Chinese and English names.
func (s *session) makeCard(ctx context.Context, zh, en string, into any) error {
	body := displayapi.MakeCardRequest{Name: displayapi.Text{Zh: zh, En: en}, Telephone: phone(9_000_001)}
	response, err := s.as(operator).Do(ctx, displayapi.MakeCard(body).Request())
	if err != nil {
		return err
	}
	return response.Decode(into)
}

// trustPeer has two operators trust the province that a card describes.
func (s *session) trustPeer(ctx context.Context, card []byte) error {
	return s.decide(ctx, operator, secondOperator, displayapi.TrustPeer(displayapi.TrustPeerRequest{Card: string(card), Approver: secondOperator.Principal}))
}
