package access

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
)

func operatorOf(name, division string) *Caller {
	return &Caller{Principal: name, Roles: RolesOf(Operator), Division: territory(division)}
}

func wish(principal, role, division string) Wish {
	return Wish{Principal: principal, Roles: []string{role}, Division: division}
}

func codeOfError(err error) problem.Code {
	if err == nil {
		return ""
	}
	return problem.From(err).Code
}

// give takes a grant in, and returns its one-time code.
func (h *house) give(w Wish, by *Caller) (id, code string) {
	h.Helper()
	line, id, code, err := h.grants.Grant(w, by, h.clock.Now())
	h.take(line, err)
	return id, code
}

func (h *house) stateOf(id string) string {
	found, _ := h.grants.Find(Filter{Principal: id}, h.clock.Now())
	return found[0].State
}

func (h *house) passOf(id string) string {
	h.Helper()
	pass, err := h.grants.Pass(id, h.clock.Now())
	if err != nil {
		h.Fatal(err)
	}
	return pass
}

func (h *house) wantFault(pass string, want fault) {
	h.Helper()
	if _, why := h.guard.identify(pass); why != want {
		h.Errorf("the pass gets %v, want %v", refusals[why], refusals[want])
	}
}

func TestACountysOperatorKeepsToItsTerritory(t *testing.T) {
	h := open(t, Enforce)
	county := operatorOf("wu.lei", "520103")
	theirs, _ := h.give(wish("li", "officer", "520102"), nil)
	h.give(Wish{Principal: "lis", Roles: []string{"lab"}, Division: "520102", Unit: "lab-b"}, nil)
	h.give(Wish{Principal: "head", Roles: []string{"group"}, Division: "520102", Unit: "school-1"}, nil)
	h.give(wish("school-2", "group", "520102"), nil)
	of := func(role, unit string) Wish {
		return Wish{Principal: "x", Roles: []string{role}, Division: "520103", Unit: unit}
	}
	both, _ := h.give(wish("zhao", "officer", "520103"), county)
	h.give(wish("zhao", "approver", "520102"), nil)
	h.give(wish("qian", "officer", "520103001000"), county)
	for name, c := range map[string]struct {
		Wish
		want problem.Code
	}{
		"its own county":         {wish("x", "officer", "520103"), ""},
		"a site of its own":      {of("booth", "520103-07"), ""},
		"one of its townships":   {of("booth", "520102001000-07"), problem.ScopeForbidden},
		"another county's site":  {of("booth", "520102-07"), problem.ScopeForbidden},
		"another county's group": {of("group", "School-1"), problem.ScopeForbidden},
		"that unit as a name":    {wish("school-1", "group", "520103"), problem.ScopeForbidden},
		"a group's name as unit": {of("group", "school-2"), problem.ScopeForbidden},
		"the city":               {wish("x", "officer", "520100"), problem.ScopeForbidden},
		"an auditor":             {wish("x", "auditor", "520103"), problem.ScopeForbidden},
		"every lab":              {wish("x", "lab", "520103"), problem.ScopeForbidden},
		"another county's lab":   {Wish{Principal: "x", Roles: []string{"lab"}, Division: "520103", Unit: "lab-b"}, problem.ScopeForbidden},
		"another county's name":  {wish("LI", "officer", "520103"), problem.ScopeForbidden},
		"itself, in capitals":    {wish("WU.LEI", "officer", "520103"), problem.OwnProposal},
		"a local pass's name":    {wish("Local-Operator", "booth", "520103"), problem.Invalid},
	} {
		if _, _, _, err := h.grants.Grant(c.Wish, county, noon); codeOfError(err) != c.want {
			t.Errorf("grants %s: %v, want %q", name, err, c.want)
		}
	}
	for what, may := range map[string]bool{"li": false, theirs: false, "zhao": false, both: true, "QIAN": true, "local-operator": false} {
		if _, err := h.grants.Revoke(what, "", county, noon); may && err != nil || !may && codeOfError(err) != problem.ScopeForbidden {
			t.Errorf("revokes %s: %v", what, err)
		}
	}
	if _, err := h.grants.Vouch("li", "", "the provider is away", county, noon); codeOfError(err) != problem.ScopeForbidden {
		t.Errorf("vouches for another county's officer: %v", err)
	}
	if seen, _ := h.grants.Find(Filter{For: county}, noon); len(seen) != 2 {
		t.Errorf("sees %+v", seen)
	}
}

