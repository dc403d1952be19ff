package province

import (
	"bytes"
	"cmp"
	"strings"

	"qianma/loadtest/client"
	"qianma/loadtest/drive"
	pb "qianma/middle-store/middlestorepb"
)

const (
	openingPath = "/v1/opening?person="

	// outdatedOffline is the tag of an offline token from long ago, which a server replaces.
	outdatedOffline = "&offline=000000010000000000"
)

// writeSignIn forms the request that opens a phone's session. A real-name service sends it.
func (t *Target) writeSignIn(op *drive.Op) {
	c, p := &op.Call, t.person(op.Person)
	c.Path, c.Pass = append(c.Path, "/v1/sessions/verified"...), t.devicePass(1)
	op.Body = bytes.TrimSuffix(t.appendWho(op.Body, op.Person), []byte("}"))
	op.Body = t.credentials.appendSecret(append(op.Body, `,"secret":"`...), p)
	op.Body = append(op.Body, `"}`...)
}

// writeOpening forms the request of a phone that opens its page after a pause, with a saved code
// and an expired pass. A person's first opening of a run also renews the offline token, as each morning.
func (t *Target) writeOpening(op *drive.Op) {
	c := &op.Call
	if op.Tries == 1 && t.proxied { // a proxy answers for the page from its cache, so a run without a proxy leaves the page out
		t.sendInBackground(op, phones, client.Call{Path: []byte("/")})
	}
	document := t.document(op.Person)
	p := t.person(op.Person)
	t.scratch = t.credentials.appendSecret(append(p.Append(t.scratch[:0]), '.'), p)
	c.Post, c.AuthScheme, c.Pass = false, "Device", string(t.scratch)
	c.Home = 0 // a proxy sends each request to the server with the fewest connections
	c.Path = t.credentials.appendOpening(c.Path, p, document.Number)
	c.Path = append(c.Path, cmp.Or(t.earlierSeen, savedCode)...)
	if isFirst := !op.HoldsBack && !t.opened.has(op.Person); isFirst {
		c.Path = append(c.Path, outdatedOffline...)
	} else { // a page sends the tag of its saved token, to the same effect
		c.Path = append(c.Path, "&offline=none"...)
	}
}

// noteOpening remembers that a person's phone has a new offline token, if the answer is an opening's.
func (t *Target) noteOpening(op *drive.Op) {
	if !bytes.HasPrefix(op.Call.Path, []byte(openingPath)) {
		return
	}
	t.opened.add(op.Person)
	if t.earlierSeen == "" {
		t.earlierSeen = seenEarlier(op.Call.Answer)
	}
}

// seenEarlier returns the query parameter "seen" of a phone whose last answer was long before this answer, or "".
func seenEarlier(answer []byte) string {
	text, _, _ := strings.Cut(string(unquote(field(answer, "seen"))), ".")
	marks, err := pb.ParseMarks(text)
	if err != nil || len(marks) == 0 {
		return ""
	}
	for i := range marks {
		marks[i].Seq = (marks[i].Seq + 1) / 2
	}
	return "&seen=" + marks.String() + ".0"
}

// peopleSet has a bit for each person, by the person's index divided by 64.
type peopleSet map[uint32]uint64

func (s peopleSet) add(person uint32)      { s[person/64] |= 1 << (person % 64) }
func (s peopleSet) has(person uint32) bool { return s[person/64]&(1<<(person%64)) != 0 }
