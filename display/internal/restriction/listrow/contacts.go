package listrow

import (
	"cmp"
	"fmt"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/restriction/editions"
	"qianma/display/internal/service/rest"
)

// OtherContact mentions another row that the file has for the same person, whether or not that row is
// sent. It only helps to pair rows between editions, and restricts nobody.
type OtherContact struct {
	Reason      string   `json:"reason"`
	Evidence    string   `json:"evidence"`
	LastContact web.Time `json:"last_contact"`
}

const maxOtherContacts = 16

// Others converts in.OtherContacts to partial restrictions, with the list's defaults. Call Fill first.
func (in *Input) Others() (rows []*displaypb.Restricted, bad *problem.Problem) {
	if len(in.OtherContacts) > maxOtherContacts {
		return nil, problem.New(problem.Invalid, fmt.Sprintf("the row has more than %d other_contacts", maxOtherContacts), "send fewer, those of other cases first")
	}
	for _, c := range in.OtherContacts {
		cause, ok := displaypb.ParseCause(cmp.Or(c.Reason, in.Reason))
		if !ok {
			return nil, problem.New(problem.Invalid, "one of the row's other_contacts has an unknown reason", "write it as a row's reason, or leave it out")
		}
		rows = append(rows, &displaypb.Restricted{Cause: cause, Evidence: cmp.Or(c.Evidence, in.Title), LastContact: rest.TimeOr(c.LastContact, 0)})
	}
	return rows, nil
}

// CorrectsCase reports whether the row in r continues an earlier list's row, but names a different case.
func CorrectsCase(t *editions.Table, r *editions.Reading) bool {
	f, h := r.Fact, r.Continued
	return h != nil && h.List != displaypb.ID{} && !displaypb.SameText(f.Evidence, h.Fact.Evidence) && t.NamesCase(f) && t.NamesCase(&h.Fact)
}
