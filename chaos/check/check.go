// Package check checks the history of a drill against the system's consistency guarantees.
//
// Each check reports how many items it examined, so that a check that examined nothing can be told from a check that
// found nothing. A check that finds violations names the first few operations by number. The checks are themselves
// tested with plants: histories with one planted violation each, which must be found.
package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"qianma/chaos/model"
)

// The names of the checks. They are stable.
const (
	Lost         = "lost"         // every acknowledged write can be read at both carriers
	Linearizable = "linearizable" // each tube's operations are linearizable inside a carrier
	Receipts     = "receipts"     // no receipt overstates its durability or reuses an event id
	Repeats      = "repeats"      // the same request again gets the same receipt
	Monotonic    = "monotonic"    // no reader sees older data than before without a warning
	StaleGreen   = "stale_green"  // no outdated colour is shown without a warning
	Decided      = "decided"      // listed people end up restricted or released, as acknowledged to officers
	Equal        = "equal"        // all replicas of both carriers hold the same data
	Resources    = "resources"    // memory and goroutines are back to normal
	RetryAfter   = "retry_after"  // every refusal has a Retry-After header
	Sheds        = "sheds"        // uploads past capacity are refused instead of failing late, and succeed again afterwards
	Seats        = "seats"        // no seat is confirmed twice, and no confirmed booking is lost
	Areas        = "areas"        // no risk area is lost or duplicated, and no lifted area comes back
	Vehicles     = "vehicles"     // no vehicle pass is lost or duplicated, and no revoked pass comes back
	Visits       = "visits"       // a contact search needs a positive result, and finds exactly the visitors
	CodeColours  = "code_colours" // no code server shows a wrong colour, however old its data
	CodeAnswers  = "code_answers" // every request to a code server is answered with a code
)

// Optional lists the checks that run only in drills that name them. Other drills may have no refusals or bookings.
var Optional = []string{RetryAfter, Sheds, Seats, Areas, Vehicles, Visits, CodeColours, CodeAnswers}

// Names lists the checks that apply to every drill.
var Names = []string{Lost, Linearizable, Receipts, Repeats, Monotonic, StaleGreen, Decided, Equal, Resources}

// Finding is the result of one check.
type Finding struct {
	Name   string   `json:"name"`
	Looked int      `json:"looked"` // number of operations examined
	Broken int      `json:"broken"` // number of violations
	First  []string `json:"first,omitempty"`
	Unsure string   `json:"unsure,omitempty"` // why the check could not decide
}

const examplesMax = 10

func (f *Finding) addViolation(format string, args ...any) {
	f.Broken++
	if len(f.First) < examplesMax {
		f.First = append(f.First, fmt.Sprintf(format, args...))
	}
}

// History runs every check that needs only the history. owed is the durability level from which an acknowledged test
// must not be lost. It is Replicated in drills that destroy a carrier's disks.
func History(h *model.History, owed model.Level) []Finding {
	return []Finding{checkLost(h, owed), checkLinearizable(h), checkReceipts(h), checkRepeats(h, owed), checkMonotonic(h), checkStaleGreen(h), checkDecided(h, owed)}
}

// solveMax bounds the search for a linearization. A history that takes longer is reported as undecided.
const solveMax = 30 * time.Second

func checkLinearizable(h *model.History) Finding {
	f := Finding{Name: Linearizable}
	ops := model.TubeOps(h)
	f.Looked = len(ops)
	for _, part := range model.Tube.Partition(ops) {
		one := model.Tube
		one.Partition = nil
		switch porcupine.CheckOperationsTimeout(one, part, solveMax) {
		case porcupine.Illegal:
			f.addViolation("no order explains the %d operations of a tube that began at %s", len(part), time.Duration(part[0].Call).Round(time.Millisecond))
		case porcupine.Unknown:
			f.Unsure = "the search for an order took too long"
		}
	}
	return f
}

// member is one test in the probes' tubes.
type member struct {
	tube string
	n    int
}

