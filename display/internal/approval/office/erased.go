package office

import (
	"cmp"
	"slices"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
)

// Rows and leads are dated when they are sent, and an erasure takes away what has ended them. So those
// that a table repeats are known by its earlier lists.

var (
	errRowErased = problem.New(retention.CodeErased, "this person was erased after an earlier list, and the row states no new contact or beginning; it restricts nobody",
		"if it is the old row, delete it from your table; if it is a new exposure, state its last contact, or impose a single restriction")
	errEventErased = problem.New(retention.CodeErased, "this person was erased after the same restriction had ended; nothing was done",
		"send a new event with other evidence or a from after the erasure, or have an officer propose it")
	errLeadErased = problem.New(retention.CodeErased, "a version of this list had this telephone for somebody who is erased; nobody will follow it up",
		"if it is the old row, delete it from your table; if it is a new lead, send it under another reference")
)

// TooLate refuses the row of a list that has expired or is erased, before its name and number are
// stored. stated is its last contact or beginning, as its sender says it; 0: neither is said.
func (s *Snapshot) TooLate(f *displaypb.Restricted, list *displaypb.ListOpened, stated int64) *problem.Problem {
	v, err := s.firstShard()
	if err != nil {
		return problem.From(err)
	}
	if code := forget.Refuses(v, s.head, retention.Measures, f); code != "" || s.head.Erasures == 0 {
		return s.Office.Explain(code)
	}
	erasure := retention.ErasureOf(v, f.Person)
	until := erasure.Until
	if until == 0 {
		return nil
	}
	own, err := s.ViewOf(identity.Person(f.Person))
	if err != nil {
		return problem.From(err)
	}
	if forget.RepeatsErased(own, erasure, f, stated) {
		return errRowErased
	}
	t := tableOf(list)
	if t.office == "" || t.reference == "" { // a check before the list is opened
		t.office, t.reference = territory.Office(f.Source), f.Reference
	}
	for _, l := range s.listsOf(v, t) {
		switch {
		case l.Opened.At > until:
		case t.isFileOf(l.Opened) && (l.Withdrawn != nil || l.Approved != nil): // a row of one that waits may have been on its way
			return s.Office.Explain(retention.CodeErased)
		case stated <= until && forget.MayHaveListed(own, l.ID, f.Person):
			return errRowErased
		}
	}
	return nil
}

// ErasedEvent refuses a rule's restriction that repeats an erased one: nobody approves it, and the release
// that kept it out is gone. dated: its sender states its beginning.
func (s *Snapshot) ErasedEvent(f *displaypb.Restricted, dated bool) *problem.Problem {
	if !event.ByRule(f) {
		return nil
	}
	if until := s.Office.Erased(f.Person); until == 0 || dated && f.From > until {
		return nil
	}
	first, err := s.firstShard()
	own, unread := s.ViewOf(identity.Person(f.Person))
	if err = cmp.Or(err, unread); err != nil {
		return problem.From(err)
	}
	begun := *f
	begun.At = f.From
	if forget.RepeatsErased(own, retention.ErasureOf(first, f.Person), &begun, 0) {
		return errEventErased
	}
	return nil
}

// ErasedLead refuses a lead that its table had for somebody who is erased. It has a pseudonym by its
// telephone, and one by its name too. relative: the first is an erased person's, and it goes by the second.
func (s *Snapshot) ErasedLead(list *displaypb.ListOpened, phone, named identity.Person) (relative bool, err error) {
	v, err := s.firstShard()
	if err != nil || s.head.Erasures == 0 {
		return false, err
	}
	had := func(who identity.Person, fits func(*rules.Task) bool) bool {
		own, unread := s.ViewOf(who)
		err = cmp.Or(err, unread)
		return unread == nil && slices.ContainsFunc(s.listsOf(v, tableOf(list)), func(l rules.List) bool {
			return fits(rules.TaskOf(own, l.ID, displaypb.Person(who)))
		})
	}
	relative = had(phone, forget.IsErasedLead)
	if had(named, forget.IsErasedLead) || relative && !had(named, func(t *rules.Task) bool { return t.Lead != nil }) {
		return false, cmp.Or[error](err, errLeadErased)
	}
	return relative, err
}

// firstShard is where erasures are decided, and lists opened. It reads s.head.
func (s *Snapshot) firstShard() (machine.Reader, error) {
	v, err := s.ViewOf(identity.Person{})
	if err == nil && s.head == nil {
		s.head, s.tables = new(retention.HeadOf(v)), map[table][]rules.List{}
	}
	return v, err
}

// table is what lists have in common that repeat each other's rows: a reference, or a file.
type table struct {
	office, reference string
	file              displaypb.ID
}

func tableOf(l *displaypb.ListOpened) table {
	return table{territory.Office(l.Source), l.Reference, cmp.Or(l.File, l.Upload)}
}

func (t table) isFileOf(l *displaypb.ListOpened) bool {
	return t.file != displaypb.ID{} && t.file == tableOf(l).file
}

// listsOf are those of a table, with those that its rows were handed over to.
func (s *Snapshot) listsOf(first machine.Reader, t table) []rules.List {
	if found, ok := s.tables[t]; ok {
		return found
	}
	fits := func(h listindex.Head) bool {
		other := tableOf(h.ListOpened)
		return t.isFileOf(h.ListOpened) || other.office == t.office && other.reference == t.reference
	}
	found, own := s.Office.Lists.WithHanded(first, fits), map[displaypb.ID]bool{}
	for _, l := range found {
		own[l.ID] = fits(listindex.Head{ListOpened: l.Opened})
	}
	s.tables[t] = slices.DeleteFunc(found, func(l rules.List) bool { return !own[l.ID] && !own[l.Opened.Parent] })
	return s.tables[t]
}
