// Package residence has the rule that says where a person is. The first of these sources decides:
//
//  1. the newest application that the person, an officer or a real-name service has made;
//  2. the address on an office's list;
//  3. the place where the person was met, which is usually the place of a swab within SwabTerm;
//  4. the newest entry of a household register.
//
// A register says who exists, and a third of its people live elsewhere. It only adds the township if a
// list or a swab has named its county. A list whose restriction has ended comes after a register.
//
// Pending and withdrawn lists are ignored, so that they give no office authority over a person. So are
// addresses that name no known county.
package residence

import (
	"context"
	"iter"
	"math"
	"time"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
)

// Reader returns a reader of the shard that holds a document.
type Reader = func(displaypb.Person) machine.Reader

// Documents yields each of a person's documents with its state.
type Documents = iter.Seq2[identity.Person, *rules.State]

// Home is where a person lives.
type Home struct {
	Division string          // "" if unknown
	Document identity.Person // the document under which the division is stored; zero for the place of a swab
	Since    int64           // the time of the application or entry; 0 if the division comes from a list or a swab
}

// Latest is the time to pass to At for the current home.
const Latest = math.MaxInt64

// SwabTerm is how long a swab shows where a person is. It is also how long a trip card shows a city.
const SwabTerm = 14 * 24 * time.Hour

// SwabPlaces reports whether a swab still shows where its person is at the given time.
func SwabPlaces(sampledAt, at int64) bool { return at-sampledAt <= SwabTerm.Milliseconds() }

// At returns a person's home at the given time, for a caller who knows of no swab.
func At(c *core.Core, read Reader, all Documents, at int64) Home {
	return Read(c, read, all, at).Home("")
}

// IsHome reports whether a division can be a home: it is known, and is a county or lies within a county.
func IsHome(c *core.Core, division string) bool {
	return core.NamesCounty(division) && c.Knows(division)
}

// IsOfRehearsal reports whether a division lies in one of the rehearsal's two synthetic counties. No office can be
// granted there, but they count as known, so that the rehearsal follows the same rule as real people.
func IsOfRehearsal(division string) bool {
	county := core.County(division)
	return county == "529897" || county == "529898"
}

// Local calls fn with a person's current home according to the local replica. It never waits for a quorum.
// If a shard cannot be opened, fn is not called.
func Local(c *core.Core, all Documents, fn func(Home, Reader)) {
	views := map[int]machine.Reader{}
	for document := range all {
		if shard := c.ShardOf(document); views[shard] == nil {
			v, err := c.Proposer.View(context.Background(), shard, false)
			if err != nil {
				return
			}
			defer v.Close()
			views[shard] = v
		}
	}
	read := func(p displaypb.Person) machine.Reader { return views[c.ShardOf(identity.Person(p))] }
	fn(At(c, read, all, Latest), read)
}
