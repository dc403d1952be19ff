package doses

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/hints"
	"qianma/internal/sheet/internal/lexicon"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/parse"
	"qianma/internal/sheet/internal/record"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
	"qianma/vaccine/schedule"
)

// A child's record also lists doses that are due, refused or not needed.

var (
	doseStatusHeader = lazyregexp.New(`^(?:(?:接种)?(?:状态|情况)|是否已?接种|status)$`)
	unnumberedDose   = lazyregexp.New(`^(?:(?:加强|基础)(?:免疫|针)?|(?i:booster))[1-6]?$`)
)

const amongOthers = "the file has other vaccines, and this name does not say that it is against COVID-19"

// rejectDoubtfulDose rejects a dose of another vaccine whose row says that it was not given. It also rejects a
// sender's own code in a file of several vaccines: nothing says that such a code means COVID-19.
func rejectDoubtfulDose(m *mapping.Meaning, row *record.Row) {
	bad := row.Reject
	fixable := bad == nil || bad.Field != "" && !bad.Omitted
	switch {
	case bad == nil && row.Vaccine.IsAnother():
		row.RejectWith(notGiven(m, row))
	case row.Vaccine.Presumed && m.Lexicon.MetAnother && fixable:
		row.RejectWith(m.Kind.Columns[m.Kind.At("product")].Rejects(problem.New(reject.CodeUnknownVaccine, amongOthers,
			`say with --columns what it is: {"NAME": "product=covid"}, or "vaccine=ID" for one of qianma vaccines products`)))
		row.Reject.Cause.Says = reject.SaysMixedVaccines
	}
}

// notGiven returns a Reject if the row suggests that the dose was not given, or else nil.
func notGiven(m *mapping.Meaning, row *record.Row) *reject.Reject {
	if hasPlannedDays(m) {
		return &reject.Reject{Code: reject.CodeInDoubt, Message: "the header of the day says that the dose is only planned",
			Fix: "if the doses were given on these days, call the column 接种日期"}
	}
	if cell := hints.Dispute(m, row.Others, hints.Given()); cell != nil {
		return hints.InDoubt.Reject(cell.String(), reject.HowToIgnore(cell.Name))
	}
	if m.Shown == nil || bytes.Contains(row.JSON, []byte(`"batch":`)) {
		return nil
	}
	for i, key := range m.Shown.Keys {
		if celltext.Clean(row.Cells[i]) == "" && doseStatusHeader.MatchString(key) && !m.IsConfirmed(m.Shown.Head[i], "") && !m.IsSilenced(key) {
			return &reject.Reject{Code: reject.CodeInDoubt, Message: "the dose has neither a batch nor a status, so it may only be planned",
				Fix: "if it was given, write 已接种 (是 under 是否接种), or " + reject.HowToIgnore(m.Shown.Head[i])}
		}
	}
	return nil
}

func isUnstated(cell string) bool {
	return slices.Contains([]string{"", "不详", "未知"}, cell) || celltext.IsNothing(cell)
}

// checkDoseCells validates the optional and free-text cells of a dose of a vaccine other than COVID-19's.
func (d *doseRules) checkDoseCells(values []string, v lexicon.Vaccine) *reject.Reject {
	if !v.IsAnother() {
		return nil
	}
	for i := range d.meaning.Kind.Columns {
		c, cell := &d.meaning.Kind.Columns[i], cmp.Or(values[i], d.meaning.Fixed[i])
		valid := !schedule.SaysNotGiven(cell)
		switch {
		case isUnstated(cell), c.Field == "product":
			continue
		case c.Field == "batch":
			valid = schedule.IsBatch(cell) && (len(cell) == 1 || strings.ContainsAny(celltext.Plain(cell), "0123456789"))
		case c.Field == "dose":
			n, err := parse.Ordinal(cell, nil)
			valid = err == nil && n != "0" && len(n) <= 2 || unnumberedDose.MatchString(cell)
		case c.Field == "born":
			_, err := parse.BirthDate(cell, d.zone)
			valid = err == nil
		}
		if !valid {
			return c.Rejects(problem.New(reject.CodeInDoubt, "the cell has no value of this column, and may say that the row is not one dose that was given", "if the dose was given, fix the cell or empty it"))
		}
	}
	return nil
}

var plannedDay = lazyregexp.New(`(?i)计划(?:[^免内外]|$)|应接?种|拟|预计|建议|推荐|下次|\b(?:planned|due|recommended)\b`)

// hasPlannedDays reports whether the header of the date column marks its dates as planned.
func hasPlannedDays(m *mapping.Meaning) bool {
	if m.Shown == nil {
		return false
	}
	i := slices.Index(m.Shown.Columns, m.Kind.At("day"))
	return i >= 0 && i < len(m.Shown.Head) && plannedDay.MatchString(m.Shown.Head[i])
}
