package rules

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/rowset"
	"qianma/display/internal/store/stored"
)

// A list's rows are stored in their persons' shards. Its opening, approval and withdrawal are in ListShard.
// Readers compute which rows are in force, so the order of arrival does not matter, and no list is half in force.

// ListShard is the shard that says which lists there are.
const ListShard = RuleSetShard

// MaxProposed is how many rows of lists a carrier accepts for one person.
const MaxProposed = 512

// Lists says which lists are in force.
type Lists interface {
	// InForce reports whether a list's row that was sent at the given time is in force, and who approved it.
	InForce(list displaypb.ID, at int64) (approver string, ok bool)
}

func listPrefix(space byte, list displaypb.ID) []byte {
	return append(append(make([]byte, 0, 57), space), list[:]...)
}

func listKey(list displaypb.ID, f displaypb.Body, id displaypb.ID) []byte {
	return append(append(listPrefix(stored.SpaceList, list), byte(f.Kind())), id[:]...)
}

func rowKey(f *displaypb.Proposed, id displaypb.ID) []byte {
	k := binary.BigEndian.AppendUint64(listPrefix(stored.SpaceRow, f.List), uint64(f.At))
	return append(append(k, f.Person[:]...), id[:]...)
}

func foldProposed(c kinds.Change, f *displaypb.Proposed) {
	tx, id, hasRestriction := c.Tx, c.ID, byte(0)
	if len(f.Restriction) > 0 {
		hasRestriction = 1
		value := binary.BigEndian.AppendUint64(append(make([]byte, 0, 24+len(f.Restriction)), f.List[:]...), uint64(f.At))
		stored.Add(tx, f.Person, stored.TagProposed, id[:], append(value, f.Restriction...))
	}
	value := append([]byte{hasRestriction}, f.Division...)
	if len(f.Statement) > 0 {
		value = append(append(value, 0), f.Statement...)
	}
	tx.Set(rowKey(f, id), value)
	notifyDivisions(c, f.Person, f.Division, f.Restriction)
	if f.Division == "" {
		return
	}
	home := append(binary.BigEndian.AppendUint64(nil, uint64(f.At)), f.Division...)
	if current, _ := tx.Get(stored.HomeKey(f.Person)); bytes.Compare(home, current) > 0 { // the newest counts
		tx.Set(stored.HomeKey(f.Person), home)
	}
}

// RowDivision returns the person's home according to the list's row from which h came.
func RowDivision(r machine.Reader, h *Held) string {
	division, _ := storedRow(r, h)
	return string(division)
}

// RowStatement returns the encoded displaypb.Statement of the list's row from which h came. It may be empty.
func RowStatement(r machine.Reader, h *Held) []byte {
	_, statement := storedRow(r, h)
	return statement
}

func storedRow(r machine.Reader, h *Held) (division, statement []byte) {
	value, _ := r.Get(rowKey(&displaypb.Proposed{Person: h.Fact.Person, List: h.List, At: h.Fact.At}, h.Row))
	return cutRow(value)
}

func cutRow(value []byte) (division, statement []byte) {
	division, statement, _ = bytes.Cut(value[min(1, len(value)):], []byte{0})
	return division, statement
}

// takeProposed adds a list's row, and its withdrawal if any. value is the list's id (16 bytes), a time (8) and the fact.
func (s *State) takeProposed(row displaypb.ID, value, withdrawn []byte) {
	if s.Lists == nil || len(value) < 24 {
		return
	}
	f, ok := stored.DecodeRestricted(value[24:])
	if !ok {
		return
	}
	h := Held{ID: displaypb.FactID(value[24:]), Fact: *f, List: displaypb.ID(value), Row: row}
	sent := rowset.Row{List: h.List, ID: row, At: int64(binary.BigEndian.Uint64(value[16:]))}
	if withdrawn != nil {
		sent.WithdrawnAt = int64(binary.BigEndian.Uint64(withdrawn))
	}
	by, ok := rowset.InForce(s.Lists, sent)
	if !ok {
		if withdrawn == nil {
			s.Waiting = append(s.Waiting, h)
		} else {
			h.ReleasedAt = sent.WithdrawnAt
			s.TakenOff = append(s.TakenOff, h)
		}
		return
	}
	h.Fact.Approver = by
	s.Held = append(s.Held, h)
}

