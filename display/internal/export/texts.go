package export

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"qianma/display/displaypb"
)

const withheld = "[withheld]"

var (
	// identifier is a resident's number, a mobile telephone, a passport or permit, or a pseudonym.
	identifier = regexp.MustCompile(`P_[A-Z2-7]{26}|\d{15,}X?|1[3-9]\d{9}|\b[A-Z]{1,2}\d{7,9}\b`)
	digitGap   = regexp.MustCompile(`(\d)[ -](\d)`)
)

// namesCase reports whether the evidence of a reason is whom the person has met.
func namesCase(reason string) bool {
	return slices.ContainsFunc([]displaypb.Cause{displaypb.CloseContact, displaypb.SecondaryContact, displaypb.Spacetime}, func(c displaypb.Cause) bool { return c.String() == reason })
}

// noteCase remembers the evidence of an exposure and the names in it, which other texts may repeat.
func (d *document) noteCase(evidence string) {
	d.cases = append(d.cases, evidence)
	d.cases = append(d.cases, strings.FieldsFunc(evidence, func(r rune) bool { return !unicode.Is(unicode.Han, r) })...)
}

// text is what an office wrote, unless it names another person: by a number, or as a case of this one.
func (d *document) text(s string) string {
	named := identifier.FindAllString(digitGap.ReplaceAllString(strings.ToUpper(width.Narrow.String(s)), "$1$2"), -1)
	another := func(id string) bool { return !strings.EqualFold(id, d.Person) && !slices.Contains(d.own, id) }
	repeats := func(name string) bool { return len([]rune(name)) > 1 && strings.Contains(s, name) }
	if s != "" && (d.joined || slices.ContainsFunc(named, another) || slices.ContainsFunc(d.cases, repeats)) {
		return withheld
	}
	return s
}

// withholdTexts comes last, when the person's own numbers and cases are all known.
func (d *document) withholdTexts() {
	for i := range d.Restrictions {
		d.Restrictions[i].Evidence = d.text(d.Restrictions[i].Evidence)
	}
	for i := range d.Decisions {
		x := &d.Decisions[i]
		x.Evidence, x.Reason = d.text(x.Evidence), d.text(x.Reason)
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
