package export

import (
	"regexp"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/service/disclosure"
	"qianma/display/internal/store/index"
)

const withheld = disclosure.Withheld

var (
	// commonWords matches the words in an exposure's evidence that are not part of a name.
	commonWords = regexp.MustCompile(`关联|病例|确诊|阳性|无症状|感染者|密切|接触者?|密接|(?i:\b(case|close|contact|of|the|with)\b)`)
	hanRun      = regexp.MustCompile(`\p{Han}{2,}`)
	// maskedNumber matches a number masked by identity.MaskFields. A name may be next to it.
	maskedNumber = regexp.MustCompile(`\d{3}\*{11}\d{3}`)
	latinName    = regexp.MustCompile(`\p{Lu}\p{Latin}+`)
)

// namesCase reports whether the evidence for a restriction with this reason identifies the case whom the person
// met.
func namesCase(reason string) bool {
	return slices.ContainsFunc([]displaypb.Cause{displaypb.CloseContact, displaypb.SecondaryContact, displaypb.Spacetime}, func(c displaypb.Cause) bool { return c.String() == reason })
}

// noteCase remembers the evidence of an exposure and the names in it, which other texts may repeat.
func (d *document) noteCase(evidence string) {
	d.cases = append(d.cases, evidence)
	evidence = commonWords.ReplaceAllString(evidence, " ")
	d.cases = append(d.cases, latinName.FindAllString(evidence, -1)...)
	for _, run := range hanRun.FindAllString(evidence, -1) { // Chinese has no spaces, so take every pair of characters
		for letters := []rune(run); len(letters) > 1; letters = letters[1:] {
			d.cases = append(d.cases, string(letters[:2]))
		}
	}
}

// text returns what an office wrote, or withheld if it names another person: by a number, or as a
// case whom this person met. Every text under a linked document is withheld.
func (d *document) text(s string) string {
	if s == "" {
		return s
	}
	identifiers := index.Identifiers(s)
	isAnotherPerson := func(id string) bool { return !strings.EqualFold(id, d.Person) && !slices.Contains(d.own, id) }
	isInText := func(name string) bool {
		return len([]rune(name)) > 1 && strings.Contains(strings.ToLower(s), strings.ToLower(name))
	}
	if d.joined || slices.ContainsFunc(identifiers, isAnotherPerson) || maskedNumber.MatchString(s) || slices.ContainsFunc(d.cases, isInText) {
		return withheld
	}
	return s
}

// withholdTexts replaces each official text that may identify another person. It must run last, when d.own and
// d.cases are complete.
func (d *document) withholdTexts() {
	for i := range d.Restrictions {
		x := &d.Restrictions[i]
		x.Evidence, x.Reference = d.text(x.Evidence), d.text(x.Reference)
	}
	for i := range d.Decisions {
		x := &d.Decisions[i]
		x.Evidence, x.Reason, x.Reference = d.text(x.Evidence), d.text(x.Reason), d.text(x.Reference)
	}
	for i := range d.Excuses {
		d.Excuses[i].Reason = d.text(d.Excuses[i].Reason)
	}
	for i := range d.Entered {
		d.Entered[i].Report = d.text(d.Entered[i].Report)
	}
	for i := range d.Vehicles {
		d.Vehicles[i].Reason = d.text(d.Vehicles[i].Reason)
	}
	for i := range d.Leads {
		d.Leads[i].Note = d.text(d.Leads[i].Note)
	}
	for i := range d.Tasks {
		d.Tasks[i].Note = d.text(d.Tasks[i].Note)
	}
	for i := range d.Consents {
		d.Consents[i].Evidence = d.text(d.Consents[i].Evidence)
	}
}
