package kinds_test

import (
	"slices"
	"strings"
	"testing"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
)

type declaration = kinds.Of[*displaypb.Discharged]

// careless takes two people, and has a judge that accepts everything.
func careless() declaration {
	return declaration{
		About: kinds.Person, Signers: machine.TwoPeople, Retention: machine.Forever,
		Lifetime: func(f *displaypb.Discharged) kinds.Lifetime { return kinds.From(f.At) },
		Judge:    func(*kinds.Command, *displaypb.Discharged) (machine.Status, string) { return machine.Accepted, "" },
		Fold:     func(kinds.Change, *displaypb.Discharged) {},
		Summary:  func(*displaypb.Discharged) kinds.Summary { return kinds.Summary{Kind: "discharge"} },
		Approval: &kinds.Approval[*displaypb.Discharged]{
			Role:    access.Approver,
			Names:   func(f *displaypb.Discharged) (string, *string) { return f.Operator, &f.Approver },
			Offices: func(_ kinds.Lookup, f *displaypb.Discharged) []string { return []string{f.Source} },
		},
	}
}

func TestAnIncompleteDeclarationDoesNotStart(t *testing.T) {
	if _, err := machine.NewKinds(nil, kinds.Declare(careless())); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*declaration){
		"who must sign":    func(d *declaration) { d.Signers = 0 },
		"whose it is":      func(d *declaration) { d.About = 0 },
		"Judge and a":      func(d *declaration) { d.Fold = nil },
		"if, and only":     func(d *declaration) { d.Approval = nil },
		"Approval.Role":    func(d *declaration) { d.Approval.Role = 0 },
		"Approval.Names":   func(d *declaration) { d.Approval.Names = nil },
		"Approval.Offices": func(d *declaration) { d.Approval.Offices = nil },
		"a Lifetime":       func(d *declaration) { d.Lifetime = nil },
		"has an Export":    func(d *declaration) { d.About, d.Export = kinds.Office, kinds.InTable[*displaypb.Discharged]('N') },
		"a Summary":        func(d *declaration) { d.Summary = nil },
	} {
		d := careless()
		change(&d)
		if _, err := machine.NewKinds(nil, kinds.Declare(d)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got: %v", want, err)
		}
	}
}

func TestAJudgeCannotForgetTheSecondPerson(t *testing.T) {
	k := kinds.Declare(careless())
	for approver, want := range map[string]machine.Status{
		"": machine.Rejected, "@ZHANG": machine.Rejected, kinds.Awaited: machine.Rejected, "@li": machine.Accepted,
	} {
		if got, _ := k.Decide(&kinds.Command{Version: 6}, &displaypb.Discharged{Operator: "@zhang", Approver: approver}); got != want {
			t.Errorf("approved by %q: %v", approver, got)
		}
	}
}

func TestExportFindsOnlyThePersonsFactsOfTheKind(t *testing.T) {
	d := careless()
	d.Export = kinds.InTable[*displaypb.Discharged]('N')
	person, neighbour := displaypb.Person{1}, displaypb.Person{2}
	shard := machinetest.NewMem()
	for i, f := range []displaypb.Body{
		&displaypb.Released{Person: person, At: 1},
		&displaypb.Discharged{Person: person, At: 2},
		&displaypb.Discharged{Person: neighbour, At: 3},
	} {
		p := displaypb.PersonOf(f)
		shard.Set(slices.Concat([]byte{'N'}, p[:], []byte{byte(i)}), displaypb.Append(nil, f))
	}
	facts, _ := kinds.Declare(d).Export(shard, person)
	if len(facts) != 1 || kinds.LifetimeOf(facts[0]).At != 2 {
		t.Errorf("exported %+v, want only the person's discharge", facts)
	}
}