// checkLost is Jepsen's set-full check. Every acknowledged member must appear in the final read of its tube at every
// carrier, and in every read at its own carrier that began after the acknowledgement. No read may show a member that was
// never sent.
func checkLost(h *model.History, owed model.Level) Finding {
	f := Finding{Name: Lost}
	acked := map[member]time.Duration{}
	home := map[string]string{}
	for _, op := range h.Ops {
		durableEnough := owed != model.Replicated || op.Receipt != nil && op.Receipt.Level == owed
		if op.Kind == model.Register && op.Tube != "" && op.Outcome == model.OK && durableEnough {
			acked[member{op.Tube, op.Member}] = op.End
			home[op.Tube] = op.Carrier
		}
	}
	f.Looked = len(acked)
	missing := map[member]bool{}
	for i, op := range h.Ops {
		if op.Kind != model.Read || op.Outcome != model.OK {
			continue
		}
		if op.Strange > 0 {
			f.addViolation("read %d shows %d members that nobody sent", i, op.Strange)
		}
		for n := range 64 {
			m := member{op.Tube, n}
			at, ok := acked[m]
			mustShow := op.Final || !op.Stale && op.Carrier == home[op.Tube] && op.Start > at
			if ok && mustShow && op.Members>>n&1 == 0 && !missing[m] {
				missing[m] = true
				f.addViolation("member %d of tube %s was acknowledged at %s; read %d at %s does not show it", n, op.Tube, at.Round(time.Millisecond), i, op.Carrier)
			}
		}
	}
	return f
}

// checkReceipts checks that no event id is given to two different requests, and that a write acknowledged as replicated
// can be read at the other carrier.
func checkReceipts(h *model.History) Finding {
	f := Finding{Name: Receipts}
	type eventID struct {
		origin string
		seq    uint64
	}
	keyOfEvent := map[eventID]string{}
	replicated := map[member]time.Duration{}
	home := map[string]string{}
	for i, op := range h.Ops {
		r := op.Receipt
		if r == nil || op.Outcome != model.OK {
			continue
		}
		f.Looked++
		if r.First > r.Last || r.Origin == "" && r.Last > 0 {
			f.addViolation("receipt of operation %d names no place", i)
			continue
		}
		for seq := max(r.First, 1); seq <= r.Last; seq++ {
			p := eventID{r.Origin, seq}
			if other, ok := keyOfEvent[p]; ok && other != op.Key {
				f.addViolation("operation %d was given %s %d, which another request had", i, p.origin, p.seq)
			}
			keyOfEvent[p] = op.Key
		}
		if r.Level == model.Replicated && op.Kind == model.Register {
			m := member{op.Tube, op.Member}
			if at, ok := replicated[m]; !ok || op.End < at {
				replicated[m] = op.End
			}
			home[op.Tube] = op.Carrier
		}
	}
	f.checkReplicatedReads(h, replicated, home)
	return f
}

// checkReplicatedReads checks that each member acknowledged as replicated appears in later reads at the other carrier.
func (f *Finding) checkReplicatedReads(h *model.History, replicated map[member]time.Duration, home map[string]string) {
	for i, op := range h.Ops {
		if op.Kind != model.Read || op.Outcome != model.OK || op.Stale || op.Carrier == home[op.Tube] {
			continue
		}
		for n := range 64 {
			at, ok := replicated[member{op.Tube, n}]
			if ok && op.Start > at && op.Members>>n&1 == 0 {
				f.addViolation("member %d of tube %s was called replicated; read %d at %s, after that, does not show it", n, op.Tube, i, op.Carrier)
			}
		}
	}
}

// checkRepeats checks that all receipts for one idempotency key name the same event ids, so a request that is repeated
// at its carrier is not applied twice.
//
// Idempotency keys are lost with a carrier's disks. After that loss, the carrier's next incarnation gives a repeated
// request new event ids. The fact has the same content, so a set still holds it once. New event ids within one
// incarnation are always a violation.
func checkRepeats(h *model.History, owed model.Level) Finding {
	f := Finding{Name: Repeats}
	type request struct{ key, carrier string }
	first := map[request]model.Receipt{}
	for i, op := range h.Ops {
		if op.Key == "" || op.Receipt == nil || op.Outcome != model.OK {
			continue
		}
		k := request{op.Key, op.Carrier}
		was, ok := first[k]
		if !ok {
			first[k] = op.Receipt.Address()
			continue
		}
		f.Looked++
		if owed == model.Replicated && differOnlyInIncarnation(was.Origin, op.Receipt.Origin) {
			first[k] = op.Receipt.Address()
			continue
		}
		if was != op.Receipt.Address() {
			f.addViolation("operation %d repeats a request and was given %s %d-%d; before it was %s %d-%d", i,
				op.Receipt.Origin, op.Receipt.First, op.Receipt.Last, was.Origin, was.First, was.Last)
		}
	}
	return f
}

// differOnlyInIncarnation reports whether two origins are different incarnations of the same shard and carrier.
func differOnlyInIncarnation(a, b string) bool {
	i, k := strings.LastIndexByte(a, '/'), strings.LastIndexByte(b, '/')
	return i > 0 && k > 0 && a[:i] == b[:k] && a != b
}

