package paperreport

import (
	"encoding/hex"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/stored"
	pb "qianma/middle-store/middlestorepb"
)

// Entry is a test that was entered from a paper report.
type Entry struct {
	*displaypb.TestEntered
	Voided bool
}

// Entries returns the entered tests in a person's record. A test that was entered at both carriers appears twice.
func Entries(record []stored.Entry) (all []Entry) {
	for _, e := range record { // a record sorts all tests before their voids
		switch e.Tag {
		case stored.TagEntered:
			if f, ok := stored.DatedFact[*displaypb.TestEntered](e.Value); ok {
				all = append(all, Entry{TestEntered: f})
			}
		case stored.TagEnteredVoid:
			f, ok := stored.DatedFact[*displaypb.EnteredTestVoided](e.Value)
			for i := range all {
				if ok && all[i].Test == f.Test {
					all[i].Voided = true
				}
			}
		}
	}
	return all
}

// HasPositive reports whether a record has an entered positive that is not void.
func HasPositive(record []stored.Entry) bool {
	return slices.ContainsFunc(Entries(record), func(e Entry) bool { return e.Test.Positive && !e.Voided })
}

func storedEntries(r machine.Reader, p displaypb.Person) []Entry {
	return Entries(slices.Collect(stored.RecordOf(r, p).All()))
}

// TubeOf converts a test to the form in which codes evaluate tests. The tube's name is a hash of the test.
func TubeOf(t displaypb.ReportedTest) pb.Tube {
	id := displaypb.IDOf(t.Append(nil))
	tube := pb.Tube{
		Tube: core.OutsideTube(t.Province, hex.EncodeToString(id[:6]), true), Pool: t.Pool,
		SampledAt: t.SampledAt, ReportedAt: t.ReportedAt, Outcome: pb.OutcomeNegative,
	}
	if t.Positive {
		tube.Outcome = pb.OutcomePositive
	}
	return tube
}

// addEnteredTests adds a person's entered tests to their code. A swab never counts as two negatives, even if it was
// entered at both carriers or under two documents, or was later received from its province.
func addEnteredTests(c *code.Evaluation, _ int64) {
	if c.Person == nil {
		return
	}
	for _, s := range c.States() {
		for _, e := range Entries(s.Extra) {
			if e.Voided {
				continue
			}
			tube := TubeOf(e.Test)
			i := slices.IndexFunc(c.Person.Tubes, func(known pb.Tube) bool { return known.Tube == tube.Tube || yieldsTo(e.Test, &known) })
			switch {
			case i < 0:
				c.AddRecords(&pb.Person{Tubes: []pb.Tube{tube}})
			case core.IsOutside(c.Person.Tubes[i].Tube) && c.Person.Tubes[i].Outcome == tube.Outcome:
				core.SetLapse(&c.Person.Tubes[i], 0) // the entered test still counts after the received test expires
			}
		}
	}
}

// yieldsTo reports whether an entered negative is left out in favour of a known test of the same minute:
// another negative, or any result that the report's province has sent.
func yieldsTo(entered displaypb.ReportedTest, known *pb.Tube) bool {
	if entered.Positive || known.SampledAt/minute != entered.SampledAt/minute {
		return false
	}
	if known.Outcome == pb.OutcomeNegative {
		return true
	}
	test := core.TestOf(known)
	sentByProvince := test.Province == entered.Province && !test.Entered
	return sentByProvince && test.Outcome != colour.OutcomeNone
}

// minute is the precision of the times in paper reports, in milliseconds.
const minute = 60_000
