package access

import (
	"cmp"
	"fmt"
	"strings"

	"qianma/internal/api/whatif"
	"qianma/services/qianma/internal/cli/term"
)

// proposal is a subsystem's description of a proposal, with one page of its rows.
type proposal struct {
	Proposal, By, At, Until, State, Reason, Outdated, Next string
	Scopes                                                 []string
	Undone                                                 bool
	Count, Rejected, Remarked                              int
	Facts                                                  []proposedRow
	Totals                                                 []struct {
		Kind, Level, Reason string
		Count, Marked       int
	}
	ByRevoked   bool   `json:"by_revoked"`
	ApprovedBy  string `json:"approved_by"`
	RefusedBy   string `json:"refused_by"`
	WithdrawnBy string `json:"withdrawn_by"`
}

// proposedRow has the details of one proposed fact that an approver must see.
type proposedRow struct {
	Kind, List, Person, Name, Number, Other, Level, Reason, Evidence string
	From, Until, Source, Scope, Reference, Tube, Rejected            string
	Remark, Message, Grade, Disease                                  string
	Negatives                                                        int
	Doubtful                                                         bool
	Restrictions, Marks                                              []string
	Lifts, Remains, Also, Shared                                     []proposedRow
	Changes                                                          []struct{ Path, From, To string }

	SampledAt      string `json:"sampled_at"`
	LastContact    string `json:"last_contact"`
	HoursApart     int    `json:"hours_apart"`
	NegativesAfter string `json:"negatives_after"`
	PoolsCount     bool   `json:"pools_count"`
	RuleSet        string `json:"rule_set"`
	TakesBack      string `json:"takes_back"`
	ReplacedBy     string `json:"replaced_by"`
	ReplacesOther  bool   `json:"replaces_other"`
	CallsOff       string `json:"calls_off"`
	OtherName      string `json:"other_name"`
	OtherNumber    string `json:"other_number"`
	ColourFrom     string `json:"colour_from"`
	ColourTo       string `json:"colour_to"`
	LevelFrom      string `json:"level_from"`
	LevelTo        string `json:"level_to"`
	OtherFrom      string `json:"other_colour_from"`
	OtherTo        string `json:"other_colour_to"`
	OtherLevelFrom string `json:"other_level_from"`
	OtherLevelTo   string `json:"other_level_to"`
	FindingFrom    string `json:"finding_from"`
	FindingTo      string `json:"finding_to"`

	WhatIf *whatif.Disease `json:"what_if"`

	nameless string // why a person in the row is shown only by pseudonym
	bySwab   string // the change of colour that the swab's findings alone would cause
}

// printHead prints a proposal's author, state and totals.
func (p *proposal) printHead(out *term.Output) {
	out.Printf("%s  by %s at %s, %d facts, for %s: %s\n", out.Paint(term.Bold, p.Proposal), p.By, term.Timestamp(p.At), p.Count, strings.Join(p.Scopes, " "), p.describeState())
	if p.ByRevoked {
		out.Printf("  %s\n", out.Paint(term.Bad, p.By+" has been revoked since"))
	}
	if p.Outdated != "" {
		out.Printf("  %s\n", out.Paint(term.Bad, "it cannot be approved: "+p.Outdated))
	}
	if p.Count < 2 {
		return
	}
	for _, t := range p.Totals {
		marked := ""
		if t.Marked > 0 {
			marked = out.Paint(term.Warn, fmt.Sprintf(", %d beyond the rules", t.Marked))
		}
		out.Printf("  in all: %d %s%s\n", t.Count, joinWords(t.Kind, t.Level, t.Reason), marked)
	}
}

