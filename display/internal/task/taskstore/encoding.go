package taskstore

import (
	"encoding/binary"
	"errors"
)

// A tube is encoded field by field. Numbers are varints, texts and lists begin with their length, and
// pseudonyms are plain bytes, which qianma scan finds. A wave encodes and decodes millions of tasks, so
// this file uses no reflection.

// usualTaskBytes is about the size of an encoded task with its subject.
const usualTaskBytes = 96

var errMalformed = errors.New("taskstore: malformed tube")

// MarshalBinary encodes the tube in the current Format.
func (t *Tube) MarshalBinary() ([]byte, error) {
	w := make(fieldWriter, 0, usualTaskBytes*(1+len(t.Tasks)))
	w.text(t.Name)
	w.number(t.ReportedAt)
	w.number(t.ChangedAt)
	w.flag(t.Unread)
	w.number(t.NextRead)
	w.number(int64(len(t.Subjects)))
	for _, subject := range t.Subjects {
		w.number(int64(subject))
	}
	w.number(int64(len(t.Tasks)))
	for i := range t.Tasks {
		w.task(&t.Tasks[i])
	}
	if t.Entry != (Entry{}) { // a tube of format 2 ends before this
		w.text(t.Entry.Division)
		w.text(t.Entry.State)
		w.number(t.Entry.Since)
		for i := range t.Tasks {
			w.text(t.Tasks[i].Lab)
		}
	}
	return w, nil
}

// UnmarshalBinary replaces the tube. It keeps no reference to encoded.
func (t *Tube) UnmarshalBinary(encoded []byte) error {
	r := fieldReader{rest: encoded}
	*t = Tube{Name: r.text(""), ReportedAt: r.number(), ChangedAt: r.number(), Unread: r.flag(), NextRead: r.number()}
	t.Subjects = makeList[uint32](&r)
	for i := range t.Subjects {
		t.Subjects[i] = uint32(r.number())
	}
	t.Tasks = makeList[Task](&r)
	for i := range t.Tasks {
		r.task(&t.Tasks[i], &t.Tasks[max(0, i-1)])
	}
	if len(r.rest) > 0 {
		t.Entry = Entry{Account{Division: r.text(""), State: r.text("")}, r.number()}
		for i := range t.Tasks {
			t.Tasks[i].Lab = r.text("")
		}
	}
	if r.malformed || len(r.rest) > 0 {
		return errMalformed
	}
	return nil
}

// decodeTube returns nil for nil.
func decodeTube(encoded []byte) (*Tube, error) {
	if encoded == nil {
		return nil, nil
	}
	tube := new(Tube)
	return tube, tube.UnmarshalBinary(encoded)
}

type fieldWriter []byte

func (w *fieldWriter) task(t *Task) {
	w.text(t.Queue.Division)
	w.text(t.Queue.Kind)
	w.number(int64(t.Queue.State))
	w.number(t.Position.Due)
	*w = append(*w, t.Position.Person[:]...)
	*w = append(*w, t.Position.About[:]...)
	w.flag(t.Closed)
	w.texts(t.Gates)
	w.number(t.SampledAt)
	w.number(t.Since)
	w.text(t.Home)
	w.text(t.Lives)
	w.flag(t.Conflict)
	w.flag(t.Retested)
	w.number(t.RetestFailedAt)
	w.number(int64(t.Pool.People))
	w.number(int64(t.Pool.Called))
	w.number(int64(t.Pool.Retested))
	w.flag(t.Earlier != nil)
	if t.Earlier != nil {
		w.number(int64(t.Earlier.State))
		w.text(t.Earlier.Division)
		w.number(t.Earlier.DoneAt)
		w.texts(t.Earlier.HandedTo)
	}
}

func (w *fieldWriter) number(n int64) { *w = binary.AppendVarint(*w, n) }

func (w *fieldWriter) flag(set bool) {
	if set {
		w.number(1)
	} else {
		w.number(0)
	}
}

func (w *fieldWriter) text(s string) {
	w.number(int64(len(s)))
	*w = append(*w, s...)
}

func (w *fieldWriter) texts(all []string) {
	w.number(int64(len(all)))
	for _, s := range all {
		w.text(s)
	}
}

// fieldReader returns zero values after the first malformed field.
type fieldReader struct {
	rest      []byte
	malformed bool
}

// task reads into t. Texts that equal those of the previous task share their memory.
func (r *fieldReader) task(t, previous *Task) {
	t.Queue = Queue{Division: r.text(previous.Queue.Division), Kind: r.text(previous.Queue.Kind), State: uint8(r.number())}
	t.Position.Due = r.number()
	copy(t.Position.Person[:], r.bytes(len(t.Position.Person)))
	copy(t.Position.About[:], r.bytes(len(t.Position.About)))
	t.Closed, t.Gates = r.flag(), r.texts()
	t.SampledAt, t.Since = r.number(), r.number()
	t.Home, t.Lives = r.text(t.Queue.Division), r.text(t.Queue.Division)
	t.Conflict, t.Retested, t.RetestFailedAt = r.flag(), r.flag(), r.number()
	t.Pool = Pool{People: int(r.number()), Called: int(r.number()), Retested: int(r.number())}
	if hasEarlier := r.flag(); hasEarlier {
		t.Earlier = &Acts{State: uint8(r.number()), Division: r.text(""), DoneAt: r.number(), HandedTo: r.texts()}
	}
}

func (r *fieldReader) fail() { r.rest, r.malformed = nil, true }

func (r *fieldReader) number() int64 {
	n, size := binary.Varint(r.rest)
	if size <= 0 {
		r.fail()
		return 0
	}
	r.rest = r.rest[size:]
	return n
}

func (r *fieldReader) flag() bool { return r.number() != 0 }

// length reads the length of a text or list. Each element takes at least a byte.
func (r *fieldReader) length() int {
	n := r.number()
	if n < 0 || n > int64(len(r.rest)) {
		r.fail()
		return 0
	}
	return int(n)
}

func (r *fieldReader) bytes(n int) (field []byte) {
	if n > len(r.rest) {
		r.fail()
		return nil
	}
	field, r.rest = r.rest[:n], r.rest[n:]
	return field
}

// text allocates nothing if the text equals likely.
func (r *fieldReader) text(likely string) string {
	if field := r.bytes(r.length()); string(field) != likely {
		return string(field)
	}
	return likely
}

func (r *fieldReader) texts() []string {
	all := makeList[string](r)
	for i := range all {
		all[i] = r.text("")
	}
	return all
}

// makeList reads a list's length, and allocates the list. An empty list is nil.
func makeList[T any](r *fieldReader) []T {
	if n := r.length(); n > 0 {
		return make([]T, n)
	}
	return nil
}
