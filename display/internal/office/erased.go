package office

import (
	"cmp"

	"qianma/cluster/identity"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/forget"
	"qianma/display/rules"
)

// TooLate refuses the row of a list that has expired or is erased, before its name and number are
// stored. A row is dated when it is sent, so one of a file that came before the erasure is refused too.
func (s *Snapshot) TooLate(f *displaypb.Restricted, list *displaypb.ListOpened) *problem.Problem {
	v, err := s.ViewOf(identity.Person{}) // of the first shard
	if err != nil {
		return problem.From(err)
	}
	if s.head == nil {
		s.head = new(retention.HeadOf(v))
	}
	code, file := forget.Refuses(v, s.head, retention.Measures, f), cmp.Or(list.File, list.Upload)
	if code == "" && s.head.Erasures > 0 && file != (displaypb.ID{}) {
		if until := retention.ErasedUntil(v, f.Person); until > 0 {
			rules.EachList(v, func(l rules.List) {
				if l.Opened != nil && l.Opened.At <= until && cmp.Or(l.Opened.File, l.Opened.Upload) == file {
					code = retention.CodeErased
				}
			})
		}
	}
	return s.Office.Explain(code)
}