func TestADivisionIsOneOfTheProvince(t *testing.T) {
	p := Policy{Division: "520000"}
	for _, good := range []string{"52", "5201", "520000", "520103", "522701", "520103001", "520103001000"} {
		if !p.isValidDivision(good) {
			t.Errorf("%s is refused", good)
		}
	}
	for _, bad := range []string{"云岩区", "5", "52010", "5201030", "530102", "529999", "520003", " 520103", "520103\n", "province"} {
		if p.isValidDivision(bad) {
			t.Errorf("%q is taken", bad)
		}
	}
}

func TestARevocationIgnoresCaseAndSparesTheNextGrant(t *testing.T) {
	h := open(t, Enforce)
	id, _ := h.give(wish("zhang.wei", "officer", ""), nil)
	old := h.passOf(id)
	// Issued a minute later by a carrier that has not heard.
	stale, err := h.grants.Pass(id, noon.Add(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 { // all within one second
		h.take(h.grants.Revoke("Zhang.Wei", "left", nil, noon))
		h.wantFault(old, revoked)
		id, _ = h.give(wish("ZHANG.WEI", "officer", ""), nil)
		old = h.passOf(id)
		h.wantFault(old, fine)
	}
	h.clock.Advance(time.Minute)
	h.wantFault(stale, revoked)
	if got := h.grants.List(id)[0].Principal; got != "zhang.wei" {
		t.Errorf("the name is spelt %s", got)
	}
}

// Two carriers that are cut apart each grant an administrator's role to one name. In whatever
// order the records arrive, the earlier grant alone counts.
func TestOneAdministratorsRoleOverAllGrants(t *testing.T) {
	h := open(t, Enforce)
	other := NewGrants(h.keys["mobile"], "guizhou")
	second, auditor, _, err := other.Grant(wish("Admin", "auditor", ""), nil, noon.Add(time.Second))
	h.take(second, err)
	pass := h.passOf(auditor)
	h.wantFault(pass, fine)
	if _, _, _, err := h.grants.Grant(wish("admin", "sre", ""), nil, noon); codeOfError(err) != problem.Conflict {
		t.Errorf("a second role is granted: %v", err)
	}
	first, operator, _, err := other.Grant(wish("admin", "operator", ""), nil, noon)
	h.take(first, err)
	h.wantFault(pass, excluded)
	h.wantFault(h.passOf(operator), fine)
	if _, err := h.grants.Pass(auditor, noon); err == nil || h.stateOf(auditor) != Excluded {
		t.Errorf("the later grant is %s: %v", h.stateOf(auditor), err)
	}
	h.take(h.grants.Revoke(operator, "", nil, noon))
	h.wantFault(pass, fine)
}

func TestAGrantTakesTwoOperators(t *testing.T) {
	h := open(t, Enforce)
	h.grants.Policy.TwoOperators = true
	local, li, wu := operatorOf(LocalPrincipal(Operator), ""), operatorOf("li", ""), operatorOf("wu", "")
	for _, c := range []struct {
		Wish
		by   *Caller
		want string
	}{
		{wish("early", "officer", ""), local, Waiting},
		{wish("li", "operator", ""), local, Granted},
		{wish("puppet", "operator", ""), li, Waiting},
		{wish("wu", "operator", ""), local, Granted},
		{wish("third", "operator", ""), local, Waiting},
		{wish("gy-001", "booth", ""), li, Granted},
		{wish("job", "rules", ""), li, Waiting},
	} {
		if id, _ := h.give(c.Wish, c.by); h.stateOf(id) != c.want {
			t.Errorf("%s: %s, want %s", c.Principal, h.stateOf(id), c.want)
		}
	}

	id, code := h.give(wish("zhang", "approver", "520103"), li)
	key := make([]byte, ed25519.PublicKeySize)
	if _, _, err := h.grants.Enrol(code, key, noon); codeOfError(err) != problem.Conflict {
		t.Errorf("a device enrols while it waits: %v", err)
	}
	if _, _, err := h.grants.SignedIn("zhang", "", nil, noon); err == nil {
		t.Error("its person signs in while it waits")
	}
	again := wish("zhang", "booth", "520103")
	again.Code = code
	if _, _, _, err := h.grants.Grant(again, li, noon); codeOfError(err) != problem.Conflict {
		t.Errorf("another grant takes its id: %v", err)
	}
	for by, want := range map[*Caller]problem.Code{
		operatorOf("LI", ""): problem.OwnProposal, operatorOf("zhang", ""): problem.OwnProposal, operatorOf("wu", "520102"): problem.ScopeForbidden,
	} {
		if _, err := h.grants.Countersign(id, by, noon); codeOfError(err) != want {
			t.Errorf("%s confirms: %v, want %s", by.Principal, err, want)
		}
	}
	if _, err := h.grants.Countersign(id, wu, noon.Add(requestLifetime)); codeOfError(err) != problem.Conflict {
		t.Errorf("it is confirmed after a week: %v", err)
	}
	h.clock.Advance(3 * 24 * time.Hour)
	for range 2 {
		h.take(h.grants.Countersign(id, wu, h.clock.Now()))
	}
	line, _, err := h.grants.Enrol(code, key, h.clock.Now())
	h.take(line, err)
	if g, _ := h.grants.Find(Filter{Principal: id}, h.clock.Now()); g[0].State != Enrolled || g[0].By != "li" || g[0].ConfirmedBy != "wu" || g[0].Until.Sub(g[0].At) != 365*24*time.Hour {
		t.Errorf("%+v", g)
	}

	refused, _ := h.give(wish("sun", "officer", ""), li)
	orphan, _ := h.give(wish("zhou", "officer", ""), li)
	h.take(h.grants.Revoke(refused, "not known here", wu, h.clock.Now()))
	h.take(h.grants.Revoke("li", "left", wu, h.clock.Now()))
	for _, id := range []string{refused, orphan} {
		if _, err := h.grants.Countersign(id, wu, h.clock.Now()); codeOfError(err) != problem.Conflict {
			t.Errorf("a grant that is %s is confirmed: %v", h.stateOf(id), err)
		}
	}
	if h.stateOf(refused) != Refused {
		t.Errorf("the refused grant is %s", h.stateOf(refused))
	}
}

func TestDistrustEndsGrantsWithoutARestart(t *testing.T) {
	h := open(t, Enforce)
	line, id, _, err := NewGrants(h.keys["mobile"], "guizhou").Grant(wish("gy-001", "booth", ""), nil, noon)
	h.take(line, err)
	pass := h.passOf(id) // signed by the other carrier
	h.wantFault(pass, fine)
	if err := RotateIssuer(h.dir, "mobile", noon, true); err != nil {
		t.Fatal(err)
	}
	h.keys["unicom"].stamps = [2]time.Time{} // the file may be of the same moment
	if err := h.guard.Refresh(); err != nil {
		t.Fatal(err)
	}
	h.wantFault(pass, unknownIssuer)
	if _, err := h.grants.Pass(id, noon); err == nil || h.stateOf(id) != Distrusted {
		t.Errorf("the grant is %s: %v", h.stateOf(id), err)
	}
}

type progress struct{ settled, complete bool }

func (p *progress) Settled() bool  { return p.settled }
func (p *progress) Complete() bool { return p.complete }

func TestAProcessThatHasNotCaughtUpJudgesWhatItCan(t *testing.T) {
	h := open(t, Enforce)
	id, _ := h.give(wish("gy-001", "booth", ""), nil)
	held, local := h.passOf(id), h.issue("unicom", booth)
	lost := h.issue("mobile", Caller{Principal: "gy-002", Roles: RolesOf(Booth), Grant: NewID()})
	sync := new(progress)
	h.grants.Sync = sync
	for _, pass := range []string{held, local, lost} {
		h.wantFault(pass, unjudged)
	}
	sync.settled = true
	h.wantFault(held, fine)
	h.wantFault(local, fine)
	h.wantFault(lost, unjudged)
	if _, err := h.grants.Renew(NewID(), noon, nil, noon); codeOfError(err) != problem.Unavailable {
		t.Errorf("a device whose grant is not here hears %v", err)
	}
	sync.complete = true
	h.wantFault(lost, fine)

	// All have been asked since this pass was issued: its grant is lost, and so may be a revocation.
	h.grants.Started = h.clock.Now().Add(time.Second)
	h.wantFault(h.issue("mobile", Caller{Principal: "gy-003", Roles: RolesOf(Booth), Grant: NewID()}), unjudged)
	h.wantFault(h.passOf(id), fine)
}

func TestTheOrderOfRecordsDoesNotMatter(t *testing.T) {
	h := open(t, Enforce)
	h.grants.Policy.TwoOperators = true
	rng := rand.New(rand.NewPCG(3, 4))
	var lines, ids []string
	for range 150 {
		h.clock.Advance(time.Duration(rng.IntN(2)) * time.Second)
		name, by, now := fmt.Sprint("n", rng.IntN(8)), operatorOf(fmt.Sprint("op", rng.IntN(2)), ""), h.clock.Now()
		line, id, _, err := h.grants.Grant(wish(name, []string{"booth", "officer", "sre", "operator"}[rng.IntN(4)], ""), by, now)
		switch what := rng.IntN(8); {
		case len(ids) == 0 || what < 3:
			ids = append(ids, id)
		case what < 6:
			line, err = h.grants.Countersign(ids[rng.IntN(len(ids))], by, now)
		default:
			line, err = h.grants.Revoke([]string{name, ids[rng.IntN(len(ids))]}[what%2], "", by, now)
		}
		if err == nil {
			h.take(line, nil)
			lines = append(lines, line)
		}
	}
	want, _ := h.grants.Find(Filter{}, h.clock.Now())
	rng.Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })
	h.grants = NewGrants(h.keys["mobile"], "guizhou")
	for _, line := range lines {
		h.take(line, nil)
	}
	var got []Grant
	for f := (Filter{Limit: 7}); len(got) == 0 || f.After != ""; {
		var page []Grant
		page, f.After = h.grants.Find(f, h.clock.Now())
		got = append(got, page...)
	}
	if len(want) < 30 || !reflect.DeepEqual(got, want) || !slices.IsSortedFunc(got, func(a, b Grant) int { return strings.Compare(a.Principal, b.Principal) }) {
		t.Errorf("in pages, of shuffled records:\n%+v\nwant\n%+v", got, want)
	}
}

