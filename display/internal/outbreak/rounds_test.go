package outbreak_test

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/api"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/service/core"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// The round of these tests opens an hour after their first moment, for twelve hours.
const roundJSON = `{"title":"第一轮","opens":"2022-03-01T13:00:00Z","closes":"2022-03-02T01:00:00Z"%s}`

func roundsAt(g *Enforced) []struct{ Round, State string } {
	var got struct {
		Rounds []struct{ Round, State string }
	}
	g.GetAs(Maker, "/v1/rounds", &got)
	return got.Rounds
}

func newRound(t *testing.T, more string) RoundScene {
	g := NewEnforced(t)
	g.MustDecide(First, g.Propose("/v1/rounds", fmt.Sprintf(roundJSON, more)), false)
	return RoundScene{Enforced: g, Path: "/v1/rounds/" + roundsAt(g)[0].Round}
}

func excuseJSON(p identity.Person) string {
	return fmt.Sprintf(`{"rows":[{"person":%q,"reason":"bedridden"}]}`, p)
}

func TestARoundTakesTwoPeopleOfItsTerritory(t *testing.T) {
	s := RoundScene{Enforced: NewEnforced(t)}
	p, other := s.Lives(1, "520103001"), s.Lives(2, "520102")
	neighbour := Caller("wu", "520102", access.Officer, access.Approver)
	s.Told(neighbour, "/v1/rounds", Forbidden, roundJSON, `,"source":"520103"`)
	s.Told(Maker, "/v1/rounds", "round_divisions", roundJSON, `,"divisions":["520103","520102"]`)
	for _, times := range []string{``, `,"opens":"2022-03-01 08:00","closes":"2022-03-01 09:00"`, `,"opens":"2022-03-02 08:00","closes":"2022-03-10 09:00"`, `,"opens":"2022-02-27 08:00","closes":"2022-03-02 09:00"`} {
		s.Told(Maker, "/v1/rounds", "round_times", `{"title":"x"%s}`, times)
	}
	id := s.Propose("/v1/rounds", fmt.Sprintf(roundJSON, ""))
	s.Told(neighbour, "/v1/approvals", Forbidden, `{"proposal":%q}`, id)
	s.WantOnCode(p, "green")
	s.MustDecide(First, id, false)
	s.Path = "/v1/rounds/" + roundsAt(s.Enforced)[0].Round
	s.WantOnCode(p, "green due")
	s.WantOnCode(other, "green")
	s.Told(Maker, "/v1/rounds", `"duplicate":1`, roundJSON, "")
	s.Told(neighbour, "/v1/rounds", `"rounds":[]`, "")
	s.Told(neighbour, s.Path+"/progress?names=true", `"counts":{},"people":[]`, "")
	s.Told(neighbour, s.Path+"/progress?division=520103", Forbidden, "")
	s.Told(neighbour, s.Path+"/end", Forbidden, `{"reason":"no"}`)
	s.Told(neighbour, s.Path+"/excuses", "round_not_owed", "%s", excuseJSON(p))
	s.Told(Provincial, s.Path+"/excuses", "round_not_owed", "%s", excuseJSON(other))

	id = s.Propose(s.Path+"/excuses", excuseJSON(p))
	s.WantOnCode(p, "green due")
	s.MustDecide(First, id, false)
	s.WantOnCode(p, "green excused")
	s.Told(Maker, s.Path+"/excuses", `"duplicate":1`, "%s", excuseJSON(p))
	s.Told(PhoneOf(p), "/v1/persons/export", `"title":"第一轮"`, `{"person":%q}`, p)
	s.Told(PhoneOf(p), "/v1/persons/export", `"reason":"bedridden"`, `{"person":%q}`, p)
	s.Peer(func(c *api.Config) { c.Cache = api.NewCache(0, 0) }).Told(PhoneOf(p), "/v1/code?person="+p.String(), `"standing":"excused"`, "")

	s.MustDecide(First, s.Propose(s.Path+"/end", `{"reason":"wrong day"}`), false)
	s.WantOnCode(p, "green")
	s.Told(Maker, "/v1/rounds", "round_ended", roundJSON, "")
}

func TestARoundThatBothCarriersCalledIsOneAndStaysEnded(t *testing.T) {
	s := newRound(t, "")
	far := s.OtherCarrier()
	s.MustDecide(First, s.Propose(s.Path+"/end", `{"reason":"wrong day"}`), false)
	s.Until(2)
	far.MustDecide(Second, far.Propose("/v1/rounds", fmt.Sprintf(roundJSON, "")), false)
	Exchange(s.Enforced, far)
	if all := roundsAt(far); len(all) != 1 || all[0].State != "ended" {
		t.Errorf("%+v", all)
	}
}

