package outbreak_test

import (
	"path"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// localOutbreak is a province in which COVID-19 is declared for 520103 alone, and a resident of the next county.
func localOutbreak(t *testing.T) (s RoundScene, commuter identity.Person) {
	s = RoundScene{Enforced: NewEnforced(t)}
	commuter = s.Lives(1, "520102")
	s.ProvinceDecides("/v1/outbreaks/endings", "covid-19", "520000", 0)
	s.ProvinceDecides("/v1/outbreaks", "covid-19", "520103", 30)
	return s, commuter
}

func TestALocalOutbreakCoversWhoeverWasSwabbedThere(t *testing.T) {
	for name, c := range map[string]struct {
		site   string
		pool   uint32
		dead   string
		colour string
		tasks  int
	}{
		"in the territory":       {site: "520103", pool: 1, colour: "red", tasks: 1},
		"in a pool there":        {site: "520103001", pool: 10, colour: "orange", tasks: 1},
		"somewhere in its city":  {site: "520100", pool: 1, colour: "red", tasks: 1},
		"at home":                {site: "520102", pool: 1, colour: "green"},
		"nucleic is unreachable": {site: "520102", pool: 1, dead: "nucleic", colour: "red"},
	} {
		t.Run(name, func(t *testing.T) {
			s, commuter := localOutbreak(t)
			s.Stores.Site = c.site
			s.Stores.Kill(c.dead)
			s.Stores.Know(commuter, pb.Person{Tubes: []pb.Tube{Tested(pb.OutcomePositive, c.pool, 6*time.Hour)}})
			s.WantCode(commuter, c.colour, "")
			if c.dead != "" {
				return
			}
			if owed := s.OwedBy(Neighbour); len(owed) != c.tasks {
				t.Errorf("tasks: %+v, want %d", owed, c.tasks)
			}
			s.Stores.Kill("own", "other")
			s.WantCode(commuter, c.colour, "")
		})
	}
}

func TestALocalOutbreakCoversWhoeverWasRestrictedThere(t *testing.T) {
	for office, want := range map[string]string{"520103": "red", "520100": "red", "520102": "green"} {
		t.Run(office, func(t *testing.T) {
			s, commuter := localOutbreak(t)
			s.Imposed(commuter, office, "confirmed", "")
			s.WantCode(commuter, want, "")
		})
	}
}

func TestAnOfficeWithoutAnOutbreakIsWarnedWhenItRestricts(t *testing.T) {
	for _, officer := range []access.Caller{Maker, Neighbour} {
		s, commuter := localOutbreak(t)
		_, _, head := s.As(officer, "POST", "/v1/lists", `{"reference":"G1","reason":"close_contact"}`)
		for route, body := range map[string]string{
			"/v1/restrictions": Naming(commuter, `,"reason":"confirmed","evidence":"case 7"`),
			RowsPath:           RowsJSON(path.Base(head.Get("Location")), "", commuter),
		} {
			_, said, _ := s.As(officer, "POST", route, body)
			if warned := strings.Contains(said, "has no outbreak of COVID-19"); warned != (officer.Division == "520102") {
				t.Errorf("%s tells %s: %s", route, officer.Division, said)
			}
		}
	}
}
