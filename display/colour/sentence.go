package colour

import (
	"strconv"
	"time"

	"qianma/internal/domain/moment"
)

// scopeAffixes has the words before and after the division of a restriction that applies only elsewhere.
var scopeAffixes = [2][2]string{ZH: {"仅在", "有效："}, EN: {"Holds in ", " only: "}}

// AppendText writes the reason's sentence.
func (rs *RuleSet) AppendText(dst []byte, r *Reason, l Lang) []byte {
	if r.Scope != "" {
		dst = append(append(dst, scopeAffixes[l][0]...), r.Scope...)
		dst = append(dst, scopeAffixes[l][1]...)
	}
	words := rs.ready.words[codeNumber[r.Code]][l]
	if r.Says != nil {
		dst, words = append(dst, r.Says.In(l)...), nil
	}
	for i, part := range words {
		if i%2 == 0 {
			dst = append(dst, part...)
			continue
		}
		dst = r.appendValue(dst, part)
	}
	if r.Entered {
		dst = append(dst, entered[l]...)
	} else if r.Outside {
		dst = append(dst, outside[l]...)
	}
	if r.Measure != nil {
		dst = append(append(dst, clause[l]...), r.Measure.Order.In(l)...)
	}
	if r.TestBy != 0 {
		dst = append(append(dst, clause[l]...), testBy[l][0]...)
		dst = append(appendMoment(dst, r.TestBy), testBy[l][1]...)
	}
	return dst
}

var (
	outside = [2]string{ZH: "（外省检测）", EN: " (in another province)"}
	entered = [2]string{ZH: "（外省检测，凭报告录入）", EN: " (in another province, entered from a report)"}
	clause  = [2]string{ZH: "；", EN: "; "}
	testBy  = [2][2]string{ZH: {"请在", "前做核酸检测"}, EN: {"take a test before ", ""}}
)

func (r *Reason) appendValue(dst []byte, name string) []byte {
	switch name {
	case "hours":
		return strconv.AppendInt(dst, r.Hours, 10)
	case "since":
		return appendMoment(dst, r.Since)
	case "until":
		return appendMoment(dst, r.Until)
	case "carrier", "source":
		return append(dst, r.Source...)
	}
	return append(append(append(dst, '{'), name...), '}')
}

func appendMoment(dst []byte, ms int64) []byte {
	if ms == 0 {
		return append(dst, "?"...)
	}
	return time.UnixMilli(ms).In(moment.Zone).AppendFormat(dst, "2006-01-02 15:04")
}
