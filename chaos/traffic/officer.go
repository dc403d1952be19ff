package traffic

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"qianma/chaos/model"
	"qianma/internal/api/displayapi"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
)

// officer is a probe that puts one list after another in force, releases people from it in every possible way, and
// withdraws some lists. Lists have no people in common, so the recorded decisions determine exactly who is restricted at
// the end.
type officer struct{ lists int }

const (
	listEvery = 2 * time.Second
	listSize  = 6
	rowsMax   = 1000 // in a request

	// Values of model.Op.Members, in which bit n stands for the nth person of the list.
	firstPerson  = 1 << 0
	secondPerson = 1 << 1
	everybody    = 1<<listSize - 1

	unrecorded = model.Restrict // probe.do leaves operations of this kind out of the history
)

// listed returns the nth person of a list. It is deterministic, so the final read finds the same person.
// Each probe (client) has its own range of 1<<24 person numbers. The ranges begin at 1<<40, clear of other probes' people.
func (p *Probes) listed(reference string, n int) identity.Person {
	var client, list int
	_, _ = fmt.Sscanf(reference, "drill-%d-%d", &client, &list)
	return p.person(1<<40 + client<<24 + list*listSize + n)
}

// runList takes one list from its first row to its last release.
func (c *probe) runList(o *officer) {
	o.lists++
	reference := fmt.Sprintf("drill-%d-%d", c.id, o.lists)
	people := make([]identity.Person, listSize)
	for n := range people {
		people[n] = c.listed(reference, n)
	}
	list := c.propose(reference, people)
	if list == "" {
		return // the list cannot have been approved
	}
	c.mu.Lock()
	c.lists = append(c.lists, reference)
	c.mu.Unlock()
	if c.recordDecision(model.Impose, reference, everybody, c.carrier, listApproval(list, listSize)) != model.OK {
		return
	}
	first := displayapi.Freeing{
		Person: c.listed(reference, 0).String(), List: list, Reason: drillReason, Evidence: drillReason,
		Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
	}
	c.recordDecision(model.Lift, reference, firstPerson, c.randomCarrier(), displayapi.ReleaseBatch(displayapi.ReleaseBatchRequest{Rows: []displayapi.Freeing{first}}))
	c.appeal(reference)
	if o.lists%3 == 0 {
		c.recordDecision(model.Lift, reference, everybody, c.randomCarrier(), listWithdrawal(list))
	}
	c.sleep(listEvery)
}

// propose opens a list, sends its rows twice and returns its id, or "" unless all rows are known to be stored.
func (c *probe) propose(reference string, people []identity.Person) (list string) {
	opening := displayapi.ListOpening{Source: synthetic.Prefecture, Reference: reference, Reason: "confirmed", Title: drillReason, Operator: localOfficer}
	if c.sendOutcome(c.carrier, displayapi.OpenList(opening)) != model.OK {
		return ""
	}
	all := fetch(c, displayapi.ShowLists(displayapi.ShowListsParams{Source: synthetic.Prefecture, State: "waiting"}))
	for _, l := range all.Lists {
		if l.Reference == reference {
			list = l.List
		}
	}
	for part := range slices.Chunk(people, rowsMax) {
		var rows []displayapi.ListRow
		for _, p := range part {
			rows = append(rows, displayapi.ListRow{List: list, Person: p.String()})
		}
		for range 2 {
			if list == "" || c.sendOutcome(c.carrier, displayapi.AddListRows(displayapi.AddListRowsRequest{Rows: rows})) != model.OK {
				return ""
			}
		}
	}
	return list
}

// appeal files an appeal for the second person of a list, and accepts the appeal.
func (c *probe) appeal(reference string) {
	who := c.listed(reference, 1).String()
	if c.sendOutcome(c.carrier, displayapi.FileAppeal(displayapi.FileAppealRequest{Person: who, Text: drillReason})) != model.OK {
		return
	}
	all := fetch(c, displayapi.ShowAppeals(displayapi.ShowAppealsParams{Person: who}))
	if len(all.Appeals) > 0 {
		c.recordDecision(model.Lift, reference, secondPerson, c.carrier, displayapi.AnswerAppeal(all.Appeals[0].Appeal, displayapi.AnswerAppealRequest{
			Person: who, Outcome: "accepted", Reason: drillReason, Operator: localOfficer, Approver: secondOfficer, Source: synthetic.Prefecture,
		}))
	}
}

