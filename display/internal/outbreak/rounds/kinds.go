package rounds

import (
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

const (
	shard        = 0
	rulesVersion = 7 // the first version of the rules with these kinds of fact

	divisionsMax = 64 // of a round
	openMax      = 32 // rounds of an office that have not closed
)

// Spans, in milliseconds.
const (
	hour = int64(time.Hour / time.Millisecond)
	day  = 24 * hour

	lengthMax    = 7 * day
	aheadMax     = 7 * day  // how far ahead a round may open
	behindMax    = day      // how far back a round may open, so that the morning's swabs count at noon
	noticeMin    = 4 * hour // from the approval to the closing
	lengthMin    = 2 * hour
	uploadTime   = 2 * hour // after the closing, for booths that worked without a network
	followUpTime = 3 * day  // after the closing; people who missed the round are told, and can be listed
	shownTime    = 30 * day
)

const (
	codeTimes     = "round_times"
	codeDivisions = "round_divisions"
	codeTooMany   = "round_limit"
	codeUnknown   = "round_unknown"
	codeEnded     = "round_ended"
	codeNotOver   = "round_not_over"
	codeTooOld    = "round_too_old"
	codeBehind    = "round_data_behind"
	codeNotOwed   = "round_not_owed"
	codeListed    = "round_listed"
	codeUnread    = "round_list_unread"
	codeOutdated  = "round_list_outdated"

	codeNoOutbreak = "round_no_outbreak"
)

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.RoundCalled]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateCall,
		Fold:  func(c kinds.Change, f *displaypb.RoundCalled) { c.Tx.Set(roundKey(idOf(f), f, c.ID), c.Fact) },
		Approval: &kinds.Approval[*displaypb.RoundCalled]{
			Role:    access.Approver,
			Names:   func(f *displaypb.RoundCalled) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.RoundCalled) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.RoundCalled) kinds.Summary {
			return kinds.Summary{Kind: "round", Reference: f.Title, Evidence: f.Divisions, Source: f.Source, From: kinds.Time(f.Opens), Until: kinds.Time(f.Closes)}
		},
		Refusals: []machine.Refusal{
			{Code: codeTimes, Message: "the round closes too soon for people to attend, or its times are missing or out of range", Fix: "let it open between a day ago and seven days ahead, and last two hours to seven days; it has to be approved four hours before it closes"},
			{Code: codeDivisions, Message: "a round needs 1 to 64 divisions, all within the office that calls it", Fix: "name them by codes of 6, 9 or 12 digits, or have an office above them call it"},
			{Code: codeTooMany, Message: "this office has 32 rounds that have not closed", Fix: "name several divisions in one round, or end one"},
			{Code: codeNoOutbreak, Message: "a round asks for tests of COVID-19, and one of its divisions lies in no outbreak of that", Fix: "name only divisions within those that qianma outbreak list shows for covid-19"},
			{Code: codeEnded, Message: "the round was cancelled or its outbreak has ended, so nobody owes it or has missed it", Fix: "withdraw any list that was made of it; a new round needs another title or time"},
			{Code: codeNotOver, Message: "the round is open, or booths may still upload its swabs", Fix: "ask again two hours after it closes; qianma round show says who is due meanwhile"},
			{Code: codeTooOld, Message: "the round closed more than three days ago", Fix: "call a new one"},
			{Code: codeBehind, Message: "the data of both carriers does not reach two hours past the round's closing here, so people who were tested could be named", Fix: "ask again once qianma status shows both carriers up and level"},
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.RoundEnded]{
		Since: rulesVersion, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
		Judge: validateEnd,
		Fold:  func(c kinds.Change, f *displaypb.RoundEnded) { c.Tx.Set(roundKey(f.Round, f, c.ID), c.Fact) },
		Approval: &kinds.Approval[*displaypb.RoundEnded]{
			Role:    access.Approver,
			Names:   func(f *displaypb.RoundEnded) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.RoundEnded) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.RoundEnded) kinds.Summary {
			return kinds.Summary{Kind: "round_end", Reference: f.Title, Reason: f.Reason, Evidence: f.Divisions, Source: f.Source, Until: kinds.Time(closingOf(f.Round))}
		},
		Refusals: []machine.Refusal{{Code: codeUnknown, Message: "no such round is known here", Fix: "qianma round show lists those that are approved"}},
	}),
	kinds.Declare(kinds.Of[*displaypb.RoundExcused]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.TwoPeople, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.RoundExcused) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
		Mentions: func(f *displaypb.RoundExcused) kinds.Mentions { return kinds.InTexts(&f.Reason) },
		Judge:    validateExcuse,
		Fold: func(c kinds.Change, f *displaypb.RoundExcused) {
			c.Tx.Set(slices.Concat(excusePrefix(f.Person), f.Round[:], c.ID[:]), c.Fact)
		},
		Approval: &kinds.Approval[*displaypb.RoundExcused]{
			Role:    access.Approver,
			Names:   func(f *displaypb.RoundExcused) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.RoundExcused) []string { return []string{f.Source} },
		},
		Summary: func(f *displaypb.RoundExcused) kinds.Summary {
			return kinds.Summary{Kind: "round_excuse", Reference: f.Title, Reason: f.Reason, Source: f.Source, Until: kinds.Time(closingOf(f.Round))}
		},
		Refusals: []machine.Refusal{
			{Code: codeNotOwed, Message: "the person is not known to live where both the round and this office are", Fix: "check the document and the round, or have the office of their home excuse them"},
			{Code: codeListed, Message: "a list in force restricts the person for this round, and an excuse frees nobody", Fix: "release them"},
		},
	}),
}