func TestWhoMissedARound(t *testing.T) {
	const in, out = "520103001", "520103002"
	s := newRound(t, `,"divisions":["520103001"]`)
	n := 0
	resident := func(division string) identity.Person { n++; return s.Lives(n, division) }
	leaves, comes := resident(in), resident(out)
	absent, early, waits, late, dosed, contact, freed, cut := resident(in), resident(in), resident(in), resident(in), resident(in), resident(in), resident(in), resident(in)
	card, passport, twice, old, vague := resident(in), resident(in), resident(in), resident(in), resident("520103")
	s.Decides("/v1/joins", card, passport)
	s.Decides("/v1/joins", twice, resident(in))
	s.Accept("/v1/restrictions", RestrictionJSON(contact, ""))
	s.Accept("/v1/restrictions", RestrictionJSON(freed, ""))
	s.Accept("/v1/releases", ReleaseJSON(freed, s.InForce(freed)...))
	s.Until(5)
	s.Accept("/v1/releases", ReleaseJSON(contact, s.InForce(contact)...))
	s.Lives(1, out)
	s.Lives(2, in)
	s.Decides("/v1/joins", old, resident(out))
	s.Swab(early, 0, pb.OutcomeNegative)
	s.Swab(waits, 1, pb.OutcomePending)
	s.Swab(passport, 2, pb.OutcomeInvalid)
	s.Stores.Know(dosed, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: int32(Now.Unix()/86400) - 2}})
	s.Stores.Know(cut, pb.Person{Cut: true})
	for p, want := range map[identity.Person]string{leaves: "", old: "", card: "", comes: " moved_in", early: " due", contact: " isolated", vague: " unplaced", dosed: " vaccinated"} {
		s.WantOnCode(p, "green"+want)
	}

	s.Until(14)
	s.Swab(late, 14, pb.OutcomePending)
	s.Told(Maker, s.Path+"/missed", "round_not_over", "")
	s.Until(15)
	for i := range s.Stores.Fresh {
		s.Stores.Change(func(st *Stores) { st.Fresh[i].AsOf-- })
		s.Told(Maker, s.Path+"/missed", "round_data_behind", "")
		s.Until(15)
	}
	s.Peer(func(c *api.Config) { c.Others = func(int) (time.Time, bool) { return Now.Add(14 * time.Hour), true } }).Told(Maker, s.Path+"/missed", "round_data_behind", "")
	page := s.Missed("")
	want := map[string]int{"due": 4, "tested": 2, "tested_late": 1, "isolated": 1, "vaccinated": 1, "moved_in": 1, "unknown": 1}
	if !maps.Equal(page.Counts[in], want) || page.Counts["520103"]["unplaced"] != 1 || len(page.People) != 4 {
		t.Errorf("%v, %d named", page.Counts, len(page.People))
	}
	for _, p := range []identity.Person{absent, early, freed} {
		if s.WantOnCode(p, "green due"); !slices.Contains(page.People, struct{ Person string }{p.String()}) {
			t.Errorf("%s is not named", p)
		}
	}
	s.Decides("/v1/partings", card, passport)
	s.WantOnCode(card, "green due")
	s.Until(13 + 72 + 1)
	s.WantOnCode(absent, "green")
	s.Told(Maker, s.Path+"/missed", "round_too_old", "")
}

func TestTheListOfARoundMindsWhatComesLate(t *testing.T) {
	s := newRound(t, "")
	absent, uploaded, excused, afterwards := s.Lives(1, "520103"), s.Lives(2, "520103"), s.Lives(3, "520103"), s.Lives(4, "520103")
	s.Until(16)
	approval := s.List()
	s.WantOnCode(absent, "green due")
	s.Swab(uploaded, 3, pb.OutcomePending)
	s.Told(First, approval, "round_list_outdated", `{"rows":4}`)
	if s.List() != approval {
		t.Fatal("a repeat opens another list")
	}
	s.MustDecide(First, s.Propose(s.Path+"/excuses", excuseJSON(excused)), false)
	s.Told(First, "/v1/approvals", "round_list_outdated", `{"proposal":%q}`, s.Waiting()[0])
	tooLate := s.Propose(s.Path+"/excuses", excuseJSON(absent))
	s.Told(First, s.List(), Taken, `{"rows":2}`)
	s.WantOnCode(absent, "yellow due")
	s.WantOnCode(afterwards, "yellow due")
	s.WantOnCode(uploaded, "green")
	s.WantOnCode(excused, "green")
	s.Told(First, "/v1/approvals", "proposal_outdated", `{"proposal":%q}`, tooLate)
	s.Told(Second, s.Path+"/progress", `"due":2`, "")
	s.Told(Provincial, s.Path+"/excuses", "round_listed", "%s", excuseJSON(absent))
	s.Told(PhoneOf(absent), "/v1/appeals", Taken, `{"person":%q,"text":"I was away"}`, absent)
	s.Swab(afterwards, 1, pb.OutcomeNegative)
	s.WantOnCode(afterwards, "green")
}

