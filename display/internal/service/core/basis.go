package core

import "time"

// Basis says how current the facts behind a colour are. Every read for a code has a Basis, and the code
// gets the oldest of them (see And). The zero Basis means unknown, and a code with an unknown Basis is
// never green.
type Basis struct {
	AsOf       int64 // when the replica last had all that its raft group had committed; Unix ms, 0 if unknown
	OthersAsOf int64 // the same for the other carriers' facts; 0 if there is no other carrier
	// CodesAsOf is AsOf, except that a stall of up to StallLimit leaves it at the time before the
	// stall. A code may rest on such data, because it states its age. A decision may not.
	CodesAsOf int64
}

// StallLimit is how old the data of a stalled replica may be for codes. Past it, phones and gates
// are sent to another display.
const StallLimit = time.Minute

// Known reports whether the data is current enough for a decision.
func (b Basis) Known() bool { return b.AsOf != 0 }

// And returns the Basis of a result that depends on both b and o: the older of each time.
func (b Basis) And(o Basis) Basis {
	return Basis{min(b.AsOf, o.AsOf), min(b.OthersAsOf, o.OthersAsOf), min(b.CodesAsOf, o.CodesAsOf)}
}

// BasisOf returns the Basis of any read from the shard that starts after this call.
func (c *Config) BasisOf(shard int) Basis {
	ownAsOf := c.Heard(shard)
	othersAsOf, hasOtherCarrier := c.Others(shard)
	if ownAsOf.IsZero() || hasOtherCarrier && othersAsOf.IsZero() {
		return Basis{}
	}
	if !hasOtherCarrier {
		othersAsOf = time.UnixMilli(0)
	}
	basis := Basis{AsOf: ownAsOf.UnixMilli(), OthersAsOf: othersAsOf.UnixMilli(), CodesAsOf: ownAsOf.UnixMilli()}
	if !c.CatchingUp(shard) {
		return basis
	}
	if c.Starting(shard) || c.Clock.Now().Sub(ownAsOf) > StallLimit {
		return Basis{}
	}
	basis.AsOf = 0
	return basis
}

// IsStalled reports whether a shard has been current since this process started, and is now
// catching up after a pause or a partition.
func (c *Config) IsStalled(shard int) bool {
	return c.CatchingUp(shard) && !c.Starting(shard) && !c.Heard(shard).IsZero()
}

// IsUnknown reports whether a read from the shard would have an unknown Basis now.
func (c *Config) IsUnknown(shard int) bool { return !c.BasisOf(shard).Known() }
