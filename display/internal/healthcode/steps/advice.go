package steps

import (
	"fmt"
	"slices"
	"time"

	"qianma/display/colour"
)

// resultWithin is how long a person waits for a result before another test is advised.
const resultWithin = 24 * time.Hour

// Tests summarises a person's tests. Times are Unix milliseconds, and 0 means that there is no such test.
type Tests struct {
	ValidUntil   int64 // when the negative test expires
	PendingSince int64 // when the swab that awaits its result was taken
}

// AppendAdvice appends advice about testing, for a person who is not restricted.
func AppendAdvice(all []Step, in *colour.Input, tests Tests, lang colour.Lang) []Step {
	if in.Outbreaks.NoCovid {
		return append(all, Step{Code: "nothing", Text: nothingToDo.In(lang)})
	}
	adviseFrom := tests.ValidUntil
	if overdueAt := tests.PendingSince + resultWithin.Milliseconds(); in.Now < overdueAt {
		text := fmt.Sprintf(swabRegistered.In(lang), localTime(tests.PendingSince))
		all = append(all, Step{Code: "await_result", Text: text, ExpiresAt: utc(overdueAt)})
		adviseFrom = max(adviseFrom, overdueAt)
	}
	if in.Now < tests.ValidUntil {
		text, until := fmt.Sprintf(validUntil.In(lang), localTime(tests.ValidUntil)), utc(tests.ValidUntil)
		all = append(all, Step{Code: "test_valid", Text: text, Until: until, ExpiresAt: until})
	}
	if askedToTest := slices.ContainsFunc(all, func(s Step) bool { return s.Bookable }); askedToTest {
		return all
	}
	advice := Step{Code: "test_advised", Text: testAdvised.In(lang), Bookable: true}
	if in.Now < adviseFrom {
		advice.AppearsAt = utc(adviseFrom)
	}
	return append(all, advice)
}

// Apply returns the step for a person who has not applied for a code. known says whether they have any other record.
func Apply(known bool, lang colour.Lang) Step {
	if known {
		return Step{Code: "apply", Text: addName.In(lang)}
	}
	return Step{Code: "apply", Text: noRecord.In(lang)}
}
