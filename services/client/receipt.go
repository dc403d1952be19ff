package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Receipt says what became of the rows of a write.
type Receipt struct {
	// Replicated says that both carriers hold every row that was taken. Before that a row is
	// lost if its carrier loses all its disks.
	Replicated bool `json:"-"`
	// Replayed says that this is the answer to an earlier request with the same key.
	Replayed bool `json:"-"`
	// Origins are the logs that took the rows. A carrier that lost its disks has new ones.
	Origins []string `json:"-"`

	Accepted  int `json:"accepted"`
	Duplicate int `json:"duplicate"` // held already, also from an earlier try whose answer was lost
	Conflict  int `json:"conflict"`  // held beside a record that says otherwise
	Rejected  int `json:"rejected"`  // not held

	// Rows are those that are rejected, in conflict, or accepted with a remark.
	Rows []RowOutcome `json:"rows"`

	// Changes is set by the check of a household register. It has the rows, from 0, whose person would be
	// "added", "changed", "removed" or "taken_over".
	Changes map[string][]int `json:"changes,omitempty"`
}

// RowOutcome is what the province says of one row.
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

// ineffective are the codes of rows that are accepted, and do not do what they were sent for, or
// are not known to.
var ineffective = []string{CodeAwaits, CodeUnknown, "result_superseded", "nothing_withdrawn", "nothing_corrected"}

// Err names each row that is rejected, or is accepted without its effect, as one that awaits
// approval: from 0, with its reason. nil: there is none.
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

// fromLogsOf reports whether all logs that answered are those of an earlier receipt.
func (r Receipt) fromLogsOf(earlier Receipt) bool {
	return len(r.Origins) > 0 && !slices.ContainsFunc(r.Origins, func(o string) bool { return !slices.Contains(earlier.Origins, o) })
}

// after is the receipt of a repeat, with what the earlier one said of rows that are duplicates
// now. Only the same carrier may give its first answer again.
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

// Receipt reads the answer to a write of so many rows. An answer that does not account for
// each of them leaves the outcome unknown.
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
