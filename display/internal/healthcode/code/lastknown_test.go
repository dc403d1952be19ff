package code

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"qianma/display/colour"
	"qianma/display/internal/service/core"
	pb "qianma/middle-store/middlestorepb"
)

func TestWhatIsKeptGivesTheSameVerdict(t *testing.T) {
	const hour, now = int64(3600_000), int64(1646107200000)
	rng, dropped := rand.New(rand.NewPCG(1, 1)), 0
	outcomes := []pb.Outcome{pb.OutcomePending, pb.OutcomeInvalid, pb.OutcomePositive, pb.OutcomeInconclusive}
	after := func(at int64) int64 { return min(1, rng.Int64N(4)) * (at + rng.Int64N(30)*hour) }
	for range 3000 {
		var p pb.Person
		for range rng.IntN(8) {
			tube := pb.Tube{Pool: 1 + 9*rng.Uint32N(2), SampledAt: now - (rng.Int64N(100)-3)*hour, Outcome: pb.OutcomeNegative}
			if tube.ReceivedAt, tube.ReportedAt = after(tube.SampledAt), after(tube.SampledAt); rng.IntN(5) == 0 {
				tube.Outcome = outcomes[rng.IntN(len(outcomes))]
			}
			p.Tubes = append(p.Tubes, tube)
		}
		slices.SortFunc(p.Tubes, func(a, b pb.Tube) int { return cmp.Compare(b.SampledAt, a.SampledAt) })
		kept := withDecidingTubes(&p, new(pb.Person), now)
		dropped += len(p.Tubes) - len(kept.Tubes)
		rules := *colour.Builtin()
		rules.Validity.CountedFrom = []string{colour.FromSampled, colour.FromReceived, colour.FromReported}[rng.IntN(3)]
		later := now + rng.Int64N(60)*hour
		verdict := func(p *pb.Person) (v colour.Verdict) {
			in := colour.Input{Now: later, Known: true}
			for i := range p.Tubes {
				in.Tests = append(in.Tests, core.TestOf(&p.Tubes[i]))
			}
			rules.Evaluate(&in, &v)
			return v
		}
		if got, want := verdict(kept), verdict(&p); !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v\nkept %+v\n got %+v\nwant %+v", p.Tubes, kept.Tubes, got, want)
		}
	}
	if dropped < 1000 {
		t.Errorf("only %d tubes were left out", dropped)
	}
}

func TestADoseThatTurnsOutToBeAnotherVaccineIsNewsForTheCopy(t *testing.T) {
	of := func(vaccine string) uint64 {
		p := pb.Person{HasImmunisations: true}
		p.Immunisations.Doses = []pb.Immunisation{{Vaccine: vaccine, Day: 18000}}
		return digest(&p)
	}
	if of("mmr") == of("bcg") {
		t.Error("the copy keeps a dose that exempts, and was never given")
	}
}
