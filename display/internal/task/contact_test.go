package task_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/swabbed"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
)

var visitor = particulars.Particulars{
	Document: identity.Document{Kind: identity.Resident, Number: "110101199003070011"}, Name: "张示例", Phone: "19900000001",
}

// swabs is a display whose own carrier's nucleic lags, so that only the other carrier has particulars.
type swabs struct {
	*Enforced
	held        map[particulars.Query]particulars.Sealed
	unreachable bool   // at both carriers
	down        string // the carrier whose nucleic is down
}

func newSwabs(t *testing.T) *swabs {
	s := &swabs{held: map[particulars.Query]particulars.Sealed{}}
	s.Enforced = NewEnforced(t, func(c *api.Config) {
		c.AskParticulars = []swabbed.Ask{s.nucleic("own", nil), s.nucleic("other", s.held)}
	})
	return s
}

func (s *swabs) nucleic(carrier string, held map[particulars.Query]particulars.Sealed) swabbed.Ask {
	return func(_ context.Context, request []byte) ([]byte, error) {
		var asked []particulars.Query
		if s.unreachable || s.down == carrier || json.Unmarshal(request, &asked) != nil {
			return nil, errors.New("refused")
		}
		var found []particulars.Found
		for _, q := range asked {
			if held[q] != nil {
				found = append(found, particulars.Found{Query: q, At: Now.UnixMilli(), Sealed: held[q]})
			}
		}
		return json.Marshal(found)
	}
}

// positive has somebody test positive, and returns the request for the contact of their claimed task.
func (s *swabs) positive(given particulars.Particulars) (p identity.Person, request string) {
	p = s.API.Hasher.Person(given.Document)
	sealer := particulars.NewSealer(filepath.Join(s.Secrets, particulars.KeyFile))
	s.held[particulars.Query{Person: p, Barcode: "TUBE1"}] = sealer.Seal(nil, p[:], given, Now)
	s.FoundPositive(p, "TUBE1")
	return p, s.claim()
}

// claim claims the only task, and returns the request for its contact.
func (s *swabs) claim() string {
	task := s.OwedBy(Maker)[0].Task
	s.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed"}]}`, task)
	return fmt.Sprintf(`{"task":%q}`, task)
}

const contactPath = "/v1/tasks/contact"

func TestOnlyTheOfficerInChargeLearnsWhoWasSwabbed(t *testing.T) {
	s := newSwabs(t)
	p, request := s.positive(visitor)
	s.Hears(Maker, contactPath, request, visitor.Document.Number, visitor.Name, visitor.Phone)
	s.Hears(Caller("colleague", "520103", access.Officer), contactPath, request, "not_in_charge")
	stranger := Caller("stranger", "520302", access.Officer)
	s.Hears(stranger, contactPath, request, "scope_forbidden")
	s.Hears(stranger, "/v1/persons/names", fmt.Sprintf(`{"persons":[%q]}`, p), fmt.Sprintf(`[{"person":%q}]`, p))
	if _, copied := s.Exported(p); !strings.Contains(copied, visitor.Document.Number) || !strings.Contains(copied, visitor.Phone) {
		t.Errorf("the person's copy lacks the swab's details: %s", copied)
	}

	s.unreachable = true
	s.Hears(Maker, contactPath, request, `"unavailable"`)
	s.Told(PhoneOf(p), "/v1/citizens", Taken, `{"document":%s,"name":"张","phone":"2","division":"520103"}`, Resident(visitor.Document.Number))
	s.Hears(Maker, contactPath, request, visitor.Document.Number, `"incomplete":true`)
	s.unreachable = false
	s.Hears(Maker, contactPath, request, `"phone":"2"`, `"swab_phone":"`+visitor.Phone)
}

func TestTheOfflineListHasTheCardOfASwab(t *testing.T) {
	s := newSwabs(t)
	s.positive(visitor)
	s.unreachable = true
	if list := s.GateList("520103"); !list.PositivesUnknown || list.Missing != 1 {
		t.Errorf("without nucleic: %+v", list)
	}
	s.unreachable = false
	s.Later(20 * time.Second)
	s.Stores.Kill("own", "other")
	if list := s.GateList("520103"); list.PositivesUnknown || !list.Has("resident:"+visitor.Document.Number) {
		t.Errorf("without middle stores: %+v", list)
	}
}

var pupil = identity.Document{Kind: identity.Resident, Number: "110101201503070018"}

