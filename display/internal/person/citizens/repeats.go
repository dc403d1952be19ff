package citizens

import (
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/identity"
)

// Only the carrier that accepted a request stores its idempotency key, so the other carrier would treat a
// retry as new. Where the newest fact wins, that is harmful. For example, a person gives a consent at
// 09:00 and ends it at 09:05. A delayed retry at the other carrier at 09:06 would give the consent again.
//
// So the time of each attempt is committed as a RequestDated fact, which both carriers receive. The retry
// finds that fact, and is dated 09:00.

// idempotencyKeyLife is how long an idempotency key identifies a request.
const idempotencyKeyLife = 24 * time.Hour

// maxAttempts limits the attempts that a carrier records for one request.
const maxAttempts = 16

var datedKind = kinds.Declare(kinds.Of[*displaypb.RequestDated]{
	Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
	Lifetime: func(f *displaypb.RequestDated) kinds.Lifetime { return kinds.From(f.At).AsDependent() },
	Judge: func(c *kinds.Command, f *displaypb.RequestDated) (machine.Status, string) {
		if _, exists := c.Get(append(datedKey(f, f.At), f.Carrier...)); exists {
			return machine.Duplicate, ""
		}
		return machine.Accepted, ""
	},
	Fold: func(c kinds.Change, f *displaypb.RequestDated) {
		c.Tx.Set(append(datedKey(f, f.At), f.Carrier...), []byte{1})
	},
})

// datedKey returns an attempt's key without its last part, the carrier. A request's attempts sort by time:
//
//	'D' | person | 'r' | hash of idempotency key, body and caller | time (8 bytes) | carrier's name
func datedKey(f *displaypb.RequestDated, at int64) []byte {
	return binary.BigEndian.AppendUint64(slices.Concat([]byte{stored.SpaceRequest}, f.Person[:], []byte{'r'}, f.Request[:]), uint64(at))
}

// Attempts summarises the attempts at one request.
type Attempts struct {
	First     int64 // time of the first attempt, at either carrier
	Here      bool  // an attempt succeeded at this carrier
	Elsewhere bool  // an attempt succeeded at the other carrier, so its receipt cannot be replayed here
}

// Attempt looks up the earlier attempts at a request about a person. Unless one of them succeeded, it
// commits a record of this attempt, with the time that the request would get if it were new. succeeded
// must report whether the attempt with a given time committed its fact. A request without an idempotency
// key always counts as new.
func Attempt(req *office.Request, person identity.Person, at int64, succeeded func(shard machine.Reader, at int64) bool) (Attempts, error) {
	return attemptSince(req, person, at, at, succeeded)
}

// attemptSince is like Attempt, for a request whose earlier attempts may be dated as far back as earliest.
func attemptSince(req *office.Request, person identity.Person, earliest, at int64, succeeded func(machine.Reader, int64) bool) (Attempts, error) {
	options, attempts := req.Options, Attempts{First: at}
	if !options.HasKey || req.Office.Version(req.Office.ShardOf(person)) < rulesV6 {
		return attempts, nil
	}
	request := slices.Concat(options.Key[:], options.Body[:])
	if c := req.Visit.Caller; c != nil {
		request = append(request, c.Principal...)
	}
	f := &displaypb.RequestDated{Person: displaypb.Person(person), Request: displaypb.IDOf(request), At: at, Carrier: req.Office.Carrier}
	shard, err := req.ViewOf(person)
	if err != nil {
		return attempts, err
	}
	var localTimes, remoteTimes []int64
	from := datedKey(f, max(0, earliest-idempotencyKeyLife.Milliseconds()))
	to := datedKey(f, max(at, req.At)+idempotencyKeyLife.Milliseconds())
	shard.Scan(from, to, func(key, _ []byte) bool {
		const timeBytes = 8 // the last field of a datedKey
		attemptAt := int64(binary.BigEndian.Uint64(key[len(from)-timeBytes:]))
		if len(localTimes)+len(remoteTimes) == 0 {
			attempts.First = attemptAt
		}
		if carrier := string(key[len(from):]); carrier != f.Carrier {
			remoteTimes = append(remoteTimes, attemptAt)
		} else {
			localTimes = append(localTimes, attemptAt)
		}
		return true
	})
	succeededAt := func(at int64) bool { return succeeded(shard, at) }
	attempts.Here, attempts.Elsewhere = slices.ContainsFunc(localTimes, succeededAt), slices.ContainsFunc(remoteTimes, succeededAt)
	if !attempts.Here && !attempts.Elsewhere && len(localTimes) < maxAttempts {
		f.At = max(at, attempts.First) // never before the first attempt, even if this clock is behind
		_, err = req.Office.Intake.One(req.Context, web.Options{}, req.Office.RowOf(f).Row)
	}
	return attempts, err
}

// DateOnce returns the time of the first attempt at a request. If this is the first attempt, it records
// and returns the given time.
func DateOnce(req *office.Request, person identity.Person, at int64) (int64, error) {
	attempts, err := Attempt(req, person, at, func(machine.Reader, int64) bool { return true })
	return attempts.First, err
}
