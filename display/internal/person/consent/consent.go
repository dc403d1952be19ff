package consent

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// shard holds all consents.
const shard = 0

// The roles of holders. These strings are stored, and must never change.
const (
	guardian  = "guardian"
	community = "community"
	group     = "group"
	vaccines  = "vaccines" // a school that checks vaccinations at enrolment
)

// roleLimits gives, for each role, the longest duration of a consent and the most people for one holder. Zero
// means no limit.
var roleLimits = map[string]struct{ days, people int }{
	guardian:  {},
	community: {days: 90, people: 200},
	group:     {days: 30},
	vaccines:  {days: 30},
}

// actsForPerson reports whether the holders of a role can act for a person. The other roles are groups, which only check.
func actsForPerson(role string) bool { return role == guardian || role == community }

const (
	day = int64(24 * time.Hour / time.Millisecond)
	// maxHolders limits the active consents of one person.
	maxHolders = 32
)

const (
	codeInvalid        = "consent_invalid"
	codeTooMany        = "consent_limit"
	codeMissing        = "consent_missing"
	codeHolderUnknown  = "holder_unknown"  // a warning
	codeEndUnconfirmed = "end_unconfirmed" // a warning
)

var Kinds = []*kinds.Kind{kinds.Declare(kinds.Of[*displaypb.Consented]{
	Since: 6, About: kinds.Office, Signers: machine.OnePerson, Retention: retention.Declarations,
	Lifetime: func(f *displaypb.Consented) kinds.Lifetime {
		return kinds.From(f.At).ErasedWith(kinds.PersonIn(f.Holder)).NeededUntil(f.At + kinds.ConsentTime).AsDependent()
	},
	Mentions: func(f *displaypb.Consented) kinds.Mentions { return kinds.InTexts(&f.Evidence) },
	Judge:    validateConsent,
	Fold:     fold,
	Summary:  summarize,
	Refusals: []machine.Refusal{
		{Code: codeInvalid, Message: "the consent names no grantee or more than one, or lasts too long", Fix: "send one of guardian, community (for at most 90 days), group and vaccines (for at most 30 days)"},
		{Code: codeTooMany, Message: "the community worker acts for 200 people already, or the person has given 32 consents", Fix: "end one that is no longer needed, with POST /v1/consents/end"},
		{Code: codeHolderUnknown, Message: "the consent is stored, and nobody can use it: no community worker or group has a grant under this name", Fix: "check the spelling; if it is wrong, end this consent and give it again, else have an operator grant the role, and then give it again"},
		{Code: codeEndUnconfirmed, Message: "the ending is stored, and the other carrier could not be asked: a consent that it has counts there until the carriers meet, and then ends", Fix: "check the grantee's name, and look at GET /v1/consents when the carriers are connected"},
		{Code: codeMissing, Message: "this person has given no such consent, or it has ended or still waits for an approver", Fix: "GET /v1/consents shows those that count; the person gives one with POST /v1/consents. One that waits is withdrawn by the officer who entered it"},
	},
})}

// holder is the grantee of a consent. A guardian's name is their pseudonym.
type holder struct{ role, name string }

func holderOf(f *displaypb.Consented) holder { return holder{f.Role, f.Holder} }

// The newest Consented of a person and a holder is kept under two keys:
//
//	'k' person, holder
//	'K' holder, person
var (
	spaceByPerson = keyspace.Declare('k', "consents by person", keyspace.PeopleOfFact)
	spaceByHolder = keyspace.Declare('K', "consents by grantee", keyspace.PeopleOfFact)
)

func personPrefix(p displaypb.Person) []byte { return append([]byte{spaceByPerson}, p[:]...) }

// spaceBytes is the length of the key space, 'k' or 'K', with which every key begins.
const spaceBytes = 1

func (h holder) prefix() []byte {
	id := displaypb.IDOf([]byte(h.role + "\x00" + h.name))
	return append([]byte{spaceByHolder}, id[:]...)
}

