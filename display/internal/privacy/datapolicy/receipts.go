package datapolicy

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
	"qianma/internal/jsondiff"
)

// Detail implements preview.Previewer.Detail. It adds to row what the approver of a policy, order or erasure
// must see.
func (h *Handler) Detail(lookup kinds.Lookup, fact displaypb.Body, row *preview.Row) {
	switch f := fact.(type) {
	case *displaypb.PolicyPublished:
		previous, days := policiesOf(lookup.Reader(displaypb.Person{})).before(f.At).at(f.At), periodsOf(f)
		for _, l := range retention.Limits {
			row.Changes = append(row.Changes, jsondiff.Change{Path: "days." + l.Name, From: previous.formatDays(l.Class), To: days.formatDays(l.Class)})
		}
	case *displaypb.PreservationOrdered:
		row.Changes = []jsondiff.Change{{Path: "order_ends", To: rest.FormatTime(f.Ends)}}
	case *displaypb.PersonErased:
		if f.NamedUntil != 0 {
			row.Changes = []jsondiff.Change{{Path: "named_until", To: "∞"}}
			if gone := policiesOf(lookup.Reader(displaypb.Person{})).goneBy(f); gone != never {
				row.Changes[0].To = formatDay(gone)
			}
		}
	case *displaypb.PreservationLifted:
	default:
		return
	}
	row.ColourFrom, row.ColourTo, row.LevelFrom, row.LevelTo = "", "", "", ""
	for _, p := range row.Documents {
		name, number := h.Masked(lookup.Reader(displaypb.Person(p)), displaypb.Person(p))
		row.Also = append(row.Also, preview.Row{Summary: kinds.Summary{Kind: "document", Person: p.String()}, Name: name, Number: number})
	}
}

func (days periods) formatDays(c retention.Class) string {
	if days[c] == 0 {
		return "∞"
	}
	return strconv.Itoa(days[c])
}

// Receipt describes the effect and the dates of a committed policy, order or erasure. It returns nil for other facts.
func (h *Handler) Receipt(ctx context.Context, fact displaypb.Body) (receipt *problem.Problem) {
	switch f := fact.(type) {
	case *displaypb.PolicyPublished:
		if h.ReadLocal(shard, func(r machine.Reader) { receipt = h.policyReceipt(r, f) }) != nil {
			return h.Explain(codePublished)
		}
	case *displaypb.PreservationOrdered:
		remark := h.orderRemark(ctx, f)
		if h.ReadLocal(shard, func(r machine.Reader) { receipt = h.orderReceipt(r, f, remark) }) != nil {
			return h.Explain(string(remark))
		}
	case *displaypb.PersonErased:
		return h.erasureReceipt(f)
	}
	return receipt
}

// Retell implements preview.Previewer.Retell. It rebuilds an approved erasure's receipt under the current
// policy, and returns nil for any other proposal.
func (h *Handler) Retell(proposed []displaypb.Body, approvedAt int64, remark string) *problem.Problem {
	if remark != codeErased || len(proposed) != 1 {
		return nil
	}
	f, ok := proposed[0].(*displaypb.PersonErased)
	if !ok {
		return nil
	}
	approved := *f
	approved.Approve(approvedAt)
	return h.erasureReceipt(&approved)
}

// erasureReceipt promises that the person's records are hidden from the approval on, and names the day by which
// the last copy is deleted. That day is later, or unknown, if another person's record names the erased person.
func (h *Handler) erasureReceipt(f *displaypb.PersonErased) *problem.Problem {
	ownGoneBy, message := formatDay(f.ApprovedAt+lastCopyLifetime), "the person is erased: all up to "+formatMinute(f.ApprovedAt)+" is hidden"
	if f.NamedUntil == 0 {
		return h.withMessage(codeErased, message+", and the last copy is gone by "+ownGoneBy+whatStays).With("gone_by", ownGoneBy)
	}
	message += ", and their own records are gone by " + ownGoneBy + ". A reference or an appeal of another person names them, and stays until it expires: "
	var gone int64
	if err := h.ReadLocal(shard, func(r machine.Reader) { gone = policiesOf(r).goneBy(f) }); err != nil || gone == never {
		return h.withMessage(codeErased, message+"no day can be given while the policy has no period for measures"+whatStays).With("own_gone_by", ownGoneBy)
	}
	return h.withMessage(codeErased, message+"the last copy is gone by "+formatDay(gone)+", unless more is decided about that person"+whatStays).With("own_gone_by", ownGoneBy).With("gone_by", formatDay(gone))
}

