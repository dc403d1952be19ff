package access

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// counting is a guard at which people with an odd number live in 520103, and the others in 520523.
type counting struct {
	*Guard
	clock *clocktest.Manual
	notes []string
}

func newCounting(mode Mode, setting map[string]int) *counting {
	limits, _ := ParseHourlyLimits(setting)
	c := &counting{clock: clocktest.NewManual(time.Date(2022, 9, 5, 8, 0, 0, 0, time.UTC))}
	c.Guard = &Guard{cfg: Config{Mode: mode, Clock: c.clock, HourlyLimits: limits}}
	c.Listen(func(n Note) {
		if n.Why != "" {
			c.notes = append(c.notes, n.Why)
		}
	})
	c.UseHomes(func(people []identity.Person) (homes []string) {
		for _, p := range people {
			homes = append(homes, []string{"520523", "520103001"}[p[0]%2])
		}
		return homes
	})
	return c
}

func (c *counting) visit(caller Caller) *Visit {
	return &Visit{Caller: &caller, door: c.Door("GET /", Only(Officer, Booth))}
}

// numbered returns the people from, from+step and so on.
func numbered(from, step, count int) []identity.Person {
	people := make([]identity.Person, count)
	for i := range people {
		binary.LittleEndian.PutUint32(people[i][:], uint32(from+i*step))
	}
	return people
}

var countyOfficer = Caller{Principal: "zhang", Grant: "g", Division: "520103", Roles: RolesOf(Officer)}

func TestAnOrdinaryHourIsNeitherRefusedNorUnusual(t *testing.T) {
	c := newCounting(Enforce, DefaultHourlyLimits())
	for range 5 { // a list of 3,000 contacts from elsewhere, read five times
		for page := range slices.Chunk(numbered(0, 2, 3000), 1000) {
			if bad := c.visit(countyOfficer).People(page); bad != nil {
				t.Fatal(bad)
			}
		}
	}
	desk := c.visit(Caller{Principal: "desk", Grant: "d", Unit: "520103-01", Roles: RolesOf(Booth)})
	for range 400 {
		if desk.CountLookup() != nil || desk.CountSignInCode() != nil {
			t.Fatal("a desk that serves 400 people is refused")
		}
	}
	if unusual := SumReaders(c.Readers()); len(unusual) > 0 || c.unusualReaders() > 0 {
		t.Errorf("unusual: %+v", unusual)
	}
}

func TestOutsidersAreLimitedUntilTheNextHour(t *testing.T) {
	c := newCounting(Enforce, DefaultHourlyLimits())
	v := c.visit(countyOfficer)
	if bad := v.People(numbered(0, 2, 10_000)); bad != nil {
		t.Fatal(bad)
	}
	next := numbered(20_000, 2, 1)
	if bad := v.People(next); bad == nil || bad.Code != problem.RateExceeded || !strings.Contains(bad.Fix, "hourly_limits.outsiders") {
		t.Fatalf("one more outsider: %v", bad)
	}
	if v.People(numbered(1, 2, 5)) != nil || v.People(numbered(0, 2, 5)) != nil {
		t.Error("the county's own people, or those who were counted, are refused")
	}
	c.clock.Advance(time.Hour)
	if bad := v.People(next); bad != nil {
		t.Errorf("in the next hour: %v", bad)
	}
	got := SumReaders(c.Readers())
	if len(got) != 1 || got[0].Counts != (Counts{People: 10_005, Outsiders: 10_000}) || got[0].Refused != 1 || got[0].Division != "520103" {
		t.Errorf("reported: %+v", got)
	}
	if c.unusualReaders() != 1 || len(c.notes) != 1 {
		t.Errorf("%d in the metric, audited: %q", c.unusualReaders(), c.notes)
	}
	if c.clock.Advance(time.Hour); c.unusualReaders() != 0 || len(c.Readers()) != 1 {
		t.Error("after two hours, the alert should end and the report stay")
	}
	if c.clock.Advance(readersKept); len(c.Readers()) != 0 {
		t.Error("the report stays for over a week")
	}
}

func TestBulkReadingIsSeenWithoutALimit(t *testing.T) {
	for name, c := range map[string]*counting{"lifted": newCounting(Enforce, map[string]int{"outsiders": 0}), "observe": newCounting(Observe, DefaultHourlyLimits())} {
		if bad := c.visit(countyOfficer).People(numbered(0, 2, 20_000)); bad != nil || c.unusualReaders() != 1 {
			t.Errorf("%s: %v, %d unusual", name, bad, c.unusualReaders())
		}
	}
}

func TestCountsThatAreSpreadOverProcessesAreAdded(t *testing.T) {
	var all []Reader
	for range 3 {
		c := newCounting(Enforce, DefaultHourlyLimits())
		for range 200 {
			_ = c.visit(Caller{Principal: "desk", Grant: "d", Unit: "520103-01", Roles: RolesOf(Booth)}).CountSignInCode()
		}
		all = append(all, c.Readers()...)
	}
	if got := SumReaders(all); len(got) != 1 || got[0].SignInCodes != 600 || got[0].Division != "520103" {
		t.Errorf("%+v", got)
	}
}

func TestAMisspeltLimitIsRefused(t *testing.T) {
	for _, setting := range []map[string]int{{"outsider": 5}, {"people": -1}} {
		if _, err := ParseHourlyLimits(setting); err == nil {
			t.Errorf("%v is accepted", setting)
		}
	}
}

func TestAMissingLimitIsTheDefault(t *testing.T) {
	if limits, err := ParseHourlyLimits(map[string]int{"people": 0}); err != nil || limits != (Counts{Outsiders: 10_000, SignInCodes: 600}) {
		t.Errorf("%+v, %v", limits, err)
	}
}
