package sheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The observation of a contact also ends because they have become a case, and registers mark
// both. Such a row is not omitted: somebody has to look at it.

const infectedWord = `确诊|无症状感染|阳性|转阳|初阳|疑似|[转为成]病例|感染者|是否感染|\b(?:confirmed|positive|infected)\b`

var (
	infected = regexp.MustCompile(infectedWord)
	// infectedOther speaks of the case whom the person met, or of the past.
	infectedOther = regexp.MustCompile(`关联|接触|指示|源|同[住乘行]|家属|曾|既往|排除|的密|^(?:病例|患者|病人)|\b(?:index|source|related|contact (?:of|with))\b`)
	ownFinding    = regexp.MustCompile(`核酸|检测|诊断|去向|\b(?:result|diagnosis)\b`)
)

func isInfection(word string) bool {
	reason, _ := Cause(word, nil)
	return slices.Contains([]string{"confirmed", "asymptomatic", "initial_positive"}, reason)
}

// infectedBy weighs the cells under a spaced header; nil: they cannot say that the person is a case.
func infectedBy(h string) func(cell string) bool {
	switch {
	case infectedOther.MatchString(h):
		return nil
	case infected.MatchString(h):
		dated := strings.Contains(h, "转") // 确诊日期 may be of the case whom they met
		return func(cell string) bool {
			return answers[true].MatchString(cell) || dated && (len(cell) > 4 && cell[0] <= '9' || saysInfected(cell))
		}
	case h == "" || aboutRow.MatchString(h) || ownFinding.MatchString(h) || classifies.MatchString(h):
		return saysInfected
	}
	return nil
}

func saysInfected(cell string) bool {
	return slices.ContainsFunc(clause.FindAllString(cell, -1), func(c string) bool {
		return infected.MatchString(c) && !infectedOther.MatchString(c) && !strings.ContainsAny(infected.ReplaceAllString(c, ""), "未不没无非") && !negated.MatchString(c)
	})
}

var negated = regexp.MustCompile(`\b(?:not?|never)\b`)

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
	return &Reject{Code: codeInDoubt, Message: bad.Message + ", but " + where + " says that the person became a case",
		Fix: "if they are a case now, send the row with that reason and without what takes it out; if not, " + silence(c.header)}
}
