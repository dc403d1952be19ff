package rules

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/nucleic/nucleicpb"
)

const (
	negative, positive, pending = nucleicpb.OutcomeNegative, nucleicpb.OutcomePositive, nucleicpb.OutcomePending
	final, corrected, withdrawn = nucleicpb.StatusFinal, nucleicpb.StatusCorrected, nucleicpb.StatusWithdrawn
)

// report is what lab-1 says of TUBE1, so many minutes after the test.
func report(s nucleicpb.Status, o nucleicpb.Outcome, minutes int, change ...func(*nucleicpb.Resulted)) []byte {
	m := nucleicpb.Resulted{
		Tube: []byte("TUBE1"), Lab: []byte("lab-1"), Revision: 1, Status: s, Outcome: o,
		TestedAt: ms(-2 * time.Hour), ReportedAt: ms(time.Duration(minutes-120) * time.Minute),
	}
	for _, c := range change {
		c(&m)
	}
	if s == final {
		return m.AppendFact(nil)
	}
	return (&nucleicpb.Amended{Result: m}).AppendFact(nil)
}

func untimed(m *nucleicpb.Resulted) { m.TestedAt, m.ReportedAt = 0, 0 }

func (d *door) outcome(want nucleicpb.Outcome, revision uint32) {
	d.t.Helper()
	if got := d.tube("TUBE1").Verdict; got.Outcome != want || got.Revision != revision {
		d.t.Fatalf("%v in revision %d, want %v in %d", got.Outcome, got.Revision, want, revision)
	}
}

func TestACorrectionIsTheNextRevision(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1))
	chain := [][]byte{report(final, negative, 10), report(corrected, positive, 20), report(corrected, negative, 30)}
	for _, command := range chain {
		d.accept(command)
	}
	for _, command := range chain {
		d.want(machine.Duplicate, "", command)
	}
	d.want(machine.Accepted, ResultSuperseded, report(corrected, positive, 25))
	d.outcome(negative, 3)
	if got := d.listAtSite(ConflictsToSettle); len(got) > 0 {
		t.Fatalf("a corrected result is no conflict: %v", got)
	}

	d.accept(voidResult("TUBE1", 3, negative)) // what it replaced counts again
	d.outcome(positive, 4)
	d.reject(ResultVoid, chain[2])
	d.want(machine.Conflicts, ResultConflict, report(corrected, negative, 40, func(m *nucleicpb.Resulted) { m.Lab = []byte("lab-2") }))
}

func TestAWithdrawalTakesBackWhatCameBeforeIt(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1))
	d.want(machine.Accepted, NothingWithdrawn, report(withdrawn, positive, 20))
	d.want(machine.Accepted, ResultSuperseded, report(final, positive, 10))
	d.outcome(pending, 0)
	if got := d.listAtSite(RegistrationsWithoutResult); len(got) != 1 {
		t.Fatalf("the tube waits for a result again: %v", got)
	}
	d.accept(report(final, positive, 30))
	d.want(machine.Duplicate, "", report(withdrawn, positive, 20))
	d.outcome(positive, 1)

	d.want(machine.Accepted, PositiveWithdrawn, report(withdrawn, pending, 40))
	d.outcome(pending, 0)
	d.accept(voidResult("TUBE1", 2, pending)) // the withdrawal was the mistake
	d.outcome(positive, 1)
}

func TestAResultReportedAnewOutlastsALateWithdrawal(t *testing.T) {
	for _, o := range []nucleicpb.Outcome{negative, positive} {
		d := newDoor(t)
		d.accept(reg("TUBE1", 1))
		d.accept(report(final, o, 10))
		d.accept(report(final, o, 30))
		d.want(machine.Duplicate, "", report(final, o, 30))
		d.want(machine.Accepted, map[nucleicpb.Outcome]string{positive: PositiveStands}[o], report(withdrawn, o, 20))
		d.outcome(o, 1)
	}
}

