package sessions

import (
	"bytes"
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/rules"
)

// The keys of a person, in that person's shard. All are set once and never changed:
//
//	'i' person 's' slip, id            -> SlipIssued
//	'i' person 'u' slip, time, session -> nothing; the earliest session has redeemed the slip
//	'i' person 'o' device, session     -> SessionOpened
//	'i' person 'e' session             -> nothing; the session has ended
var space = stored.SpaceSession

const (
	keyIssued   = 's'
	keyRedeemed = 'u'
	keyOpened   = 'o'
	keyEnded    = 'e'
)

func key(p displaypb.Person, kind byte, rest ...[]byte) []byte {
	return slices.Concat([]byte{space}, p[:], []byte{kind}, bytes.Join(rest, nil))
}

// scan calls fn for the keys with a prefix, with the id that each ends in.
func scan(r machine.Reader, prefix []byte, fn func(id displaypb.ID, value []byte) bool) {
	const maxSuffix = 2 * len(displaypb.ID{}) // at most two ids follow the prefix
	r.Scan(prefix, slices.Concat(prefix, bytes.Repeat([]byte{0xff}, maxSuffix+1)), func(k, v []byte) bool {
		return fn(displaypb.ID(k[len(k)-len(displaypb.ID{}):]), v)
	})
}

// rulesVersion is the rules version that introduced these kinds of fact.
const rulesVersion = 6

const codeSlip = "slip_invalid"

var Kinds = []*kinds.Kind{
	kinds.Declare(kinds.Of[*displaypb.SlipIssued]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.SlipIssued) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
		Judge:    validateSlip,
		Fold: func(c kinds.Change, f *displaypb.SlipIssued) {
			c.Tx.Set(key(f.Person, keyIssued, f.Slip[:], c.ID[:]), c.Fact)
		},
	}),
	kinds.Declare(kinds.Of[*displaypb.SessionOpened]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.SessionOpened) kinds.Lifetime { return kinds.From(f.At).NeededUntil(f.Until) },
		Judge: func(c *kinds.Command, f *displaypb.SessionOpened) (machine.Status, string) {
			return validateOpening(c, f, c.Now)
		},
		Fold: foldOpening,
		Refusals: []machine.Refusal{{
			Code: codeSlip, Message: "the sign-in code is invalid: it is mistyped, for another document, used, older than a day, or its issuer was revoked",
			Fix: "check both numbers, or show the document at a testing site or an office for a new sign-in code",
		}},
	}),
	kinds.Declare(kinds.Of[*displaypb.SessionEnded]{
		Since: rulesVersion, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
		Lifetime: func(f *displaypb.SessionEnded) kinds.Lifetime {
			return kinds.From(f.At).NeededUntil(f.At + kinds.SessionTime)
		},
		Judge: validateEnding,
		Fold:  func(c kinds.Change, f *displaypb.SessionEnded) { c.Tx.Set(key(f.Person, keyEnded, f.Session[:]), nil) },
	}),
}

func validateSlip(c *kinds.Command, f *displaypb.SlipIssued) (machine.Status, string) {
	if f.Slip == (displaypb.ID{}) || f.Until <= f.At {
		return machine.Rejected, rules.CodeMalformed
	}
	if slipOf(c, f.Person, f.Slip) != nil {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

// validateOpening validates a new session. A slip works only once, but a retry from the device that used it
// is a duplicate and not an error, because the first response may have been lost.
func validateOpening(r machine.Reader, f *displaypb.SessionOpened, now int64) (machine.Status, string) {
	if f.Device == (displaypb.ID{}) || f.Until <= f.At {
		return machine.Rejected, rules.CodeMalformed
	}
	if slices.ContainsFunc(liveSessions(r, f.Person, f.Device[:], now), func(s session) bool { return s.Slip == f.Slip && s.Proof == f.Proof }) {
		return machine.Duplicate, ""
	}
	if f.Slip == (displaypb.ID{}) {
		return machine.Accepted, ""
	}
	slip := slipOf(r, f.Person, f.Slip)
	if slip == nil || now >= slip.Until || redeemingSession(r, f.Person, f.Slip) != (displaypb.ID{}) {
		return machine.Rejected, codeSlip
	}
	return machine.Accepted, ""
}

func foldOpening(c kinds.Change, f *displaypb.SessionOpened) {
	c.Tx.Set(key(f.Person, keyOpened, f.Device[:], c.ID[:]), c.Fact)
	if f.Slip != (displaypb.ID{}) {
		c.Tx.Set(key(f.Person, keyRedeemed, f.Slip[:], binary.BigEndian.AppendUint64(nil, uint64(f.At)), c.ID[:]), nil)
	}
}

func validateEnding(c *kinds.Command, f *displaypb.SessionEnded) (machine.Status, string) {
	if _, exists := c.Get(key(f.Person, keyEnded, f.Session[:])); exists {
		return machine.Duplicate, ""
	}
	return machine.Accepted, ""
}

// slipOf returns the person's slip with the given digest, or nil.
func slipOf(r machine.Reader, p displaypb.Person, digest displaypb.ID) (slip *displaypb.SlipIssued) {
	scan(r, key(p, keyIssued, digest[:]), func(_ displaypb.ID, fact []byte) bool {
		f, _ := displaypb.Decode(fact)
		slip, _ = f.(*displaypb.SlipIssued)
		return false
	})
	return slip
}

// redeemingSession returns the id of the session that a slip opened, or zero if the slip is unused. During a
// partition each carrier may accept the slip; the earlier session wins.
func redeemingSession(r machine.Reader, p displaypb.Person, slip displaypb.ID) (first displaypb.ID) {
	scan(r, key(p, keyRedeemed, slip[:]), func(id displaypb.ID, _ []byte) bool {
		first = id
		return false
	})
	return first
}

// session lets one device show one person's code. Its id is that of the fact.
type session struct {
	*displaypb.SessionOpened
	id displaypb.ID
}

// unexpiredSessions returns a person's sessions on a device, or on all devices if device is nil, also those that were ended.
func unexpiredSessions(r machine.Reader, p displaypb.Person, device []byte, now int64) (all []session) {
	scan(r, key(p, keyOpened, device), func(id displaypb.ID, fact []byte) bool {
		f, _ := displaypb.Decode(fact)
		if s, ok := f.(*displaypb.SessionOpened); ok && now < s.Until {
			all = append(all, session{s, id})
		}
		return true
	})
	return all
}

// liveSessions is like unexpiredSessions, but omits the sessions that were ended or lost their sign-in code to another.
func liveSessions(r machine.Reader, p displaypb.Person, device []byte, now int64) []session {
	return slices.DeleteFunc(unexpiredSessions(r, p, device, now), func(s session) bool {
		if _, hasEnded := r.Get(key(p, keyEnded, s.id[:])); hasEnded {
			return true
		}
		// If both carriers accepted one slip, only the earlier session is valid.
		return s.Slip != (displaypb.ID{}) && redeemingSession(r, p, s.Slip) != s.id
	})
}

// Lifetimes of the credentials.
const (
	slipLife    = 24 * time.Hour
	sessionLife = 365 * 24 * time.Hour
	passLife    = 15 * time.Minute // also how long a pass can outlive its ended session
	proofLife   = 10 * time.Minute // from a sign-in at the provider to the session
)
