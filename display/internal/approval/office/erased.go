package office

import (
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/event"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/listindex"
	"qianma/display/internal/store/territory"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// An office may send an old spreadsheet again after one of its people was erased. The rows' times do not
// reveal this, because rows and leads are dated at upload, and the erasure has deleted whatever ended
// them. So the checks in this file recognise old rows from the spreadsheet's earlier lists.

var (
	errRowErased = problem.New(retention.CodeErased, "this person was erased after an earlier list, and the row states no new contact or beginning; it restricts nobody",
		"if it is the old row, delete it from your table; if it is a new exposure, state its last contact, or impose a single restriction")
	errEventErased = problem.New(retention.CodeErased, "this person was erased after the same restriction had ended; nothing was done",
		"send a new event with other evidence or a from after the erasure, or have an officer propose it")
	errLeadErased = problem.New(retention.CodeErased, "a version of this list had this telephone for somebody who is erased; nobody will follow it up",
		"if it is the old row, delete it from your table; if it is a new lead, send it under another reference")
)

// TooLate refuses a list's row that is past retention, or that repeats a row of an erased person. Call it
// before storing the person's name and number. statedAt is the last contact or start that the sender
// gave, or 0 if the row has neither.
func (s *Snapshot) TooLate(f *displaypb.Restricted, list *displaypb.ListOpened, statedAt int64) *problem.Problem {
	v, err := s.firstShard()
	if err != nil {
		return problem.From(err)
	}
	if code := forget.Refuses(v, s.head, retention.Measures, f); code != "" || s.head.Erasures == 0 {
		return s.Office.Explain(code)
	}
	erasure := retention.ErasureOf(v, f.Person)
	erasedUntil := erasure.Until
	if erasedUntil == 0 {
		return nil
	}
	personShard, err := s.ViewOf(identity.Person(f.Person))
	if err != nil {
		return problem.From(err)
	}
	if forget.RepeatsErased(personShard, erasure, f, statedAt) {
		return errRowErased
	}
	t := tableOf(list)
	if t.office == "" || t.reference == "" { // a check before the list is opened
		t.office, t.reference = territory.Office(f.Source), f.Reference
	}
	for _, l := range s.listsOf(v, t) {
		switch {
		case l.Opened.At > erasedUntil: // opened after the erasure
		case t.isFileOf(l.Opened) && (l.Withdrawn != nil || l.Approved != nil): // if the list is still pending, the row may just have been in transit
			return s.Office.Explain(retention.CodeErased)
		case statedAt <= erasedUntil && forget.MayHaveListed(personShard, l.ID, f.Person):
			return errRowErased
		}
	}
	return nil
}

// ErasedEvent refuses a rule service's restriction that repeats an erased restriction. Nothing else would
// stop it: it needs no approver, and the release that blocked repeats was erased too. statesStart says
// whether the request gave a start.
func (s *Snapshot) ErasedEvent(f *displaypb.Restricted, statesStart bool) *problem.Problem {
	if !event.ByRule(f) {
		return nil
	}
	erasedUntil := s.Office.Erased(f.Person)
	startsAfterErasure := statesStart && f.From > erasedUntil
	if erasedUntil == 0 || startsAfterErasure {
		return nil
	}
	erasureShard, err := s.firstShard()
	personShard, readErr := s.ViewOf(identity.Person(f.Person))
	if err = cmp.Or(err, readErr); err != nil {
		return problem.From(err)
	}
	datedAtStart := *f
	datedAtStart.At = f.From
	if forget.RepeatsErased(personShard, retention.ErasureOf(erasureShard, f.Person), &datedAtStart, 0) {
		return errEventErased
	}
	return nil
}

// ErasedLead refuses a lead (a row with only a telephone number) that an earlier list of the same table
// had for a person who has since been erased.
//
// A lead has two possible pseudonyms: byPhone, from the number alone, and byName, from the number and the
// name. isRelative reports that byPhone belongs to an erased person, but this lead is somebody else who
// shares the number and is already known as byName.
func (s *Snapshot) ErasedLead(list *displaypb.ListOpened, byPhone, byName identity.Person) (isRelative bool, err error) {
	v, err := s.firstShard()
	if err != nil || s.head.Erasures == 0 {
		return false, err
	}
	phoneErased, phoneErr := s.hadTask(v, list, byPhone, forget.IsErasedLead)
	nameErased, nameErr := s.hadTask(v, list, byName, forget.IsErasedLead)
	err = cmp.Or(phoneErr, nameErr)
	if nameErased {
		return false, cmp.Or[error](err, errLeadErased)
	}
	if !phoneErased {
		return false, err
	}
	knownByName, nameErr := s.hadTask(v, list, byName, func(t *rules.Task) bool { return t.Lead != nil })
	if !knownByName {
		return false, cmp.Or[error](err, nameErr, errLeadErased)
	}
	return true, err
}

// hadTask reports whether any list of list's table has a task about the person for which match is true.
func (s *Snapshot) hadTask(listShard machine.Reader, list *displaypb.ListOpened, p identity.Person, match func(*rules.Task) bool) (bool, error) {
	personShard, err := s.ViewOf(p)
	if err != nil {
		return false, err
	}
	for _, l := range s.listsOf(listShard, tableOf(list)) {
		if match(rules.TaskOf(personShard, l.ID, displaypb.Person(p))) {
			return true, nil
		}
	}
	return false, nil
}

// firstShard returns a reader of the shard that stores erasures and lists. The first call also
// initialises s.head and s.tables.
func (s *Snapshot) firstShard() (machine.Reader, error) {
	v, err := s.ViewOf(identity.Person{})
	if err == nil && s.head == nil {
		s.head, s.tables = new(retention.HeadOf(v)), map[table][]rules.List{}
	}
	return v, err
}

// table identifies an office's spreadsheet across uploads. Lists belong to one table, and so repeat each
// other's rows, if they share the office and reference, or the file.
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

// listsOf returns a table's lists, and the lists to which they handed rows over. It caches the result.
func (s *Snapshot) listsOf(listShard machine.Reader, t table) []rules.List {
	if found, ok := s.tables[t]; ok {
		return found
	}
	inTable := func(h listindex.Head) bool {
		other := tableOf(h.ListOpened)
		sameReference := other.office == t.office && other.reference == t.reference
		return sameReference || t.isFileOf(h.ListOpened)
	}
	found, inThisTable := s.Office.Lists.WithHanded(listShard, inTable), map[displaypb.ID]bool{}
	for _, l := range found {
		inThisTable[l.ID] = inTable(listindex.Head{ListOpened: l.Opened})
	}
	s.tables[t] = slices.DeleteFunc(found, func(l rules.List) bool { return !inThisTable[l.ID] && !inThisTable[l.Opened.Parent] })
	return s.tables[t]
}
