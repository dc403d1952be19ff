package december

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/internal/domain/synthetic"
	"qianma/loadtest/population"
	"qianma/nucleic/nucleicpb"
	"qianma/services/client"
	"qianma/vaccine/vaccinepb"
)

// History is the ordinary weeks of a city. Every test has its own date, and the last results are as of Until.
type History struct {
	Days           int
	EveryDays      int // between two tests of a person
	SinglesPercent int // of the tests; the others are in pools of ten
	Until          time.Time
}

const (
	samplingHours = 12 * time.Hour
	resultDelay   = 6 * time.Hour
	rollLabels    = 100
	positiveOneIn = 2000 // tubes
	dosesEach     = 3
	applicants    = 256 // at a time
)

// datedTube is a tube of a History.
type datedTube struct {
	number    uint64
	people    []int
	sampledAt time.Time
}

// tubesOf returns the tubes of a day, counted from 0. Each day has other pools.
func (h History) tubesOf(people, day int) (tubes []datedTube) {
	var due []int
	for _, person := range rand.New(rand.NewPCG(uint64(day), 1)).Perm(people) {
		if person%h.EveryDays == day%h.EveryDays {
			due = append(due, person)
		}
	}
	singles := len(due) * h.SinglesPercent / 100
	groups := slices.AppendSeq(slices.Collect(slices.Chunk(due[:singles], 1)), slices.Chunk(due[singles:], poolSize))
	opens := h.Until.Add(-time.Duration(h.Days-1-day)*24*time.Hour - resultDelay - samplingHours)
	for i, group := range groups {
		tubes = append(tubes, datedTube{uint64(day*people + i), group, opens.Add(samplingHours / time.Duration(len(groups)) * time.Duration(i))})
	}
	return tubes
}

// barcode scatters tubes as booths do: a hundred rolls are in use at a time, and rolls come in no order.
func (t datedTube) barcode() []byte {
	const scatter = 2654435761 // has no factor of 10, so rolls stay distinct
	roll := t.number/(rollLabels*rollLabels)*rollLabels + t.number%rollLabels
	return fmt.Appendf(nil, "%sH%09d%02d", synthetic.LabelPrefix, roll*scatter%1e9, t.number/rollLabels%rollLabels)
}

func (t datedTube) county() string { return counties[t.number%uint64(len(counties))] }

// TestDay uploads all swabs of a day, and only then their results. It may be repeated.
func (c *City) TestDay(ctx context.Context, h History, day int) error {
	var swabs, results [][]byte
	for _, t := range h.tubesOf(int(c.people.N), day) {
		swab := nucleicpb.Registered{Tube: t.barcode(), Pool: poolSize, Site: []byte(t.county() + "-load"), Division: []byte(t.county()), Channel: nucleicpb.ChannelIDCard}
		if len(t.people) == 1 {
			swab.Pool = nucleicpb.PoolSingle
		}
		for i, person := range t.people {
			id := c.pseudonym(person)
			swab.Person, swab.SampledAt = id[:], t.sampledAt.Add(time.Duration(i)*9*time.Second).UnixMilli()
			swabs = append(swabs, swab.AppendFact(nil))
		}
		at := t.sampledAt.Add(resultDelay).UnixMilli()
		result := nucleicpb.Resulted{Tube: swab.Tube, Lab: []byte(t.county() + "-lab"), Revision: 1, Outcome: nucleicpb.OutcomeNegative, TestedAt: at, ReportedAt: at}
		if population.Mix(1, t.number)%positiveOneIn == 0 && !slices.Contains(t.people, c.lastPerson()) {
			result.Outcome = nucleicpb.OutcomePositive
		}
		results = append(results, result.AppendFact(nil))
	}
	if err := c.uploadFacts(ctx, access.Booth, catalog.Nucleic, "/v1/registrations/batch", swabs); err != nil {
		return err
	}
	return c.uploadFacts(ctx, access.Lab, catalog.Nucleic, "/v1/results/batch", results)
}

