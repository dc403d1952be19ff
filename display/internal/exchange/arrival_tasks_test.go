package exchange_test

import (
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
)

func withTripCard(t *testing.T) *Enforced {
	return NewEnforced(t).Peer(func(c *api.Config) { c.Division, c.RunsPlaces = "520000", func() bool { return true } })
}

// onlyArrivalTask is the one that the maker's county has.
func onlyArrivalTask(g *Enforced) string {
	g.T.Helper()
	g.MustPass("arrivals")
	var got struct{ Tasks []struct{ Task string } }
	if g.GetAs(Maker, "/v1/tasks?kind=arrival&division=520103", &got); len(got.Tasks) != 1 {
		g.T.Fatalf("%d tasks, want 1", len(got.Tasks))
	}
	return got.Tasks[0].Task
}

func TestAnOfficersArrivalGoesToTheirTerritoryWithoutAPeer(t *testing.T) {
	g := withTripCard(t)
	g.Hears(Maker, "/v1/arrivals", Voyager(1).Json(`"from":["510100"]`), Taken, "the arrival is declared")
	onlyArrivalTask(g)
}

func TestAnArrivalsTaskHasTheTelephoneThatWasDeclared(t *testing.T) {
	for declared, want := range map[string]string{"13911112222": "13911112222", "": "13800000000"} {
		g := withTripCard(t)
		own := PhoneOf(g.API.Hasher.Person(Voyager(1).Document()))
		g.Hears(own, "/v1/citizens", Voyager(1).Json(`"name":"张三","phone":"13800000000","division":"520103"`), Taken)
		g.Hears(own, "/v1/arrivals", Voyager(1).Json(`"from":["510100"],"to":"520103","phone":"`+declared+`"`), Taken)
		task := onlyArrivalTask(g)
		g.Hears(Maker, "/v1/tasks/batch", ActJSON(task, "claimed", "", ""), Taken)
		g.Hears(Maker, "/v1/tasks/contact", `{"task":"`+task+`"}`, want, "张三")
	}
}

func TestAnArrivalOpensNoContactOfAnotherCounty(t *testing.T) {
	g := withTripCard(t)
	own := PhoneOf(g.API.Hasher.Person(Voyager(1).Document()))
	g.Hears(own, "/v1/citizens", Voyager(1).Json(`"name":"张三","phone":"13800000000","division":"520102"`), Taken)
	g.Hears(own, "/v1/arrivals", Voyager(1).Json(`"from":["530100"],"to":"520102","phone":"13911112222"`), Taken)
	g.Hears(Maker, "/v1/arrivals", Voyager(1).Json(`"from":["510100"]`), Taken)
	task := onlyArrivalTask(g)
	g.Hears(Maker, "/v1/tasks/batch", ActJSON(task, "claimed", "", ""), Taken)
	g.Hears(Maker, "/v1/tasks/contact", `{"task":"`+task+`"}`, "no telephone was declared with this arrival")
	var listed struct {
		Tasks []struct{ Name, Phone string }
	}
	g.GetAs(Maker, "/v1/tasks?kind=arrival&division=520103&names=true", &listed)
	if len(listed.Tasks) != 1 || listed.Tasks[0].Name+listed.Tasks[0].Phone != "" {
		t.Errorf("the worklist has %+v, want one task without name and telephone", listed.Tasks)
	}
}

func TestATelephoneGivenToAnotherCountyIsNewToThisOne(t *testing.T) {
	g := withTripCard(t)
	own := PhoneOf(g.API.Hasher.Person(Voyager(1).Document()))
	for _, more := range []string{`"to":"520103"`, `"to":"520102","phone":"13911112222"`, `"to":"520103","phone":"13911112222"`} {
		g.Clock.Advance(time.Second)
		g.Hears(own, "/v1/arrivals", Voyager(1).Json(`"from":["510100"],`+more), Taken)
	}
}

func TestAnArrivalThatIsHandedHomeOpensItsContact(t *testing.T) {
	g := withTripCard(t)
	own := PhoneOf(g.API.Hasher.Person(Voyager(1).Document()))
	g.Hears(own, "/v1/citizens", Voyager(1).Json(`"name":"张三","phone":"13800000000","division":"520102"`), Taken)
	g.Hears(own, "/v1/arrivals", Voyager(1).Json(`"from":["510100"],"to":"520103"`), Taken)
	task := onlyArrivalTask(g)
	g.Hears(Maker, "/v1/tasks/batch", `{"rows":[{"task":"`+task+`","act":"handed_on","division":"520102"}]}`, Taken)
	g.Clock.Advance(time.Second) // acts count in the order of their times
	g.Hears(Neighbour, "/v1/tasks/batch", ActJSON(task, "claimed", "", ""), Taken)
	g.Hears(Neighbour, "/v1/tasks/contact", `{"task":"`+task+`"}`, "13800000000", "张三")
}

func TestAnArrivalGoesToAKnownTownship(t *testing.T) {
	g := withTripCard(t)
	own := PhoneOf(g.API.Hasher.Person(Voyager(1).Document()))
	for to, want := range map[string]string{"520103999": "division_unknown", "520103999001": "division_unknown", "520103019001": Taken, "520103000": Taken} {
		g.Hears(own, "/v1/arrivals", Voyager(1).Json(`"from":["510100"],"to":"`+to+`"`), want)
	}
	g.Hears(Caller("chen", "520103998", access.Officer), "/v1/arrivals", Voyager(2).Json(`"from":["510100"]`), Taken) // it is newer than the table
}

// Another telephone stores the trip a second time, as the other side of a cut does.
func TestATripThatIsDeclaredTwiceIsOneTask(t *testing.T) {
	g := withTripCard(t)
	declare := func(phone string) {
		g.Clock.Advance(time.Second)
		g.Hears(Maker, "/v1/arrivals", Voyager(1).Json(`"from":["510100"],"phone":"`+phone+`"`), Taken)
	}
	declare("13911110001")
	declare("13911110002")
	task := onlyArrivalTask(g)
	for _, act := range []string{"claimed", "done"} {
		g.Clock.Advance(time.Second)
		g.Hears(Maker, "/v1/tasks/batch", ActJSON(task, act, "", ""), Taken)
	}
	g.MustPass("arrivals")
	g.Hears(Maker, "/v1/tasks?kind=arrival&division=520103", "", `"tasks":[]`)
	declare("13911110003")
	onlyArrivalTask(g)
}

func TestAnArrivalIsHandedOnToAKnownTownship(t *testing.T) {
	g := withTripCard(t)
	g.Hears(Maker, "/v1/arrivals", Voyager(1).Json(`"from":["510100"]`), Taken)
	to := `{"rows":[{"task":"` + onlyArrivalTask(g) + `","act":"handed_on","division":`
	g.Hears(Maker, "/v1/tasks/batch", to+`"520103999"}]}`, "division_unknown")
	g.Hears(Maker, "/v1/tasks/batch", to+`"520103019"}]}`, Taken)
}