func TestWhomAWithdrawnListKeptAtHomeMissedNoRound(t *testing.T) {
	s := newRound(t, "")
	kept, freed, proposed := s.Lives(1, "520103"), s.Lives(2, "520103"), s.Lives(3, "520103")
	late, early := s.WaitingList("G1", kept), s.WaitingList("G2", freed)
	s.WaitingList("G3", proposed)
	s.ApproveAsShown(late)
	s.ApproveAsShown(early)
	s.Undo(early)
	s.Until(14)
	s.Undo(late)
	s.Until(16)
	if got := s.Missed("").Counts["520103"]; !maps.Equal(got, map[string]int{"isolated": 1, "due": 2}) {
		t.Errorf("%v", got)
	}
	s.WantOnCode(kept, "green")
}

func TestTheListOfARoundMindsLateDosesAndIsolations(t *testing.T) {
	s := newRound(t, "")
	absent, dosed, contact := s.Lives(1, "520103"), s.Lives(2, "520103"), s.Lives(3, "520103")
	s.Until(16)
	approval := s.List()
	s.Stores.Know(dosed, pb.Person{HasDoses: true, Doses: pb.Doses{Count: 1, LastDay: int32(Now.Unix() / 86400)}})
	s.Until(17)
	s.Told(First, approval, "round_list_outdated", `{"rows":3}`)
	s.List()
	s.Accept("/v1/restrictions", RestrictionJSON(contact, `,"from":"2022-03-01T12:00:00Z"`))
	s.Until(18)
	s.Told(First, approval, "round_list_outdated", `{"rows":2}`)
	s.Told(First, s.List(), Taken, `{"rows":1}`)
	s.WantOnCode(absent, "yellow due")
	s.WantOnCode(dosed, "green")
}

func TestTwoOfficesListNobodyTwiceForARound(t *testing.T) {
	s := newRound(t, "")
	p := s.Lives(1, "520103001")
	s.Lives(2, "520103002")
	s.Until(16)
	county, township := s.List(), s.ListOf("?division=520103001")
	s.Told(First, township, Taken, `{"rows":1}`)
	s.MustDecide(First, s.Propose("/v1/releases", LiftJSON(p, s.InForce(p)[0])), false)
	s.Told(First, county, "round_list_outdated", `{"rows":2}`)
	s.Told(First, s.List(), Taken, `{"rows":1}`)
	s.WantOnCode(p, "green due")
}

func TestTheListOfAnEndedRoundIsNotApproved(t *testing.T) {
	s := newRound(t, "")
	s.Lives(1, "520103")
	s.Until(16)
	approval := s.List()
	s.MustDecide(First, s.Propose(s.Path+"/end", `{"reason":"the sites were shut"}`), false)
	s.Told(First, approval, "round_ended", `{"rows":1}`)
}

func TestACountysRoundIsReadInPages(t *testing.T) {
	const residents = 1100
	s := newRound(t, "")
	for n := range residents {
		s.Lives(n, "520103")
	}
	s.Until(16)
	one := s.Missed("")
	two := s.Missed("?after=" + one.Next)
	named := map[string]bool{}
	for _, p := range slices.Concat(one.People, two.People) {
		named[p.Person] = true
	}
	if len(named) != residents || len(one.People)+len(two.People) != residents || two.Next != "" {
		t.Errorf("%d and %d people, %d of them distinct, then %q", len(one.People), len(two.People), len(named), two.Next)
	}
}

