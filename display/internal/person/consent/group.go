package consent

import (
	"cmp"
	"net/http"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/internal/domain/identity"
)

// Checked is the result for one member. It is all that the group learns about that member.
type Checked struct {
	Row      int    `json:"row"`
	Result   string `json:"result,omitempty"`  // pass, or ask the person
	Stale    bool   `json:"stale,omitzero"`    // the newest tests or restrictions may be missing
	Doubtful bool   `json:"doubtful,omitzero"` // the document's number cannot be right
	Code     string `json:"code,omitempty"`    // why there is no result
	Message  string `json:"message,omitempty"`
	Fix      string `json:"fix,omitempty"`
}

func (c *Checked) refuse(why *problem.Problem) {
	c.Code, c.Message, c.Fix = string(why.Code), why.Message, why.Fix
}

// Pupils reports, for each person, whether the caller's group may check their vaccinations.
func (h *Handler) Pupils(r *http.Request, people []identity.Person) ([]bool, error) {
	return h.members(r, vaccines, people)
}

// members reports, for each person, whether they have given the caller's group a consent with the given role.
func (h *Handler) members(r *http.Request, role string, people []identity.Person) ([]bool, error) {
	caller, local, consented := web.Visit(r).Caller, h.replica(), make([]bool, len(people))
	err := h.ReadNewest(r.Context(), shard, func(view machine.View) {
		grantee := groupOf(caller, role)
		owner := tenureOf(caller, grantee)
		for i, p := range people {
			f := grantee.newestAmong(view, local.documents(p))
			consented[i] = local.isSupported(f) && owner.covers(f)
		}
	})
	return consented, cmp.Or(err, local.err)
}

// checkGroup is POST /v1/groups/check. For each person who has consented to the caller's group, it says "pass" or "ask".
func (h *Handler) checkGroup(w http.ResponseWriter, r *http.Request) error {
	rows, requested := []Checked{}, []identity.Person{}
	err := web.EachRow(r, rest.MaxRows, func(i int, raw []byte) error {
		var who rest.Who
		var p identity.Person
		bad := problem.From(web.Decode(raw, &who))
		if bad == nil {
			p, _, bad = h.Identify(&who)
		}
		rows = append(rows, Checked{Row: i, Doubtful: who.Doubtful()})
		requested = append(requested, p)
		if bad != nil {
			rows[i].refuse(bad)
		}
		return nil
	})
	if err != nil {
		return err
	}
	v, now := web.Visit(r), h.Now()
	var members []identity.Person
	var rowIndexes []int // rowIndexes[i] is the index of members[i] in rows
	consented, err := h.members(r, group, requested)
	if err != nil {
		return err
	}
	for i, p := range requested {
		if rows[i].Code == "" && consented[i] {
			members = append(members, p)
			rowIndexes = append(rowIndexes, i)
		} else if rows[i].Code == "" {
			rows[i].refuse(h.Explain(codeMissing))
		}
	}
	if bad := v.People(members); bad != nil {
		return bad
	}
	err = h.codes.EvaluateMany(r.Context(), members, now, func(i int, c *code.Evaluation) {
		known := c.Known(h.codes, members[i]) // an unknown, mistyped number would otherwise pass as green
		c.Judge(now, h.Division, "")
		row := &rows[rowIndexes[i]]
		row.Result = "ask"
		if known && c.Verdict.Colour == colour.ShowGreen && !c.Verdict.Managed {
			row.Result, row.Stale = "pass", c.Verdict.Stale || c.Input.LastKnown
		}
	})
	if err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]Checked{"rows": rows})
}