// checkMonotonic checks monotonic reads. Each reader sends back the version that it has seen, and must never get older
// data unless the answer is marked as behind or stale.
func checkMonotonic(h *model.History) Finding {
	f := Finding{Name: Monotonic}
	type reader struct{ client, person int }
	last := map[reader]model.View{}
	for i, op := range h.Ops {
		if op.Kind != model.Show || op.View == nil || op.Outcome != model.OK {
			continue
		}
		f.Looked++
		r, v := reader{op.Client, op.Person}, *op.View
		was, ok := last[r]
		if wentBack := ok && (v.Sampled < was.Sampled || v.Sampled == was.Sampled && statusRank(v.Status) < statusRank(was.Status)); wentBack {
			if !v.Behind && !v.Stale {
				f.addViolation("answer %d takes a reader back from %s sampled at %d to %s sampled at %d", i, was.Status, was.Sampled, v.Status, v.Sampled)
			}
			continue
		}
		last[r] = v
	}
	return f
}

// statusRank orders the statuses of one test: none, pending, then any result.
func statusRank(status string) int {
	switch status {
	case "", "none":
		return 0
	case "pending":
		return 1
	}
	return 2
}

// slack is the allowed gap between an acknowledgement and the timestamp of the data that contains the write, on one
// machine's clock.
const slack = 50 * time.Millisecond

// checkStaleGreen checks each answer against its as-of time. The answer must include every result that a carrier had
// acknowledged before that time, or be marked as stale. A person whose colour is known may be shown another colour only
// in an answer marked as old, and a restricted person must never be shown green.
func checkStaleGreen(h *model.History) Finding {
	f := Finding{Name: StaleGreen}
	type fact struct {
		carrier string
		acked   int64 // Unix ms
		sampled int64
	}
	facts := map[int][]fact{}
	known := map[int]model.Op{}
	for _, op := range h.Ops {
		switch {
		case op.Person == 0 || op.Outcome != model.OK:
		case op.Kind == model.Result: // a code does not reflect a test that has no result
			facts[op.Person] = append(facts[op.Person], fact{op.Carrier, h.Wall(op.End + slack), op.Sampled})
		case op.Kind == model.Restrict || op.Kind == model.Settle:
			known[op.Person] = op
		}
	}
	for i, op := range h.Ops {
		if op.Kind != model.Show || op.View == nil || op.Outcome != model.OK {
			continue
		}
		f.Looked++
		markedOld := op.View.Stale || op.View.Behind
		k, ok := known[op.Person]
		if excused := markedOld && (k.Kind == model.Settle || op.View.Colour != "green"); ok && op.Start > k.End && op.View.Colour != k.Colour && !excused {
			f.addViolation("answer %d shows %s to a person who is %s since %s", i, op.View.Colour, k.Colour, k.End.Round(time.Millisecond))
		}
		if markedOld {
			continue
		}
		for _, x := range facts[op.Person] {
			if op.View.AsOf[x.carrier] > x.acked && op.View.Sampled < x.sampled {
				f.addViolation("answer %d says it knows all of %s as of %d and lacks a result acknowledged by %d", i, x.carrier, op.View.AsOf[x.carrier], x.acked)
				break
			}
		}
	}
	return f
}

// checkDecided checks the final code of each listed person against the acknowledgements that officers got: red if
// listed, green if the restriction was lifted. Either colour is allowed after an operation whose outcome is unknown, or
// that may be lost with a carrier's disks.
func checkDecided(h *model.History, owed model.Level) Finding {
	f := Finding{Name: Decided}
	type decided struct{ imposed, lifted, maybe uint64 } // people of a list, as bits
	lists := map[string]*decided{}
	for _, op := range h.Ops {
		if op.Kind != model.Impose && op.Kind != model.Lift || op.Outcome == model.Refused {
			continue
		}
		d := lists[op.List]
		if d == nil {
			d = new(decided)
			lists[op.List] = d
		}
		certain := op.Outcome == model.OK && (owed != model.Replicated || op.Receipt != nil && op.Receipt.Level == owed)
		switch {
		case !certain:
			d.maybe |= op.Members
		case op.Kind == model.Impose:
			d.imposed |= op.Members
		default:
			d.lifted |= op.Members
		}
	}
	for i, op := range h.Ops {
		if op.Kind != model.Show || op.List == "" || !op.Final || op.Outcome != model.OK {
			continue
		}
		f.Looked++
		want, d := "green", lists[op.List]
		if d != nil && d.imposed&^d.lifted&op.Members != 0 {
			want = "red"
		}
		if eitherColour := d != nil && d.maybe&^d.lifted&op.Members != 0; !eitherColour && op.View.Colour != want {
			f.addViolation("answer %d at %s shows %s to a person of the list %s (%b), who has to be %s", i, op.Carrier, op.View.Colour, op.List, op.Members, want)
		}
	}
	return f
}