// A city reads everybody whom the stores know, and a county only its own people.
func TestARoundIsReadInPages(t *testing.T) {
	g := NewEnforced(t)
	proposal := g.ProposeAs(Caller("qian", "5201", access.Officer), "/v1/rounds", fmt.Sprintf(roundJSON, ""))
	g.MustDecide(Caller("sun", "5201", access.Approver), proposal, false)
	s := RoundScene{Enforced: g, Path: "/v1/rounds/" + roundsAt(g)[0].Round}
	for n := range 20 {
		s.Lives(n, "520103")
	}
	for n := range 20_100 {
		s.Stores.Know(identity.Person{byte(n % 128), byte(n / 128), 1}, pb.Person{})
	}
	s.Until(16)
	one := s.Missed("")
	two := s.Missed("?after=" + one.Next)
	if len(one.People)+len(two.People) != 20 || len(two.People) == 0 || two.Next != "" || strings.HasPrefix(one.Next, "p_") {
		t.Errorf("%d and %d people, then %q", len(one.People), len(two.People), two.Next)
	}
	if county := s.Missed("?division=520103"); len(county.People) != 20 || county.Next != "" {
		t.Errorf("the county: %d people, then %q", len(county.People), county.Next)
	}
	s.Told(Maker, s.Path+"/missed?after="+one.People[0].Person, `"invalid"`, "")
}

func TestAFindingThatKeptSomebodyAtHomeIsNotForgotten(t *testing.T) {
	s := newRound(t, "")
	lapsed, revised, long := s.Lives(1, "520103"), s.Lives(2, "520103"), s.Lives(3, "520103")
	s.Swab(lapsed, -330, pb.OutcomePositive)
	s.Swab(long, -340, pb.OutcomePositive)
	tube := Tested(pb.OutcomeNegative, 10, 20*time.Hour)
	tube.Revision, tube.ReportedAt = 2, Now.Add(14*time.Hour).UnixMilli()
	s.Stores.Know(revised, pb.Person{Tubes: []pb.Tube{tube}})
	s.Until(16)
	if page := s.Missed(""); len(page.People) != 1 || page.People[0].Person != long.String() {
		t.Errorf("%v", page.Counts)
	}
}

func TestAnEndedRowIsNoHomeInARound(t *testing.T) {
	s := newRound(t, "")
	left, stays := Somebody(1), Somebody(2)
	_, _, head := s.As(Maker, "POST", "/v1/lists", `{"source":"520103","reference":"G1","reason":"spacetime"}`)
	list := path.Base(head.Get("Location"))
	s.Told(Maker, "/v1/lists/rows/batch", `"accepted":2`, `{"rows":[{"list":%q,"person":%q,"division":"520103"},{"list":%[1]q,"person":%[3]q,"division":"520103"}]}`, list, left, stays)
	s.ApproveAsShown(list)
	s.Accept("/v1/releases", ReleaseJSON(left, s.InForce(left)...))
	s.Until(16)
	if page := s.Missed(""); len(page.People) != 1 || page.People[0].Person != stays.String() {
		t.Errorf("%v", page.Counts)
	}
}

func TestARoundIsNotApprovedJustBeforeItCloses(t *testing.T) {
	s := RoundScene{Enforced: NewEnforced(t)}
	id := s.Propose("/v1/rounds", fmt.Sprintf(roundJSON, ""))
	s.Until(10)
	if _, said := s.Decide(First, id, false); len(roundsAt(s.Enforced)) != 0 || !strings.Contains(said, "too soon") {
		t.Error(said)
	}
}

func TestWhoCannotBeReadIsNeitherRestrictedNorTakenOff(t *testing.T) {
	s := newRound(t, "")
	p := s.Lives(1, "520103")
	s.Until(16)
	approval := s.List()
	s.Stores.Know(p, pb.Person{Cut: true})
	s.Until(17)
	s.Told(Maker, s.Path+"/missed", `"unread":[{`, "")
	s.Told(First, s.List(), "round_list_unread", `{"rows":1}`)
	s.Stores.Know(p, pb.Person{})
	s.Until(18)
	s.Told(First, approval, Taken, `{"rows":1}`)
	s.WantOnCode(p, "yellow due")
}

func TestWhomOneOfficeTookOffNoOtherLists(t *testing.T) {
	s := newRound(t, "")
	p := s.Lives(1, "520103001")
	s.Until(16)
	county := s.List()
	s.Told(Maker, path.Dir(s.ListOf("?division=520103001"))+"/rows/withdrawal", Taken, `{"person":%q}`, p)
	s.Told(First, county, "round_list_outdated", `{"rows":1}`)
	s.Told(Maker, s.Path+"/missed", `"people":[]`, "")
}

