package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Receipt reports the outcome of a write's rows.
type Receipt struct {
	// Replicated is set if both carriers hold every stored row. Until then, a row is lost if its carrier loses all its
	// disks.
	Replicated bool `json:"-"`
	// Replayed is set if the server repeated its response to an earlier request with the same key.
	Replayed bool `json:"-"`
	// Origins are the logs that stored the rows. A carrier that lost its disks has new origins.
	Origins []string `json:"-"`

	Accepted  int `json:"accepted"`
	Duplicate int `json:"duplicate"` // already stored, possibly by an attempt whose response was lost
	Conflict  int `json:"conflict"`  // stored, but contradicts another record
	Rejected  int `json:"rejected"`  // not stored

	// Rows lists the rows that are rejected, in conflict, or accepted with a remark.
	Rows []RowOutcome `json:"rows"`

	// Changes is set by the check of a household register. It has the rows, from 0, whose person would be
	// "added", "changed", "removed" or "taken_over".
	Changes map[string][]int `json:"changes,omitempty"`
}

// RowOutcome is the outcome of one row.
type RowOutcome struct {
	Row     int    `json:"row"`    // from 0
	Status  string `json:"status"` // "accepted", "conflict" or "rejected"
	Code    string `json:"code"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
	Details struct {
		Remark string `json:"remark"`
	} `json:"details,omitzero"`
}

// RemarkPositiveHeld is the remark of a rejected positive or inconclusive result for which an office has a task.
const RemarkPositiveHeld = "positive_held"

// CodeAwaits is the code of a row that is accepted, and has no effect until somebody approves it.
const CodeAwaits = "awaits_approval"

// ineffective lists the codes of accepted rows that do not have their intended effect, or are not known to have it.
var ineffective = []string{CodeAwaits, CodeUnknown, "result_superseded", "nothing_withdrawn", "nothing_corrected"}

// Err returns an error that lists each row that is rejected, or is accepted without effect, such as a row that awaits
// approval. Rows are numbered from 0. Err returns nil if there is no such row.
func (r Receipt) Err() error {
	var errs []error
	if r.Rejected > 0 {
		errs = append(errs, fmt.Errorf("rows rejected, and not held: %d", r.Rejected))
	}
	for _, row := range r.Rows {
		if row.Status == "rejected" || slices.Contains(ineffective, row.Code) {
			errs = append(errs, fmt.Errorf("row %d: %s: %s; %s", row.Row, row.Code, row.Message, row.Fix))
		}
	}
	return errors.Join(errs...)
}

func byRow(a, b RowOutcome) int { return a.Row - b.Row }

// fromLogsOf reports whether r has origins, and all of them are in the earlier receipt.
func (r Receipt) fromLogsOf(earlier Receipt) bool {
	return len(r.Origins) > 0 && !slices.ContainsFunc(r.Origins, func(o string) bool { return !slices.Contains(earlier.Origins, o) })
}

// after merges the earlier receipt into r, the receipt of a repeated request. Rows that r reports as duplicates get
// their earlier outcome back. This is needed because only the carrier that gave the first response can replay it.
func (r Receipt) after(earlier Receipt) Receipt {
	if earlier.Accepted+earlier.Duplicate+earlier.Conflict == 0 {
		return r
	}
	taken, remarks := r.Accepted+r.Duplicate, 0
	for _, row := range earlier.Rows {
		if slices.ContainsFunc(r.Rows, func(now RowOutcome) bool { return now.Row == row.Row }) {
			continue
		}
		if r.Rows = append(r.Rows, row); row.Status == "conflict" {
			r.Conflict++
			taken--
		}
	}
	slices.SortFunc(r.Rows, byRow)
	for _, row := range r.Rows {
		if row.Status == "accepted" {
			remarks++
		}
	}
	r.Duplicate = min(r.Duplicate, earlier.Duplicate, taken-remarks)
	r.Accepted = taken - r.Duplicate
	return r
}

// Receipt parses the response to a write of the given number of rows. If the response does not account for every row,
// the error has CodeUnknown.
func (r *Response) Receipt(rows int) (Receipt, error) {
	out, _, err := r.receipt(rows)
	return out, err
}

// receipt also reports whether every log that answered is replicated, even if it took no row.
func (r *Response) receipt(rows int) (_ Receipt, replicated bool, _ error) {
	type shard struct {
		Level    string `json:"level"`
		Origin   string `json:"origin"`
		Replayed bool   `json:"replayed"`
	}
	var answer struct {
		Receipt
		One    *shard  `json:"receipt"`
		Shards []shard `json:"receipts"`
	}
	err := json.Unmarshal(r.Body, &answer)
	if answer.One != nil {
		answer.Shards = append(answer.Shards, *answer.One)
	}
	out := answer.Receipt
	if err != nil || len(answer.Shards) == 0 || out.Accepted+out.Duplicate+out.Conflict+out.Rejected != rows {
		return Receipt{}, false, r.noReceipt()
	}
	replicated = true
	for _, s := range answer.Shards {
		replicated = replicated && s.Level == "replicated"
		if s.Origin != "" {
			out.Origins = append(out.Origins, s.Origin)
		}
		out.Replayed = out.Replayed || s.Replayed
	}
	out.Replicated = replicated || out.Rejected == rows
	return out, replicated, nil
}

func (r *Response) noReceipt() *Error {
	return &Error{Code: CodeUnknown, Message: "the answer is not a receipt for these rows", Fix: "see what listens there", Carrier: r.Carrier}
}
