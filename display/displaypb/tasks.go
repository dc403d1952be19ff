package displaypb

import "slices"

// Act is what an officer did about a task.
type Act uint32

// The acts. Numbers never change.
const (
	Claimed  Act = 1
	HandedOn Act = 2 // to another division, whose deadline starts again
	Returned Act = 3 // nobody can be found behind the lead
	Matched  Act = 4 // the lead is this person
	Noted    Act = 5
	Done     Act = 6 // nothing is left to do until the person is due again

	TakenOver Act = 7 // claimed, in spite of another officer's claim
)

var acts = []string{"", "claimed", "handed_on", "returned", "matched", "noted", "done", "taken_over"}

// String returns the act's name in the API.
func (a Act) String() string { return nameOf(acts, uint32(a)) }

// ParseAct reads what String wrote.
func ParseAct(s string) (Act, bool) {
	n, ok := numberOf(acts, s)
	return Act(n), ok
}

// ReturnReason is why nobody is found behind a lead.
type ReturnReason uint32

// The reasons. Numbers never change.
const (
	NotInProvince ReturnReason = 1
	NeverThere    ReturnReason = 2 // was not at the place that the list is about
	WillNotSay    ReturnReason = 3
	NoAnswer      ReturnReason = 4
	NumberDead    ReturnReason = 5 // off, or not in use
	TooLittleSaid ReturnReason = 6 // the row does not lead to anybody
	OtherReason   ReturnReason = 7
)

var returnReasons = []string{"", "not_in_province", "never_there", "will_not_say", "no_answer", "number_dead", "too_little_said", "other"}

// String returns the reason's name in the API.
func (r ReturnReason) String() string { return nameOf(returnReasons, uint32(r)) }

// ParseReturnReason reads what String wrote.
func ParseReturnReason(s string) (ReturnReason, bool) {
	n, ok := numberOf(returnReasons, s)
	return ReturnReason(n), ok
}

// nameOf returns names[n], or "unknown" for a number that only a newer build knows.
func nameOf(names []string, n uint32) string {
	if n == 0 || int(n) >= len(names) {
		return "unknown"
	}
	return names[n]
}

func numberOf(names []string, s string) (uint32, bool) {
	n := slices.Index(names, s)
	return uint32(max(n, 0)), n > 0
}