func (p *proposal) describeState() string {
	switch p.State {
	case "approved":
		return "approved by " + p.ApprovedBy + p.exceptions()
	case "refused":
		return "refused by " + p.RefusedBy + ": " + p.Reason
	case "withdrawn":
		return "withdrawn by " + p.WithdrawnBy
	case "contested":
		ended, outcome := "withdrawn by "+p.WithdrawnBy, "stands"+p.exceptions()
		if p.Reason != "" {
			ended = "refused by " + cmp.Or(p.RefusedBy, p.WithdrawnBy) + " (" + p.Reason + ")"
		}
		if p.Undone {
			outcome = "does not count"
		}
		return "approved by " + p.ApprovedBy + " at one carrier, and " + ended + " at the other: the approval " + outcome
	case "waiting":
		return "waits until " + term.Timestamp(p.Until)
	}
	return p.State
}

// exceptions describes how many approved rows got a remark or were rejected.
func (p *proposal) exceptions() (text string) {
	if p.Remarked > 0 {
		text = fmt.Sprintf(", with remarks on %d of its rows", p.Remarked)
	}
	if p.Rejected > 0 {
		text += fmt.Sprintf(", and %d rows were refused", p.Rejected)
	}
	return text
}

// consequences explains the effect of each kind of row that shows no change of colour.
var consequences = map[string]string{
	"retention_policy":  "older records are deleted for good; approve it only if the date above is right",
	"preservation_lift": "what this order alone kept is deleted for good",
	"round":             "everybody who lives in these divisions is asked to be tested; no colour changes",
	"round_end":         "nobody has missed this round; a list of it that is in force stays",
	"area":              "anybody can read this; no colour changes",
	"area_lift":         "residents who are on a list stay on it",
	"area_edition":      "it takes the place of the last national list; the reference counts the areas before and after",
	"outbreak":          "its results and measures colour the people of this territory from now on; anybody can read this",
	"outbreak_renewal":  "it goes on colouring the people of this territory; anybody can read this",
	"outbreak_end":      "its tests and measures colour nobody there any more, unless another outbreak of it covers them",
	"erasure":           "all records of this person are deleted for good, doses too",
}

func (p *proposal) printRows(out *term.Output) {
	for _, r := range p.Facts {
		r.printSummary(out)
		r.printPeople(out)
		r.printRestrictions(out)
		r.printRuleChanges(out)
		if r.bySwab != "" {
			out.Printf("    by this swab alone: %s\n", r.bySwab)
		}
	}
}

// printSummary prints the row's main line, and any remark from its approval.
func (r *proposedRow) printSummary(out *term.Output) {
	who := joinWords(r.Name, r.Number, r.Person, transition(colourWithLevel(r.ColourFrom, r.LevelFrom), colourWithLevel(r.ColourTo, r.LevelTo)))
	other := labelled("and", joinWords(r.OtherName, r.OtherNumber, r.Other, transition(colourWithLevel(r.OtherFrom, r.OtherLevelFrom), colourWithLevel(r.OtherTo, r.OtherLevelTo))))
	marks := ""
	if len(r.Marks) > 0 {
		marks = out.Paint(term.Warn, strings.ToUpper(strings.Join(r.Marks, " and "))+" than the rules")
	}
	subject := joinWords(r.Kind, r.RuleSet, labelled("takes back", r.TakesBack), r.List, who, other)
	effect := joinWords(r.terms(), out.Paint(term.Warn, consequences[r.Kind]), marks, out.Paint(term.Bad, labelled("refused:", r.Rejected)))
	out.Printf("  %s: %s\n", subject, effect)
	if r.Message != "" {
		out.Printf("    %s\n", out.Paint(term.Warn, "at its approval: "+r.Message+" ("+cmp.Or(r.Rejected, r.Remark)+")"))
	}
}

// printPeople prints the details that help to identify the affected people.
func (r *proposedRow) printPeople(out *term.Output) {
	for _, d := range r.Also {
		out.Printf("    also %s\n", joinWords(d.Name, d.Number, d.Person, transition(colourWithLevel(d.ColourFrom, d.LevelFrom), colourWithLevel(d.ColourTo, d.LevelTo))))
	}
	if r.SampledAt != "" {
		out.Printf("    swabbed %s\n", joinWords(labelled("at site", r.Source), "on", term.Timestamp(r.SampledAt)))
	}
	if r.nameless != "" {
		out.Printf("    %s\n", out.Paint(term.Warn, r.nameless))
	}
	if r.Doubtful {
		out.Printf("    %s\n", out.Paint(term.Warn, "a number cannot be right: have it compared with the document"))
	}
}