// recordDecision sends an officer's decision and records its outcome in the history.
func (c *probe) recordDecision(kind model.Kind, reference string, members uint64, carrier string, write displayWrite) model.Outcome {
	op := model.Op{Client: c.id, Kind: kind, Carrier: carrier, List: reference, Members: members, Start: c.h.Now()}
	op.Outcome, op.Receipt = c.sendDecision(carrier, write)
	op.End = c.h.Now()
	c.h.Add(op)
	return op.Outcome
}

func (c *probe) sendOutcome(carrier string, write displayWrite) model.Outcome {
	outcome, _ := c.sendDecision(carrier, write)
	return outcome
}

// sendDecision sends an officer's write. A process may refuse it because earlier writes have not reached it yet, so a
// refused write is retried. Each retry has a new idempotency key, because the old key would replay the refusal.
func (c *probe) sendDecision(carrier string, write displayWrite) (model.Outcome, *model.Receipt) {
	for until := c.h.Now() + operationMax; ; c.sleep(pace) {
		op := model.Op{Client: c.id, Kind: unrecorded, Carrier: carrier, Key: c.key()}
		c.do(&op, write.Replicated(replicationWait), func(raw []byte) error { return readReceipt(&op, raw) })
		if op.Outcome != model.Refused || c.ctx.Err() != nil || c.h.Now() > until {
			return op.Outcome, op.Receipt
		}
	}
}

// readReceipt parses a response: it fails if a row was rejected, and otherwise stores the receipt with the lowest level.
func readReceipt(op *model.Op, raw []byte) error {
	var a struct {
		Rejected int
		Rows     []struct{ Code string }
		Receipt  *model.Receipt
		Receipts []model.Receipt
	}
	if err := json.Unmarshal(raw, &a); err != nil {
		return err
	}
	if a.Rejected > 0 && len(a.Rows) > 0 {
		return &attemptError{code: a.Rows[0].Code, noEffect: true, final: true}
	}
	if a.Receipt == nil && len(a.Receipts) > 0 {
		a.Receipt = &a.Receipts[0]
	}
	for _, r := range a.Receipts {
		if r.Level == model.Committed {
			a.Receipt.Level = r.Level
		}
	}
	op.Receipt = a.Receipt
	return nil
}

// fetch returns the response of the probe's carrier, or zero if no process responds in time.
func fetch[T any](c *probe, read displayapi.Operation[T]) (response T) {
	op := model.Op{Client: c.id, Kind: unrecorded, Carrier: c.carrier}
	c.do(&op, read, func(raw []byte) error { return json.Unmarshal(raw, &response) })
	return response
}

// finalCodes asks each carrier for the codes of everybody on a list.
func (c *probe) finalCodes(ctx context.Context, reference string) error {
	for n := range listSize {
		for _, carrier := range c.topo.Carriers {
			for until := c.h.Now() + finalMax; !c.readFinalCode(carrier, reference, n); c.sleep(pace) {
				if ctx.Err() != nil || c.h.Now() > until {
					return fmt.Errorf("the codes of the list %s could not be read at %s after the quiet period", reference, carrier)
				}
			}
		}
	}
	return nil
}

func (c *probe) readFinalCode(carrier, reference string, n int) bool {
	op := model.Op{Client: c.id, Kind: model.Show, Carrier: carrier, List: reference, Members: 1 << n, Final: true}
	c.do(&op, showCode(c.listed(reference, n), ""), func(raw []byte) (err error) {
		if op.View, _, err = parseCode(raw); err == nil && (op.View.Stale || op.View.Behind) {
			err = &attemptError{code: "stale", noEffect: true}
		}
		return err
	})
	return op.Outcome == model.OK
}