func TestTwoNegativesAtTwoCarriersOutlastTheWithdrawalBetweenThem(t *testing.T) {
	here, there := newDoor(t), newDoor(t)
	here.accept(reg("TUBE1", 1))
	here.accept(report(final, negative, 10))
	here.accept(report(withdrawn, negative, 20))
	second := there.m.Decide(there.mem, noon.UnixNano(), report(final, negative, 30))
	if err := here.m.Fold(here.mem, second.Fact); err != nil {
		t.Fatal(err)
	}
	here.outcome(negative, 1)
}

func TestRepeatedNegativesLeaveRoomForAPositive(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1))
	for minutes := range MaxTubeFacts {
		d.send(report(final, negative, minutes))
	}
	d.want(machine.Conflicts, ResultConflict, report(final, positive, 100))
}

func TestAWithdrawalWithoutTimesIsTakenOnlyWhereItIsClear(t *testing.T) {
	d := newDoor(t)
	bare := report(withdrawn, pending, 0, untimed)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.reject(WithdrawalUnclear, bare)
	d.accept(report(final, positive, 10, foundOn(1)))
	d.want(machine.Accepted, PositiveWithdrawn, bare)
	d.want(machine.Duplicate, "", bare)
	d.outcome(pending, 0)
	d.accept(report(final, positive, 30, foundOn(1)))
	d.reject(WithdrawalUnclear, bare) // the same one again, or a new one?
	d.outcome(positive, 1)

	d = newDoor(t)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.accept(report(final, positive, 10, foundOn(1)))
	d.accept(reg("TUBE1", 2))
	d.reject(WithdrawalUnclear, bare) // yesterday's result, or today's that has not come yet?
	d.want(machine.Accepted, PositiveWithdrawn, report(withdrawn, pending, 0, foundOn(1), func(m *nucleicpb.Resulted) { m.ReportedAt = 0 }))
}

// voidReport names one report, as `qianma upload undo` does.
func voidReport(revision uint32, s nucleicpb.Status, o nucleicpb.Outcome, minutes int) []byte {
	return correction("TUBE1", func(m *nucleicpb.Corrected) {
		m.Revision, m.Status, m.Outcome, m.ReportedAt = revision, s, o, ms(time.Duration(minutes-120)*time.Minute)
	})
}

func TestAVoidLeavesTheOtherReportsOfItsTest(t *testing.T) {
	for _, s := range []nucleicpb.Status{withdrawn, corrected} { // which come first, and so have the result's number
		d := newDoor(t)
		d.accept(reg("TUBE1", 1))
		d.send(report(s, positive, 10))
		d.send(report(final, positive, 10))
		d.accept(voidReport(1, s, positive, 10))
		d.outcome(positive, 1)
	}
	d := newDoor(t)
	d.accept(reg("TUBE1", 1))
	d.accept(report(final, positive, 10))
	d.accept(report(final, positive, 20))
	d.accept(voidReport(1, final, positive, 10))
	d.outcome(positive, 1)
	d.want(machine.Duplicate, "", report(final, positive, 20))
	d.accept(voidReport(1, final, positive, 20))
	d.outcome(pending, 0)
}

func TestVoidedReportsReturnWithTheNextRevision(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1))
	second := func(m *nucleicpb.Resulted) { m.Revision = 2 }
	d.accept(report(final, negative, 10))
	d.accept(report(corrected, positive, 20))
	d.accept(voidReport(1, final, negative, 10))
	d.accept(voidReport(2, corrected, positive, 20))
	d.reject(ResultVoid, report(corrected, positive, 20))
	d.accept(report(final, negative, 10, second))
	d.accept(report(corrected, positive, 20, second))
	d.want(machine.Duplicate, "", report(corrected, positive, 20, second))
	d.outcome(positive, 3)
	d.accept(voidReport(3, corrected, positive, 20))
	d.reject(ResultVoid, report(corrected, positive, 20, second))
}

func TestACorrectionThatFallsIntoANewUseIsInDoubt(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.accept(report(final, positive, 10, foundOn(1)))
	d.accept(reg("TUBE1", 2))
	d.reject(CorrectionUnclear, report(corrected, negative, 20))
	d.want(machine.Accepted, NothingCorrected, report(corrected, positive, 20))
	d.accept(report(corrected, negative, 30))
}

