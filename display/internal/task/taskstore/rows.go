package taskstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/fxamacker/cbor/v2"

	"qianma/display/displaypb"
	pb "qianma/middle-store/middlestorepb"
)

// The rows. Tubes have their own encoding, other values are CBOR, and indexes have no values.
// Text within a key ends in a zero byte.
//
//	'h'                                       -> header
//	't' tube                                  -> Tube
//	'r' time tube                             index: when a tube is to be read
//	's' subject tube                          index: which changes concern a tube
//	'q' division kind state due person about  index: the worklists
//	'g' division person tube                  index: the gates' lists
//	'l' as 'q', then tube                     index: the accounts
//	'o' shard person                          -> the person's keys in the next index
//	'f' as 'q', then since tube               index: the worklists of follow-ups
const (
	tagHeader  = 'h'
	tagTube    = 't'
	tagRead    = 'r'
	tagSubject = 's'
	tagQueue   = 'q'
	tagGate    = 'g'
	tagLedger  = 'l'

	tagOwner    = 'o'
	tagFollowUp = 'f'
)

// Progress is how far the writer has come. It is committed together with the tubes.
type Progress struct {
	Cursor  pb.Cursor // in the middle store
	Reach   int64     // how many milliseconds back the reports were listed
	Basis   string    // names the outbreaks under which the tubes were read
	RuleSet string    // its terms for tubes
	Walked  string    // the last tube of the round-robin walk
	Recheck Recheck
}

// Recheck is the position of a walk that goes round all tubes once.
type Recheck struct {
	Left         int    // about how many tubes remain; 0: the walk has ended
	After, Until string // the last tube that was read, and where the walk began
	Wrapped      bool   // it has passed the end of the store
}

type header struct {
	Progress Progress
	Tubes    int
	Unread   int
}

// Tube is a tube that was reported positive. Times are Unix milliseconds.
type Tube struct {
	Name       string
	ReportedAt int64
	ChangedAt  int64 // when the report, or the latest change to a subject, became known here
	Unread     bool  // Tasks may be incomplete
	NextRead   int64
	Subjects   []uint32 // the people and tubes that Tasks rest on
	Tasks      []Task
	Entry      Entry
}

// Task is the task of one person in a tube.
type Task struct {
	// Queue and Position place the task in the worklists, unless it is Closed.
	Queue    Queue
	Position Position
	Closed   bool
	Gates    []string // the divisions whose gates list the person

	// The rest is kept for the caller.
	SampledAt      int64
	Since          int64  // when it first became a task
	Home           string // the person's division at that time
	Lives          string // their division today; empty: not known
	Conflict       bool   // the tube's results disagree
	Retested       bool
	RetestFailedAt int64  // when a retest came to nothing; 0: none did
	Pool           Pool   // zero for a single swab
	Lab            string // of a result that matches no swab
	Earlier        *Acts  // about an earlier positive of the same case; nil: nobody called
}

// Queue names the tasks of one division, kind and state.
type Queue struct {
	Division string
	Kind     string
	State    uint8

	FollowUps bool // the queue has follow-ups, and no tasks of tubes
	ledger    bool // the queue is an Account
}

// Position orders the tasks of a queue. Person and About identify a task.
type Position struct {
	Due    int64
	Person displaypb.Person
	About  displaypb.ID
}

// Pool counts the people of a positive pool.
type Pool struct {
	People, Called, Retested int
}

// Acts sums up what officers did about a task.
type Acts struct {
	State    uint8
	Division string
	DoneAt   int64
	HandedTo []string
}

// Find returns one of the tube's tasks, or nil.
func (t *Tube) Find(about displaypb.ID, person displaypb.Person) *Task {
	for i := range t.Tasks {
		if at := &t.Tasks[i].Position; at.About == about && at.Person == person {
			return &t.Tasks[i]
		}
	}
	return nil
}

const usualKeyBytes = 44

