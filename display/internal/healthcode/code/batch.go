package code

import (
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// BatchAnswer is one row of the response of POST /v1/codes/batch. It identifies the person only by the
// index of the request's row.
type BatchAnswer struct {
	Row      int      `json:"row"`
	Colour   string   `json:"colour,omitempty"`
	Level    string   `json:"level,omitempty"`
	Managed  bool     `json:"under_management,omitempty"`
	Reasons  []string `json:"reasons,omitempty"` // the gravest first
	Nucleic  string   `json:"nucleic,omitempty"`
	Hours    *int64   `json:"hours_since_sampling,omitempty"`
	Doses    uint32   `json:"doses,omitempty"`
	Stale    bool     `json:"stale,omitempty"`
	Doubtful bool     `json:"doubtful,omitempty"` // the document's number cannot be right
	Code     string   `json:"code,omitempty"`     // why there is no answer for the row
	Message  string   `json:"message,omitempty"`
	Fix      string   `json:"fix,omitempty"`
}

// member is a row of the request POST /v1/codes/batch. The server stores nothing about a group. A client
// that watches a group sends each member's previous answer in Was, and gets only the rows that have
// changed. So it does not matter which carrier answered last time.
type member struct {
	rest.Who
	Was *lastAnswer `json:"was"`
}

// lastAnswer is a member's row in the previous response.
type lastAnswer struct {
	Colour  string   `json:"colour"`
	Level   string   `json:"level"`
	Reasons []string `json:"reasons"`
}

func (s *lastAnswer) same(c *BatchAnswer) bool {
	return s != nil && c.Code == "" && s.Colour == c.Colour && s.Level == c.Level && slices.Equal(s.Reasons, c.Reasons)
}

// showCodes is POST /v1/codes/batch: the colours of a group, whose members agreed to it.
func (h *Handler) showCodes(w http.ResponseWriter, r *http.Request) error {
	out := struct {
		Codes []BatchAnswer `json:"codes"`
		Same  int           `json:"same,omitempty"` // the number of rows omitted because they are unchanged
	}{Codes: []BatchAnswer{}}
	var previous []*lastAnswer
	var people []identity.Person
	var indexes []int // for each of people, the index in out.Codes
	err := web.EachRow(r, rest.MaxRows, func(i int, raw []byte) error {
		row := BatchAnswer{Row: i}
		var in member
		p, flags, bad := h.decodeMember(raw, &in)
		if bad != nil {
			row.Code, row.Message, row.Fix = string(bad.Code), bad.Message, bad.Fix
		} else {
			people = append(people, p)
			indexes = append(indexes, i)
			row.Doubtful = flags.Doubt() != ""
		}
		out.Codes = append(out.Codes, row)
		previous = append(previous, in.Was)
		return nil
	})
	if err != nil {
		return err
	}
	if bad := web.Visit(r).People(people); bad != nil {
		return bad
	}
	now := h.Now()
	err = h.EvaluateMany(r.Context(), people, now, func(i int, c *Evaluation) {
		c.judgeShown(now, h.Division, "")
		out.Codes[indexes[i]].fill(c, now)
	})
	if err != nil {
		return err
	}
	rows := len(out.Codes)
	out.Codes = slices.DeleteFunc(out.Codes, func(c BatchAnswer) bool { return previous[c.Row].same(&c) })
	out.Same = rows - len(out.Codes)
	return web.WriteJSON(w, http.StatusOK, &out)
}

// decodeMember decodes a row of the request into m, and identifies the row's person.
func (h *Handler) decodeMember(raw []byte, m *member) (identity.Person, identity.Flags, *problem.Problem) {
	if bad := problem.From(web.Decode(raw, m)); bad != nil {
		return identity.Person{}, 0, bad
	}
	return h.Identify(&m.Who)
}

func (s *BatchAnswer) fill(c *Evaluation, now int64) {
	v := &c.Verdict
	v.Conceal()
	s.Colour, s.Level, s.Managed, s.Stale, s.Nucleic = v.Colour.String(), v.Level.String(), v.Managed, v.Stale, v.Status.String()
	for i := range v.Reasons {
		s.Reasons = append(s.Reasons, string(v.Reasons[i].Code))
	}
	if v.Decided != nil {
		hours := max(0, (now-v.Decided.Sampled)/3600_000)
		s.Hours = &hours
	}
	if c.Person != nil {
		s.Doses = c.Person.Doses.Count
	}
}
