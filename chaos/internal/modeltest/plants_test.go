//go:build !race

package modeltest

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"qianma/chaos/internal/overlay"
)

var plant = flag.Bool("plants", false, "build this test once more, with faults planted")

// finders is how many seeds have to find each fault. One alone may be luck, which the next change
// of the draws takes away.
const finders = 3

// TestPlantedFaultsAreFound shows that the usual seeds would notice: with any one of the faults
// awake, several of them fail.
func TestPlantedFaultsAreFound(t *testing.T) {
	if !*plant {
		t.Skip("make model-faults runs it")
	}
	dir, edits := t.TempDir(), map[string][]overlay.Edit{}
	for name, all := range plants {
		for _, e := range all {
			edits[name] = append(edits[name], overlay.Edit{File: e.File, From: e.From, To: strings.ReplaceAll(e.To, "PLANTED", `planted("`+name+`")`)})
		}
	}
	list, moved, err := overlay.Write(must(filepath.Abs("../../..")), dir, edits, nil)
	check(err)
	binary := filepath.Join(dir, "planted.test")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-w", "-overlay", list, "-o", binary).CombinedOutput(); err != nil {
		t.Fatalf("the product does not build with its plants: %v\n%s", err, out)
	}
	for _, name := range slices.Sorted(maps.Keys(plants)) {
		t.Run(name, func(t *testing.T) {
			if moved[name] != nil {
				t.Fatal(moved[name])
			}
			t.Parallel()
			test := "^TestProductAgreesWithTheModel$"
			if strings.HasPrefix(name, "a-sweep-") {
				test = "^TestSweepsChangeNoColour$"
			}
			if strings.HasPrefix(name, "a-patient-") {
				test = "^TestAResultColoursOnlyItsPatients$"
			}
			run := exec.Command(binary, "-test.run", test, "-seeds", "40", "-year-seeds", "24", "-failures", strconv.Itoa(finders), "-stories", "1")
			run.Env = append(os.Environ(), "PLANT="+name)
			out, _ := run.CombinedOutput() // it has to fail
			_, story, _ := strings.Cut(string(out), "seed ")
			if n := strings.Count(story, differs); n < finders {
				t.Fatalf("%d seeds find it, want %d: give its steps a theme in chaos/internal/history/draw.go\n%s", n, finders, out)
			}
			t.Log("seed " + strings.TrimSuffix(story, "FAIL\n"))
		})
	}
}

