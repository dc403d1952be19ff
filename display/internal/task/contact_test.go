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
	"qianma/cluster/identity"
	"qianma/cluster/particulars"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/swabbed"
)

var visitor = particulars.Particulars{
	Document: identity.Document{Kind: identity.Resident, Number: "110101199003070011"}, Name: "张示例", Phone: "19900000001",
}

// swabs is a display whose own carrier's nucleic lags, so that only the other carrier has particulars.
type swabs struct {
	*Enforced
	held        map[particulars.Query]particulars.Sealed
	unreachable bool
}

func newSwabs(t *testing.T) *swabs {
	s := &swabs{held: map[particulars.Query]particulars.Sealed{}}
	s.Enforced = NewEnforced(t, func(c *api.Config) { c.AskParticulars = []swabbed.Ask{s.nucleic(nil), s.nucleic(s.held)} })
	return s
}

func (s *swabs) nucleic(held map[particulars.Query]particulars.Sealed) swabbed.Ask {
	return func(_ context.Context, request []byte) ([]byte, error) {
		var asked []particulars.Query
		if s.unreachable || json.Unmarshal(request, &asked) != nil {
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
	task := s.OwedBy(Maker)[0].Task
	s.Told(Maker, "/v1/tasks/batch", Taken, `{"rows":[{"task":%q,"act":"claimed"}]}`, task)
	return p, fmt.Sprintf(`{"task":%q}`, task)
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

func TestAChildsTaskHasTheGuardiansTelephone(t *testing.T) {
	for name, child := range map[string]identity.Document{"bound": visitor.Document, "derived": {Kind: identity.GuardianChild, Number: MotherID + "1"}} {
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
