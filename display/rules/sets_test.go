package rules_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/rules"
)

// inForce says which lists are, as a display does: by what its replica holds.
type inForce struct{ r machine.Reader }

func (x inForce) InForce(list displaypb.ID, at int64) (approver string, ok bool) {
	l := rules.ListOf(x.r, list)
	if l.Approved == nil || l.Withdrawn != nil || at > l.Approved.At {
		return "", false
	}
	rows := 0
	rules.EachRow(x.r, list, nil, func(r rules.Row) bool {
		if r.Says && r.At <= l.Approved.At {
			rows++
		}
		return true
	})
	return l.Approved.Approver, rows >= int(l.Approved.Rows)
}

// inSomeOrder is facts as a carrier may get them: in any order, some of them twice, and
// what it was cut off from behind the rest.
func inSomeOrder(t *rapid.T, all [][]byte) *machinetest.Mem {
	rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
	mixed := append(slices.Clone(all), all[:rng.IntN(len(all)+1)]...)
	rng.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
	return machinetest.FoldAll(rules.New(nil), mixed, nil)
}

// Goal: whom lists restrict is what their rows, approvals, withdrawals and the releases say
// together. Method: two editions under one reference are drawn, and the answer is held to a
// plain reading of the facts that looks at them one by one.
func TestWhomListsRestrictIsTheSetOfFacts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all [][]byte
		add := func(f displaypb.Body) displaypb.ID {
			all = append(all, displaypb.Append(nil, f))
			return id(f)
		}
		moment := func(name string) int64 { return now + rapid.Int64Range(0, 6).Draw(t, name) }
		var stand []sent
		var every, notInForce []*displaypb.Restricted
		for _, title := range []string{"first edition", "second edition"} {
			list := add(&displaypb.ListOpened{Source: "520103", Reference: "list-7", Cause: displaypb.CloseContact, Title: title, Operator: "n17", At: moment("opened")})
			rows := map[displaypb.ID]*displaypb.Proposed{}
			for range rapid.IntRange(0, 4).Draw(t, "rows") {
				r := restricted(func(f *displaypb.Restricted) {
					f.Reference, f.Approver, f.At, f.From = "list-7", "", moment("at"), moment("from")
					f.Until, f.Level = f.From+rapid.Int64Range(1, 6).Draw(t, "lasts"), displaypb.Level(rapid.IntRange(2, 5).Draw(t, "level"))
				})
				p := &displaypb.Proposed{Person: who, List: list, At: moment("sent"), Restriction: displaypb.Append(nil, r)}
				rows[add(p)], every = p, append(every, r)
			}
			var approved *displaypb.ListApproved
			for range rapid.IntRange(0, 2).Draw(t, "approvals") {
				a := &displaypb.ListApproved{List: list, Rows: rapid.Uint32Range(1, 3).Draw(t, "approved rows"), Approver: "n18", At: moment("approved")}
				if add(a); approved == nil || cmp.Or(cmp.Compare(a.At, approved.At), cmp.Compare(a.Rows, approved.Rows)) < 0 {
					approved = a
				}
			}
			withdrawn := rapid.IntRange(0, 3).Draw(t, "withdrawn") == 0
			if withdrawn {
				add(&displaypb.ListWithdrawn{List: list, Reason: "r", Operator: "n17", Approver: "n18", At: moment("withdrawn at")})
			}
			var counted []sent
			var sentInTime []*displaypb.Restricted
			for _, p := range rows {
				f, _ := displaypb.Decode(p.Restriction)
				if r := f.(*displaypb.Restricted); approved != nil && !withdrawn && p.At <= approved.At {
					counted, sentInTime = append(counted, sent{r, list}), append(sentInTime, r)
				} else {
					notInForce = append(notInForce, r)
				}
			}
			if approved != nil && len(counted) >= int(approved.Rows) {
				stand = append(stand, counted...)
			} else {
				notInForce = append(notInForce, sentInTime...)
			}
		}
		var releases []*displaypb.Released
		for range rapid.IntRange(0, min(2, len(every))).Draw(t, "releases") {
			r := rapid.SampledFrom(every).Draw(t, "released")
			named := []displaypb.ID{id(r)}
			if rapid.Bool().Draw(t, "for good") {
				named = append(named, displaypb.ReferenceID(r.Source, r.Reference, r.Level))
			}
			rel := released(named...)
			rel.At = moment("released at")
			releases = append(releases, rel)
			add(rel)
		}
		mem := inSomeOrder(t, all)
		s := rules.State{Lists: inForce{mem}}
		s.Read(mem, who)
		for at := now; at < now+14; at++ {
			if got, want := levelAt(&s, at), plainLevel(stand, releases, at, notInForce...); got != want {
				t.Fatalf("at +%d: level %d, want %d", at-now, got, want)
			}
		}
	})
}

// TestWhereAnAppealStandsIsTheSetOfFacts: the first answer that is not handed on ends it, by
// the times of the answers and not by their arrival. An acceptance has freed, so it always counts.
func TestWhereAnAppealStandsIsTheSetOfFacts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		appeal := &displaypb.Appealed{Person: who, Division: "520103", At: now}
		all, division := [][]byte{displaypb.Append(nil, appeal)}, "520103"
		var ended displaypb.AppealOutcome
		for i := range rapid.IntRange(0, 5).Draw(t, "answers") {
			a := &displaypb.AppealAnswered{Person: who, Appeal: id(appeal), Outcome: displaypb.AppealOutcome(rapid.IntRange(1, 4).Draw(t, "outcome")), At: now + int64(i),
				Division: rapid.SampledFrom([]string{"520100", "520000"}).Draw(t, "to")}
			all = append(all, displaypb.Append(nil, a))
			switch {
			case ended != 0 && a.Outcome != displaypb.AppealAccepted:
			case a.Outcome == displaypb.AppealHandedOn:
				division = a.Division
			default:
				ended = a.Outcome
			}
		}
		got := rules.AppealOf(inSomeOrder(t, all), who, id(appeal))
		if got.Division != division || (got.Closed == nil) != (ended == 0) || got.Closed != nil && got.Closed.Outcome != ended {
			t.Fatalf("%+v, want it to be at %s, ended by %d", got, division, ended)
		}
	})
}

// TestJoinsAreTheSetOfFacts: both documents tell the same joins, and those that any parting
// names are parted.
func TestJoinsAreTheSetOfFacts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all [][]byte
		parted := map[displaypb.ID]bool{}
		var ids []displaypb.ID
		for i := range rapid.IntRange(1, 4).Draw(t, "joins") {
			f := &displaypb.Joined{Person: who, Other: child, At: now + int64(i)}
			all, ids = append(all, displaypb.Append(nil, f)), append(ids, id(f))
			parted[id(f)] = false
		}
		for range rapid.IntRange(0, 3).Draw(t, "partings") {
			one := rapid.SampledFrom(ids).Draw(t, "join")
			all = append(all, displaypb.Append(nil, &displaypb.Parted{Person: who, Other: child, Joins: []displaypb.ID{one}, At: now + rapid.Int64Range(0, 3).Draw(t, "at")}))
			parted[one] = true
		}
		mem := inSomeOrder(t, all)
		for p, other := range map[displaypb.Person]displaypb.Person{who: child, child: who} {
			var s rules.State
			s.Read(mem, p)
			if len(s.Joins) != len(parted) {
				t.Fatalf("%d joins, want %d", len(s.Joins), len(parted))
			}
			for _, j := range s.Joins {
				if j.Other != other || j.Parted != parted[j.ID] {
					t.Fatalf("%+v, want parted %v", j, parted[j.ID])
				}
			}
		}
	})
}
