package privacy_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/audit"
	"qianma/cluster/fact"
	"qianma/cluster/retention"
	"qianma/display/api"
	"qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/forget"
	"qianma/internal/domain/identity"
)

// tombstone erases a person in the first shard. The others learn of it with the votes.
func tombstone(h *Display, p identity.Person) {
	h.Later(time.Second)
	h.CommitIn(0, retention.Erasure{Person: p, Until: h.Clock.Now().UnixMilli()}.Fact())
	h.Later(time.Second)
}

// refilled is a new display that has got what stays, and any part of what is going.
func refilled(g *Enforced, dice *rand.Rand) *Enforced {
	other, m := g.OtherCarrier(), forget.New(Static.Kinds, nil).Keyed(g.API.Hasher)
	for shard := range g.Proposer.Shards() {
		rows, b := g.Proposer.State(shard), fact.Block{First: 1}
		terms := retention.TermsOf(rows)
		for _, f := range g.FactsIn(shard) {
			if dice.IntN(2) == 0 {
				f = terms.Sweep(m, rows, f)
			}
			if f != nil {
				b.Body, b.Count = fact.AppendFact(b.Body, f), b.Count+1
			}
		}
		if err := other.Proposer.Ingest(shard, []fact.Block{b}); err != nil {
			g.T.Fatal(err)
		}
	}
	return other
}

func TestAListOutlivesAnErasedRowAndDoesNotBringItBack(t *testing.T) {
	g, all, dice := NewEnforced(t), People(1, 7), rand.New(rand.NewPCG(1, 1))
	p := g.Outside(50)
	list := g.Sent("file", `,"name":"测试员","ends_with":{"negatives":1}`, p)
	g.Says(Maker, RowsPath, RowsJSON(list, "", all...), `"rejected":0`)
	g.ApproveList(First, list, 7, OneTaken)
	g.Later(time.Hour)
	g.NegativeNow(p)
	tombstone(g.Display, p)
	for _, step := range []func(...retention.Preserved){func(...retention.Preserved) {}, g.BothVote, g.SweepAll} {
		step()
		for _, at := range []*Enforced{g, refilled(g, dice)} {
			at.WantLevel("red", all...)
			at.WantLevel("green", p) // the negative is hidden too
		}
	}
	again := g.ListOf(fmt.Sprintf(`,"upload":"file after %s"`, list))
	g.Says(Maker, RowsPath, RowsJSON(again, `,"name":"测试员"`, p), `"erased"`)
	g.Says(Maker, "/v1/restrictions", ContactJSON(p, fmt.Sprintf(`,"at":%q`, Now.Format(time.RFC3339))), `"erased"`)
	g.WantGone(p)
	g.Imposes("another file", g.Cell("from", 0), p)
	g.SweepAll()
	g.WantLevel("red", p)

	g.Later(500 * WholeDay)
	g.SweepAll()
	g.WantGone(all[0])
	g.Says(Maker, RowsPath, RowsJSON(g.ListOf(""), fmt.Sprintf(`,"at":%q,"from":%[1]q`, Now.Format(time.RFC3339)), all[0]), `"expired"`)
}

func TestAListHoldsWhenItsOtherRowsHaveExpired(t *testing.T) {
	g := NewEnforced(t)
	list := g.Sent("file", g.Cell("from", 200*WholeDay)+g.Cell("until", 500*WholeDay), Somebody(1))
	g.Says(Maker, RowsPath, RowsJSON(list, "", Somebody(2)), Taken)
	g.ApproveList(First, list, 2, OneTaken)
	g.Later(450 * WholeDay)
	g.SweepAll()
	g.WantGone(Somebody(2))
	g.Peer(func(*api.Config) {}).WantLevel("red", Somebody(1))
}

func TestAnErasureHidesOnEveryRoute(t *testing.T) {
	f, dir := NewFamily(t), t.TempDir()
	g, p := f.Peer(func(c *api.Config) { c.LooksDir, c.SweepFiles = dir, true }), f.Mother
	f.EnterGuardian(Maker, "{"+f.Pair+`,"evidence":"form 2"}`)
	f.MotherSees(`"colour"`)
	g.NegativeNow(p)
	list := g.Imposes("file", `,"division":"520103"`, p)
	g.Appealed(p, "")
	waits := g.Propose("/v1/restrictions/batch", `{"rows":[`+ContactJSON(p, "")+","+ContactJSON(Somebody(3), "")+`]}`)
	g.Told(Caller("east-gate", "520103", access.Gate), "/v1/verify", "present", `{"token":"","person":%q}`, p)
	g.MustPass("roster")
	g.Surveyed(time.Minute)
	seen, whose := g.Show(p, "").Seen, "?person="+p.String()
	shows := func(want bool) {
		t.Helper()
		for path, sign := range map[string]string{
			"/v1/record" + whose: "close_contact", "/v1/restrictions" + whose: "close_contact", "/v1/appeals" + whose: `"appeal"`,
			"/v1/appeals?division=520103": p.String(), "/v1/lists/" + list + "/rows": p.String(),
			"/v1/approvals": p.String(), "/v1/approvals/" + waits: p.String(), "/v1/code" + whose: `"known":true`,
			"/v1/record?person=" + f.Child.String(): p.String(), "/v1/consents?person=" + f.Child.String(): p.String(),
		} {
			if status, said, _ := g.As(Provincial, "GET", path, ""); status >= 500 || strings.Contains(said, sign) != want {
				t.Errorf("%s, shown %t: %d %s", path, want, status, said)
			}
		}
		if looks, _ := g.API.LooksAt(t.Context(), new(PhoneOf(p)), audit.Query{Person: p.String()}); len(looks) > 0 != want {
			t.Errorf("shown %t: %v", want, looks)
		}
	}
	shows(true)
	tombstone(g.Display, p)
	shows(false)
	f.MotherSees("forbidden")
	if a := g.Show(p, "&seen="+seen); a.Data.Stale || a.Seen == seen {
		t.Errorf("a phone that saw more: %s, %s", ReasonsOf(a), a.Seen)
	}
	g.Later(2 * WholeDay)
	g.SweepAll()
	g.Approves(waits, `"erased"`)
	g.WantLevel("red", Somebody(3))
	g.Later(WholeDay)
	g.SweepAll()
	shows(false)
	g.WantGone(p)
	g.MustPass("sweep-looks")
	g.MustPass("sweep-last-known")
	files, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
	if raw, err := os.ReadFile(files[0]); err != nil || NamesPerson(raw, displaypb.Person(p)) {
		t.Errorf("the looks: %s, %v", raw, err)
	}
}