func TestBindingAGuardianOpensNoStrangersTelephone(t *testing.T) {
	const phone = "19900000002"
	details := func(phone, home string) string {
		return fmt.Sprintf(`{"document":%s,"name":"王示例","phone":%q,"division":%q}`, Resident(MotherID), phone, home)
	}
	applies := func(home string) func(*swabs) {
		return func(s *swabs) {
			s.Told(PhoneOf(s.PersonOf(MotherID)), "/v1/citizens", Taken, "%s", details(phone, home))
		}
	}
	for name, c := range map[string]struct {
		ward     particulars.Particulars
		stranger func(*swabs)
	}{
		"of another county": {particulars.Particulars{Document: pupil}, applies("520302")},
		"bound to an adult": {particulars.Particulars{Document: visitor.Document}, applies("520103")},
		"copied from another county's register": {particulars.Particulars{Document: pupil, Phone: "1"}, func(s *swabs) {
			s.Told(Caller("far", "520302", access.Officer), "/v1/residents/batch", Taken, `{"rows":[%s]}`, details(phone, "520302"))
			s.Later(time.Minute)
			s.Told(Maker, "/v1/residents/batch", Taken, `{"rows":[%s]}`, details("", "520103"))
		}},
	} {
		s := newSwabs(t)
		c.stranger(s)
		ward, request := s.positive(c.ward)
		s.Told(Maker, "/v1/guardians", Taken, `{"document":%s,"guardian":{"document":%s}}`, Resident(c.ward.Document.Number), Resident(MotherID))
		if said := s.Hears(Maker, contactPath, request, c.ward.Document.Number); strings.Contains(said, phone) {
			t.Errorf("a stranger %s, as the guardian of %s: %s", name, ward, said)
		}
	}
}

func TestAChildsTaskHasTheGuardiansTelephone(t *testing.T) {
	for name, child := range map[string]identity.Document{"bound": pupil, "derived": {Kind: identity.GuardianChild, Number: MotherID + "1"}} {
		t.Run(name, func(t *testing.T) {
			s := newSwabs(t)
			s.Told(Maker, "/v1/citizens", Taken, `{"document":%s,"name":"王示例","phone":"19900000002","division":"520103"}`, Resident(MotherID))
			if child.Kind == identity.Resident {
				s.Told(Maker, "/v1/guardians", Taken, `{"document":%s,"guardian":{"document":%s}}`, Resident(child.Number), Resident(MotherID))
			}
			_, request := s.positive(particulars.Particulars{Document: child})
			s.Hears(Maker, contactPath, request, `{"phone":"19900000002"`, `"guardian":{"name":"王示例"`)
		})
	}
}

func TestAGuardiansTelephoneOpensOnlyAtNeed(t *testing.T) {
	const (
		sameCounty, otherCounty = "520103001", "520302"
		named, unnamed, hidden  = `{"name":"王示例","phone":"2"}`, `{"phone":"2"}`, ""
	)
	for _, c := range []struct{ task, childsPhone, guardiansHome, want string }{
		{"positive", "1", sameCounty, named},
		{"positive", "1", otherCounty, hidden},
		{"positive", "", otherCounty, unnamed},
		{"pool", "", otherCounty, unnamed},
		{"ending", "", sameCounty, named},
		{"ending", "1", sameCounty, hidden},
		{"ending", "", otherCounty, hidden},
	} {
		ward := identity.Document{Kind: identity.GuardianChild, Number: MotherID + "1"}
		s, child, mother := newSwabs(t), fmt.Sprintf(`{"kind":"guardian_child","number":%q}`, ward.Number), Resident(MotherID)
		s.Told(PhoneOf(s.PersonOf(MotherID)), "/v1/citizens", Taken, `{"document":%s,"name":"王示例","phone":"2","division":%q}`, mother, c.guardiansHome)
		s.Told(Maker, "/v1/citizens", Taken, `{"document":%s,"name":"张","phone":%q,"division":"520103"}`, child, c.childsPhone)
		TaskMakers[c.task](s.Enforced, s.API.Hasher.Person(ward))
		said := s.Hears(Maker, contactPath, s.claim(), "张")
		var got struct {
			Phone    string
			Guardian json.RawMessage
		}
		if err := json.Unmarshal([]byte(said), &got); err != nil || string(got.Guardian) != c.want {
			t.Errorf("%+v: %s", c, said)
		}
		if c.want == hidden && got.Phone != c.childsPhone {
			t.Errorf("%+v: the telephone is %q", c, got.Phone)
		}
	}
}

func TestOnlyTheOwnCarrierSaysThatASwabHasNoDetails(t *testing.T) {
	s := newSwabs(t)
	_, request := s.positive(visitor)
	s.down = "own"
	if said := s.Hears(Maker, contactPath, request, visitor.Phone); strings.Contains(said, `"incomplete":true`) {
		t.Errorf("the other carrier has the swab: %s", said)
	}
	clear(s.held)
	s.Hears(Maker, contactPath, request, `"unavailable"`)
	if list := s.GateList("520103"); !list.PositivesUnknown {
		t.Errorf("the swab may be unreplicated: %+v", list)
	}
	s.down = "other"
	s.Hears(Maker, contactPath, request, `"not_found"`, "send its row again")
}
