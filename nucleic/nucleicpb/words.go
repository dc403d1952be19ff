package nucleicpb

// Pools lists all valid pools, smallest first.
var Pools = [...]Pool{PoolSingle, PoolFive, PoolTen, PoolTwenty, PoolHousehold}

// String returns the pool as users write it, or "unknown" for an invalid value.
func (p Pool) String() string {
	switch p {
	case PoolSingle:
		return "1"
	case PoolFive:
		return "5"
	case PoolTen:
		return "10"
	case PoolTwenty:
		return "20"
	case PoolHousehold:
		return "household"
	}
	return "unknown"
}

// ParsePool is the inverse of Pool.String. ok is false for any other text.
func ParsePool(s string) (p Pool, ok bool) {
	for _, p := range Pools {
		if p.String() == s {
			return p, true
		}
	}
	return PoolUnknown, false
}

// Known reports whether p is a valid pool.
func (p Pool) Known() bool { return p.Cap() > 0 }

// Cap is how many swabs go into a tube of this pool; 0 for an unknown one. A
// household may not be larger than the tube.
func (p Pool) Cap() int {
	switch p {
	case PoolSingle, PoolFive, PoolTen, PoolTwenty:
		return int(p)
	case PoolHousehold:
		return 20
	}
	return 0
}

// Single reports whether the tube holds one person's swab, so that its result is that person's own.
func (p Pool) Single() bool { return p == PoolSingle }

var channelNames = [...]string{"unknown", "code", "id_card", "manual", "offline"}

// String is the channel's name.
func (c Channel) String() string { return name(channelNames[:], int(c)) }

// ParseChannel is the inverse of Channel.String.
func ParseChannel(s string) (Channel, bool) {
	i := number(channelNames[:], s)
	return Channel(i), i > 0
}

// Derived outcomes that readers may see. No fact carries these.
const (
	OutcomePending  Outcome = 0  // no result counts yet
	OutcomeConflict Outcome = -1 // the results that count contradict one another
)

var outcomeNames = [...]string{"pending", "negative", "positive", "inconclusive", "invalid"}

// String is the outcome's name; 0 is "pending".
func (o Outcome) String() string {
	if o == OutcomeConflict {
		return "conflict"
	}
	return name(outcomeNames[:], int(o))
}

// ParseOutcome reads the name of an outcome that a lab may report.
func ParseOutcome(s string) (Outcome, bool) {
	i := number(outcomeNames[:], s)
	return Outcome(i), i > 0
}

// Known reports whether o is an outcome that a lab may report.
func (o Outcome) Known() bool { return o >= OutcomeNegative && o <= OutcomeInvalid }

var statusNames = [...]string{"final", "corrected", "withdrawn"}

// String is the status's name.
func (s Status) String() string { return name(statusNames[:], int(s)) }

// ParseStatus is the inverse of Status.String. The empty string means StatusFinal.
func ParseStatus(s string) (Status, bool) {
	i := number(statusNames[:], s)
	return Status(i), s == "" || statusNames[i] == s
}

// Known reports whether s is a status that a lab may report.
func (s Status) Known() bool { return s >= StatusFinal && s <= StatusWithdrawn }

func name(names []string, i int) string {
	if i < 0 || i >= len(names) {
		return "unknown"
	}
	return names[i]
}

func number(names []string, s string) int {
	for i, n := range names {
		if n == s {
			return i
		}
	}
	return 0
}
