package api

import (
	"qianma/cluster/problem"
	"qianma/vaccine/rules"
)

// Warning codes of rows that were accepted although their document number looks wrong (identity.Flags).
const (
	codeCheckDigit = "check_digit"
	codeBirthDate  = "birth_date"
	codeOtherKind  = "other_kind"
)

// warningTexts holds the message and the fix for each warning code.
var warningTexts = map[string][2]string{
	codeCheckDigit:  {"the row was accepted, but the document's check digit does not fit its number", "compare the number with the document; if it was typed wrong, correct this dose and send it again"},
	codeOtherKind:   {"the row was accepted, but the number is that of another kind of document", "compare the kind with the document; if it is wrong, correct this dose and send it again"},
	codeReadAsCovid: {"the row was accepted as a dose against COVID-19, but its product is not known and may be another vaccine", `if it is another, correct this dose and send it again with "vaccine"; if not, "vaccine": "covid-19" spares this remark`},
	codeBirthDate:   {"the row was accepted, but the document's number names a birthday that no calendar has", "compare the number with the document; if it was typed wrong, correct this dose and send it again"},
}

func explain(code string) *problem.Problem {
	w, ok := warningTexts[code]
	if !ok {
		return rules.Explain(code)
	}
	return problem.New(problem.Code(code), w[0], w[1])
}
