package december

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"qianma/cluster/access"
	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/nucleicpb"
	"qianma/services/client"
)

const (
	batchRows     = 1000
	partPeople    = 200 * batchRows
	uploaders     = 12
	listUploaders = 3
)

// Parts is in how many parts Test and Seal go through the people. A part may be repeated.
func (c *City) Parts() int { return (int(c.people.N) + partPeople - 1) / partPeople }

func (c *City) bounds(part int) (first, end int) {
	return part * partPeople, min((part+1)*partPeople, int(c.people.N))
}

// write is call for a request whose rows must not be rejected.
func (c caller) write(ctx context.Context, path string, body any) (*client.Response, error) {
	var receipt client.Receipt
	res, err := c.call(ctx, path+"?ack=committed", body, &receipt)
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

// testBatch uploads in the binary format, which stores the same facts as JSON at a fraction of the CPU.
func (c *City) testBatch(ctx context.Context, first, end int, at time.Time) error {
	swabs, results := c.encodeTests(first, end, at.UnixMilli())
	address := c.nth(catalog.Nucleic, first/batchRows)
	if _, err := c.uploader(access.Booth, address).write(ctx, "/v1/registrations/batch", swabs); err != nil {
		return err
	}
	_, err := c.uploader(access.Lab, address).write(ctx, "/v1/results/batch", results)
	return err
}

// encodeTests returns the facts of some people's tests. The first person must begin a pool.
func (c *City) encodeTests(first, end int, at int64) (swabs, results []byte) {
	var scratch []byte
	for ; first < end; first += poolSize {
		pool := first / poolSize
		tube, county := fmt.Appendf(nil, "%sDEC%09d", synthetic.LabelPrefix, pool), counties[pool%len(counties)]
		swab := nucleicpb.Registered{Tube: tube, Pool: poolSize, Site: []byte(county + "-load"), Division: []byte(county), SampledAt: at, Channel: nucleicpb.ChannelIDCard}
		for person := first; person < min(first+poolSize, end); person++ {
			id := c.pseudonym(person)
			swab.Person = id[:]
			scratch = swab.AppendFact(scratch[:0])
			swabs = fact.AppendFact(swabs, scratch)
		}
		result := nucleicpb.Resulted{Tube: tube, Lab: []byte(county + "-lab"), Revision: 1, Outcome: nucleicpb.OutcomeNegative, TestedAt: at, ReportedAt: at}
		if isPositive(first) {
			result.Outcome = nucleicpb.OutcomePositive
		}
		scratch = result.AppendFact(scratch[:0])
		results = fact.AppendFact(results, scratch)
	}
	return swabs, results
}

// uploader is a caller whose request bodies are encoded facts.
func (c *City) uploader(role access.Role, address string) caller {
	uploader := c.as(role, address)
	uploader.HTTP = &http.Client{Transport: factsTransport{c.http.Transport}}
	return uploader
}

// factsTransport sets the media type of facts, since package client labels every body as JSON.
type factsTransport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t factsTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Content-Type", web.Facts)
	return t.next.RoundTrip(r)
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
	return decide(ctx, c.staff(access.Officer), c.staff(access.Approver), "/v1/rounds", object{"title": "December", "source": roundOffice, "opens": now, "closes": now.Add(48 * time.Hour)})
}

// decide has one caller propose something, and the other approve it.
func decide(ctx context.Context, proposer, approver caller, path string, body object) error {
	res, err := proposer.write(ctx, path, body)
	if err != nil {
		return err
	}
	_, proposal, _ := strings.Cut(res.Header.Get("Location"), "proposal=")
	_, err = approver.write(ctx, "/v1/approvals", object{"proposal": proposal})
	return err
}