func TestAnErasureEndsSessionsAndALaterOneCounts(t *testing.T) {
	s, own := NewSignIns(t), NewPhone("a")
	s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "")
	unused := s.Slip(MotherID)
	tombstone(s.Display, s.PersonOf(MotherID))
	s.Renew("pass_revoked", own, own.Owner)
	own = NewPhone("b")
	s.Open("slip_invalid", own, ResidentCard(MotherID), unused, "")
	s.Open("", own, ResidentCard(MotherID), s.Slip(MotherID), "")
	s.Later(100 * WholeDay)
	s.SweepAll()
	s.Renew("", own, own.Owner)
}

func TestOnlyThePreservedKeepTheirProposals(t *testing.T) {
	g := NewEnforced(t)
	kept := g.Propose("/v1/restrictions", ContactJSON(Somebody(1), ""))
	g.Propose("/v1/restrictions", ContactJSON(Somebody(2), ""))
	g.Later(420 * WholeDay)
	g.SweepAll(retention.Preserved{Person: Somebody(1)})
	g.Told(Maker, "/v1/approvals/"+kept, Somebody(1).String(), "")
	g.WantGone(Somebody(2))
}

// Goal: no sweep changes a colour, wherever it stops.
// Method: seeded stories of editions, releases, appeals and joins in two counties, with one long measure that
// may be released. As they expire, a display that holds any part of what is going is held against one that has all.
func TestForgettingChangesNoColour(t *testing.T) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := Somebody(1)
			s := &TableStory{Colour: "green", Enforced: NewEnforced(t), Rand: rand.New(rand.NewPCG(seed, 1)), Documents: []identity.Person{p}, Counties: []string{"520103", "520102"}}
			s.Happen()
			for range 40 {
				s.Later(time.Hour)
				s.Check(OneOf(s, s.Send, s.Send, s.Approve, s.Approve, s.Withdraw, s.Happen, s.Release, s.Appeal, s.Accept, s.Sign, s.Test, s.Join))
			}
			long := RestrictionID(s.Display.Accept("/v1/restrictions", RestrictionJSON(p, s.Cell("from", 100*WholeDay)+s.Cell("until", 460*WholeDay))))
			if s.Later(time.Hour); seed%2 == 0 {
				s.Display.Accept("/v1/releases", ReleaseJSON(p, long))
			}
			whole, everybody := refilled(s.Enforced, s.Rand), slices.Concat(s.Documents, People(102, 110))
			tombstone(s.Display, Somebody(101))
			for _, days := range []time.Duration{0, 2, 401, 12, 30, 30, 400} {
				s.Later(days * WholeDay)
				s.BothVote()
				half := refilled(s.Enforced, s.Rand)
				s.SweepAll()
				for _, p := range everybody {
					var want api.Answer
					whole.GetAs(PhoneOf(p), "/v1/code?person="+p.String(), &want)
					half.WantLevel(want.Level, p)
					s.WantLevel(want.Level, p)
				}
			}
			if len(s.Documents) == 1 {
				s.WantGone(p)
			}
		})
	}
}

func TestAnErasureHidesTasks(t *testing.T) {
	for kind := range TaskMakers {
		g, p, _ := WithTask(t, kind)
		tombstone(g.Display, p)
		if owed := g.OwedBy(Maker); len(owed) > 0 && kind != "lead" && kind != "stray" { // those are nobody's yet
			t.Errorf("%s: %+v", kind, owed)
		}
	}
}

func TestAListStaysForARowThatEndsYearsLater(t *testing.T) {
	for _, level := range []string{"red", "green"} {
		g, p := NewEnforced(t), Somebody(1)
		g.PublishPolicy(`"measures":400`)
		if list := g.Imposes("file", g.Cell("from", 700*WholeDay)+g.Cell("until", 1000*WholeDay), p); level == "green" {
			g.Undo(list)
		}
		for _, step := range []struct {
			days  time.Duration
			level string
			kept  int
		}{{900, level, 1}, {110, "green", 0}} {
			g.Passes(step.days * WholeDay)
			kept := g.RetentionOrders().Preserved
			g.SweepAll(kept...)
			if g.Peer(func(*api.Config) {}).WantLevel(step.level, p); len(kept) != step.kept {
				t.Errorf("%+v: %v are preserved", step, kept)
			}
		}
	}
}
