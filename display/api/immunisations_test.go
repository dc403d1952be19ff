package api_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

const lookupPath, checkPath = "/v1/immunisations/lookup", "/v1/immunisations/check"

// vaccinating is a display whose middle store has doses such as "mmr@2021-09-01@site".
func vaccinating(t *testing.T) (*Enforced, *ChangingStore, func(identity.Person, ...string)) {
	base := NewEnforced(t)
	store := &ChangingStore{Gate: base, People: map[pb.PersonID]pb.Person{}}
	src, err := source.Open(source.Config{Caller: store, Own: []string{"own"}, Clock: Patient{Clock: clock.Real}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { src.Close() })
	return base.Peer(func(c *api.Config) { c.Source = src }), store, func(p identity.Person, doses ...string) {
		held := pb.Person{HasImmunisations: true}
		for _, d := range doses {
			parts := strings.Split(d+"@520103-01", "@")
			var day schedule.Day
			if err := day.UnmarshalText([]byte(parts[1])); err != nil {
				t.Fatal(err)
			}
			held.Immunisations.Doses = append(held.Immunisations.Doses, pb.Immunisation{Vaccine: parts[0], Day: int32(day), Site: parts[2]})
		}
		store.Put(0, p, held)
	}
}

func TestALookupJudgesUnderAllDocuments(t *testing.T) {
	g, _, give := vaccinating(t)
	card, certificate, clinic := Somebody(1), Somebody(2), Caller("clinic", "520103", access.Booth)
	give(card, "mmr@2020-09-01", "mmr@2021-01-01")
	give(certificate, "mmr@2020-09-01", "bcg@2020-01-01")
	g.Join(card, certificate)
	var r schedule.Report
	if err := json.Unmarshal([]byte(g.Told(PhoneOf(card), lookupPath, "cn@1", `{"person":%q,"born":"2020-01-01"}`, card)), &r); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, d := range r.Doses {
		got = append(got, string(d.Status))
	}
	if mmr := r.Courses[5]; mmr.Course != "mmr" || fmt.Sprint(got) != "[valid valid extra too_early]" || mmr.Status != schedule.Overdue || mmr.Next.Dose != 2 {
		t.Errorf("%v, %+v", got, mmr)
	}
	if said := g.Told(clinic, lookupPath, `"courses":[]`, `{"person":%q}`, card); strings.Count(said, "not_judged") != 4 {
		t.Errorf("without a birth date: %s", said)
	}
	swabs := Caller("swabs", "520523", access.Booth)
	swabs.Unit = "520523-01"
	g.Hears(swabs, lookupPath, fmt.Sprintf(`{"person":%q,"born":"2020-01-01"}`, card), `"doses":[]`, `"course":"mmr"`)
	g.Told(PhoneOf(Somebody(3)), lookupPath, Forbidden, `{"person":%q}`, card)
	g.Told(clinic, lookupPath, "unavailable", `{"person":%q}`, Somebody(4)) // as a store of release 0.2 answers
}

func TestAScheduleTakesTwoOperatorsAndReachesTheOtherCarrier(t *testing.T) {
	g, _, give := vaccinating(t)
	other, child := g.OtherCarrier(), Somebody(1)
	one, two := Caller("sun", "520000", access.Operator), Caller("qian", "520000", access.Operator)
	give(child, "mmr@2021-01-01")
	const question = `{"person":%q,"born":"2020-01-05","as_of":"2021-01-01","schedule":"us-mmr"}`
	g.Told(Caller("zhou", "520103", access.Operator), "/v1/schedules", Forbidden, `{"file":%s}`, schedule.Example)
	g.Told(one, "/v1/schedules", "two meanings", `{"file":{"id":"x","version":1,"name":{"zh":"某","en":"x"},"products":[{"id":"x","name":{"zh":"某","en":"x"},"diseases":["x"],"codes":["03"]}]}}`)
	id := g.ProposeAs(one, "/v1/schedules", fmt.Sprintf(`{"file":%s}`, schedule.Example))
	g.Told(Maker, lookupPath, "not_found", question, child)
	g.MustDecide(two, id, false)
	Exchange(g, other)
	other.Told(Maker, lookupPath, `"recommended":"2024-01-05"`, question, child)
	if listing, err := other.API.TellSchedules(t.Context(), nil); err != nil || !strings.Contains(string(listing), "us-mmr") {
		t.Errorf("vaccine is not told: %v", err)
	}
}

func TestAnEntryCheckTellsWhatIsKnownToWhoMayAsk(t *testing.T) {
	g, store, give := vaccinating(t)
	school := Caller("school-1", "520103", access.Group)
	newborn := []string{"hepb@2022-03-01", "bcg@2022-03-01"}
	var rows []string
	for i, child := range []struct {
		born  string
		doses []string
	}{{"2022-03-01", newborn}, {"2022-03-01", newborn[:1]}, {"2022-03-01", []string{"rabies@2022-03-01"}}, {"", newborn}, {"1990-01-01", newborn}, {"2022-03-01", []string{"bcg@2022-03-01@520302-01"}}} {
		p := Somebody(i + 1)
		give(p, child.doses...)
		if rows = append(rows, fmt.Sprintf(`{"person":%q,"born":%q}`, p, child.born)); i < 5 {
			g.Told(PhoneOf(p), "/v1/consents", Taken, `{"person":%q,"vaccines":"school-1"}`, p)
		}
	}
	// Each consent opens only what it was given for.
	g.Told(PhoneOf(Somebody(6)), "/v1/consents", Taken, `{"person":%q,"group":"school-1"}`, Somebody(6))
	g.Told(school, "/v1/groups/check", "consent_missing", `{"rows":[{"person":%q}]}`, Somebody(1))
	g.Told(Caller("school-1", "520103", access.Group, access.Community), lookupPath, Forbidden, `{"person":%q}`, Somebody(1))
	g.Told(school, checkPath, "today or a later day", `{"as_of":"2022-02-27","rows":[%s]}`, rows[0])
	g.Told(Maker, checkPath, `"as_of":"2022-02-27"`, `{"as_of":"2022-02-27","rows":[%s]}`, rows[0])
	var looked []string
	g.Guard.Listen(func(n access.Note) { looked = append(looked, n.Person) })
	want := func(c access.Caller, results string) {
		t.Helper()
		said := g.Told(c, checkPath, "rows", `{"as_of":"2022-03-20","rows":[%s]}`, strings.Join(rows, ","))
		var check schedule.Check
		err, got := json.Unmarshal([]byte(said), &check), []string{}
		for _, r := range check.Rows {
			got = append(got, string(r.Result)+r.Code)
		}
		if err != nil || strings.Join(got, " ") != results || strings.Contains(said, "2022-03-01") {
			t.Errorf("%s: %v, %s", c.Principal, got, said)
		}
	}
	want(school, "up_to_date lacking unknown unknown not_a_child consent_missing")
	if !slices.Contains(looked, Somebody(1).String()) || slices.Contains(looked, Somebody(6).String()) {
		t.Errorf("the audit has %v", looked)
	}
	g.Told(school, "/v1/consents/end", Taken, `{"person":%q,"vaccines":"school-1"}`, Somebody(2))
	want(school, "up_to_date consent_missing unknown unknown not_a_child consent_missing")
	want(Maker, "up_to_date lacking unknown unknown unknown scope_forbidden")
	store.Gate = NewEnforced(t) // whose clock stays behind
	g.Clock.Advance(time.Hour)
	want(Provincial, "unknown unknown unknown unknown unknown unknown")
}
