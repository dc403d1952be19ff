package datapolicy

import (
	"net/http"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/internal/store/kinds"
)

// retentionStatus is the answer of GET /v1/retention.
type retentionStatus struct {
	Now      kinds.Time    `json:"now"`
	Policies []shownPolicy `json:"policies"` // the policies that no other policy replaces
	Classes  []shownClass  `json:"classes"`
	Votes    []shownVote   `json:"votes"`
	Paused   []pause       `json:"paused"`
	Orders   int           `json:"orders"`
	Erasures uint64        `json:"erasures"`
}

type shownPolicy struct {
	Operator   string     `json:"operator"`
	Approver   string     `json:"approver"`
	ApprovedAt kinds.Time `json:"approved_at"`
}

type shownClass struct {
	Class    string     `json:"class"`
	Days     int        `json:"days,omitzero"`
	NextDays int        `json:"next_days,omitzero"`
	NextFrom kinds.Time `json:"next_from,omitzero"`
	Horizon  kinds.Time `json:"horizon,omitzero"`
}

type shownVote struct {
	Carrier   string                `json:"carrier"`
	At        kinds.Time            `json:"at"`
	Horizons  map[string]kinds.Time `json:"horizons"`
	Preserved int                   `json:"preserved"`
}

// pause is a reason why deletion is paused.
type pause struct {
	Cause   string `json:"cause"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
}

// show is GET /v1/retention.
func (h *Handler) show(w http.ResponseWriter, r *http.Request) error {
	var out retentionStatus
	if err := h.ReadNewest(r.Context(), shard, func(v machine.View) { out = h.retentionStatus(v, h.Now()) }); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, &out)
}

func (h *Handler) retentionStatus(r machine.Reader, now int64) retentionStatus {
	all, head, votes := policiesOf(r), retention.HeadOf(r), retention.Votes(r)
	out := retentionStatus{Now: kinds.Time(now), Policies: []shownPolicy{}, Votes: []shownVote{}, Paused: []pause{}, Orders: len(OrdersInForce(r, now)), Erasures: head.Erasures}
	for _, p := range all.newest() {
		out.Policies = append(out.Policies, shownPolicy{p.Operator, p.Approver, kinds.Time(p.ApprovedAt)})
	}
	sets, known := h.RuleSets.Coming(now - retention.Margin)
	final, from := all.final(now)
	diseases := h.board.In(r).Diseases.Files()
	days, next := all.at(now).extendToCover(sets, diseases), final.extendToCover(sets, diseases)
	for _, l := range retention.Limits {
		c := shownClass{Class: l.Name, Days: days[l.Class], Horizon: kinds.Time(head.Horizons[l.Class])}
		if next[l.Class] != c.Days {
			c.NextDays, c.NextFrom = next[l.Class], kinds.Time(from)
		}
		out.Classes = append(out.Classes, c)
	}
	for _, v := range votes {
		out.Votes = append(out.Votes, showVote(v))
	}
	if !known || h.AnyShard(h.IsUnknown) {
		out.Paused = append(out.Paused, pause{"unknown", "this display does not know yet all that was decided", "qianma status shows what is behind"})
	}
	anythingExpires := len(next) > 0 || slices.ContainsFunc(votes, func(v retention.Vote) bool { return len(v.Horizons) > 0 })
	restored := anythingExpires && head.Restore.Pauses(h.confirmedAt(r, now))
	if restored {
		out.Paused = append(out.Paused, pause{"restored", "the province was restored from a backup of " + formatMinute(int64(head.Restore)) + ", and may lack later preservation orders and policies",
			"repeat those orders, then publish the policy again, or where there is none the empty one, " + `{"days":{}}`})
	}
	if len(all) > 0 || head.Erasures > 0 || len(votes) > 0 {
		out.Paused = append(out.Paused, pauses(votes, now, restored)...)
	}
	return out
}

func showVote(v retention.Vote) shownVote {
	shown := shownVote{v.Carrier, kinds.Time(v.At), map[string]kinds.Time{}, len(v.Preserved)}
	for _, l := range retention.Limits {
		if before := v.Horizons[l.Class]; before > 0 {
			shown.Horizons[l.Name] = kinds.Time(before)
		}
	}
	return shown
}

// pauses returns a pause for each vote that is missing or old, or that doubts its clock.
func pauses(votes []retention.Vote, now int64, restored bool) (out []pause) {
	const fixVote = "a carrier votes within seconds of a decision, and twice a day; look at qianma status, and at the log of the display that leads there"
	if len(votes) == 0 {
		return []pause{{"vote_missing", "no carrier has voted yet", fixVote}}
	}
	for _, carrier := range retention.Missing(votes) {
		out = append(out, pause{"vote_missing", "no vote of " + carrier + " has arrived", fixVote})
	}
	for _, v := range votes {
		switch {
		case v.Paused() && !restored:
			out = append(out, pause{"clock_doubted", "the clock of " + v.Carrier + " showed " + formatMinute(v.At) + ", over two days from the last time that was trusted",
				"set the clock; if it is right, as after a long stop, publish the same policy again, or where there is none the empty one, " + `{"days":{}}`})
		case now-v.At > retention.Day:
			out = append(out, pause{"vote_old", "the last vote of " + v.Carrier + " is of " + formatMinute(v.At), fixVote})
		}
	}
	return out
}