func (h holder) key(p displaypb.Person) []byte { return append(h.prefix(), p[:]...) }

func decode(raw []byte) *displaypb.Consented {
	f, _ := displaypb.Decode(raw) // the fact was validated before it was stored
	c, _ := f.(*displaypb.Consented)
	return c
}

// getter reads single keys of the shard.
type getter interface {
	Get(key []byte) ([]byte, bool)
}

// newest returns the newest fact that gives or ends a consent from one document to h, or nil.
func (h holder) newest(r getter, p displaypb.Person) *displaypb.Consented {
	raw, ok := r.Get(h.key(p))
	if !ok {
		return nil
	}
	return decode(raw)
}

// newestAmong is like newest, across several linked documents. Equal times are decided by the greater pseudonym.
func (h holder) newestAmong(r getter, documents []identity.Person) (last *displaypb.Consented) {
	for _, p := range documents {
		f := h.newest(r, displaypb.Person(p))
		if f == nil {
			continue
		}
		if last == nil || cmp.Or(cmp.Compare(f.At, last.At), bytes.Compare(f.Person[:], last.Person[:])) > 0 {
			last = f
		}
	}
	return last
}

// isActive reports whether f is a consent that has neither ended nor expired. f may be nil.
func isActive(f *displaypb.Consented, now int64) bool {
	if f == nil || f.Ended {
		return false
	}
	return f.Until == 0 || now < f.Until
}

// scanActive returns up to limit consents with the key prefix that have neither ended nor expired. If after
// is not nil, the scan starts behind the key prefix+after.
func scanActive(r machine.Reader, prefix, after []byte, now int64, limit int) (out []*displaypb.Consented) {
	start := prefix
	if after != nil {
		start = slices.Concat(prefix, after, []byte{0})
	}
	afterAllIDs := bytes.Repeat([]byte{0xff}, len(displaypb.ID{})+1)
	r.Scan(start, slices.Concat(prefix, afterAllIDs), func(_, value []byte) bool {
		if f := decode(value); isActive(f, now) {
			out = append(out, f)
		}
		return len(out) < limit
	})
	return out
}

func validateConsent(c *kinds.Command, f *displaypb.Consented) (machine.Status, string) {
	limits, known := roleLimits[f.Role]
	switch {
	case f.Person == displaypb.Person{}:
		return machine.Rejected, rules.CodePerson
	case !known || f.Holder == "" || rules.Length(f.Holder) > rules.MaxText:
		return machine.Rejected, codeInvalid
	case len(f.By) > 2*rules.MaxText || rules.Length(f.Evidence) > rules.MaxSentence:
		return machine.Rejected, rules.CodeText
	case f.At <= 0 || f.At > c.Now+rules.Skew.Milliseconds():
		return machine.Rejected, rules.CodeTime
	}
	switch previous := holderOf(f).newest(c, f.Person); {
	case previous != nil && (*previous == *f || previous.At > f.At): // a retry, possibly after a newer decision
		return machine.Duplicate, ""
	case f.Ended: // always accepted: the consent may not have arrived from the other carrier yet
	case limits.days > 0 && (f.Until <= f.At || f.Until > f.At+int64(limits.days)*day):
		return machine.Rejected, codeInvalid
	}
	return machine.Accepted, ""
}

func fold(c kinds.Change, f *displaypb.Consented) {
	h := holderOf(f)
	if existing, ok := c.Tx.Get(h.key(f.Person)); ok {
		isNewer := cmp.Or(cmp.Compare(f.At, decode(existing).At), bytes.Compare(c.Fact, existing)) > 0
		if !isNewer {
			return
		}
	}
	c.Tx.Set(h.key(f.Person), c.Fact)
	c.Tx.Set(append(personPrefix(f.Person), h.prefix()[spaceBytes:]...), c.Fact)
}
