package displaypb

// AppealOutcome is the decision on an appeal.
type AppealOutcome uint32

// The outcomes. Numbers never change.
const (
	AppealAccepted  AppealOutcome = 1
	AppealRefused   AppealOutcome = 2
	AppealHandedOn  AppealOutcome = 3 // to another division, which answers
	AppealWithdrawn AppealOutcome = 4 // by the person
)

var appealOutcomes = [...]string{"", "accepted", "refused", "handed_on", "withdrawn"}

// String returns the outcome's name in the API.
func (o AppealOutcome) String() string {
	if int(o) >= len(appealOutcomes) {
		return "unknown"
	}
	return appealOutcomes[o]
}

// ParseAppealOutcome reads what String wrote.
func ParseAppealOutcome(s string) (AppealOutcome, bool) {
	for i, name := range appealOutcomes {
		if i > 0 && name == s {
			return AppealOutcome(i), true
		}
	}
	return 0, false
}