// printRestrictions prints the existing restrictions that the row shares, ends, replaces or leaves.
func (r *proposedRow) printRestrictions(out *term.Output) {
	for _, shared := range r.Shared {
		out.Printf("    on these documents, before or after: %s\n", joinWords(shared.terms(), labelled("of", shared.Source)))
	}
	for _, lifted := range r.Lifts {
		out.Printf("    ends %s\n", joinWords(lifted.terms(), labelled("of", lifted.Source)))
	}
	if r.ReplacesOther {
		out.Printf("    %s\n", out.Paint(term.Warn, "it replaces a restriction of another reason or case: another reference keeps both"))
	}
	for _, left := range r.Remains {
		out.Printf("    %s\n", out.Paint(term.Warn, joinWords("leaves", left.terms(), labelled("of", left.Source))))
	}
}

// printRuleChanges prints the changed fields, their predicted effect, and conflicts with scheduled rule sets.
func (r *proposedRow) printRuleChanges(out *term.Output) {
	for _, c := range r.Changes {
		if c.Path != "takes_back" || r.TakesBack == "" {
			out.Printf("    %s: %s\n", c.Path, transition(cmp.Or(term.Timestamp(c.From), "-"), cmp.Or(term.Timestamp(c.To), "-")))
		}
	}
	if r.WhatIf != nil {
		out.Printf("    %s\n", out.Paint(term.Warn, strings.Join(r.WhatIf.Lines(), "; ")))
	}
	if r.CallsOff != "" {
		out.Printf("    %s\n", out.Paint(term.Warn, "cancels "+r.CallsOff+", which is scheduled: none of its changes begins"))
	}
	if r.ReplacedBy != "" {
		out.Printf("    %s\n", out.Paint(term.Warn, r.ReplacedBy+" is scheduled and replaces all of these rules: these changes end then, unless it has them too"))
	}
}

// terms describes what a row orders, why, and for how long.
func (r *proposedRow) terms() string {
	evidence, negatives, lifts, scope := "", "", "", ""
	if r.Evidence != "" {
		evidence = "“" + r.Evidence + "”"
	}
	if r.Negatives > 0 {
		negatives = fmt.Sprintf("or %d negatives", r.Negatives)
		if r.HoursApart > 0 {
			negatives += fmt.Sprintf(" %d hours apart", r.HoursApart)
		}
		negatives = joinWords(negatives, labelled("swabbed after", term.Timestamp(r.NegativesAfter)))
		if r.PoolsCount {
			negatives += " (pools count)"
		}
	}
	if len(r.Lifts) == 0 {
		lifts = strings.Join(r.Restrictions, " ")
	}
	if r.Scope != "province" {
		scope = r.Scope
	}
	return joinWords(r.Disease, r.Level, labelled("grade", r.Grade), r.Reason, evidence, labelled("tube", r.Tube), labelled("reference", r.Reference), labelled("in", scope),
		labelled("last contact before", term.Timestamp(r.LastContact)), labelled("from", term.Timestamp(r.From)), labelled("until", term.Timestamp(r.Until)), negatives, labelled("lifts", lifts))
}

// joinWords joins the non-empty strings with single spaces.
func joinWords(all ...string) string {
	return strings.Join(strings.Fields(strings.Join(all, " ")), " ")
}

func labelled(name, value string) string {
	if value == "" {
		return ""
	}
	return name + " " + value
}

func transition(from, to string) string {
	if from == "" {
		return ""
	}
	return from + " → " + to
}

// colourWithLevel returns the colour, followed by the risk level if that has a different name.
func colourWithLevel(colour, level string) string {
	if level == "" || level == colour {
		return colour
	}
	return colour + " (" + level + ")"
}
