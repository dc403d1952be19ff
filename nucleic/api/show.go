package api

import (
	"net/http"
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// freshness tells how up to date a response is.
type freshness struct {
	// AsOf is the time of the newest entry that the answer contains, or null if there is none.
	AsOf *string `json:"as_of"`
	// Stale means that no quorum confirmed that the response includes every acknowledged write.
	Stale bool `json:"stale"`
}

func freshnessAt(asOf int64, stale bool) freshness {
	return freshness{formatMillis(asOf / int64(time.Millisecond)), stale}
}

type tubeAnswer struct {
	Tube        string             `json:"tube"`
	Pool        string             `json:"pool"`
	Outcome     string             `json:"outcome"`
	Revision    uint32             `json:"revision"`
	SampledAt   *string            `json:"sampled_at"`
	ReceivedAt  *string            `json:"received_at"`
	ReportedAt  *string            `json:"reported_at"`
	Opened      *openedAnswer      `json:"opened"`
	Sealed      *sealedAnswer      `json:"sealed"`
	Boxes       []boxedAnswer      `json:"boxes"`
	Receptions  []receptionAnswer  `json:"receptions"`
	Members     []memberAnswer     `json:"members"`
	Results     []resultAnswer     `json:"results"`
	Withdrawals []resultAnswer     `json:"withdrawals,omitempty"`
	Corrections []correctionAnswer `json:"corrections"`
	Conflicts   []string           `json:"conflicts"`
	Uses        []useAnswer        `json:"uses,omitempty"`
	freshness
}

type openedAnswer struct {
	Pool     string  `json:"pool"`
	Site     string  `json:"site"`
	OpenedAt *string `json:"opened_at"`
	Operator string  `json:"operator"`
}

type sealedAnswer struct {
	SealedAt *string `json:"sealed_at"`
	Operator string  `json:"operator"`
	Count    uint32  `json:"count"`
}

type boxedAnswer struct {
	Box      string  `json:"box"`
	PackedAt *string `json:"packed_at"`
	Operator string  `json:"operator"`
}

type receptionAnswer struct {
	Lab        string  `json:"lab"`
	Box        string  `json:"box,omitempty"`
	ReceivedAt *string `json:"received_at"`
	Operator   string  `json:"operator"`
}

type memberAnswer struct {
	Person       string   `json:"person"`
	Live         bool     `json:"live"`
	Revision     uint32   `json:"revision"`
	Voided       uint32   `json:"voided_revision"`
	Disease      string   `json:"disease,omitempty"`
	Pool         string   `json:"pool,omitempty"`
	Site         string   `json:"site,omitempty"`
	SampledAt    *string  `json:"sampled_at"`
	RegisteredAt *string  `json:"registered_at"`
	Channel      string   `json:"channel,omitempty"`
	Operator     string   `json:"operator,omitempty"`
	Device       string   `json:"device,omitempty"`
	Division     string   `json:"division,omitempty"`
	Flags        []string `json:"flags"`
}

type resultAnswer struct {
	Lab        string  `json:"lab"`
	Revision   uint32  `json:"revision"`
	Status     string  `json:"status,omitempty"`
	Outcome    string  `json:"outcome,omitempty"`
	ReceivedAt *string `json:"received_at"`
	TestedAt   *string `json:"tested_at"`
	ReportedAt *string `json:"reported_at"`
	Method     string  `json:"method"`
	Operator   string  `json:"operator"`
	Voided     bool    `json:"voided"`
}

type correctionAnswer struct {
	Of          string  `json:"of"` // "registration" or "result"
	Person      string  `json:"person,omitempty"`
	Revision    uint32  `json:"revision"`
	Lab         string  `json:"lab,omitempty"`
	Outcome     string  `json:"outcome,omitempty"`
	RebindTo    string  `json:"rebind_to,omitempty"`
	CorrectedAt *string `json:"corrected_at"`
	Operator    string  `json:"operator"`
	Reason      string  `json:"reason"`
}

// showTube returns all stored data of a tube, including void and conflicting rows.
func (a *API) showTube(w http.ResponseWriter, r *http.Request) error {
	var out tubeAnswer
	err := a.read(r, func(q *query) error {
		t, ok := q.wholeTube(q.codeAtBooth([]byte(r.PathValue("tube"))))
		if ok {
			t = q.afterMove(t)
		}
		if !ok {
			return problem.New(problem.NotFound, "nothing is held of this tube here", "check its code; what was sent to the other carrier arrives within moments while the carriers are connected")
		}
		if !q.seesTube(t) && !reportedFinding(q, t.Code) {
			if bad := q.refuse(); bad != nil {
				return bad
			}
		}
		q.trimToVisible(t)
		out = q.answer(t)
		return q.auditRead(peopleOf(t.Members))
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, out)
}

func (q *query) answer(t *rules.Tube) tubeAnswer {
	out := answerTube(t)
	out.Uses, out.freshness = answerUses(t), q.freshness()
	return out
}

func answerTube(t *rules.Tube) tubeAnswer {
	out := tubeAnswer{
		Tube: string(t.Code), Pool: t.Pool().String(), Outcome: t.Verdict.Outcome.String(), Revision: t.Verdict.Revision,
		SampledAt: formatMillis(firstSampled(t)), ReceivedAt: formatMillis(receivedAt(t)), ReportedAt: formatMillis(t.Verdict.ReportedAt),
		Boxes:      mapSlice(t.Boxes, answerBoxed),
		Receptions: mapSlice(t.Receptions, answerReception), Members: mapSlice(t.Members, answerMember),
		Results: mapSlice(t.Results, answerResult), Withdrawals: mapSlice(t.Withdrawals, answerResult),
		Corrections: mapSlice(t.Corrections, answerCorrection),
		Conflicts:   append([]string{}, rules.ConflictNames(t.Conflicts)...),
	}
	if m := t.Opened; m != nil {
		out.Opened = &openedAnswer{m.Pool.String(), string(m.Site), formatMillis(m.OpenedAt), string(m.Operator)}
	}
	if m := t.Sealed; m != nil {
		out.Sealed = &sealedAnswer{formatMillis(m.SealedAt), string(m.Operator), m.Count}
	}
	return out
}

// mapSlice maps fn over list. The result is never nil, so that JSON shows an empty list as [].
func mapSlice[T, U any](list []T, fn func(*T) U) []U {
	out := make([]U, len(list))
	for i := range list {
		out[i] = fn(&list[i])
	}
	return out
}

func firstSampled(t *rules.Tube) (first int64) {
	for i := range t.Members {
		if m := &t.Members[i]; m.Live && (first == 0 || m.SampledAt < first) {
			first = m.SampledAt
		}
	}
	return first
}

// receivedAt returns when the lab received the tube, according to its result or else its earliest reception.
func receivedAt(t *rules.Tube) int64 {
	at := t.Verdict.ReceivedAt
	for i := range t.Receptions {
		if m := &t.Receptions[i]; at == 0 || (t.Verdict.ReceivedAt == 0 && m.ReceivedAt < at) {
			at = m.ReceivedAt
		}
	}
	return at
}

func answerBoxed(m *nucleicpb.Boxed) boxedAnswer {
	return boxedAnswer{string(m.Box), formatMillis(m.PackedAt), string(m.Operator)}
}

func answerReception(m *nucleicpb.LabReceived) receptionAnswer {
	return receptionAnswer{string(m.Lab), string(m.Box), formatMillis(m.ReceivedAt), string(m.Operator)}
}

func answerMember(m *rules.Member) memberAnswer {
	out := memberAnswer{
		Person: personOf(m.Person), Live: m.Live, Voided: m.Voided, SampledAt: formatMillis(m.SampledAt), RegisteredAt: formatMillis(m.DoorAt),
		Site: string(m.Site), Operator: string(m.Operator), Device: string(m.Device), Division: string(m.Division),
		Flags: append([]string{}, identity.Flags(m.Flags).Strings()...), Disease: m.Disease,
	}
	if m.Pool != nucleicpb.PoolUnknown { // else only a correction has come so far
		out.Revision, out.Pool, out.Channel = m.Rev(), m.Pool.String(), m.Channel.String()
	}
	return out
}

func personOf(p []byte) string {
	if len(p) != len(identity.Person{}) || nucleicpb.IsNameless(p) {
		return ""
	}
	return identity.Person(p).String()
}

func answerResult(m *rules.Result) resultAnswer {
	out := resultAnswer{
		string(m.Lab), m.Revision, "", outcomeName(m.Outcome), formatMillis(m.ReceivedAt), formatMillis(m.TestedAt), formatMillis(m.ReportedAt),
		string(m.Method), string(m.Operator), m.Voided,
	}
	if m.Status != nucleicpb.StatusFinal {
		out.Status = m.Status.String()
	}
	return out
}

// outcomeName is empty for a withdrawal that names no outcome.
func outcomeName(o nucleicpb.Outcome) string {
	if o == nucleicpb.OutcomeUnknown {
		return ""
	}
	return o.String()
}

func answerCorrection(m *nucleicpb.Corrected) correctionAnswer {
	out := correctionAnswer{
		Of: "result", Revision: m.Revision, Lab: string(m.Lab),
		CorrectedAt: formatMillis(m.CorrectedAt), Operator: string(m.Operator), Reason: string(m.Reason),
	}
	if len(m.Person) == 0 {
		out.Outcome = outcomeName(m.Outcome)
		return out
	}
	out.Of, out.Person = "registration", personOf(m.Person)
	if bound, ok := m.Bound(); ok {
		out.RebindTo = personOf(bound.Person)
	}
	return out
}

type boxAnswer struct {
	Box        string            `json:"box"`
	Count      int               `json:"count"`
	Tubes      []string          `json:"tubes"`
	Receptions []receptionAnswer `json:"receptions"`
	freshness
}

// showBox gathers a box from every shard.
func (a *API) showBox(w http.ResponseWriter, r *http.Request) error {
	box := []byte(r.PathValue("box"))
	out := boxAnswer{Box: string(box), Tubes: []string{}}
	err := a.read(r, func(q *query) error {
		var receptions []nucleicpb.LabReceived
		for shard := range a.proposer.Shards() {
			part, _ := rules.ReadBox(q.view(shard), box)
			out.Count += len(part.Tubes)
			for _, code := range part.Tubes {
				if q.showsCode(code) {
					out.Tubes = append(out.Tubes, string(code))
				}
			}
			if len(receptions) < len(part.Receptions) { // every shard stores a box's receptions
				receptions = part.Receptions
			}
		}
		if out.Count == 0 && len(receptions) == 0 {
			return problem.New(problem.NotFound, "nothing is held of this box here", "check its code; what was sent to the other carrier arrives within moments while the carriers are connected")
		}
		out.Receptions, out.freshness = mapSlice(receptions, answerReception), q.freshness()
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(out.Tubes)
	return web.WriteJSON(w, http.StatusOK, out)
}
