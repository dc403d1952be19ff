package december

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/synthetic"
	"qianma/services/client"
)

const (
	batchRows     = 1000
	partPeople    = 200 * batchRows
	uploaders     = 6
	listUploaders = 3
)

// Parts is in how many parts Test and Seal go through the people. A part may be repeated.
func (c *City) Parts() int { return (int(c.people.N) + partPeople - 1) / partPeople }

func (c *City) bounds(part int) (first, end int) {
	return part * partPeople, min((part+1)*partPeople, int(c.people.N))
}

// write is call for a request whose rows must not be rejected.
func (c caller) write(ctx context.Context, path string, body object) (*client.Response, error) {
	var receipt client.Receipt
	res, err := c.call(ctx, path, body, &receipt)
	for _, row := range receipt.Rows {
		if row.Status == "rejected" {
			return nil, fmt.Errorf("%s: row %d was rejected: %s: %s", path, row.Row, row.Code, row.Message)
		}
	}
	return res, err
}

// Test uploads the swabs and results of a part. A repeat must have the same time.
func (c *City) Test(ctx context.Context, part int, at time.Time) error {
	uploads, ctx := errgroup.WithContext(ctx)
	uploads.SetLimit(uploaders)
	for first, end := c.bounds(part); first < end; first += batchRows {
		uploads.Go(func() error { return c.testBatch(ctx, first, min(first+batchRows, end), at) })
	}
	return uploads.Wait()
}

func (c *City) testBatch(ctx context.Context, first, end int, at time.Time) error {
	type swab struct {
		client.Registration
		Division string `json:"division"`
	}
	var swabs []swab
	var results []client.Result
	for person := first; person < end; person++ {
		pool := person / poolSize
		tube, county := fmt.Sprintf("%sDEC%09d", synthetic.LabelPrefix, pool), counties[pool%len(counties)]
		swabs = append(swabs, swab{client.Registration{Tube: tube, Pool: poolSize, Site: county + "-load", SampledAt: at, Document: c.document(person)}, county})
		if person%poolSize != 0 {
			continue
		}
		result := client.Result{Tube: tube, Lab: county + "-lab", Outcome: "negative", TestedAt: at, ReportedAt: at}
		if isPositive(person) {
			result.Outcome = "positive"
		}
		results = append(results, result)
	}
	address := c.nth(catalog.Nucleic, first/batchRows)
	if _, err := c.as(access.Booth, address).write(ctx, "/v1/registrations/batch", object{"rows": swabs}); err != nil {
		return err
	}
	_, err := c.as(access.Lab, address).write(ctx, "/v1/results/batch", object{"rows": results})
	return err
}

// Seal puts a part's people of the sealed county on a new list, and has it approved.
func (c *City) Seal(ctx context.Context, part int) error {
	list, err := c.openList(ctx, fmt.Sprintf("DEC-%d-%d", part, time.Now().Unix()%1e6))
	if err != nil {
		return err
	}
	var rows []object
	for person, end := c.bounds(part); person < end; person++ {
		if isSealed(person) {
			rows = append(rows, object{"list": list, "division": sealedCounty, "document": c.document(person)})
		}
	}
	uploads, uploading := errgroup.WithContext(ctx)
	uploads.SetLimit(listUploaders)
	for batch := range slices.Chunk(rows, batchRows) {
		uploads.Go(func() error {
			_, err := c.staff(access.Officer).write(uploading, "/v1/lists/rows/batch", object{"rows": batch})
			return err
		})
	}
	if err := uploads.Wait(); err != nil {
		return err
	}
	_, err = c.staff(access.Approver).write(ctx, "/v1/lists/"+list+"/approval", object{"rows": len(rows)})
	return err
}

func (c *City) openList(ctx context.Context, reference string) (id string, err error) {
	res, err := c.staff(access.Officer).write(ctx, "/v1/lists", object{"source": sealedCounty, "reference": reference, "reason": "sealed_zone", "title": "December"})
	if err != nil {
		return "", err
	}
	return strings.TrimPrefix(res.Header.Get("Location"), "/v1/lists/"), nil
}

// CallRound opens a round of tests.
func (c *City) CallRound(ctx context.Context) error {
	now := time.Now().Truncate(time.Second)
	res, err := c.staff(access.Officer).write(ctx, "/v1/rounds", object{"title": "December", "source": roundOffice, "opens": now, "closes": now.Add(48 * time.Hour)})
	if err != nil {
		return err
	}
	_, proposal, _ := strings.Cut(res.Header.Get("Location"), "proposal=")
	_, err = c.staff(access.Approver).write(ctx, "/v1/approvals", object{"proposal": proposal})
	return err
}