// Goal: a refusal by name wins over a later confirmation at a carrier that had not heard of it,
// also once the request has been dropped. A later request is not affected.
func TestARefusalByNameWinsOverAConfirmation(t *testing.T) {
	h := open(t, Enforce)
	h.grants.Policy.TwoOperators = true
	restarted := NewGrants(h.grants.keys, "guizhou")
	li, wu := operatorOf("li", ""), operatorOf("wu", "")
	id, _ := h.give(wish("sun", "officer", ""), li)
	refusal, refused := h.grants.Revoke("sun", "not known here", wu, h.clock.Now())
	h.clock.Advance(time.Minute)
	confirmation, err := h.grants.Countersign(id, wu, h.clock.Now())
	h.take(confirmation, err)
	pass := h.passOf(id)
	h.take(refusal, refused)
	h.wantFault(pass, revoked)
	for _, line := range []string{confirmation, refusal} {
		if _, err := restarted.Take(line); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := restarted.Pass(id, h.clock.Now()); codeOfError(err) != problem.PassRevoked {
		t.Errorf("without the request: %v", err)
	}
	again, _ := h.give(wish("sun", "officer", ""), li)
	h.take(h.grants.Countersign(again, wu, h.clock.Now()))
	h.wantFault(h.passOf(again), fine)
}

func TestAUnitIsGrantedWithoutBlanksAroundIt(t *testing.T) {
	h := open(t, Enforce)
	h.give(Wish{Principal: "lis", Roles: []string{"lab"}, Unit: " lab-a "}, nil)
	if found, _ := h.grants.Find(Filter{Principal: "lis"}, h.clock.Now()); found[0].Unit != "lab-a" {
		t.Errorf("the unit is %q", found[0].Unit)
	}
}

func TestANameStaysWithTheTerritoryThatHadItLast(t *testing.T) {
	h, a, b := open(t, Enforce), operatorOf("wu", "520103"), operatorOf("li", "520102")
	for _, w := range []Wish{{Principal: "chen", Roles: []string{"community"}}, {Principal: "head", Roles: []string{"group"}, Unit: "school"}} {
		may := func(by *Caller, want problem.Code) {
			t.Helper()
			again := w
			if again.Division = by.Division; w.Unit != "" {
				again.Principal = "another"
			}
			if _, _, _, err := h.grants.Grant(again, by, h.clock.Now()); codeOfError(err) != want {
				t.Errorf("%s grants %+v: %v, want %q", by.Principal, again, err, want)
			}
		}
		w.Division, w.Days = a.Division, 1
		h.give(w, a)
		h.take(h.grants.Revoke(w.Principal, "left", a, h.clock.Now()))
		may(b, problem.ScopeForbidden)
		may(a, "")
		h.clock.Advance(time.Minute)
		w.Division = b.Division
		h.give(w, operatorOf("zhao", ""))
		h.clock.Advance(48 * time.Hour)
		may(a, problem.ScopeForbidden)
		may(b, "")
	}
}

func TestNoOperatorAloneMakesSomebodyAnotherPerson(t *testing.T) {
	h, w := open(t, Enforce), wish("cit", "citizen", "520102")
	h.grants.Policy.TwoOperators, w.Persons = true, []string{"p_" + strings.Repeat("a", 26)}
	county := operatorOf("li", "520102")
	if _, _, _, err := h.grants.Grant(w, county, noon); codeOfError(err) != problem.ScopeForbidden {
		t.Errorf("a county grants it: %v", err)
	}
	id, _ := h.give(w, operatorOf("zhao", ""))
	if _, err := h.grants.Countersign(id, county, noon); codeOfError(err) != problem.ScopeForbidden || h.stateOf(id) != Waiting {
		t.Errorf("it is %s, and a county confirms it: %v", h.stateOf(id), err)
	}
}

func TestACodeIsRepeatedOnlyForTheSameLiveGrant(t *testing.T) {
	for _, waits := range []bool{false, true} {
		h, li, w := open(t, Enforce), operatorOf("li", ""), wish("zhang", "officer", "520103")
		h.grants.Policy.TwoOperators, w.Code, w.Days = waits, NewCode(), 30
		id, _ := h.give(w, li)
		h.give(w, li)
		longer := w
		longer.Days = 90
		if _, _, _, err := h.grants.Grant(longer, li, noon); codeOfError(err) != problem.Conflict {
			t.Errorf("with another term: %v", err)
		}
		h.take(h.grants.Revoke(id, "wrong name", nil, noon))
		if _, _, _, err := h.grants.Grant(w, li, noon); codeOfError(err) != problem.Conflict {
			t.Errorf("after its end: %v", err)
		}
	}
}

func TestGrantsThatEndSoonAreCounted(t *testing.T) {
	h := open(t, Enforce)
	enrol := func(principal string, days int) {
		w := wish(principal, "booth", "")
		w.Days = days
		_, code := h.give(w, nil)
		line, _, err := h.grants.Enrol(code, make([]byte, ed25519.PublicKeySize), h.clock.Now())
		h.take(line, err)
	}
	after := func(days, want int) {
		t.Helper()
		h.clock.Set(noon.AddDate(0, 0, days))
		if got := h.grants.Ending(h.clock.Now()); got != want {
			t.Errorf("after %d days, %d grants are ending, want %d", days, got, want)
		}
	}
	enrol("gy-001", 365)
	enrol("gy-002", 365)
	enrol("for-a-week", 7)
	h.give(wish("never-enrolled", "booth", ""), nil)
	after(1, 0)
	after(340, 2)
	enrol("gy-001", 365)
	after(341, 1)
	after(366, 0)
}