func (c *City) uploadFacts(ctx context.Context, role access.Role, subsystem, path string, facts [][]byte) error {
	uploads, ctx := errgroup.WithContext(ctx)
	uploads.SetLimit(uploaders)
	for i, batch := range slices.Collect(slices.Chunk(facts, batchRows)) {
		uploads.Go(func() error {
			var body []byte
			for _, f := range batch {
				body = fact.AppendFact(body, f)
			}
			_, err := c.uploader(role, c.nth(subsystem, i)).write(ctx, path, body)
			return err
		})
	}
	return uploads.Wait()
}

// Vaccinate uploads three doses of 2021 and 2022 for each person of a part.
func (c *City) Vaccinate(ctx context.Context, part int) error {
	const firstDay, daysApart = 18_800, 100
	var doses [][]byte
	for person, end := c.bounds(part); person < end; person++ {
		for n := range dosesEach {
			dose := vaccinepb.DoseGiven{
				Person: vaccinepb.Person(c.pseudonym(person)), Dose: uint32(n + 1), Day: int32(firstDay + n*daysApart + person%daysApart),
				Product: "sinovac", Batch: fmt.Sprint(synthetic.LabelPrefix, n, person%1000), Site: counties[person%len(counties)] + "-load",
			}
			doses = append(doses, dose.AppendFact(nil))
		}
	}
	return c.uploadFacts(ctx, access.Booth, catalog.Vaccine, "/v1/doses/batch", doses)
}

// Apply has each person of a part apply for a code, with a home in a township of Guiyang.
func (c *City) Apply(ctx context.Context, part int) error {
	requests, ctx := errgroup.WithContext(ctx)
	requests.SetLimit(applicants)
	for person, end := c.bounds(part); person < end && ctx.Err() == nil; person++ {
		requests.Go(func() error {
			application := object{"document": c.document(person), "name": "测试", "division": homeOf(person)}
			_, err := c.as(access.Citizen, c.nth(catalog.Display, person)).write(ctx, "/v1/citizens", application)
			return err
		})
	}
	interrupted := context.Cause(ctx)
	if err := requests.Wait(); err != nil {
		return err
	}
	return interrupted
}

// KeepTests publishes a retention policy for tests.
func (c *City) KeepTests(ctx context.Context, days int) error {
	keys, err := c.issuer()
	if err != nil {
		return err
	}
	second := c.named(keys, access.Operator, "load-operator", c.nth(catalog.Display, 0))
	return decide(ctx, c.staff(access.Operator), second, "/v1/retention", object{"days": object{"tests": days}})
}

// lastPerson is never positive, and so can be erased.
func (c *City) lastPerson() int { return int(c.people.N) - 1 }

// EraseLast erases the city's last person, which gives every store something to sweep. Carriers may not vote
// on an erasure for twelve hours. EraseLast therefore also preserves the first person, which triggers a vote.
func (c *City) EraseLast(ctx context.Context) error {
	officer, approver := c.staff(access.Officer), c.staff(access.Approver)
	if err := decide(ctx, officer, approver, "/v1/erasures", object{"document": c.document(c.lastPerson())}); err != nil {
		return err
	}
	return decide(ctx, officer, approver, "/v1/preservations", object{"document": c.document(0), "case": "load test"})
}

// Count reads all pages of the figures by colour, and returns how many people they cover.
func (c *City) Count(ctx context.Context) (people int, err error) {
	for after := ""; ; {
		var page struct {
			Next   string
			People int
		}
		if _, err := c.staff(access.Officer).call(ctx, "/v1/figures?division="+roundOffice+after, nil, &page); err != nil {
			return people, err
		}
		if people += page.People; page.Next == "" {
			return people, nil
		}
		after = "&after=" + url.QueryEscape(page.Next)
	}
}

// Inspect returns a process's answer to a request of operations, such as /metrics.
func (c *City) Inspect(ctx context.Context, address, path string) ([]byte, error) {
	res, err := c.as(access.SRE, address).Do(ctx, client.Request{Path: path})
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}
