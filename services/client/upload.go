package client

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// batchRows is the number of rows in one request: half of the server's limit.
const batchRows = 500

// Upload is a set of rows that a carrier has committed. It is not safe for concurrent use.
type Upload struct {
	client  *Client
	batches []batch
}

// batch holds the rows of one request. A rejected row is removed from the batch, because if it were resent it could
// take effect after the rows that follow it. For example, a withdrawal could then find their result.
type batch struct {
	request Request
	rows    []any
	places  []int        // each row's index in the upload
	receipt Receipt      // the receipt for rows
	left    []RowOutcome // the outcomes of the removed rows
}

// upload commits every batch before any batch waits for replication, so that an unreachable carrier delays no row.
// After an error some rows may be stored; sending all rows again is safe.
func upload[T any](ctx context.Context, c *Client, subsystem, path string, rows []T) (*Upload, error) {
	u := &Upload{client: c}
	for first := 0; first < len(rows); first += batchRows {
		b := batch{request: Request{Subsystem: subsystem, Path: path, Key: NewKey()}}
		for i := first; i < min(first+batchRows, len(rows)); i++ {
			b.rows, b.places = append(b.rows, rows[i]), append(b.places, i)
		}
		if err := b.send(ctx, c, "?ack=committed"); err != nil {
			return nil, err
		}
		u.batches = append(u.batches, b)
	}
	return u, nil
}

// send sends the batch. Later attempts prefer the carrier that responded, because it knows the idempotency key.
func (b *batch) send(ctx context.Context, c *Client, query string) error {
	r := b.request
	r.Path, r.Body = r.Path+query, map[string][]any{"rows": b.rows}
	res, err := c.Do(ctx, r)
	if err != nil {
		return err
	}
	receipt, replicated, err := res.receipt(len(b.rows))
	if err != nil {
		return err
	}
	last := -1
	for _, row := range receipt.Rows {
		if row.Row <= last || row.Row >= len(b.rows) {
			return res.noReceipt()
		}
		last = row.Row
	}
	b.request.Prefer = res.Carrier
	if receipt.Rejected > 0 && receipt.fromLogsOf(b.receipt) { // the same logs stored these rows before
		b.receipt.Replicated = replicated
		return nil
	}
	repeat := res.repeat || b.receipt.Accepted+b.receipt.Duplicate > 0
	b.receipt = receipt.after(b.receipt)
	b.dropRejected(repeat)
	return nil
}

// dropRejected removes the rejected rows, and gives the remaining rows a new idempotency key. If the request is a
// repeat, a rejected withdrawal without times gets CodeUnknown: the server rejects it both if it was stored and a
// result has followed, and if its result is missing.
func (b *batch) dropRejected(repeat bool) {
	var remarks []RowOutcome
	gone := 0
	for _, row := range b.receipt.Rows {
		if row.Row -= gone; row.Status != "rejected" {
			remarks = append(remarks, row)
			continue
		}
		i := row.Row
		if row.Row = b.places[i]; repeat && row.Code == "withdrawal_unclear" {
			row.Status, row.Code = "accepted", CodeUnknown
			row.Message = "the withdrawal may be held from an earlier try; it lacks a time, so its repeat cannot tell"
			row.Fix = "look at the tube; if the result still counts, withdraw it with tested_at and reported_at"
		}
		b.left = append(b.left, row)
		b.rows, b.places = slices.Delete(b.rows, i, i+1), slices.Delete(b.places, i, i+1)
		gone++
	}
	if b.receipt.Rows = remarks; gone > 0 {
		b.receipt.Rejected -= gone
		b.request.Key = NewKey()
	}
}

// Receipt returns the rows' current outcomes. Rejected rows cause no error, so check for them here.
func (u *Upload) Receipt() Receipt {
	all := Receipt{Replicated: true}
	for _, b := range u.batches {
		r := b.receipt
		all.Replicated = all.Replicated && r.Replicated
		all.Replayed = all.Replayed || r.Replayed
		all.Origins = append(all.Origins, r.Origins...)
		all.Accepted += r.Accepted
		all.Duplicate += r.Duplicate
		all.Conflict += r.Conflict
		all.Rejected += r.Rejected
		for _, row := range b.left {
			if all.Rows = append(all.Rows, row); row.Status == "rejected" {
				all.Rejected++
			} else {
				all.Accepted++
			}
		}
		for _, row := range r.Rows {
			row.Row = b.places[row.Row]
			all.Rows = append(all.Rows, row)
		}
	}
	slices.SortFunc(all.Rows, byRow)
	slices.Sort(all.Origins)
	all.Origins = slices.Compact(all.Origins)
	return all
}

// Wait returns when both carriers hold the rows, however long a carrier is unreachable. It resends rows that a carrier
// has lost, but no rejected rows. It may be called again after an error.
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
