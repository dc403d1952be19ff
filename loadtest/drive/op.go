package drive

import (
	"time"

	"qianma/loadtest/client"
)

// Kind is what an operation asks of the system.
type Kind uint8

// The kinds of operations. A target refuses those it cannot do.
const (
	Register      Kind = iota // one sample
	RegisterBatch             // several samples in one request
	Report                    // the result of one tube
	ReportBatch               // the results of several tubes
	Display                   // a person's code, or the newest result
	Verify                    // of a token, or of a sign-in's proof
	Tube                      // how many swabs a tube holds
	kinds
)

var kindNames = [...]string{"register", "register_batch", "result", "result_batch", "display", "verify", "tube"}

// String is the kind as reports name it.
func (k Kind) String() string { return kindNames[k] }

// Write says whether the kind changes the system.
func (k Kind) Write() bool { return k <= ReportBatch }

// Sample is one person's swab.
type Sample struct {
	Test    uint32 // index in the ledger
	Person  uint32
	Tube    uint64
	Pool    uint8
	Sampled int64 // Unix ms
}

// Result is what the lab found in one tube.
type Result struct {
	Tube    uint64
	Outcome uint8
	At      int64 // Unix ms
}

// Outcome is how an operation ended.
type Outcome uint8

const (
	OK       Outcome = iota
	Refused          // temporary refusal: nothing was done
	Rejected         // permanent refusal: nothing was done, and a retry would not help
	NotSent          // it never reached the system
	Unknown          // it may have been done
	Dropped          // a limit of the generator itself was reached
)

var outcomeNames = [...]string{"ok", "refused", "rejected", "not_sent", "unknown", "dropped"}

// String is the outcome's name.
func (o Outcome) String() string { return outcomeNames[o] }

// View is what a read showed.
type View struct {
	Found   bool
	Sampled int64  // Unix ms of the newest test
	Status  string // of the newest test, or of a tube
	Swabs   int    // in a tube
	Stale   bool
	// Borrowed reports that the code did not come from a middle store of the carrier that was asked.
	Borrowed bool
	// RefreshAfter is when the phone should ask again. It is read only for an Op that holds back.
	RefreshAfter time.Duration
}

// Op is one operation, from its intended start to its end. A target fills in the second half
// of the fields. Ops are reused, so callers must not keep an Op after it has ended.
type Op struct {
	Kind      Kind
	Carrier   int    // index of the carrier of the current try
	Home      int    // index of the carrier of the first try
	Key       uint64 // of the idempotency key; 0: none
	Samples   []Sample
	Results   []Result
	Person    uint32
	Phone     bool // of a display: the person's own phone, which keeps to one node while that is up
	TubeNo    uint64
	Token     []byte
	WantToken bool   // of a display
	Device    uint32 // above 0: the phone, booth or gate whose page does this
	SignIn    bool   // of a Verify: the person's phone opens its session
	// RefusalWait, if set, keeps the operation until it is acknowledged or the run ends. It returns the wait
	// after a refusal for overload, given the number of earlier refusals.
	RefusalWait func(earlier int) time.Duration
	HoldsBack   bool // the profile, and not the driver, decides what follows a refusal for overload

	Intended time.Duration // when it should have started, on the run's clock
	First    time.Duration // when it was first handed to the network; 0: never
	Tried    time.Duration // when the last try was sent
	Ended    time.Duration
	Tries    int

	Outcome    Outcome
	Code       string        // why not OK; KeptConflict if the row was kept all the same
	RetryAfter time.Duration // -1: the answer did not say
	Sent       bool          // this try may have reached the system
	Row        []RowFault    // rows of a batch that were not accepted
	Replayed   bool
	View       View

	Call         client.Call // for a target over HTTP
	Body         []byte
	stream       *Stream
	done         func(*Op)
	refusals     int    // for overload
	mayBeApplied bool   // some try may have been applied
	reached      uint64 // bit set of the carriers where a try was or may have been applied
	uncounted    bool   // no stream counts it; only its done callback sees it
}

// RowFault is one row of a batch that was not accepted.
type RowFault struct {
	Row  int    `json:"row"`
	Code string `json:"code"`
	Kept bool   `json:"kept,omitempty"` // stored as a conflict: a fact, but not an acknowledgement
}

// KeptConflict is the code of a single row that was kept as a conflict.
const KeptConflict = "conflict"

// rows returns the operation's weight: the number of rows that it writes, or 1.
func (o *Op) rows() int64 { return int64(max(1, len(o.Samples), len(o.Results))) }

// Overloaded reports whether the operation was refused for overload.
func (o *Op) Overloaded() bool { return o.Outcome == Refused && o.Code == "overloaded" }

// shed reports whether a code was refused for overload. Its phone shows the saved one, and
// does not ask again within the run.
func (o *Op) shed() bool { return o.Kind == Display && o.Overloaded() }

// toldToWait reports whether a page's request was refused for overload. The page then tries no other carrier.
func (o *Op) toldToWait() bool { return o.Device > 0 && o.Code == "overloaded" }

// reset makes the op new but keeps its buffers.
func (o *Op) reset() {
	*o = Op{Samples: o.Samples[:0], Results: o.Results[:0], Token: o.Token[:0], Row: o.Row[:0], Body: o.Body[:0],
		Call: client.Call{Path: o.Call.Path[:0], Key: o.Call.Key[:0]}}
}

// Target is a system under load.
type Target interface {
	// Begin fixes the instant that the run's clock counts from.
	Begin(start time.Time)
	// Start begins an operation and never blocks.
	Start(op *Op)
	// Poll waits at most the given time and calls done once for each operation that has ended,
	// with Outcome, Code, First, Ended, Sent and View set.
	Poll(wait time.Duration, done func(*Op)) error
	// Carriers returns the number of carriers that an operation can go to.
	Carriers() int
	// Nodes is how many nodes a carrier has for the kind; tries go round them
	// before they go to another carrier.
	Nodes(carrier int, k Kind) int
	Close() error
}
