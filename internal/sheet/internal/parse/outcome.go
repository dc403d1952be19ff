package parse

import (
	"strconv"
	"strings"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

var OneOutcome = Choice(Outcomes, unclearOutcomes, "阴性, 阳性, 可疑 or 无效")

// subjects removes the name of the virus or test, which may appear beside a result without affecting it.
var subjects = strings.NewReplacer("2019-ncov", "", "sars-cov-2", "", "covid-19", "", "新型冠状病毒", "", "新冠病毒", "", "新冠", "", "核酸", "", "检测结果", "", "结果", "", "rna", "")

// Outcome parses a lab's outcome. If the cell states it twice, as in "阴性/Negative", both parts must agree.
func Outcome(s string, zone *time.Location) (string, error) {
	term, err := OneOutcome(s, zone)
	if err == nil {
		return term, nil
	}
	if hugeCt.MatchString(celltext.Plain(s)) {
		return "", reject.Invalid("the Ct value is 100 or more, which no test gives", "ask the lab, and fix the value")
	}
	if measures := ctValue.FindAllStringSubmatch(celltext.Plain(s), -1); measures != nil {
		return outcomeWithCt(ctValue.ReplaceAllString(celltext.Plain(s), ""), measures)
	}
	return RepeatedOutcome(s, err)
}

// ctValue matches a Ct value beside a result: "Ct 31.4", "N:30", "Ct>40", or a bare "31.4".
var ctValue = lazyregexp.New(`(?i)(?:(?:orf1ab|rdrp|\b[nes]|\bct值?)(?:基因)?[ :=]*)+([<>≤≥]?)=? *([0-9]{1,2}(?:\.[0-9]+)?)|()\b([1-4][0-9]\.[0-9]+)`)

var hugeCt = lazyregexp.New(`(?i)\bct值?[ :=]*[1-9][0-9]{2}`)

// outcomeWithCt reads an outcome that had Ct values beside it.
func outcomeWithCt(s string, measures [][]string) (string, error) {
	term, err := RepeatedOutcome(s, reject.Invalid("a Ct value is no result by itself, and no known word stands beside it", "write 阴性, 阳性, 可疑 or 无效"))
	for _, m := range measures {
		if term == "negative" && m[1] != ">" && m[1] != "≥" && IsCtBelow(m[2]+m[4], CtPositive) {
			return "", reject.Invalid("this Ct value does not fit a negative result", "ask the lab, and write 阴性, 阳性, 可疑 or 无效")
		}
	}
	return term, err
}

// RepeatedOutcome parses a cell whose parts must all state the same outcome. If they do not, it returns err.
func RepeatedOutcome(s string, err error) (term string, _ error) {
	agreed, hasWord := "", false // a "-" alone is not an outcome
	for _, part := range strings.FieldsFunc(subjects.Replace(strings.ToLower(celltext.Plain(s))), func(r rune) bool { return strings.ContainsRune("/,、;:。!()[]|", r) }) {
		switch part = celltext.Solid(part); part {
		case "":
			continue
		case "-":
			term = "negative"
		default:
			var unknown error
			if term, unknown = OneOutcome(part, nil); unknown != nil {
				return "", err
			}
			hasWord = true
		}
		if agreed != "" && agreed != term {
			return "", err
		}
		agreed = term
	}
	if !hasWord {
		return "", err
	}
	return agreed, nil
}

// unclearOutcomes maps each ambiguous or pending outcome to the reason for rejecting it.
var unclearOutcomes = map[string]string{
	"0": "a bare 0 is negative in one system and positive in another", "1": "a bare 1 is positive in one system and negative in another",
	"2": "a bare 2 means something else in each system", "3": "a bare 3 means something else in each system",
	"-": "a bare - is a negative result, or a cell without one", "/": "this is no result", "n": "a single letter is no clear result", "p": "a single letter is no clear result",
	"待检": "there is no result yet", "检测中": "there is no result yet", "未检": "there is no result yet", "未检测": "there is no result yet", "待出": "there is no result yet",
	"未出": "there is no result yet", "pending": "there is no result yet", "待复核": "the lab has not decided yet", "待复检": "the lab has not decided yet", "复检": "the lab has not decided yet",
}

// SnomedVirus is the SNOMED CT code of SARS-CoV-2 as the organism detected.
const SnomedVirus = "840533007"

// Outcomes are the words of labs, and their codes in SNOMED CT and LOINC.
var Outcomes = ValueWords["outcome"]

// Ct thresholds. Each kit's cutoff for a positive lies between CtPositive and CtHighest. A value up to CtLowest is an
// instrument's way of saying "no signal".
const (
	CtLowest   = 5
	CtPositive = 35
	CtHighest  = 40
	CtControl  = 45 // the last cycle: a control with this value did not amplify
)

// IsCtBelow reports whether a value is a Ct value below a bound.
func IsCtBelow(value string, bound float64) bool {
	ct, err := strconv.ParseFloat(strings.Replace(celltext.Plain(value), ",", ".", 1), 64)
	return err == nil && ct > CtLowest && ct < bound
}
