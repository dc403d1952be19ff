package privacy_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	dpb "qianma/display/displaypb"
	. "qianma/display/internal/displaytest"
	"qianma/display/internal/store/decisions"
	"qianma/display/internal/store/forget"
	"qianma/display/internal/store/index"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

// caseEvidence names the person of gate.resident.
const caseEvidence = `,"evidence":"病例110105 19491231 002x"`

// wantUnnamed wants the birthday in that number in no fact, row or proposal, and the pseudonym in tombstones alone.
func wantUnnamed(g *Enforced, p identity.Person) {
	g.T.Helper()
	for shard := range g.Proposer.Shards() {
		for _, raw := range g.FactsIn(shard) {
			f, _ := dpb.Decode(raw)
			if made, ok := f.(*dpb.ProposalMade); ok {
				raw, _ = g.API.Vault.OpenBytes(made.Proposal, made.KeyID, made.Sealed)
				var content dpb.ProposalContent
				if content.Decode(raw) == nil && len(content.Rows) == 1 { // the erasure's own is its tombstone
					f, _ = dpb.Decode(content.Rows[0].Command)
				}
			}
			if _, tombstone := f.(*dpb.PersonErased); f != nil && !tombstone && (NamesPerson(raw, dpb.Person(p)) || bytes.Contains(raw, []byte("491231"))) {
				g.T.Errorf("%s names the person", f.Kind())
			}
			if a, ok := f.(*dpb.Appealed); ok && len(a.Sealed) > 0 {
				g.T.Error("an appeal has its sender's words")
			}
		}
		for key, value := range RowsIn(g.Proposer.State(shard)) {
			if strings.Contains(value, "491231") {
				g.T.Errorf("the row %q has the number", key)
			}
		}
	}
}

// Goal: an erasure takes the person out of other people's records within its 14 days, and changes no colour.
func TestAnErasureReachesOtherPeoplesRecords(t *testing.T) {
	other := Somebody(1)
	for name, c := range map[string]struct {
		level string
		names func(*Enforced, identity.Person)
	}{
		"a row": {"red", func(g *Enforced, _ identity.Person) { g.Imposes("monday", caseEvidence, other) }},
		"the old form": {"red", func(g *Enforced, _ identity.Person) {
			g.Imposes("monday", `,"evidence":"病例110105491231002"`, other)
		}},
		"a released row": {"green", func(g *Enforced, _ identity.Person) {
			g.Imposes("monday", caseEvidence, other)
			g.Frees(other)
		}},
		"a released restriction": {"green", func(g *Enforced, p identity.Person) {
			g.MustDecide(First, g.Propose("/v1/restrictions", strings.Replace(ContactJSON(other, ""), "seat 12", "with "+p.String(), 1)), false)
			g.Frees(other)
		}},
		"a ward's appeal": {"red", func(g *Enforced, p identity.Person) {
			g.Told(PhoneOf(other), "/v1/consents", Taken, `{"person":%q,"guardian":%s}`, other, PersonJSON(p))
			g.Restrict(other, "")
			phone := PhoneOf(p)
			phone.Principal = p.String() + ".phone"
			g.Told(phone, "/v1/appeals", Taken, `{"person":%q,"text":"not her"}`, other)
		}},
		"a parted document": {"red", func(g *Enforced, p identity.Person) {
			g.Imposes("monday", "", other)
			g.Decides("/v1/joins", p, other)
			g.Frees(p)
			g.Decides("/v1/partings", p, other)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			g, dice := NewEnforced(t), rand.New(rand.NewPCG(1, 1))
			p, _ := g.Resident()
			c.names(g, p)
			appeals := len(g.AppealsOf(other))
			g.Erases(p, `"gone_by":"2022-03-15"`)
			g.Passes(25 * time.Hour)
			for _, step := range []func(...retention.Preserved){g.BothVote, g.SweepAll} {
				step()
				g.WantLevel(c.level, other)
				refilled(g, dice).WantLevel(c.level, other)
			}
			if wantUnnamed(g, p); len(g.AppealsOf(other)) != appeals {
				t.Error("an appeal is lost")
			}
			g.Hears(PhoneOf(other), "/v1/restrictions?person="+other.String(), "", "close_contact")
		})
	}
}

// Counties send their whole table every day, and it still has the number. A province that erased nobody says what is right.
func TestTheNextEditionKnowsARedactedRow(t *testing.T) {
	for _, released := range []bool{false, true} {
		var said [2]string
		for i := range said {
			g, other := NewEnforced(t), Somebody(1)
			p, _ := g.Resident()
			if g.Imposes("monday", caseEvidence, other); released {
				g.Frees(other)
			}
			if i == 0 {
				g.Passes(2 * time.Minute)
			} else {
				g.Erases(p)
			}
			g.SweepAll()
			list := g.Sent("tuesday", "", Somebody(3))
			_, answer, _ := g.As(Maker, "POST", RowsPath, RowsJSON(list, caseEvidence, other))
			g.ApproveAsShown(list)
			g.Later(time.Second)
			said[i] = fmt.Sprint(strings.Contains(answer, `"rejected":0`), len(g.InForce(other)))
		}
		if said[0] != said[1] {
			t.Errorf("released %t: %s, and after the erasure %s", released, said[0], said[1])
		}
	}
}

