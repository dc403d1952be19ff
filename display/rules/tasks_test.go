package rules_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

var list = displaypb.ID{7}

func lead(change ...func(*displaypb.Lead)) *displaypb.Lead {
	f := &displaypb.Lead{Person: who, List: list, At: now, Division: "520103", Hours: 24, Operator: "n17", KeyID: "k1", Sealed: make([]byte, 40)}
	for _, c := range change {
		c(f)
	}
	return f
}

func did(act displaypb.Act, operator string, change ...func(*displaypb.FollowedUp)) *displaypb.FollowedUp {
	f := &displaypb.FollowedUp{Person: who, About: list, Act: act, Operator: operator, At: now}
	for _, c := range change {
		c(f)
	}
	return f
}

// TestALeadIsOneOfficersAtATime: from hand to hand until it is known who it is.
func TestALeadIsOneOfficersAtATime(t *testing.T) {
	d := newDoor(t)
	machine.UseRules(d.m, machine.RulesOf(d.m))
	after := func(steps int64) func(*displaypb.FollowedUp) {
		return func(f *displaypb.FollowedUp) { f.At = now + steps*30_000 }
	}
	to := func(division string) func(*displaypb.FollowedUp) {
		return func(f *displaypb.FollowedUp) { f.Division = division }
	}
	is := func(p displaypb.Person) func(*displaypb.FollowedUp) {
		return func(f *displaypb.FollowedUp) { f.Match = p }
	}
	d.want(did(displaypb.Matched, "n17", is(child)), machine.Rejected, rules.CodeTaskUnknown)
	d.want(lead(), machine.Accepted, "")
	d.want(lead(func(f *displaypb.Lead) { f.Sealed[3] = 9 }), machine.Duplicate, "") // the same, sealed anew
	d.want(did(displaypb.Matched, "n17", is(child)), machine.Rejected, rules.CodeNotInCharge)
	d.want(did(displaypb.Claimed, "n17"), machine.Accepted, "")
	d.want(did(displaypb.Claimed, "n17", after(1)), machine.Duplicate, "")
	d.want(did(displaypb.Claimed, "n18", after(1)), machine.Rejected, rules.CodeTaskTaken)
	d.want(did(displaypb.Returned, "n18", after(1)), machine.Rejected, rules.CodeAct)
	d.want(did(displaypb.Returned, "n18", after(1), func(f *displaypb.FollowedUp) { f.Returned = displaypb.NoAnswer }), machine.Rejected, rules.CodeNotInCharge)
	d.want(did(displaypb.HandedOn, "n17", after(2), to("520115")), machine.Accepted, "")
	if got := rules.TaskOf(d.mem, list, who); got.State != rules.TaskOpen || got.Division != "520115" || got.Due() != now+2*30_000+24*hour {
		t.Fatalf("%+v", got)
	}
	d.want(did(displaypb.Claimed, "n18", after(3)), machine.Accepted, "")
	d.want(did(displaypb.Done, "n18", after(3)), machine.Rejected, rules.CodeAct)
	d.want(did(displaypb.Returned, "n18", after(4), func(f *displaypb.FollowedUp) { f.Returned = displaypb.NoAnswer }), machine.Accepted, "")
	d.want(did(displaypb.Claimed, "n17", after(4)), machine.Rejected, rules.CodeTaskClosed)
	d.want(did(displaypb.HandedOn, "n17", after(5), to("520103")), machine.Accepted, "")
	d.want(did(displaypb.Claimed, "n17", after(6)), machine.Accepted, "")
	d.want(did(displaypb.Matched, "n17", after(7), is(child)), machine.Accepted, "")
	d.want(did(displaypb.Matched, "n17", after(7), is(child)), machine.Duplicate, "")
	d.want(did(displaypb.Matched, "n17", after(7), is(displaypb.Person{9})), machine.Rejected, rules.CodeTaskClosed)
	if s := d.state(child); len(s.Held)+len(s.Waiting) != 0 {
		t.Fatal("a lead restricts somebody by itself")
	}
}

// TestLeadsAreHeldToTheRules offers facts with one thing wrong.
func TestLeadsAreHeldToTheRules(t *testing.T) {
	for code, f := range map[string]displaypb.Body{
		rules.CodeListUnknown: lead(func(f *displaypb.Lead) { f.List = displaypb.ID{} }),
		rules.CodeDivision:    lead(func(f *displaypb.Lead) { f.Division = "" }),
		rules.CodePeriod:      lead(func(f *displaypb.Lead) { f.Hours = 0 }),
		rules.CodeSealed:      lead(func(f *displaypb.Lead) { f.Sealed = []byte("13800000000") }),
		rules.CodeTime:        lead(func(f *displaypb.Lead) { f.At = now + hour }),
		rules.CodeTaskUnknown: did(displaypb.Claimed, "n17", func(f *displaypb.FollowedUp) { f.About = displaypb.ID{} }),
		rules.CodeAct:         did(99, "n17"),
		rules.CodeText:        did(displaypb.Claimed, " "),
	} {
		d := newDoor(t)
		d.want(f, machine.Rejected, rules.CodeUnsupported) // a province whose other builds do not know it
		machine.UseRules(d.m, machine.RulesOf(d.m))
		d.want(f, machine.Rejected, code)
	}
}

// TestWhereATaskStandsDoesNotDependOnOrder: two carriers that were cut apart took what
// neither would have taken knowing the other's.
func TestWhereATaskStandsDoesNotDependOnOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		all := [][]byte{displaypb.Append(nil, lead()), displaypb.Append(nil, lead(func(f *displaypb.Lead) { f.Division, f.At = "520115", now+rng.Int64N(2) }))}
		for range rng.IntN(12) {
			all = append(all, displaypb.Append(nil, did(displaypb.Act(1+rng.IntN(7)), fmt.Sprint("n", rng.IntN(3)), func(f *displaypb.FollowedUp) {
				f.At, f.Division, f.Match = now+rng.Int64N(4), []string{"520103", "520115"}[rng.IntN(2)], displaypb.Person{byte(rng.IntN(2) + 5)}
			})))
		}
		stands := func() string {
			rng.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
			mem := machinetest.FoldAll(rules.New(nil), append(all, all[0]), nil)
			one, leads := rules.TaskOf(mem, list, who), 0
			rules.EachLead(mem, list, func(x *rules.Task) bool {
				if leads++; fmt.Sprint(x.State, x.Operator, x.Match) != fmt.Sprint(one.State, one.Operator, one.Match) {
					t.Fatalf("%+v by the list, %+v by itself", x, one)
				}
				return true
			})
			return fmt.Sprint(leads, one.State, one.Operator, one.Division, one.Since, one.Match, one.DoneAt, one.Lead.Division)
		}
		if first, again := stands(), stands(); first != again {
			t.Fatalf("%s, and in another order %s", first, again)
		}
	})
}