func TestAmendmentsWaitForTheUpgrade(t *testing.T) {
	d := newDoor(t)
	d.m.UseRules(versionUses)
	d.reject(UpgradeUnfinished, report(corrected, positive, 10))
}

func TestAResultThatAnOlderVoidCoversIsRefused(t *testing.T) {
	d := newDoor(t)
	d.accept(reg("TUBE1", 1, onDay(1)))
	d.accept(report(final, positive, 10, foundOn(1)))
	d.m.UseRules(versionUses) // which stored it without a time
	d.accept(voidResult("TUBE1", 1, positive))
	d.m.UseRules(d.m.RulesNewest())
	d.accept(reg("TUBE1", 2))
	d.reject(ResultVoid, report(final, positive, 10))
	d.accept(res("TUBE1", 2, positive))
}

// Goal: the lab's last word counts. Method: a history of reports goes in any order, with
// repeats, to two carriers that learn of one another only afterwards.
func TestTheLastReportCountsInAnyOrder(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var history [][]byte
		want := pending
		for i := range rapid.IntRange(1, 6).Draw(rt, "reports") {
			status := rapid.SampledFrom([]nucleicpb.Status{corrected, withdrawn}).Draw(rt, "status")
			if want == pending && rapid.Bool().Draw(rt, "final") {
				status = final
			}
			if want = rapid.SampledFrom([]nucleicpb.Outcome{negative, positive}).Draw(rt, "outcome"); status == withdrawn {
				want = pending
			}
			history = append(history, report(status, want, 10*(i+1)))
		}
		facts := [][]byte{reg("TUBE1", 1)}
		carriers := [2]*door{newDoor(t), newDoor(t)}
		for _, command := range rapid.Permutation(slices.Concat(history, history)).Draw(rt, "order") {
			d := carriers[rapid.IntRange(0, 1).Draw(rt, "carrier")]
			if dec := d.m.Decide(d.mem, noon.UnixNano(), command); dec.Fact != nil {
				facts = append(facts, slices.Clone(dec.Fact))
				d.send(command)
			}
		}
		machinetest.SameState(rt, newMachine, facts, rapid.Permutation(facts).Draw(rt, "merged"), nil)
		d := newDoor(t)
		d.mem = machinetest.FoldAll(New(1<<20), facts, nil)
		if got := d.tube("TUBE1").Verdict.Outcome; got != want {
			rt.Fatalf("%v, want %v", got, want)
		}
	})
}

func TestAWithdrawalWithoutOutcomeSaysThatItTookAPositive(t *testing.T) {
	for name, c := range map[string]struct {
		held       [][]byte
		withdrawal []byte
		want       string
	}{
		"a positive":      {[][]byte{report(final, positive, 10)}, report(withdrawn, pending, 30), "positive_withdrawn"},
		"without times":   {[][]byte{report(final, positive, 10)}, report(withdrawn, pending, 30, untimed), "positive_withdrawn"},
		"corrected to it": {[][]byte{report(final, negative, 10), report(corrected, positive, 20)}, report(withdrawn, pending, 30), "positive_withdrawn"},
		"corrected away":  {[][]byte{report(final, positive, 10), report(corrected, negative, 20)}, report(withdrawn, pending, 30), ""},
		"a negative":      {[][]byte{report(final, negative, 10)}, report(withdrawn, pending, 30), ""},
		"stated":          {[][]byte{report(final, positive, 10)}, report(withdrawn, positive, 30), ""},
		"one of two":      {[][]byte{report(final, positive, 10), report(final, positive, 40)}, report(withdrawn, pending, 30), PositiveStands},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDoor(t)
			d.accept(reg("TUBE1", 1))
			for _, command := range c.held {
				d.accept(command)
			}
			d.want(machine.Accepted, c.want, c.withdrawal)
			d.want(machine.Duplicate, "", c.withdrawal)
		})
	}
}
