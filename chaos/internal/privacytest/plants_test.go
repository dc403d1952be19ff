//go:build !race

package privacytest

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"qianma/chaos/internal/overlay"
)

var withPlants = flag.Bool("plants", false, "build this test once more, with each check taken out in turn")

const (
	purposes = "display/internal/service/disclosure/purposes.go"
	trail    = "display/internal/person/sessions/trail.go"
	contact  = "display/internal/task/tasks/contact.go"
	stored   = "display/internal/service/core/contact.go"
	homes    = "display/internal/service/residence/sources.go"
)

// plants each take one check out, by inserting code before a text of the product. They name the actor who must then
// find a detail. The first two are the ways in which a whole register could be read.
var plants = []struct{ name, actor, file, before, insert string }{
	{"a-list-shows-the-register", "officer_in_520523", "display/internal/restriction/lists/people.go", "sent = response.Disclose(", "if PLANTED { sent = known }\n"},
	{"one-code-opens-everything", "its_own_sign-in_code$", purposes, "o.from == 0", "PLANTED || "},
	{"no-purpose-is-checked", "approver_in_520103", "display/internal/service/disclosure/disclosure.go", "why.holdsFor(r.visit)", "PLANTED || "},
	{"nothing-is-audited", "who_has_claimed", "display/internal/service/disclosure/disclosure.go", "!r.audited[entry]", "!PLANTED && "},
	{"notes-keep-telephones", "approver_in_520103", "display/internal/service/disclosure/disclosure.go", `details.Note != ""`, "!PLANTED && "},
	{"a-linked-document-is-own", "at_the_identity_provider", "display/internal/privacy/export/held.go", "d.joined {\n\t\treturn disclosure", "!PLANTED && "},
	{"anybody-is-the-person", "at_the_identity_provider", purposes, "o.isPerson &&", "PLANTED || "},
	{"a-colleagues-claim-counts", "officer_in_520103", purposes, "return claimedByCaller", "claimedByCaller = claimedByCaller || PLANTED && t.Acts.State == rules.TaskClaimed\n"},
	{"a-claim-outlasts-the-territory", "moved_to_another", purposes, "return claimedByCaller", "if PLANTED { t.Division = v.Home() }\n"},
	{"a-closed-request-counts", "approver_in_520103", purposes, "return v.Caller != nil && !r.Closed", "r.Closed = r.Closed && !PLANTED\n"},
	{"any-office-reads-a-request", "approver_in_520523", purposes, "return v.Caller != nil && !r.Closed", "if PLANTED && v.Caller != nil { r.Division = v.Home() }\n"},
	{"nobody-reads-a-request", "nobody", purposes, "return v.Caller != nil && !r.Closed", "if PLANTED && v.Caller == nil { return !r.Closed }\n"},
	{"an-approver-is-a-sender", "approver_in_520103", purposes, "return v.Caller != nil && v.Caller.Roles", "if PLANTED { return v.Caller != nil && v.Covers(s.Office) }\n"},
	{"any-office-is-the-sender", "officer_in_520523", purposes, "return v.Caller != nil && v.Caller.Roles", "if PLANTED { s.Office = v.Home() }\n"},
	{"the-province-sent-real-names", "an_officer_of_the_province", stored, "stored.PhoneListed ||", "PLANTED || "},
	{"a-session-reads-later-swabs", "its_own_sign-in_code$", "display/internal/privacy/export/particulars.go", "shown := d.show(", "if PLANTED { d.asPerson = d.asPerson.ForSent(swab.SampledAt, vault.Citizen{}) }\n"},
	{"a-session-reads-what-others-sent", "its_own_sign-in_code$", purposes, "details.Sender == o.caller", "PLANTED && sentAt > o.from || "},
	{"the-province-needs-nobody-else", "two_of_its_own", trail, "byOthers || !slip", "PLANTED || "},
	{"any-issuer-is-the-province", "two_booths", trail, "byProvince || slip", "PLANTED || "},
	{"any-consent-opens-the-past", "makes_itself_a_guardian", trail, "from := m.GivenAt", "if PLANTED { m.GivenAt = 0 }\n"},
	{"an-offices-consent-opens-the-past", "whom_an_office_has_entered", trail, "from := m.GivenAt", "if PLANTED && m.Officer != \"\" { m.GivenAt = 0 }\n"},
	{"a-stranger-is-a-guardian", "citizen_in_520523", trail, `if err != nil || m.Role == ""`, "if PLANTED && m.Role == \"\" { return 0, nil }\n"},
	{"an-application-opens-other-lists", "officer_in_520523", stored, "IsLocalTo(f.Source, division)", "PLANTED || "},
	{"a-backdated-application-opens-the-register", "officer_in_520523", stored, "!IsLocalTo(f.Division, division)", "!PLANTED && "},
	{"a-register-takes-over-the-telephone", "officer_in_520523", "display/internal/person/citizens/reported.go", "origin != FromRegister ||", "PLANTED || "},
	{"an-arrival-opens-the-register", "officer_in_520523", contact, "requests == nil {", "PLANTED || "},
	{"an-arrival-opens-other-arrivals", "officer_in_520523", contact, "requests != nil && !core.IsLocalTo", "!PLANTED && "},
	{"a-list-shows-other-registers", "officer_in_520523", homes, "!colour.Within(a.Division, office)", "!PLANTED && "},
	{"a-list-shows-applications", "officer_in_520103", homes, "details.IsByOffice() {", "PLANTED || "},
	{"the-province-has-residents", "an_officer_of_the_province", homes, "!core.NamesCounty(office)", "!PLANTED && "},
	{"the-province-is-a-registrar", "an_officer_of_the_province", purposes, "return r.Sender.holdsFor(v)", "if PLANTED { r.Office = v.Home() }\n"},
	{"a-ward-opens-any-guardian", "officer_in_520523", "display/internal/task/tasks/guardian.go", "if !isLocal && !mayCrossCounties", "if PLANTED { isLocal, requests, related.isInDocument = true, nil, true }\n"},
	{"an-unclaimed-task-opens", "officer_in_520103", contact, "if !response.Permits(why)", "if PLANTED { why.Acts = &rules.Task{Person: acts.Person, State: rules.TaskClaimed, Operator: in.Operator} }\n"},
}

