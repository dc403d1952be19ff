package healthcode_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/internal/contract/reminder"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// owner stands for nucleic or places.
type owner struct {
	reminder.Page
	err error
}

func (o *owner) ask(context.Context, []byte) ([]byte, error) {
	reply, _ := json.Marshal(o.Page)
	return reply, o.err
}

// newContact returns a ward who was found by a search, and has booked a test. Nucleic and places have failed since.
func newContact(t *testing.T) (g *Enforced, ward identity.Person) {
	var nucleic, places owner
	g = NewEnforced(t, func(c *api.Config) { c.Reminders.Bookings, c.Reminders.Notices = nucleic.ask, places.ask })
	g.Accept("/v1/citizens", fmt.Sprintf(`{"document":%s,"name":"王芳","division":"520103"}`, Resident(FatherID)))
	ward = g.PersonOf(FatherID)
	g.Told(PhoneOf(ward), "/v1/consents", Taken, `{"person":%q,"guardian":{"person":%q}}`, ward, g.PersonOf(MotherID))
	hour := func(n time.Duration) int64 { return Now.Add(n * time.Hour).UnixMilli() }
	nucleic.Add(ward, reminder.Reminder{Kind: reminder.Booked, Where: "甲秀楼", Start: hour(1), End: hour(2)})
	places.Add(ward, reminder.Reminder{Kind: reminder.Venue, Where: "520103", Start: hour(-20), End: hour(300), ActAfter: hour(-1)})
	g.MustPass("copy-bookings")
	g.MustPass("copy-notices")
	nucleic.err, places.err = errors.ErrUnsupported, context.DeadlineExceeded
	if g.Pass("copy-bookings") == nil || g.Pass("copy-notices") == nil {
		t.Fatal("the failures are not reported")
	}
	return g, ward
}

func codeFor(g *Enforced, caller access.Caller, p identity.Person) (a api.Answer) {
	g.GetAs(caller, "/v1/code?person="+p.String(), &a)
	return a
}

func TestAContactIsAskedToTestUntilTheyAreSwabbed(t *testing.T) {
	g, p := newContact(t)
	saved := codeFor(g, PhoneOf(p), p)
	found, booked := saved.NextSteps[0], saved.NextSteps[1]
	if found.Text != "云岩区排查发现：2022-03-01 您与阳性者同在一个场所。请做核酸检测。" || !found.Notice || !found.Booked {
		t.Errorf("the notice is %+v", found)
	}
	if booked.Text != "已预约 03-01 21:00，甲秀楼" || stepsAfter(saved, 2) != "found" {
		t.Errorf("the booking is %+v", booked)
	}
	g.Later(2 * time.Hour)
	g.SwabbedNow(p, pb.OutcomeNegative)
	tested := codeFor(g, PhoneOf(p), p)
	if found = tested.NextSteps[0]; found.Notice || found.Bookable || stepsAfter(tested, 0) != "found test_valid" {
		t.Errorf("after the swab: %+v", tested.NextSteps)
	}
}

// The clock stands still, so each caller would get the cached answer of the caller before.
func TestStaffSeeNeitherBookingsNorNotices(t *testing.T) {
	g, p := newContact(t)
	portal := Caller("portal", "", access.Citizen)
	portal.Persons = []string{access.EveryPerson}
	for _, c := range []struct {
		caller access.Caller
		want   string
	}{
		{PhoneOf(p), "found booked"},
		{PhoneOf(g.PersonOf(MotherID)), "found booked"},
		{Caller("officer", "520103", access.Officer), "test_advised"},
		{portal, "test_advised booked"},
	} {
		if got := stepsAfter(codeFor(g, c.caller, p), 0); got != c.want {
			t.Errorf("%s gets %q, want %q", c.caller.Principal, got, c.want)
		}
	}
}

func TestAnErasureHidesCopiedReminders(t *testing.T) {
	g, p := newContact(t)
	g.Erases(p)
	if got := stepsAfter(codeFor(g, PhoneOf(p), p), 0); strings.Contains(got, "found") || strings.Contains(got, "booked") {
		t.Errorf("the steps are %q", got)
	}
}
