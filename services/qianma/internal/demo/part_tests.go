package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/internal/api/nucleicapi"
	"qianma/services/client"
)

var testsPart = part{
	name:    "tests",
	summary: "seven days of pools of ten; one positive pool was retested, another waits for its retests",
	send:    func(ctx context.Context, s *session) error { return each(ctx, s.sites, s.sendTests) },
	promises: func(w *week) []promise {
		return []promise{
			{w.parent, "green", "negative_valid"}, {w.child, "green", "negative_valid"},
			{w.firstPool[poolSize-1], "green", "negative_valid"}, {w.patient, "red", "positive"}, {w.lastPool[0], "orange", "pool_positive_retest"},
		}
	},
	links: func(w *week) []link {
		at := w.sites[2]
		return []link{
			phoneLink("somebody in the pool that waits for its retests", "阳性混管中的一人，正在等复核结果", w.lastPool[0]),
			{title: "booth", hint: "site " + at.id + ", any operator", chinese: at.name + "，工号任填", page: "/booth", as: at.booth()},
			{title: "upload", hint: "the same site sends a spreadsheet; the page has a template", chinese: "同一采样点上传表格，页面上有模板", page: "/upload", as: at.booth()},
			{title: "lab", hint: at.lab + ", which owes the results of those retests", chinese: "混管复核的结果还没有上报", page: "/lab", as: at.laboratory()},
		}
	},
}

const nurse = "demo-nurse"

func (s *site) booth() access.Caller {
	return access.Caller{Principal: s.id, Roles: access.RolesOf(access.Booth), Unit: s.id}
}

func (s *site) laboratory() access.Caller {
	return access.Caller{Principal: s.lab, Roles: access.RolesOf(access.Lab), Unit: s.lab}
}

// Hours after a day's first swab at which its boxes are begun.
const (
	poolsHour   = 0
	retestsHour = 7
)

// The time between swabs, and the times of a box's stages after its first swab.
const (
	swabInterval  = 15 * time.Second
	packedAfter   = 2 * time.Hour
	receivedAfter = 150 * time.Minute
	testedAfter   = 270 * time.Minute
	reportedAfter = 285 * time.Minute
)

// box is a set of tubes that go to the lab together.
type box struct {
	id      string
	begun   time.Time
	tubes   []string
	swabs   []client.Registration
	results []client.Result
}

// add fills a tube. If outcome is empty, the tube gets no result.
func (b *box) add(at *site, pool int, people []*person, outcome string) {
	tube := fmt.Sprintf("%s-%02d", b.id, len(b.tubes)+1)
	b.tubes = append(b.tubes, tube)
	for _, p := range people {
		sampled := b.begun.Add(time.Duration(len(b.swabs)) * swabInterval)
		b.swabs = append(b.swabs, client.Registration{Tube: tube, Pool: pool, Site: at.id, SampledAt: sampled, Document: p.document, Operator: nurse})
	}
	if outcome != "" {
		b.results = append(b.results, client.Result{
			Tube: tube, Lab: at.lab, Outcome: outcome, Method: "RT-PCR",
			ReceivedAt: b.begun.Add(receivedAfter), TestedAt: b.begun.Add(testedAfter), ReportedAt: b.begun.Add(reportedAfter),
		})
	}
}

// boxes returns a site's boxes for the whole week. Each day, one person in twelve stays away. After
// caseDay the patient is in hospital, and close contacts are tested singly.
func (w *week) boxes(at *site) (all []*box) {
	rng := random("tests " + at.id)
	newBox := func(day, hour int) *box {
		b := &box{id: fmt.Sprintf("%s-%02d", strings.ToUpper(at.id), len(all)+1), begun: w.at(day, float64(hour))}
		all = append(all, b)
		return b
	}
	for day := range days {
		b := newBox(day, poolsHour)
		retest := w.sampleDay(b, at, day, rng)
		if retest == nil {
			continue
		}
		b = newBox(day, retestsHour)
		for _, p := range retest {
			b.add(at, 1, []*person{p}, w.retestOutcome(day, p))
		}
	}
	return all
}

// sampleDay fills a box with a site's tubes of one day, and returns the people of the positive pool, if any.
func (w *week) sampleDay(b *box, at *site, day int, rng *rand.Rand) (retest []*person) {
	var queue []*person
	for i, p := range at.people {
		switch {
		case day > caseDay && p == w.patient:
		case day > caseDay && slices.Contains(w.contacts, p):
			b.add(at, 1, []*person{p}, "negative")
		case i < poolSize || rng.IntN(12) > 0:
			queue = append(queue, p)
		}
	}
	for pool := range slices.Chunk(queue, poolSize) {
		outcome := "negative"
		isFirstPool := day == caseDay && pool[0] == w.patient
		isLastPool := day == lastDay && pool[0] == w.lastPool[0]
		if isFirstPool || isLastPool {
			outcome, retest = "positive", pool
		}
		b.add(at, poolSize, pool, outcome)
	}
	return retest
}

// retestOutcome is the outcome of a single test after a positive pool.
func (w *week) retestOutcome(day int, p *person) string {
	switch {
	case day == lastDay:
		return ""
	case p == w.patient:
		return "positive"
	}
	return "negative"
}

// sendTests takes a site's tubes from swab to result.
func (s *session) sendTests(ctx context.Context, at *site) error {
	opening := nucleicapi.SiteOpening{Site: at.id, Name: at.name, Division: at.township, OpenedAt: timestamp(s.at(0, -1))}
	if _, err := s.asAt(at, officer).write(ctx, nucleicapi.OpenSite(opening)); err != nil {
		return err
	}
	booth, lab, boxes := s.asAt(at, at.booth()), s.asAt(at, at.laboratory()), s.boxes(at)
	var swabs []client.Registration
	var results []client.Result
	for _, b := range boxes {
		swabs, results = append(swabs, b.swabs...), append(results, b.results...)
	}
	if err := upload(ctx, booth.Register, swabs); err != nil {
		return err
	}
	err := each(ctx, boxes, func(ctx context.Context, b *box) error {
		_, err := booth.write(ctx, nucleicapi.PackBox(nucleicapi.Packing{Box: b.id, Tubes: b.tubes, PackedAt: timestamp(b.begun.Add(packedAfter)), Operator: nurse}))
		if err == nil {
			_, err = lab.write(ctx, nucleicapi.Receive(nucleicapi.ReceiveParams{}, nucleicapi.Receiving{Lab: at.lab, Box: b.id, ReceivedAt: timestamp(b.begun.Add(receivedAfter))}))
		}
		return err
	})
	if err != nil {
		return err
	}
	return upload(ctx, lab.Report, results)
}
