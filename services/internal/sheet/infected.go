package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The observation of a contact also ends because they have become a case, and registers mark
// both. The ways to say so are endless, so any mention of an infection, in any column, keeps the row
// from being omitted. Only what plainly denies it, or gives it to somebody else, is let pass.

const (
	infectedWord = `(?:确诊|(?:无症状)?感染|阳性|(?:^|[转初复弱为呈已 :/]|核酸|抗原|结果)阳(?:$|\P{Han})|[转初复]阳|疑似|[转为成]病例|^\+{1,4}$|\(\+\)|\b(?:confirmed|positive|pos|infected)\b)`
	aCase        = infectedWord + `+(?:病例|患者|病人|人员|者)?`
)

var (
	infected = regexp.MustCompile(infectedWord)
	// notInfected is a mention with what denies it, or makes it that of the case whom the person met.
	notInfected = regexp.MustCompile(`(?:[未不没无非]|排除)[有是见]?(?:发现|检出|转为?)?` + aCase + `|(?:接触过?|关联|[与和])` + aCase +
		`|` + aCase + `(?:已?排除|的?次?密[接切])|\b(?:not?|never|contact (?:of|with)(?: an?)?) ` + aCase)
	// othersHeader is about another person, or about the past.
	othersHeader = regexp.MustCompile(`关联|指示|[染来]源|源头|同[住乘行]|家属|曾|既往|\b(?:index|source|related)\b`)
	testHeader   = regexp.MustCompile(`核酸|抗原|检测|\b(?:result|test|pcr)\b`)
)

func isInfection(word string) bool {
	reason, _ := Cause(word, nil)
	return slices.Contains([]string{"confirmed", "asymptomatic", "initial_positive"}, reason)
}

func mentionsInfection(s string) bool {
	return infected.MatchString(notInfected.ReplaceAllString(s, "_"))
}

// infectedBy weighs the cells under a spaced header; nil: they cannot say that the person is a case.
func (m *meaning) infectedBy(h string) func(cell string) bool {
	if othersHeader.MatchString(h) {
		return nil
	}
	named := mentionsInfection(strings.Replace(h, "是否", "", 1))
	asked := named && (asks.MatchString(h) || strings.Contains(h, "转")) // 确诊日期 may be of the case whom they met
	tested := testHeader.MatchString(h) && !asks.MatchString(h)
	return func(cell string) bool {
		if cell == "" || isNothing(cell) {
			return false
		}
		outcome, _ := m.lexicon.outcome(cell) // a word that is not known is no outcome
		denies := answers[false].MatchString(cell) || outcome == "negative" || strings.Contains(cell, "排除")
		return mentionsInfection(cell) || tested && outcome == "positive" || asked && !denies || named && answers[true].MatchString(cell)
	}
}

// doubtOmission turns the omission of a row into a doubt where a cell says that its person became a case.
func (c *statusColumn) doubtOmission(bad *Reject, cell string, values []string) *Reject {
	if bad == nil || !bad.Omitted || c.infected == nil || isInfection(values[c.reason]) {
		return bad
	}
	if cell = clean(cell); !c.infected(spaced(cmp.Or(c.words[cell], cell))) {
		return bad
	}
	where := "a cell without a header"
	if c.header != "" {
		where = fmt.Sprintf("the column %q", c.header)
	}
	return &Reject{Code: codeInDoubt, Message: bad.Message + ", but " + where + " may say that the person became a case",
		Fix: "if they are a case now, send the row with that reason and without what takes it out; if not, " + silence(c.header)}
}