// Goal: no kind, present or future, keeps an erased person in a field of free text or of a pseudonym, unless
// the receipt counts it or says that it stays. What is redacted keeps its id.
func TestNoFieldKeepsAnErasedPerson(t *testing.T) {
	freeText := []string{"Evidence", "Reason", "Title", "Reference", "Note", "Remark", "Case", "Words", "FollowsUnder"}
	admitted := []string{"RoundExcused.Title", "PreservationOrdered.Case", "PreservationLifted.Case"}
	at, gone, m := Now.UnixMilli(), dpb.Person(Somebody(1)), forget.New(Static.Kinds, nil)
	terms := retention.Agree([]retention.Vote{{At: at, Erasures: at}}, []retention.Erasure{{Person: gone, Until: at}})
	for k := range Static.Kinds.All() {
		empty := append(protowire.AppendTag(nil, protowire.Number(k.Number), protowire.BytesType), 0)
		none, _ := dpb.Decode(empty)
		if !kinds.LifetimeOf(none).Finite { // it is nobody's, as a round or an area
			continue
		}
		kind := reflect.TypeOf(none).Elem()
		for i := range kind.NumField() {
			f, _ := dpb.Decode(empty)
			v, name := reflect.ValueOf(f).Elem(), kind.Field(i).Name
			if p := v.FieldByName("Person"); p.IsValid() {
				p.Set(reflect.ValueOf(dpb.Person(Somebody(2))))
			}
			if made := v.FieldByName("At"); made.IsValid() {
				made.SetInt(at - 1)
			}
			switch field := v.Field(i).Addr().Interface().(type) {
			case *dpb.Person:
				*field = gone
			case *[]dpb.ID:
				if name == "Documents" && k.Retention == retention.Measures || name == "Others" || name == "Crew" {
					*field = []dpb.ID{dpb.ID(gone)}
				}
			case *string:
				if slices.Contains(freeText, name) && !slices.Contains(admitted, kind.Name()+"."+name) {
					*field = identity.Person(gone).String()
				}
			}
			fact := dpb.Append(nil, f)
			kept := m.Keep(machinetest.NewMem(), terms, fact)
			if NamesPerson(kept, gone) && !slices.Contains(kinds.MentionsOf(f).Keys, identity.Person(gone).String()) {
				t.Errorf("%s.%s keeps an erased person: add it to its kind's Mentions, and the field former to its message", kind.Name(), name)
			}
			if left, _ := dpb.Decode(kept); left != nil && left.Kind() == f.Kind() && v.FieldByName("Former").IsValid() && name != "Person" && dpb.FactID(kept) != dpb.IDOf(fact) {
				t.Errorf("%s.%s: the fact has lost its id", kind.Name(), name)
			}
		}
	}
}

// Goal: a release that is redacted twice keeps the ids that other facts know it by, and a stored one is read.
func TestARedactedFactKeepsItsIDs(t *testing.T) {
	f := dpb.Released{Person: dpb.Person{1}, Evidence: "11010519491231002X", Reason: "E12345678", Approver: "wu"}
	fact := dpb.Append(nil, &f)
	for _, number := range []string{f.Evidence, f.Reason} {
		fact = index.Redact(fact, func(identifier string) bool { return identifier == number })
		left, _ := dpb.Decode(fact)
		if bytes.Contains(fact, []byte(number)) || dpb.FactID(fact) != dpb.IDOf(dpb.Append(nil, &f)) || decisions.ReleaseID(*left.(*dpb.Released)) != decisions.ReleaseID(f) {
			t.Errorf("%q", fact)
		}
	}
	const sample = "\x22\x70\x0a\x10pppppppppppppppp\x22\x19[erased fvyrmqvxe2yeialc]\xfa\x03\x40/Espy2iSzELw0/gHcCKKfrcnnQ0HyD5F/Espy2iSzELw0/gHcCKKfrcnnQ0HyD5F"
	if dpb.FactID([]byte(sample)) != dpb.IDOf([]byte("\x22\x15\x0a\x10pppppppppppppppp\x22\x01x")) || dpb.Redacted("x") != "[erased fvyrmqvxe2yeialc]" {
		t.Error("a stored fact has another id")
	}
}

func TestAForeignPassportIsKnownWithoutItsCountry(t *testing.T) {
	g, other, passport := NewEnforced(t), Somebody(1), `{"kind":"passport","number":"X4912310","country":"FRA"}`
	p := g.API.Hasher.Person(identity.Document{Kind: identity.Passport, Number: "X4912310", Country: "FRA"})
	g.NegativeNow(p)
	g.Imposes("monday", `,"evidence":"case x4912310"`, other)
	g.Passes(time.Minute)
	g.ApprovalSays(WholeApprover, g.ProposeAs(Provincial, "/v1/erasures", `{"document":`+passport+`}`), `"gone_by":"2022-03-15"`)
	g.Passes(25 * time.Hour)
	g.SweepAll()
	wantUnnamed(g, p)
	g.WantLevel("red", other)
}

// A receipt counts the references of stored records alone, and a proposal may or may not become one.
func TestAProposedReferenceDoesNotOutlastTheReceipt(t *testing.T) {
	g := NewEnforced(t)
	p, _ := g.Resident()
	id := g.Propose("/v1/restrictions", ContactJSON(Somebody(1), fmt.Sprintf(`,"reference":%q`, p)))
	g.Passes(time.Minute)
	g.Hears(Provincial, "/v1/erasures", Naming(p, ""), "decision_waits")
	g.Decide(Maker, id, true)
	g.Erases(p, `"gone_by":"2022-03-15"`, "words of a site", "neither given nor held")
	g.Passes(25 * time.Hour)
	g.SweepAll()
	wantUnnamed(g, p)
}
