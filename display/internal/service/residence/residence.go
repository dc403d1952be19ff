// Package residence finds the division in which a person lives. The result is the same for each of the
// person's linked documents.
package residence

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"math"

	"qianma/cluster/identity"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// Reader gives a reader of a document's shard.
type Reader = func(displaypb.Person) machine.Reader

// Documents yields each of a person's documents with its state.
type Documents = iter.Seq2[identity.Person, *rules.State]

// Home is where a person lives.
type Home struct {
	Division string          // "" if unknown
	Document identity.Person // the document under which the division was stated
	Since    int64           // the time of the application; 0 if the division comes from a list
}

// Latest is the time to pass to At for the current home.
const Latest = math.MaxInt64

// At returns a person's home at the given time. It uses the newest application up to then under any
// document, or else a list's row. The higher document id breaks a tie.
func At(c *core.Core, read Reader, all Documents, at int64) (best Home) {
	for document, state := range all {
		p, one := displaypb.Person(document), Home{Document: document}
		rules.EachApplication(read(p), p, func(a *displaypb.CitizenApplied, _ displaypb.ID) {
			if a.At <= at && IsHome(c, a.Division) {
				one.Division, one.Since = a.Division, a.At
			}
		})
		if one.Division == "" && len(state.Held) > 0 {
			one.Division = c.ListedResidenceAt(read(p), state, at)
		}
		if one.Division != "" && cmp.Or(cmp.Compare(one.Since, best.Since), bytes.Compare(one.Document[:], best.Document[:])) > 0 {
			best = one
		}
	}
	return best
}

// IsHome reports whether a division can be a home: it is known, and is a county or lies within a county.
func IsHome(c *core.Core, division string) bool {
	return core.NamesCounty(division) && c.Knows(division)
}

// Local calls fn with a person's current home according to the local replica. It never waits for a quorum.
// If a shard cannot be opened, fn is not called.
func Local(c *core.Core, all Documents, fn func(Home, Reader)) {
	views := map[int]machine.Reader{}
	for document := range all {
		if at := c.ShardOf(document); views[at] == nil {
			v, err := c.Proposer.View(context.Background(), at, false)
			if err != nil {
				return
			}
			defer v.Close()
			views[at] = v
		}
	}
	read := func(p displaypb.Person) machine.Reader { return views[c.ShardOf(identity.Person(p))] }
	fn(At(c, read, all, Latest), read)
}