func TestWhomAnEarlierEditionKeptAtHomeMissedNoRound(t *testing.T) {
	s, editions := newRound(t, ""), 0
	send := func(p identity.Person, reason string) string {
		editions++
		s.Later(time.Minute)
		_, _, head := s.As(Maker, "POST", "/v1/lists", fmt.Sprintf(`{"source":"520103","reference":"G%x","reason":%q,"upload":"%064d"}`, p[:2], reason, editions))
		list := path.Base(head.Get("Location"))
		s.Told(Maker, "/v1/lists/rows/batch", Taken, `{"rows":[{"list":%q,"person":%q,"from":"2022-03-01T12:00:00Z"}]}`, list, p)
		return list
	}
	kept, waited, freed := s.Lives(1, "520103"), s.Lives(2, "520103"), s.Lives(3, "520103")
	for _, p := range []identity.Person{kept, waited, freed} {
		s.ApproveAsShown(send(p, "close_contact"))
	}
	s.ApproveAsShown(send(freed, "spacetime"))
	waiting := send(waited, "spacetime")
	s.Until(14)
	s.ApproveAsShown(waiting)
	s.ApproveAsShown(send(kept, "spacetime"))
	s.Until(16)
	if page := s.Missed(""); len(page.People) != 1 || page.People[0].Person != freed.String() {
		t.Errorf("%v", page.Counts)
	}
	s.WantOnCode(kept, "yellow")
}

func TestWhoseReleaseWaitedMissedNoRound(t *testing.T) {
	s := newRound(t, "")
	kept, freed := s.Lives(1, "520103"), s.Lives(2, "520103")
	s.ApproveAsShown(s.WaitingList("G1", kept, freed))
	release := func(p identity.Person) string {
		s.Later(time.Minute)
		return s.Propose("/v1/releases", LiftJSON(p, s.InForce(p)[0]))
	}
	s.MustDecide(First, release(freed), false)
	waiting := release(kept)
	s.Until(14)
	s.MustDecide(First, waiting, false)
	s.Until(16)
	if page := s.Missed(""); len(page.People) != 1 || page.People[0].Person != freed.String() {
		t.Errorf("%v", page.Counts)
	}
}

func TestWhomWaitingRulesWereToFreeMissedNoRound(t *testing.T) {
	for hours, want := range map[time.Duration]string{0: "green due", 14: "green"} {
		s := newRound(t, "")
		p := s.Lives(1, "520103")
		s.ApproveAsShown(s.WaitingList("G1", p))
		id := s.ProposeAs(RulesMaker, "/v1/rule-sets", RulesDraft(t, 1, Now.Add(30*time.Minute), ContactsAreFree...))
		s.Later(hours * time.Hour)
		s.ApproveRules(id)
		s.Until(16)
		s.WantOnCode(p, want)
	}
}

func TestGivingWayToAnotherListSparesNobody(t *testing.T) {
	s := newRound(t, "")
	p := s.Lives(1, "520103001")
	s.Until(16)
	county := s.List()
	s.ListOf("?division=520103001")
	s.Told(First, county, Taken, `{"rows":1}`)
	s.Until(17)
	s.ListOf("?division=520103001") // takes them off the township's
	s.Told(Maker, s.Path+"/missed", `"due":1`, "")
	s.Until(18)
	s.MustDecide(First, s.Propose(path.Dir(county)+"/withdrawal", `{"reason":"too early"}`), false)
	s.Until(19)
	s.WantOnCode(p, "green due")
	s.Told(First, s.List(), Taken, `{"rows":1}`)
	s.WantOnCode(p, "yellow due")
}

func TestARoundIsANextStep(t *testing.T) {
	s := newRound(t, "")
	p := s.Lives(1, "520103")
	s.Until(2)
	a := s.Show(p, "")
	closes := Now.Add(13 * time.Hour)
	if len(a.NextSteps) != 1 || !a.NextSteps[0].Notice || !a.NextSteps[0].Until.Equal(closes) {
		t.Errorf("now: %+v", a.NextSteps)
	}
	if len(a.LaterSteps) != 1 || a.LaterSteps[0].Code != "round_missed" || !a.LaterSteps[0].AppearsAt.Equal(closes) {
		t.Errorf("later: %+v", a.LaterSteps)
	}
	restriction := RestrictionID(s.Accept("/v1/restrictions", RestrictionJSON(p, "")))
	s.Until(3)
	if got := fmt.Sprint(s.Show(p, "&lang=en").NextSteps); !strings.Contains(got, "do not queue") {
		t.Errorf("restricted: %s", got)
	}
	s.Accept("/v1/releases", ReleaseJSON(p, restriction))
	if got := s.Show(p, "&lang=en").NextSteps[0].Text; got != "第一轮: You are excused" {
		t.Errorf("released: %s", got)
	}
}

