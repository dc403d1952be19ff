package closing

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

const (
	shard        = 0
	rulesVersion = 7 // the first version that has these kinds of fact

	maxWait          = 90 * 24 * time.Hour
	maxKeyLength     = 2048 // a post-quantum recipient has 1,959 characters
	maxBackupsLength = 4096 // total bytes of the backup locations
)

// Codes of refusals.
const (
	codeInvalid   = "closing_invalid"
	codeUnnamed   = "closing_unnamed"
	codeOrdered   = "closing_ordered"
	codeUnordered = "closing_not_ordered"
	codeEarly     = "closing_too_early"
	codeBegun     = "closing_begun"
	codePreserved = "closing_preserved"
)

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ClosingOrdered]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateOrder,
		Fold: func(c kinds.Change, f *displaypb.ClosingOrdered) {
			c.Tx.Set(key(tableOrders, idOf(f), string(c.ID[:])), c.Fact)
		},
		Approval: &kinds.Approval[*displaypb.ClosingOrdered]{
			Role:    access.Operator,
			Names:   func(f *displaypb.ClosingOrdered) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(kinds.Lookup, *displaypb.ClosingOrdered) []string { return []string{kinds.Province} },
			Restore: func(f *displaypb.ClosingOrdered) []displaypb.Body {
				return []displaypb.Body{&displaypb.ClosingCalledOff{Order: idOf(f)}}
			},
		},
		Summary: summarize,
		Refusals: []machine.Refusal{
			{Code: codeInvalid, Message: "the order is incomplete, or a part of it is too long", Fix: "give a reason, a wait of at most 90 days, and either the recipient of the doses with a key of age or the word to destroy them"},
			{Code: codeUnnamed, Message: "the data directory's own access token is nobody's, and does not count among the two who order a closing", Fix: "order and approve it again, each operator with their own --pass FILE"},
			{Code: codeOrdered, Message: "the province's closing is ordered already", Fix: "to change the order, cancel it and give a new order"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ClosingWaited]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: func(c *kinds.Command, f *displaypb.ClosingWaited) (machine.Status, string) {
			if f.Seconds <= secondsWaited(c, f.Order, f.Carrier) {
				return machine.Duplicate, ""
			}
			return machine.Accepted, ""
		},
		Fold: func(c kinds.Change, f *displaypb.ClosingWaited) {
			c.Tx.Set(key(tableWaited, f.Order, f.Carrier), binary.BigEndian.AppendUint32(nil, max(f.Seconds, secondsWaited(c.Tx, f.Order, f.Carrier))))
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.ClosingCalledOff]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: func(c *kinds.Command, f *displaypb.ClosingCalledOff) (machine.Status, string) {
			switch {
			case has(c, tableCalledOff, f.Order, ""):
				return machine.Duplicate, ""
			case has(c, tableBegun, f.Order, f.Carrier):
				return machine.Rejected, codeBegun
			}
			return machine.Accepted, ""
		},
		Fold: func(c kinds.Change, f *displaypb.ClosingCalledOff) {
			c.Tx.Set(key(tableCalledOff, f.Order, ""), []byte{1})
		},
		Refusals: []machine.Refusal{{Code: codeBegun, Message: "this carrier has signed the warrant, and cannot call the closing off", Fix: "ask the other carrier; if both have signed, only a preservation order stops qianma close"}},
	}),
	kinds.Declare(kinds.Of[*displaypb.ClosingBegun]{
		Since: rulesVersion, About: kinds.Office, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: func(c *kinds.Command, f *displaypb.ClosingBegun) (machine.Status, string) {
			switch {
			case has(c, tableCalledOff, f.Order, ""):
				return machine.Rejected, codeUnordered
			case has(c, tableBegun, f.Order, f.Carrier):
				return machine.Duplicate, ""
			}
			return machine.Accepted, ""
		},
		Fold: func(c kinds.Change, f *displaypb.ClosingBegun) {
			c.Tx.Set(key(tableBegun, f.Order, f.Carrier), []byte{1})
		},
		Refusals: []machine.Refusal{{Code: codeUnordered, Message: "no order of two people to close the province stands", Fix: "one operator proposes it with qianma close --order, and another approves it"}},
	}),
}

func validateOrder(c *kinds.Command, f *displaypb.ClosingOrdered) (machine.Status, string) {
	isSentence := func(s string) bool { return strings.TrimSpace(s) != "" && rules.Length(s) <= rules.MaxSentence }
	validKey := strings.HasPrefix(f.DosesKey, "age1") && len(f.DosesKey) <= maxKeyLength
	exported := !f.DestroyDoses && isSentence(f.DosesTo) && validKey
	destroyed := f.DestroyDoses && f.DosesTo == "" && f.DosesKey == ""
	if !exported && !destroyed {
		return machine.Rejected, codeInvalid
	}
	validWait := f.WaitSeconds != 0 && duration(f.WaitSeconds) <= maxWait
	if !isSentence(f.Reason) || !validWait || len(f.Backups) > maxBackupsLength {
		return machine.Rejected, codeInvalid
	}
	isDirectoryToken := func(name string) bool {
		return strings.TrimLeft(name, access.Proven) == access.LocalPrincipal(access.Operator)
	}
	switch all := activeOrders(c); {
	case isDirectoryToken(f.Operator) || isDirectoryToken(f.Approver):
		return machine.Rejected, codeUnnamed
	case slices.ContainsFunc(all, func(o order) bool { return o.id == idOf(f) }):
		return machine.Duplicate, ""
	case len(all) > 0:
		return machine.Rejected, codeOrdered
	}
	return machine.Accepted, ""
}

func summarize(f *displaypb.ClosingOrdered) kinds.Summary {
	doses := "are DESTROYED too"
	if !f.DestroyDoses {
		doses = fmt.Sprintf("go to %q, encrypted to %s", f.DosesTo, f.DosesKey)
	}
	return kinds.Summary{Kind: "closing", Evidence: fmt.Sprintf("All personal data of the province is destroyed after a wait of %s. Doses %s. Backups: %s. Reason: %s",
		duration(f.WaitSeconds), doses, cmp.Or(strings.ReplaceAll(f.Backups, "\n", ", "), "none named"), f.Reason)}
}

func duration(seconds uint32) time.Duration { return time.Duration(seconds) * time.Second }