// withMessage returns the problem for code, with its usual fix and another message.
func (h *Handler) withMessage(code problem.Code, message string) *problem.Problem {
	return problem.New(code, message, h.Explain(string(code)).Fix)
}

// with returns a copy of all that includes f. It does no harm if f is already included.
func (all policies) with(f *displaypb.PolicyPublished) policies {
	return append(slices.Clone(all), policy{f, displaypb.IDOf(displaypb.Append(nil, f)), never}).fillEnds()
}

func (h *Handler) policyReceipt(r machine.Reader, f *displaypb.PolicyPublished) *problem.Problem {
	_, from := policiesOf(r).with(f).final(f.ApprovedAt)
	holds := "it holds at once"
	if from > f.ApprovedAt {
		holds = "first and shorter periods hold from " + formatMinute(from) + " on"
	}
	return h.withMessage(codePublished, "the policy is published, and confirms that today is "+formatDay(f.ApprovedAt)+"; "+holds).With("holds_from", rest.FormatTime(from))
}

// orderRemark warns if nothing is stored under an order's document, because its number may be mistyped.
// The order is accepted anyway, since records may arrive later. There is no warning unless every subsystem has answered.
func (h *Handler) orderRemark(ctx context.Context, f *displaypb.PreservationOrdered) problem.Code {
	p := identity.Person(f.Person)
	if p.IsZero() {
		return codePreserving
	}
	var known bool
	err := h.codes.EvaluateMany(ctx, []identity.Person{p}, h.Now(), func(_ int, c *code.Evaluation) { known = c.Known(h.codes, p) })
	if err != nil || known {
		return codePreserving
	}
	if found, sure := h.hasRecordsElsewhere(ctx, p); found || !sure {
		return codePreserving
	}
	return codeNobody
}

// orderReceipt says until when an order is in force, and which of the records that it covers have already
// expired.
func (h *Handler) orderReceipt(r machine.Reader, f *displaypb.PreservationOrdered, remark problem.Code) *problem.Problem {
	var lost []string
	id := orderID(f).String()
	receipt := h.withMessage(remark, "").With("order", id).With("ends", rest.FormatTime(f.Ends))
	expired := h.latestHorizons(r)
	noteExpired := func(name, label string, before int64) {
		if f.From < before {
			lost = append(lost, label+" before "+formatDay(before))
			receipt = receipt.With("expired_"+name, formatDay(before))
		}
	}
	for _, l := range retention.Limits {
		noteExpired(l.Name, l.Name, expired[l.Class])
	}
	noteExpired("travel", "arrivals and vehicle passes", expired[retention.Travel])
	expiredBefore := h.board.In(r).Expired(expired[retention.Brief])
	for _, id := range slices.SortedFunc(maps.Keys(expiredBefore), func(a, b string) int {
		return cmp.Or(cmp.Compare(expiredBefore[a], expiredBefore[b]), cmp.Compare(a, b))
	}) {
		noteExpired("findings", "tests of "+id, expiredBefore[id]) // sorted, so that expired_findings ends up with the latest day
	}
	text := "nothing that it covers has expired"
	if len(lost) > 0 {
		text = "expired already, and gone unless preserved before: " + strings.Join(lost, ", ")
	}
	if at := retention.ErasedUntil(r, f.Person); at > f.From {
		text += "; the person was erased on " + formatDay(at)
		receipt = receipt.With("erased_on", formatDay(at))
	}
	if remark == codeNobody {
		text += "; " + findsNobody
	}
	receipt.Message = "order " + id + " is in force until " + formatMinute(f.Ends) + "; " + text
	return receipt
}

// latestHorizons returns, for each class, the time before which records may already be deleted.
func (h *Handler) latestHorizons(r machine.Reader) retention.Horizons {
	votes := retention.Votes(r)
	expired := policiesOf(r).expired(deletedUntil(votes, h.Now()))
	for _, v := range votes { // an order cannot undo a vote, and the other carrier's vote may be in transit
		for c, before := range v.Horizons {
			expired[c] = max(expired[c], before)
		}
	}
	return expired
}

// deletedUntil returns the time up to which horizons may have moved: now, unless a carrier has paused.
func deletedUntil(votes []retention.Vote, now int64) int64 {
	for _, v := range votes {
		if v.Paused() {
			now = min(now, v.Trusted)
		}
	}
	return now
}
