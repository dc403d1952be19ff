package client

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// batchRows is how many rows travel in one request: half of what one may hold.
const batchRows = 500

// Upload is rows that a carrier has committed. It is for one goroutine.
type Upload struct {
	client  *Client
	batches []batch
}

type batch struct {
	request Request
	rows    int
	receipt Receipt
}

// upload commits every batch before it waits for any: while a carrier is away, no row is held
// up by those before it. After an error some rows may be held; sending all again is safe.
func upload[T any](ctx context.Context, c *Client, subsystem, path string, rows []T) (*Upload, error) {
	u := &Upload{client: c}
	for part := range slices.Chunk(rows, batchRows) {
		r, err := Request{Subsystem: subsystem, Path: path, Body: map[string][]T{"rows": part}}.repeatable()
		if err != nil {
			return nil, err
		}
		b := batch{request: r, rows: len(part)}
		if err := b.send(ctx, c, ""); err != nil {
			return nil, err
		}
		u.batches = append(u.batches, b)
	}
	return u, nil
}

// send has the carrier that answered asked first from then on: it knows the key.
func (b *batch) send(ctx context.Context, c *Client, query string) error {
	r := b.request
	r.Path += query
	res, err := c.Do(ctx, r)
	if err != nil {
		return err
	}
	receipt, err := res.Receipt(b.rows)
	if err == nil {
		b.receipt, b.request.Prefer = receipt.after(b.receipt), res.Carrier
	}
	return err
}

// Receipt is what is known of the rows by now. Rejected rows are no error: look for them here.
func (u *Upload) Receipt() Receipt {
	all := Receipt{Replicated: true}
	for i, b := range u.batches {
		r := b.receipt
		all.Replicated = all.Replicated && r.Replicated
		all.Replayed = all.Replayed || r.Replayed
		all.Origins = append(all.Origins, r.Origins...)
		all.Accepted += r.Accepted
		all.Duplicate += r.Duplicate
		all.Conflict += r.Conflict
		all.Rejected += r.Rejected
		for _, row := range r.Rows {
			row.Row += i * batchRows
			all.Rows = append(all.Rows, row)
		}
	}
	slices.Sort(all.Origins)
	all.Origins = slices.Compact(all.Origins)
	return all
}

// Wait returns when both carriers hold the rows, however long one is away. It sends again
// what a carrier has lost. After an error it may be called again.
func (u *Upload) Wait(ctx context.Context) (Receipt, error) {
	wait := 2 * time.Second
	if t := u.client.Timeout; t > 0 {
		wait = min(wait, t/2)
	}
	query := fmt.Sprintf("?ack=replicated&wait=%dms", wait.Milliseconds())
	for i := range u.batches {
		for b := &u.batches[i]; !b.receipt.Replicated; {
			err := b.send(ctx, u.client, query)
			if err == nil && !b.receipt.Replicated {
				err = pause(ctx, backoffMin)
			}
			if err != nil {
				return u.Receipt(), err
			}
		}
	}
	return u.Receipt(), nil
}