// indexKeys returns the tube's keys in all indexes, sorted and distinct. A nil tube has none.
func (t *Tube) indexKeys() [][]byte {
	if t == nil {
		return nil
	}
	readAt := t.NextRead
	if t.Unread {
		readAt = -max(t.ReportedAt, 1) // before all other tubes, and the newest report first
	}
	keys := make([][]byte, 0, 2+len(t.Subjects)+len(t.Tasks))
	buffer := make([]byte, 0, usualKeyBytes*cap(keys))
	// Keys share one allocation: each key is appended to buffer, which then moves past that key.
	add := func(key []byte) {
		keys = append(keys, slices.Clip(key))
		buffer = key[len(key):]
	}
	add(append(appendTime(append(buffer, tagRead), readAt), t.Name...))
	if !t.Unread && t.Entry.State != "" {
		keys = append(keys, append(t.Entry.queue().key(Position{Due: t.Entry.Since}), t.Name...))
	}
	for _, subject := range t.Subjects {
		add(append(appendSubject(buffer, subject), t.Name...))
	}
	for i := range t.Tasks {
		task := &t.Tasks[i]
		if own := pb.PersonSubject(pb.PersonID(task.Position.Person)); !slices.Contains(t.Subjects, own) {
			add(append(appendSubject(buffer, own), t.Name...))
		}
		if !task.Closed {
			add(appendPosition(task.Queue.appendPrefix(buffer), task.Position))
		}
		for _, division := range task.Gates {
			keys = append(keys, slices.Concat(gatePrefix(division), task.Position.Person[:], []byte(t.Name)))
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	return slices.CompactFunc(keys, bytes.Equal)
}

func tubeKey(name string) []byte { return append([]byte{tagTube}, name...) }

func appendSubject(key []byte, subject uint32) []byte {
	return binary.BigEndian.AppendUint32(append(key, tagSubject), subject)
}

func parseSubject(key []byte) uint32 { return binary.BigEndian.Uint32(key[1:]) }

func gatePrefix(division string) []byte { return appendText([]byte{tagGate}, division) }

func (q Queue) prefix() []byte { return q.appendPrefix(make([]byte, 0, 64)) }

func (q Queue) appendPrefix(key []byte) []byte {
	tag := byte(tagQueue)
	if q.FollowUps {
		tag = tagFollowUp
	} else if q.ledger {
		tag = tagLedger
	}
	return append(appendText(appendText(append(key, tag), q.Division), q.Kind), q.State)
}

func (q Queue) key(at Position) []byte { return appendPosition(q.prefix(), at) }

func appendPosition(key []byte, at Position) []byte {
	return append(append(appendTime(key, at.Due), at.Person[:]...), at.About[:]...)
}

const (
	timeSize     = 8
	personSize   = len(displaypb.Person{})
	positionSize = timeSize + personSize + len(displaypb.ID{})
)

func parseQueue(key []byte) Queue {
	division, rest := cutText(key[1:])
	kind, rest := cutText(rest)
	return Queue{Division: division, Kind: kind, State: rest[0], FollowUps: key[0] == tagFollowUp, ledger: key[0] == tagLedger}
}

// afterQueue returns what follows the queue's prefix in a key.
func afterQueue(key []byte) []byte {
	_, afterDivision, _ := bytes.Cut(key, []byte{0})
	_, afterKind, _ := bytes.Cut(afterDivision, []byte{0})
	return afterKind[1:]
}

func parsePosition(key []byte) Position {
	tail := afterQueue(key)
	return Position{
		Due:    parseTime(tail),
		Person: displaypb.Person(tail[timeSize:]),
		About:  displaypb.ID(tail[timeSize+personSize:]),
	}
}

// appendTime appends bytes that sort like the time.
func appendTime(key []byte, at int64) []byte {
	return binary.BigEndian.AppendUint64(key, uint64(at)^1<<63)
}

func parseTime(key []byte) int64 { return int64(binary.BigEndian.Uint64(key) ^ 1<<63) }

func appendText(key []byte, text string) []byte { return append(append(key, text...), 0) }

func cutText(key []byte) (text string, rest []byte) {
	before, rest, _ := bytes.Cut(key, []byte{0})
	return string(before), rest
}

// decoder accepts any bytes as text, since a barcode need not be UTF-8.
var decoder, _ = cbor.DecOptions{UTF8: cbor.UTF8DecodeInvalid}.DecMode()

func get(r pebble.Reader, key []byte, into any) (found bool, err error) {
	value, closer, err := r.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, errors.Join(decoder.Unmarshal(value, into), closer.Close())
}

// iterate gives fn an iterator over the rows with a tag.
func iterate(r pebble.Reader, tag byte, fn func(*pebble.Iterator)) error {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: []byte{tag}, UpperBound: []byte{tag + 1}})
	if err != nil {
		return err
	}
	fn(it)
	return it.Close()
}

// scan calls fn with the keys from first up to end, which is excluded, until fn returns false.
func scan(r pebble.Reader, first, end []byte, fn func(key []byte) bool) error {
	if bytes.Compare(first, end) >= 0 {
		return nil
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: first, UpperBound: end})
	if err != nil {
		return err
	}
	for ok := it.First(); ok && fn(it.Key()); {
		ok = it.Next()
	}
	return it.Close()
}
