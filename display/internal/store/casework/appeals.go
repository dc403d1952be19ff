package casework

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/stored"
)

func appealPrefix(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 50), stored.SpaceAppeal), p[:]...)
}

// AppealKey returns the key of f, which is an appeal or an answer to it. The key consists of the table's
// prefix, the person, the appeal's id, f's kind and f's id, so the facts of an appeal are adjacent.
func AppealKey(p displaypb.Person, appeal displaypb.ID, f displaypb.Body, id displaypb.ID) []byte {
	return append(append(append(appealPrefix(p), appeal[:]...), byte(f.Kind())), id[:]...)
}

// Appeal is an appeal, its answers, and the state that follows from them.
type Appeal struct {
	ID      displaypb.ID
	Fact    *displaypb.Appealed // nil if only answers have reached this replica
	Answers []displaypb.AppealAnswered
	// Division is responsible for answering, and has been since the time Since. Closed is the answer that
	// ended the appeal, or nil while the appeal is open.
	Division string
	Since    int64
	Closed   *displaypb.AppealAnswered
}

// computeState sorts the answers by time, and sets Division, Since and Closed. A handover moves the appeal
// to another division, and the first answer of any other kind closes it. If the carriers answered
// differently during a partition, an acceptance wins, because it has already freed the person.
func (a *Appeal) computeState() {
	slices.SortFunc(a.Answers, func(x, y displaypb.AppealAnswered) int {
		return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Outcome, y.Outcome), bytes.Compare(displaypb.Append(nil, &x), displaypb.Append(nil, &y)))
	})
	a.Division, a.Since = a.Fact.Division, a.Fact.At
	for i := range a.Answers {
		answer := &a.Answers[i]
		if answer.Outcome != displaypb.AppealHandedOn {
			a.Closed = cmp.Or(a.firstAcceptance(), answer)
			return
		}
		a.Division = answer.Division
		a.Since = max(a.Since, answer.At)
	}
}

// firstAcceptance returns the first answer that accepts the appeal, or nil.
func (a *Appeal) firstAcceptance() *displaypb.AppealAnswered {
	for i := range a.Answers {
		if a.Answers[i].Outcome == displaypb.AppealAccepted {
			return &a.Answers[i]
		}
	}
	return nil
}

// EachAppeal calls fn with each appeal of a person, until fn returns false. For the zero Person, it visits
// all appeals of the shard.
func EachAppeal(r machine.Reader, person displaypb.Person, fn func(*Appeal) bool) {
	start, end := []byte{stored.SpaceAppeal}, []byte{stored.SpaceAppeal + 1}
	if person != (displaypb.Person{}) {
		start = appealPrefix(person)
		end = stored.After(start)
	}
	a, more := &Appeal{}, true
	emit := func() {
		if a.Fact != nil {
			a.computeState()
			more = fn(a)
		}
	}
	r.Scan(start, end, func(key, value []byte) bool {
		if id := displaypb.ID(key[secondIDOffset:]); id != a.ID {
			emit()
			if !more {
				return false
			}
			a = &Appeal{ID: id}
		}
		a.addFact(r, value)
		return true
	})
	if more {
		emit()
	}
}

// addFact adds an encoded appeal or answer. It skips a contested acceptance.
func (a *Appeal) addFact(r machine.Reader, fact []byte) {
	switch f, _ := displaypb.Decode(fact); f := f.(type) {
	case *displaypb.Appealed:
		a.Fact = f
	case *displaypb.AppealAnswered:
		if f.Outcome != displaypb.AppealAccepted || !isContested(r, f) {
			a.Answers = append(a.Answers, *f)
		}
	}
}

// isContested reports whether one carrier approved an acceptance while the other carrier withdrew it. The
// withdrawal undoes the acceptance's effects, so the answer is ignored and the appeal stays open.
func isContested(r machine.Reader, f *displaypb.AppealAnswered) bool {
	id := decisions.AcceptanceID(*f)
	return stored.RecordOf(r, f.Person).Has(stored.TagWithdrawn, id[:])
}
