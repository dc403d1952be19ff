package peers

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

const (
	// Shard stores the exchange's facts that are not about a person.
	Shard = 0
	// Since is the first version of the state machine that has the exchange's kinds of fact.
	Since = 7
)

// The tables of stored.SpaceExchange that this package writes:
//
//	'k' time, fact id        -> ExchangeKeyMade
//	'p' province             -> the latest PeerDecided, by rank
//	'n' province, trusted at -> the latest PeerRenewed for that card
//	'r' province             -> the time of the latest hello or file
//	'd' province, time       -> the day of an imported file
const (
	tableKeys      = 'k'
	tableDecisions = 'p'
	tableRenewals  = 'n'
	tableReached   = 'r'
	tableDays      = 'd'
)

func key(table byte, province string, rest ...byte) []byte {
	return slices.Concat([]byte{stored.SpaceExchange, table}, []byte(province), rest)
}

const codeOutdated = "peer_decided_since"

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.ExchangeKeyMade]{
		Since: Since, About: kinds.Office, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: func(c *kinds.Command, f *displaypb.ExchangeKeyMade) (machine.Status, string) {
			return acceptIfGreater(c, key(tableKeys, "", stored.Dated(f.At, c.ID[:])...), stored.Dated(f.At, nil))
		},
		Fold: func(c kinds.Change, f *displaypb.ExchangeKeyMade) {
			c.Tx.Set(key(tableKeys, "", stored.Dated(f.At, c.ID[:])...), stored.Dated(f.At, c.Fact))
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.PeerDecided]{
		Since: Since, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateDecision,
		Fold: func(c kinds.Change, f *displaypb.PeerDecided) {
			keepGreater(c.Tx, key(tableDecisions, f.Province), stored.Dated(rank(f), c.Fact))
		},
		Approval: &kinds.Approval[*displaypb.PeerDecided]{
			Role:    access.Operator,
			Names:   func(f *displaypb.PeerDecided) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(kinds.Lookup, *displaypb.PeerDecided) []string { return []string{kinds.Province} },
		},
		Summary:  summarize,
		Refusals: []machine.Refusal{{Code: codeOutdated, Message: "a later decision about this peer is in force", Fix: "look at qianma exchange status, and propose it again if it is still wanted"}},
	}),
	kinds.Declare(kinds.Of[*displaypb.PeerRenewed]{
		Since: Since, About: kinds.Office, Signers: machine.OnePerson, Retention: machine.Forever,
		Judge: func(c *kinds.Command, f *displaypb.PeerRenewed) (machine.Status, string) {
			return acceptIfGreater(c, renewalKey(f.Province, f.TrustedAt), stored.Dated(f.At, nil))
		},
		Fold: func(c kinds.Change, f *displaypb.PeerRenewed) {
			keepGreater(c.Tx, renewalKey(f.Province, f.TrustedAt), stored.Dated(f.At, c.Fact))
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.PeerReached]{
		Since: Since, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Travel,
		Lifetime: func(f *displaypb.PeerReached) kinds.Lifetime { return kinds.From(f.At) },
		Judge: func(c *kinds.Command, f *displaypb.PeerReached) (machine.Status, string) {
			if f.Day != "" {
				return acceptIfGreater(c, dayKey(f), []byte(f.Day))
			}
			return acceptIfGreater(c, key(tableReached, f.Province), stored.Dated(f.At, nil))
		},
		Fold: func(c kinds.Change, f *displaypb.PeerReached) {
			keepGreater(c.Tx, key(tableReached, f.Province), stored.Dated(f.At, nil))
			if f.Day != "" {
				keepGreater(c.Tx, dayKey(f), []byte(f.Day))
			}
		},
	}),
}

func renewalKey(province string, trustedAt int64) []byte {
	return key(tableRenewals, province, stored.Dated(trustedAt, nil)...)
}

func dayKey(f *displaypb.PeerReached) []byte {
	return key(tableDays, f.Province, stored.Dated(f.At, nil)...)
}

// acceptIfGreater accepts a fact if value sorts after the stored value, and otherwise reports a duplicate.
func acceptIfGreater(r machine.Reader, key, value []byte) (machine.Status, string) {
	if current, _ := r.Get(key); bytes.Compare(value, current) <= 0 {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

// keepGreater stores value if it sorts after the current value, so the result does not depend on the order of
// facts.
func keepGreater(tx machine.Tx, key, value []byte) {
	if current, _ := tx.Get(key); bytes.Compare(value, current) > 0 {
		tx.Set(key, value)
	}
}

// rank orders decisions by time. At equal times, a distrust (a decision without a card) wins.
func rank(f *displaypb.PeerDecided) int64 {
	if len(f.Card) == 0 {
		return 2*f.At + 1
	}
	return 2 * f.At
}

// decisionOf returns the latest decision to trust or distrust a province.
func decisionOf(r machine.Reader, province string) (*displaypb.PeerDecided, bool) {
	value, _ := r.Get(key(tableDecisions, province))
	return stored.DatedFact[*displaypb.PeerDecided](value)
}

func sameDecision(a, b *displaypb.PeerDecided) bool {
	return bytes.Equal(a.Card, b.Card) && a.Hub == b.Hub && a.Quota == b.Quota
}

func validateDecision(c *kinds.Command, f *displaypb.PeerDecided) (machine.Status, string) {
	switch current, ok := decisionOf(c, f.Province); {
	case !protocol.IsProvince(f.Province):
		return machine.Rejected, rules.CodeDivision
	case len(f.Card) > protocol.MaxCard || rules.Length(f.Reason) > rules.MaxSentence:
		return machine.Rejected, rules.CodeText
	case len(f.Card) == 0 && f.Reason == "": // ending trust needs a reason
		return machine.Rejected, rules.CodeText
	case ok && sameDecision(current, f):
		return machine.Duplicate, ""
	case ok && rank(current) >= rank(f):
		return machine.Rejected, codeOutdated
	}
	return machine.Accepted, ""
}

func summarize(f *displaypb.PeerDecided) kinds.Summary {
	card, err := protocol.ParseCard(f.Card)
	if err != nil {
		return kinds.Summary{Kind: "peer_distrust", Scope: f.Province, Evidence: "nothing that " + f.Province + " has stated counts any more, reds included: " + f.Reason}
	}
	role := "a province"
	if f.Hub {
		role = "THE HUB, which is sent all national measures with their documents"
	}
	return kinds.Summary{Kind: "peer_trust", Scope: f.Province, Evidence: fmt.Sprintf("%s (%s) as %s; %d questions a day; fingerprint %s; at %s",
		f.Province, card.Name.ZH, role, f.Quota, protocol.Fingerprint(f.Card), cmp.Or(strings.Join(card.URLs, " "), "no address"))}
}
