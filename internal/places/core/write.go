package core

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/places/store"
)

// maxRows is the maximum number of rows in a batch.
const maxRows = 1000

// Seal encrypts records into facts, each with its day's key.
func (c *Core) Seal(records ...store.Record) (facts [][]byte, err error) {
	for _, r := range records {
		k := c.Keys.For(r.Day)
		if k == nil {
			return nil, ErrNoKey
		}
		facts = append(facts, r.Seal(k))
	}
	return facts, nil
}

// Written reports a write's durability: committed, or replicated.
type Written struct {
	Level string `json:"level"`
}

func (c *Core) send(r *http.Request, rows []intake.Row, last bool) ([]machine.Receipt, []web.Outcome, error) {
	o, err := web.WriteOptions(r)
	if err != nil {
		return nil, nil, err
	}
	o.HasKey, o.Key, o.Body, o.Caller = false, [16]byte{}, [16]byte{}, "" // duplicates are detected by content instead
	if !last {
		o.Ack = machine.Committed
	}
	return c.Intake.Many(r.Context(), o, rows)
}

// Commit writes facts in order, in batches of up to maxRows.
func (c *Core) Commit(r *http.Request, facts ...[]byte) (Written, error) {
	level, remaining := machine.Committed, len(facts)
	for chunk := range slices.Chunk(facts, maxRows) {
		rows := make([]intake.Row, len(chunk))
		for i := range chunk {
			rows[i].Command = chunk[i]
		}
		receipts, _, err := c.send(r, rows, remaining == len(chunk))
		if err != nil && remaining < len(facts) {
			err = problem.Wrap(err, problem.Unknown, "a part of it is done", "send the same request again")
		}
		if err != nil {
			return Written{}, err
		}
		level, remaining = receipts[0].Level, remaining-len(chunk)
	}
	return Written{level.String()}, nil
}

// Keep encrypts and commits records.
func (c *Core) Keep(r *http.Request, records ...store.Record) (Written, error) {
	facts, err := c.Seal(records...)
	if err != nil {
		return Written{}, err
	}
	return c.Commit(r, facts...)
}

// Row is the result of validating one row of a batch. The row is new if any of its facts is new.
type Row struct {
	Facts  [][]byte
	Remark *problem.Problem
	Claims []Claim
}

// Claim refuses its row with Clash if an earlier row of the request has given its Key another Value.
type Claim struct {
	Key, Value string
	Clash      *problem.Problem
}

// Batch returns the routes PATH/batch and PATH/check, which commits nothing. Without an outbreak it rejects each row rather
// than the request, because an uploader would bisect a rejected request down to single rows.
func Batch[T any](c *Core, path string, who access.Rule, rowOf func(*access.Visit, store.Held, *T) (Row, error)) []web.Route {
	handler := func(commits bool) web.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) error {
			b := batch{claimed: map[string]string{}}
			err := c.Read(r.Context(), func(held store.Held) error {
				stopped := c.IsStopped(held)
				return web.EachRow(r, maxRows, func(_ int, raw []byte) error {
					if stopped {
						return b.add(Row{}, ErrNoOutbreak)
					}
					var in T
					if err := web.Decode(raw, &in); err != nil {
						return b.add(Row{}, err)
					}
					return b.add(rowOf(web.Visit(r), held, &in))
				})
			})
			if err != nil {
				return err
			}
			return c.answer(w, r, &b, commits)
		}
	}
	return []web.Route{
		{Pattern: "POST " + path + "/batch", Class: web.Optional, Access: who, Handler: handler(true)},
		{Pattern: "POST " + path + "/check", Class: web.Optional, Access: who, Handler: handler(false)},
	}
}

type batch struct {
	claimed   map[string]string // by Claim.Key
	outcomes  []web.Outcome     // of the rows
	remarks   []*problem.Problem
	facts     []intake.Row
	rowOfFact []int // each fact's row
}

// add records a row's outcome. It returns an error, failing the whole request, only for a server-side error.
func (b *batch) add(row Row, err error) error {
	for _, c := range row.Claims {
		if err == nil && cmp.Or(b.claimed[c.Key], c.Value) != c.Value {
			err = c.Clash
		}
	}
	outcome := web.Outcome{Status: machine.Duplicate}
	if bad := problem.From(err); bad != nil && bad.Status() >= http.StatusInternalServerError {
		return err
	} else if bad != nil {
		outcome, row = web.Outcome{Problem: bad}, Row{}
	}
	for _, c := range row.Claims {
		b.claimed[c.Key] = c.Value
	}
	for _, f := range row.Facts {
		b.facts, b.rowOfFact = append(b.facts, intake.Row{Command: f}), append(b.rowOfFact, len(b.outcomes))
	}
	b.outcomes, b.remarks = append(b.outcomes, outcome), append(b.remarks, row.Remark)
	return nil
}

func (c *Core) answer(w http.ResponseWriter, r *http.Request, b *batch, commits bool) (err error) {
	var receipts []machine.Receipt
	var judged []web.Outcome
	if commits {
		receipts, judged, err = c.send(r, b.facts, true)
	} else {
		judged, err = intake.Judge(r.Context(), b.facts, c.Clock.Now().UnixNano(), func() machine.Machine { return store.Rules{} },
			func(ctx context.Context, shard int) (machine.View, error) {
				return c.Intake.Proposer.View(ctx, shard, false)
			})
	}
	if err != nil {
		return err
	}
	for i, o := range judged {
		if remark := b.remarks[b.rowOfFact[i]]; remark != nil {
			o.Code, o.Problem = string(remark.Code), remark
		}
		if o.Status != machine.Duplicate {
			b.outcomes[b.rowOfFact[i]] = o
		}
	}
	return web.WriteRows(w, receipts, b.outcomes, func(string) *problem.Problem { return nil })
}