// writeOverlay returns the file for go build -overlay, which has all plants.
func writeOverlay(t *testing.T) string {
	edits := map[string][]overlay.Edit{}
	for _, p := range plants {
		edits[p.name] = []overlay.Edit{{File: p.file, From: p.before, To: strings.ReplaceAll(p.insert, "PLANTED", `planted("`+p.name+`")`) + p.before}}
	}
	file, moved, err := overlay.Write(must(filepath.Abs("../../..")), t.TempDir(), edits, nil)
	check(err)
	for name, err := range moved {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	return file
}

func TestEveryPlantHasItsPlace(t *testing.T) { writeOverlay(t) }

// TestPlantedFaultsAreFound shows that TestNoRouteExposesAResident fails without any one of the checks.
func TestPlantedFaultsAreFound(t *testing.T) {
	if !*withPlants {
		t.Skip("make model-faults runs it")
	}
	binary := filepath.Join(t.TempDir(), "planted.test")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-w", "-overlay", writeOverlay(t), "-o", binary).CombinedOutput(); err != nil {
		t.Fatalf("the product does not build with its plants: %v\n%s", err, out)
	}
	for _, p := range plants {
		t.Run(p.name, func(t *testing.T) {
			run := exec.Command(binary, "-test.run", "TestNoRouteExposesAResident/as/"+p.actor)
			run.Env = append(os.Environ(), "PLANT="+p.name)
			out, _ := run.CombinedOutput() // it has to fail
			if !strings.Contains(string(out), " shows ") {
				t.Errorf("the test does not find it:\n%s", out)
			}
		})
	}
}
