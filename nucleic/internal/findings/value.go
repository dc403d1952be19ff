package findings

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	pb "qianma/nucleic/nucleicpb"
)

// number describes the units and range of a test's numeric value.
type number struct {
	Unit  string   `json:"unit"`
	Units []string `json:"units"`
	Min   *float64 `json:"min"`
	Max   *float64 `json:"max"`
}

// valueForm matches an optional comparator, followed by a titre or a number, as in "1:160" or ">40". For a
// titre, the published range applies to the dilution, here 160.
var valueForm = regexp.MustCompile(`^(?:[<>]=?)?(?:1:([1-9][0-9]{0,8})|(-?[0-9]{1,15}(?:\.[0-9]{1,15})?(?:[eE][-+]?[0-9]{1,2})?))$`)

var valueSpellings = strings.NewReplacer(" ", "", "≤", "<=", "≥", ">=", "＜", "<", "＞", ">", "：", ":")

// normalizeValue rewrites m.Value and m.Unit in their published form, and returns "" or an error code. A value
// without a unit is assumed to be in the test's unit.
func (t *test) normalizeValue(m *pb.Found) (code string) {
	value, unit := valueSpellings.Replace(string(m.Value)), strings.TrimSpace(string(m.Unit))
	m.Value, m.Unit = nil, nil
	if value == "" || m.Result.Status == pb.StatusWithdrawn {
		return ""
	}
	parts, n := valueForm.FindStringSubmatch(value), t.Number
	if parts == nil || n == nil {
		return InvalidValue
	}
	isUnit := func(u string) bool { return strings.EqualFold(u, unit) }
	if unit != "" && !isUnit(n.Unit) && !slices.ContainsFunc(n.Units, isUnit) {
		return WrongUnit
	}
	v, _ := strconv.ParseFloat(parts[1]+parts[2], 64) // valueForm guarantees a valid number
	tooLow := n.Min != nil && v < *n.Min
	tooHigh := n.Max != nil && v > *n.Max
	if tooLow || tooHigh {
		return ValueOutOfRange
	}
	m.Value, m.Unit = []byte(value), []byte(n.Unit)
	return ""
}
