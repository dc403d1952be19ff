package exchange_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/exchange/protocol"
	"qianma/internal/contract/placespb"
	pb "qianma/middle-store/middlestorepb"
)

func TestWithoutAnOutbreakOnlyReleasesLeave(t *testing.T) {
	n, tianjin, guizhou := TwoProvinces(t)
	tianjin.Restricts(1, "confirmed", untilMay)
	for v := range Voyager(4) {
		guizhou.Receives(v, "120000")
	}
	ending := tianjin.ProposeAs(tianjin.Staff("three", access.Officer), "/v1/outbreaks/endings", tianjin.OutbreakJSON("covid-19", tianjin.Code, 0))
	n.After(time.Minute)
	tianjin.Restricts(0, "confirmed", untilMay)
	tianjin.MustDecide(tianjin.Staff("four", access.Approver), ending, false)
	n.After(8 * 24 * time.Hour)
	guizhou.Shows(0, "red confirmed") // imposed while the ending waited
	guizhou.Shows(1, "red confirmed")

	today := int32(tianjin.Clock.Now().Unix() / 86400)
	record := oneSwab(pb.OutcomeNegative, 1)
	at, tube := tianjin.Clock.Now().UnixMilli(), &record.Tubes[0]
	tube.SampledAt, tube.ReceivedAt, tube.TestedAt, tube.ReportedAt = at, at, at, at
	record.HasDoses, record.Doses = true, pb.Doses{Count: 1, Doses: []pb.Dose{{Dose: 1, Day: today - 1}}}
	tianjin.Finds(2, record)
	tianjin.Restricts(3, "confirmed", untilMay)
	tianjin.Restricts(4, "confirmed", untilMay)
	guizhou.Receives(4, "120000")
	guizhou.Stops(1, `"accepted":1`) // from now on it is checked
	n.After(24 * time.Hour)
	tianjin.Releases(1)
	n.After(0)
	for v := range Voyager(4) {
		if a := guizhou.Shows(v+1, "green never_tested"); a.Doses.Count != 0 {
			t.Errorf("doses of %d: %+v", v+1, a.Doses)
		}
	}
	if len(tianjin.Travels(4).FollowedBy) > 0 {
		t.Error("somebody new is followed")
	}
	if said := guizhou.Hears(guizhou.Staff("one", access.Operator), "/v1/exchange", ""); strings.Contains(said, `"silent":true`) {
		t.Error(said)
	}

	tianjin.DeclaresCovid(30)
	n.After(0)
	guizhou.Shows(3, "red confirmed")
	if a := guizhou.Shows(2, "green negative_valid"); a.Doses.Count != 1 {
		t.Errorf("doses: %+v", a.Doses)
	}
	n.After(11 * time.Minute) // the next pass asks again
	guizhou.Shows(4, "red confirmed")
}

func TestWithoutAnOutbreakNobodyIsAskedOrSilent(t *testing.T) {
	n := &Nation{T: t}
	guizhou := n.Found("520000")
	peer, hub := guizhou.Plays("120000", ""), guizhou.Plays("100000", `,"hub":true`)
	told := func() (o placespb.Outbreaks) {
		raw, err := guizhou.API.ForPlaces[placespb.MethodOutbreaks](t.Context(), nil)
		if err != nil || json.Unmarshal(raw, &o) != nil {
			t.Fatal(err)
		}
		return o
	}
	silent := func(want bool) {
		t.Helper()
		for _, path := range []string{"/v1/suppliers", "/v1/exchange"} {
			if said := guizhou.Hears(guizhou.Staff("one", access.Operator), path, ""); strings.Contains(said, `"silent":true`) != want {
				t.Errorf("%s: %s", path, said)
			}
		}
	}
	guizhou.OperatorsDecide("/v1/suppliers/names", `{"supplier":"police","name":{"zh":"公安"},"due_hours":1}`)
	n.After(2 * time.Hour)
	if silent(true); told().Revision != 0 {
		t.Errorf("%+v", told())
	}
	guizhou.Receives(1, "120000")
	guizhou.Restricts(3, "confirmed", untilMay)
	guizhou.EndsCovid()
	ended, now := told(), guizhou.Clock.Now().UnixMilli()
	if ended.Until != now || ended.Revision == 0 {
		t.Errorf("%+v", ended)
	}
	guizhou.Hears(PhoneOf(guizhou.Person(2)), "/v1/arrivals", Voyager(2).Json(`"from":["120000"]`), "no_outbreak")
	guizhou.Hears(PhoneOf(guizhou.Person(1)), "/v1/arrivals?person="+guizhou.Person(1).String(), "", `"stopped":true`)
	question := protocol.Question{Handle: "h", Province: "520000", Document: Voyager(2).Document(), At: now, Until: now + protocol.Term}
	peer.Sends("no_outbreak", protocol.Questions, question)
	n.After(time.Hour)
	if silent(false); len(sentTo[any](peer, protocol.Questions))+len(sentTo[any](hub, protocol.Notices))+len(guizhou.Asked) > 0 {
		t.Error("a peer was asked or told, or has asked")
	}

	guizhou.DeclaresCovid(2)
	if o := told(); o.From != guizhou.Clock.Now().UnixMilli() || o.Until <= o.From || o.Revision <= ended.Revision {
		t.Errorf("%+v", o)
	}
	n.After(0)
	if silent(false); len(sentTo[any](peer, protocol.Questions)) == 0 || len(sentTo[any](hub, protocol.Notices)) == 0 {
		t.Error("it has not resumed")
	}
	peer.Sends("taken", protocol.Questions, question)
	n.After(2 * time.Hour)
	silent(true)
	n.After(48 * time.Hour) // it lapses
	silent(false)
}