// takeOff extends a person's removal from a list to all its earlier rows, such as a partitioned carrier's.
func (s *State) takeOff() {
	for _, off := range s.TakenOff {
		s.Waiting = slices.DeleteFunc(s.Waiting, func(h Held) bool {
			reached := h.List == off.List && max(h.Fact.At, off.Fact.At) < off.ReleasedAt
			if h.ReleasedAt = off.ReleasedAt; reached {
				s.TakenOff = append(s.TakenOff, h)
			}
			return reached
		})
	}
}

func (s *State) takeMatched(restriction, list displaypb.ID) {
	isMatch := func(h Held) bool { return rowset.Unsigned(h.Fact) == restriction }
	for i := range s.Held {
		if isMatch(s.Held[i]) {
			s.Held[i].Matched, s.Held[i].Row = list, restriction
		}
	}
	if lists, ok := s.Lists.(rowset.Lists); ok && lists.Undone(list) {
		if i := slices.IndexFunc(s.Held, isMatch); i >= 0 {
			s.Waiting, s.Held = append(s.Waiting, s.Held[i]), slices.DeleteFunc(s.Held, isMatch)
		}
	}
}

func (j *judge) proposed(f *displaypb.Proposed) (machine.Status, string) {
	switch {
	case f.List == displaypb.ID{}:
		return machine.Rejected, CodeListUnknown
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case f.Division != "" && !IsDivision(f.Division):
		return machine.Rejected, CodeDivision
	}
	if _, exists := j.r.Get(rowKey(f, j.id)); exists {
		return machine.Duplicate, ""
	}
	if len(f.Restriction) == 0 {
		return machine.Accepted, ""
	}
	r, ok := stored.DecodeRestricted(f.Restriction)
	if !ok || r.Person != f.Person {
		return machine.Rejected, CodeMalformed
	}
	if code := j.checkRestricted(r); code != "" {
		return machine.Rejected, code
	}
	switch {
	case !j.time(r.At):
		return machine.Rejected, CodeTime
	case !j.text(r.Operator, 1, MaxText) || r.Approver != "" || r.Rule != "":
		return machine.Rejected, CodeText
	case stored.RecordOf(j.r, f.Person).Count(stored.TagProposed) >= MaxProposed:
		return machine.Rejected, CodeTooMany
	}
	return machine.Accepted, ""
}