func isText(s string, most int) bool { return strings.TrimSpace(s) != "" && rules.Length(s) <= most }

// checkCommonFields validates the fields that all three kinds of fact share. It returns an error code, or "".
func checkCommonFields(sentence, operator, approver, source string) string {
	switch {
	case !isText(sentence, rules.MaxSentence) || !isText(operator, rules.MaxText) || rules.Length(approver) > rules.MaxText:
		return rules.CodeText
	case !rules.IsDivision(source):
		return rules.CodeDivision
	}
	return ""
}

func validateCall(c *kinds.Command, f *displaypb.RoundCalled) (machine.Status, string) {
	if code := checkCommonFields(f.Title, f.Operator, f.Approver, f.Source); code != "" {
		return machine.Rejected, code
	}
	divisions := strings.Split(f.Divisions, " ")
	outside := func(d string) bool { return !rules.IsDivision(d) || !access.Above(f.Source, d) }
	switch existing := find(c, idOf(f)); {
	case existing != nil && existing.ended != nil:
		return machine.Rejected, codeEnded
	case existing != nil:
		return machine.Duplicate, ""
	case len(divisions) > divisionsMax || slices.ContainsFunc(divisions, outside):
		return machine.Rejected, codeDivisions
	case f.Opens < f.At-behindMax || f.Opens > c.Now+aheadMax || f.Closes < max(f.Opens+lengthMin, c.Now+noticeMin) || f.Closes-f.Opens > lengthMax:
		return machine.Rejected, codeTimes
	}
	if own := slices.DeleteFunc(closingFrom(c, c.Now), func(r *round) bool { return r.Source != f.Source || r.ended != nil }); len(own) >= openMax {
		return machine.Rejected, codeTooMany
	}
	return machine.Accepted, ""
}

func validateEnd(c *kinds.Command, f *displaypb.RoundEnded) (machine.Status, string) {
	switch existing, code := find(c, f.Round), checkCommonFields(f.Reason, f.Operator, f.Approver, f.Source); {
	case code != "":
		return machine.Rejected, code
	case existing == nil || existing.Source != f.Source:
		return machine.Rejected, codeUnknown
	case existing.ended != nil:
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func validateExcuse(c *kinds.Command, f *displaypb.RoundExcused) (machine.Status, string) {
	if code := checkCommonFields(f.Reason, f.Operator, f.Approver, f.Source); code != "" {
		return machine.Rejected, code
	}
	if isExcused(c, f.Person, f.Round) {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}