// Goal: a round of 520103 uses the rule of package residence. Each story is one person's past.
func TestARegisterCountsInARoundUnlessASwabOrARemovalSaysOtherwise(t *testing.T) {
	const number = "11010519491231002X"
	for story, want := range map[string]string{
		"entered:520103":                               "due",
		"entered:520103 swabbed:520103":                "due",
		"entered:520103 swabbed:520102":                "due",
		"entered:520103 swabbed:520302":                "elsewhere",
		"applied:520103 died:520103":                   "",
		"entered:520103 swabbed:520102 nucleic_down":   "unknown",
		"entered:520103 swabbed:520102 swabbed:520103": "due",
		"entered:520103 removed:520103":                "",
		"entered:520102 entered:520103":                "due",
		"entered:520103 entered:520102":                "",
		"entered:520103 entered:520102 swabbed:520103": "due",
		"entered:520102 entered:520103 swabbed:520102": "",
		"entered:520102 swabbed:520103":                "",
		"entered:520102 listed:520103":                 "isolated",
		"applied:520103 swabbed:520102 removed:520103": "due",

		"entered:520103 swabbed_13_days_ago:520302":                "elsewhere",
		"entered:520103 swabbed_15_days_ago:520302":                "due",
		"entered:520103 swabbed_15_days_ago:520102 nucleic_down":   "due",
		"entered:520102 entered:520103 swabbed_15_days_ago:520102": "due",
		"entered:520103 entered:520102 swabbed_15_days_ago:520103": "",
	} {
		t.Run(story, func(t *testing.T) {
			s := newRound(t, "")
			p := s.PersonOf(number)
			s.Stores.Sites = map[int64]string{}
			swabbedAgo := func(age time.Duration, county string) {
				tube := Tested(pb.OutcomeNegative, 1, age)
				s.Stores.Know(p, pb.Person{Tubes: []pb.Tube{tube}})
				s.Stores.Sites[tube.SampledAt] = county
			}
			for step := range strings.FieldsSeq(story) {
				what, county, _ := strings.Cut(step, ":")
				row := fmt.Sprintf(`"document":%s,"name":"王示例","division":%q`, Resident(number), county)
				switch s.Later(time.Minute); what {
				case "entered":
					s.Told(Provincial, "/v1/residents/batch", Taken, `{"rows":[{%s}]}`, row)
				case "removed":
					s.Told(Provincial, "/v1/residents/batch", Taken, `{"rows":[{"action":"remove",%s}]}`, row)
				case "died":
					s.Told(Provincial, "/v1/residents/batch", Taken, `{"rows":[{"action":"remove","deceased":true,%s}]}`, row)
				case "applied":
					s.Told(PhoneOf(p), "/v1/citizens", Taken, `{%s}`, row)
				case "listed":
					s.ListsAsLivingIn(p, county)
				case "swabbed":
					s.Stores.Sites[s.Found(p, step, pb.OutcomeNegative).UnixMilli()] = county
				case "swabbed_13_days_ago":
					swabbedAgo(13*WholeDay, county)
				case "swabbed_15_days_ago":
					swabbedAgo(15*WholeDay, county)
				default:
					s.Stores.Kill("nucleic")
				}
			}
			s.Until(15)
			page := s.Missed("")
			if got := strings.Join(slices.Collect(maps.Keys(page.Counts["520103"])), " "); got != want || (len(page.People) == 1) != (want == "due") {
				t.Errorf("%v with %d people named, want %q", page.Counts, len(page.People), want)
			}
		})
	}
}

// Goal: a walk over residents, which keeps the time of its start, does not make itself and the codes beside it read
// what is declared for everybody again for each person.
func TestALongWalkSharesTheReadingOfOtherRequests(t *testing.T) {
	h := NewDisplay(t, 1)
	c, reads := h.API.Internals().Core, 0
	declared := core.NewRecent(c, func(machine.Reader) int { reads++; return reads })
	began := c.Now()
	h.Clock.Advance(5 * time.Second)
	for range 100 {
		declared.Get(began)
		declared.Get(c.Now())
	}
	if reads != 1 {
		t.Errorf("%d reads for 100 people", reads)
	}
}