func (j *judge) listOpened(f *displaypb.ListOpened) (machine.Status, string) {
	switch {
	case !j.text(f.Reference, 1, MaxText) || !j.text(f.Operator, 1, MaxText) || !j.text(f.Title, 0, MaxSentence) || !j.text(f.Sender, 0, MaxSentence):
		return machine.Rejected, CodeText
	case !IsDivision(f.Source) || f.Territory != "" && !IsDivision(f.Territory):
		return machine.Rejected, CodeDivision
	case f.Cause.String() == "unknown":
		return machine.Rejected, CodeCause
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	}
	if _, exists := j.r.Get(listKey(j.id, f, j.id)); exists {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

func (j *judge) listApproved(f *displaypb.ListApproved) (machine.Status, string) {
	l := ListOf(j.r, f.List)
	switch {
	case l.Opened == nil:
		return machine.Rejected, CodeListUnknown
	case l.Withdrawn != nil:
		return machine.Rejected, CodeListWithdrawn
	case l.Approved != nil:
		return machine.Duplicate, ""
	case f.Rows == 0:
		return machine.Rejected, CodeListEmpty
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case !j.text(f.Approver, 1, MaxText) || !TwoPeople(l.Opened.Operator, f.Approver):
		return machine.Rejected, CodeTwoPeople
	}
	return machine.Accepted, ""
}

func (j *judge) listWithdrawn(f *displaypb.ListWithdrawn) (machine.Status, string) {
	l := ListOf(j.r, f.List)
	switch {
	case l.Opened == nil:
		return machine.Rejected, CodeListUnknown
	case l.Withdrawn != nil:
		return machine.Duplicate, ""
	case !j.text(f.Reason, 1, MaxSentence) || !j.text(f.Evidence, 0, MaxSentence) || !j.text(f.Operator, 1, MaxText) || !j.text(f.Approver, 0, MaxText):
		return machine.Rejected, CodeText
	case !j.time(f.At):
		return machine.Rejected, CodeTime
	case l.Approved != nil && !TwoPeople(f.Operator, f.Approver):
		return machine.Rejected, CodeTwoPeople
	}
	return machine.Accepted, ""
}

// List is a list with its approval or withdrawal. A pending list is withdrawn when its parent is.
type List struct {
	ID        displaypb.ID
	Opened    *displaypb.ListOpened   // nil: not here yet
	Approved  *displaypb.ListApproved // the first
	Second    *displaypb.ListApproved // the later approval, if both carriers approved the list
	Withdrawn *displaypb.ListWithdrawn
	// Overruled is one person's withdrawal of the list as a proposal, which met an approval at
	// the other carrier. It does not count: one person frees nobody.
	Overruled *displaypb.ListWithdrawn
}

// EachList calls fn with every list that ListShard holds.
func EachList(r machine.Reader, fn func(List)) {
	eachList(r, []byte{stored.SpaceList}, []byte{stored.SpaceList + 1}, fn)
}

// ListOf returns the list with the given id, or the zero List.
func ListOf(r machine.Reader, id displaypb.ID) (l List) {
	prefix := listPrefix(stored.SpaceList, id)
	eachList(r, prefix, stored.After(prefix), func(found List) { l = found })
	return l
}

func eachList(r machine.Reader, start, end []byte, fn func(List)) {
	var l List
	emit := func() {
		if l.Approved == nil {
			l.Withdrawn, l.Overruled = decisions.Earlier(l.Withdrawn, l.Overruled), nil
			if l.Withdrawn == nil && l.Opened != nil && l.Opened.Parent != (displaypb.ID{}) {
				l.Withdrawn = ListOf(r, l.Opened.Parent).Withdrawn
			}
		}
		if l.ID != (displaypb.ID{}) {
			fn(l)
		}
	}
	r.Scan(start, end, func(key, value []byte) bool {
		if id := displaypb.ID(key[1:]); id != l.ID {
			emit()
			l = List{ID: id}
		}
		l.take(value)
		return true
	})
	emit()
}

func (l *List) take(fact []byte) {
	body, err := displaypb.Decode(fact)
	if err != nil {
		return
	}
	switch f := body.(type) {
	case *displaypb.ListOpened:
		l.Opened = f
	case *displaypb.ListApproved:
		if l.Approved == nil || cmp.Or(cmp.Compare(f.At, l.Approved.At), cmp.Compare(f.Approver, l.Approved.Approver), cmp.Compare(f.Rows, l.Approved.Rows)) < 0 {
			l.Approved, f = f, l.Approved
		}
		l.Second = f
	case *displaypb.ListWithdrawn:
		if f.Approver == "" && strings.HasPrefix(f.Evidence, "q_") { // it names the proposal
			l.Overruled = decisions.Earlier(l.Overruled, f)
		} else {
			l.Withdrawn = decisions.Earlier(l.Withdrawn, f)
		}
	}
}

// Row is one row of a list, as the list's own index has it.
type Row struct {
	ID       displaypb.ID // of the Proposed fact
	Person   displaypb.Person
	At       int64
	Says     bool // the row has a new restriction
	Division string
	Key      []byte // the cursor for EachRow
}

// EachRow calls fn with the rows of a list that one shard holds, in the order in which
// they came, from behind a key or from the first, until fn returns false.
func EachRow(r machine.Reader, list displaypb.ID, behind []byte, fn func(Row) bool) {
	prefix := listPrefix(stored.SpaceRow, list)
	start := prefix
	if bytes.HasPrefix(behind, prefix) {
		start = append(bytes.Clone(behind), 0)
	}
	r.Scan(start, stored.After(prefix), func(key, value []byte) bool {
		row, ok := parseRow(key, value)
		return !ok || fn(row)
	})
}

func parseRow(key, value []byte) (_ Row, ok bool) {
	if len(key) != 1+16+8+16+16 || len(value) == 0 {
		return Row{}, false
	}
	division, _ := cutRow(value)
	return Row{ID: displaypb.ID(key[41:]), Person: displaypb.Person(key[25:]), At: int64(binary.BigEndian.Uint64(key[17:])), Says: value[0] == 1, Division: string(division), Key: bytes.Clone(key)}, true
}

// EachPerson calls fn with each person who has a record in a shard and whose id follows behind, until fn returns false.
func EachPerson(r machine.Reader, behind displaypb.Person, fn func(p displaypb.Person, fill func(*State)) bool) {
	start := []byte{stored.SpacePerson}
	if behind != (displaypb.Person{}) {
		start = append(stored.PersonKey(behind), 0)
	}
	r.Scan(start, []byte{stored.SpacePerson + 1}, func(key, value []byte) bool {
		return fn(displaypb.Person(key[1:]), func(s *State) { s.fill(value) })
	})
}
