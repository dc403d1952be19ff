package help

import (
	"encoding/binary"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	"qianma/display/rules"
)

var space = keyspace.Declare('H', "requests for help", keyspace.PeopleOfFact)

// needs are the kinds of help. These strings are stored in facts, and must not change.
var needs = []string{"medicine", "food", "care"}

// Codes of refusals.
const (
	codeNeed    = "need_unknown"
	codeTooMany = "too_many_requests_for_help"
)

const (
	day = int64(24 * time.Hour / time.Millisecond)
	// perDay is how many requests one person may make in 24 hours.
	perDay = 6
	// listedFor is how long a request stays on worklists, and in the person's own list.
	listedFor = 14 * day
)

// Kinds are the kinds of fact of this package.
var Kinds = []*kinds.Kind{kinds.Declare(kinds.Of[*displaypb.HelpRequested]{
	Since: 6, About: kinds.Person, Signers: machine.OnePerson, Retention: retention.Declarations,
	Lifetime: func(f *displaypb.HelpRequested) kinds.Lifetime { return kinds.From(f.At) },
	Judge:    judge,
	Fold: func(c kinds.Change, f *displaypb.HelpRequested) {
		c.Tx.Set(slices.Concat(timeKey(ofPerson(f.Person), f.At), c.ID[:]), c.Fact)
		c.Tx.Set(slices.Concat(timeKey(ofAll, f.At), c.ID[:]), c.Fact)
	},
	Refusals: []machine.Refusal{
		{Code: codeNeed, Message: "that is nothing that can be asked for", Fix: "send medicine, food or care"},
		{Code: codeTooMany, Message: "this person has asked for help six times within 24 hours", Fix: "telephone the office that the code names; in an emergency call 120"},
	},
})}

// A request is kept under two keys:
//
//	'H' 'p' person, time, id
//	'H' 't' time, id
var ofAll = []byte{space, 't'}

func ofPerson(p displaypb.Person) []byte { return append([]byte{space, 'p'}, p[:]...) }

func timeKey(prefix []byte, at int64) []byte {
	return binary.BigEndian.AppendUint64(slices.Clone(prefix), uint64(max(at, 0)))
}

type request struct {
	id displaypb.ID
	*displaypb.HelpRequested
}

// requestsSince returns the requests under a prefix that were made at or after the given time, the oldest first.
func requestsSince(r machine.Reader, prefix []byte, at int64) (out []request) {
	r.Scan(timeKey(prefix, at), append(slices.Clone(prefix), 0xff), func(key, value []byte) bool {
		f, _ := displaypb.Decode(value) // it was decoded before it was stored
		out = append(out, request{displaypb.ID(key[len(key)-len(displaypb.ID{}):]), f.(*displaypb.HelpRequested)})
		return true
	})
	return out
}

// due returns the deadline of the request's task.
func (x request) due() int64 {
	if x.Urgent {
		return x.At + time.Hour.Milliseconds()
	}
	return x.At + day
}

func judge(c *kinds.Command, f *displaypb.HelpRequested) (machine.Status, string) {
	switch {
	case !slices.Contains(needs, f.Need):
		return machine.Rejected, codeNeed
	case !rules.IsDivision(f.Division):
		return machine.Rejected, rules.CodeDivision
	case f.At <= c.Now-day || f.At > c.Now+rules.Skew.Milliseconds():
		return machine.Rejected, rules.CodeTime
	case len(f.KeyID) > rules.MaxText || len(f.Sealed) > 2*rules.MaxSealed:
		return machine.Rejected, rules.CodeSealed
	}
	lately := requestsSince(c.Reader, ofPerson(f.Person), c.Now-day+1)
	switch {
	case slices.ContainsFunc(lately, func(x request) bool { return x.id == c.ID }):
		return machine.Duplicate, ""
	case len(lately) >= perDay:
		return machine.Rejected, codeTooMany
	}
	return machine.Accepted, ""
}