func TestEveryPlantHasItsPlace(t *testing.T) {
	_, moved, err := overlay.Write(must(filepath.Abs("../../..")), t.TempDir(), plants, nil)
	check(err)
	for name, err := range moved {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// unless takes a condition out of an if.
func unless(file, condition string) overlay.Edit {
	return overlay.Edit{File: file, From: condition + " {", To: condition + " && !PLANTED {"}
}

// first puts a statement before the text.
func first(file, text, statement string) overlay.Edit {
	return overlay.Edit{File: file, From: text, To: "if PLANTED {\n" + statement + "\n}\n" + text}
}

// plants are faults that release 0.2 had, some that a sweep might, and those by which release 0.6 mistook a patient.
var plants = map[string][]overlay.Edit{
	"a-patient-shares-another-sites-tube": {
		first("nucleic/api/place_swabs.go", "p := a.newPeeker()", "return"),
	},
	"a-patient-is-not-read": {
		unless("nucleic/api/place_results.go", "if r.patient != nil"),
	},
	"a-patient-gets-the-result-of-any-site": {
		first("nucleic/api/place_results.go", "return nil, explain(numberAmbiguous)\n\t}\n\treturn last.code, nil", "return last.code, nil"),
	},
	"a-patient-is-forgotten-before-the-swab": {
		first("nucleic/api/place_results.go", "return waiting, nil\n}\n\n// heldCodeOfPatient", "return nil, nil"),
	},
	"a-patient-of-today-gets-yesterdays-result": {
		first("nucleic/api/place_results.go", "hasMoved := !bytes.Equal(c.code, last.code)", "return false"),
	},
	"a-patient-at-the-other-carrier-gets-the-result": {
		first("nucleic/api/separate.go", "return q.api.sync != nil &&", "return false"),
	},
	"a-patient-whose-positive-is-rejected-has-no-task": {
		first("nucleic/api/held.go", "var held []row", "return nil"),
	},
	"a-patient-joins-a-reported-tube": {
		first("nucleic/rules/effect.go", "gainsResult := func", "return false"),
	},
	"a-sweep-takes-the-negatives-that-ended-a-measure": {
		unless("display/internal/privacy/datapolicy/counted_tests.go", "if e.Negatives > 0"),
	},
	"a-sweep-trusts-wrong-clocks": {
		first("cluster/retention/ballot.go", "v.Trusted = last.Trusted", "return"),
	},
	"a-sweep-leaves-what-has-expired": {
		first("cluster/retention/terms.go", "return t.Horizons.Passed(c, at) &&", "return false"),
	},
	"a-countys-red-is-green-next-door": {
		{File: "display/internal/restriction/restrictions/input.go", From: `f.Scope = "province"`, To: `f.Scope = map[bool]string{false: "province", true: f.Source}[PLANTED]`},
	},
	"a-county-withdraws-anothers-list": {
		unless("display/internal/restriction/lists/withdraw.go", "all, f)\n\t}\n\tif bad := req.Visit.Over(l.Opened.Source); bad != nil"),
		first("display/rules/kinds.go", "if l := ListOf(held.Reader(displaypb.Person{}), f.List); l.Opened != nil {", "return nil"),
	},
	"a-county-refuses-anothers-appeal": {
		unless("display/internal/restriction/appeals/answer.go", "v.Over(a.Division); bad != nil"),
		unless("display/internal/restriction/appeals/answer.go", "!access.Above(source, a.Division)"),
	},
	"a-county-publishes-the-rules": {
		unless("display/internal/outbreak/rulesets/rulesets.go", "req.Visit.Over(kinds.Province); bad != nil"),
		{File: "display/internal/store/decisions/decisions.go", From: "*displaypb.RuleSetPublished) []string { return", To: "*displaypb.RuleSetPublished) []string { if PLANTED { return nil }; return"},
	},
	"an-approver-signs-their-own-row": {
		first("display/internal/approval/approvals/lists.go", "return slices.ContainsFunc(names, func(other string) bool {", "return false"),
	},
	"a-rule-service-softens-a-decision": {
		unless("display/internal/restriction/restrictions/checks.go", "if row.Softens"),
		{File: "display/rules/reference.go", From: "event.Supersedes(&newer.Fact, &h.Fact)", To: "(PLANTED || event.Supersedes(&newer.Fact, &h.Fact))"},
	},
	"an-edition-restarts-the-clock": {
		first("display/internal/restriction/editions/editions.go", "candidate := inherit(t.Sets, in, *f, h)", "if f.Evidence != h.Fact.Evidence {\ncontinue\n}"),
	},
	"an-edition-rests-on-the-one-before": {
		first("display/internal/restriction/lists/rows.go", "if status == rowIsNew {",
			"if status == rowInForce {\nout = b.h.RowOf(&displaypb.Proposed{Person: f.Person, List: d.list.ID, At: f.At})\n}"),
		unless("display/internal/restriction/lists/withdraw.go", "if depends"),
	},
	"an-appeal-lifts-what-came-later": {
		{File: "display/internal/restriction/appeals/history.go", From: "return appealedRow.ID == h.ID ||", To: "return PLANTED || appealedRow.ID == h.ID ||"},
	},
	"rules-that-were-called-off-return": {
		{File: "display/colour/ruleset.go", From: "&& !calledOff(sets, rs)", To: "&& (PLANTED || !calledOff(sets, rs))"},
	},
	"an-approval-is-off-the-record": {
		first("display/internal/approval/approvals/audit.go", "defer v.Flush()", "return"),
	},
	"the-approver-sees-nobody-of-a-list": {
		first("display/internal/approval/approvals/show.go", "revisions, err := s.cfg.Lists.Revisions(", "return nil"),
	},
	"a-booth-voids-anothers-swab": {
		first("nucleic/api/scope.go", "rows, unknown := t.Members, rules.ResultNone", "return nil"),
	},
	"one-hand-voids-a-positive": {
		{File: "nucleic/rules/effect.go", From: "\t\treturn w.concernsResult()\n", To: "\t\treturn w.concernsResult() && !PLANTED\n"},
	},
	"a-lab-overrules-anothers-positive": {
		first("nucleic/rules/effect.go", "return slices.ContainsFunc(w.reports, func(res nucleicpb.Resulted) bool {", "return false"),
	},
}
