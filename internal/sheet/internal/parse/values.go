package parse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"qianma/cluster/problem"
	"qianma/internal/domain/moment"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
	"qianma/internal/sheet/lazyregexp"
)

// A read function turns a clean cell, which is not empty, into the value that
// is sent. Its error is a problem.Problem that does not repeat the cell.

// text parses a name or a label. If the cell is only a code, its full-width letters and digits become ASCII.
func text(s string, _ *time.Location) (string, error) {
	if p := celltext.Plain(s); celltext.IsASCII(p) {
		s = p
	}
	if strings.ContainsAny(s, "\r\n\t") {
		s = strings.Join(strings.Fields(s), " ")
	}
	return expandScientific(s)
}

// grouped is a number with a separator for each thousand.
var grouped = lazyregexp.New(`^[0-9]{1,3}(,[0-9]{3}|\.[0-9]{3}\.[0-9]{3})(,[0-9]{3}|\.[0-9]{3})*$`)

// Code parses an identifier, undoing the spaces that people type and the number formats that spreadsheets apply.
func Code(s string, _ *time.Location) (string, error) {
	s = celltext.Plain(s)
	if groups := strings.Fields(s); len(groups) > 1 {
		for _, g := range groups {
			if len(g) > 3 && !strings.ContainsAny(g, "0123456789") {
				return "", reject.Invalid("there is a word beside the number", "write the number alone")
			}
		}
	}
	s = celltext.Solid(s)
	if digits, zeros, _ := strings.Cut(s, "."); (zeros == "0" || zeros == "00") && celltext.IsDigits(digits) {
		return digits, nil
	}
	if len(s) > 4 && (s[len(s)-4] == ',' || s[len(s)-4] == '.') && grouped.MatchString(s) {
		return strings.NewReplacer(",", "", ".", "").Replace(s), nil
	}
	return expandScientific(s)
}

var powerOfTen = lazyregexp.New(`^([0-9])(?:\.([0-9]+))?[eE]\+([0-9]{1,3})$`)

// expandScientific expands scientific notation to its digits. It rejects a number such as 5.2E+17, which has lost digits.
func expandScientific(s string) (string, error) {
	if len(s) < 4 || s[1] != '.' && s[1]|0x20 != 'e' {
		return s, nil
	}
	m := powerOfTen.FindStringSubmatch(s)
	if m == nil {
		return s, nil
	}
	if n, err := strconv.Atoi(m[3]); err != nil || len(m[2]) != n {
		return "", errRounded
	}
	return m[1] + m[2], nil
}

var errRounded = problem.New("rounded", "a spreadsheet has rounded this number, and its last digits are lost",
	"take the number from its source again, into a column that is formatted as text")

func Instant(s string, zone *time.Location) (string, error) {
	t, err := moment.Parse(s, zone)
	if err != nil {
		return "", err
	}
	return t.Format(time.RFC3339Nano), nil
}

func date(s string, zone *time.Location) (string, error) {
	t, err := moment.ParseDay(s, zone)
	return t.Format(time.DateOnly), err
}

// numerals matches Chinese numerals up to 99.
var numerals = lazyregexp.New(`[一二两三四五六七八九]?十[一二三四五六七八九]?|[一二两三四五六七八九]`)

// digitsOf turns Chinese numerals into digits.
func digitsOf(s string) string {
	return numerals.ReplaceAllStringFunc(s, func(word string) string {
		tens, units, ten := strings.Cut(word, "十")
		if !ten {
			return strconv.Itoa(numeral(word))
		}
		return strconv.Itoa(10*max(numeral(tens), 1) + numeral(units))
	})
}

// numeral is the value of one character; 0 for none.
func numeral(s string) int {
	r, _ := utf8.DecodeRuneInString(s)
	if r == '两' {
		return 2
	}
	return max(slices.Index([]rune("零一二三四五六七八九"), r), 0)
}

var (
	// poolWords matches the filler words around a pool's size.
	poolWords = lazyregexp.New(`混采|混检|混样|混合|混|合|人份|人|份|样|采|检|管|比|为|:|/|-`)
	numbers   = lazyregexp.New(`[0-9]+`)
)

// Pool reads how many people one tube holds: "10", "10混1", "10:1", "十人混采", "单管", "家庭". A spreadsheet turns 10:1 into the
// time 10:01.
func Pool(s string, _ *time.Location) (string, error) {
	s, err := Code(s, nil)
	if err != nil {
		return "", unknownPool()
	}
	s = strings.ReplaceAll(s, ":", "/")
	key := digitsOf(celltext.WordKey(s))
	switch {
	case strings.Contains(key, "单") && strings.Contains(key, "混"):
		return "", unknownPool()
	case strings.ContainsAny(key, "家户") || key == "household":
		return "household", nil
	case strings.HasPrefix(strings.TrimLeft(key, "1人"), "单") || key == "single" || key == "个人" || key == "个检":
		return "1", nil
	}
	rest := numbers.ReplaceAllString(poolWords.ReplaceAllString(key, " "), " ")
	var sizes []int
	for _, digits := range numbers.FindAllString(key, 3) {
		n, err := strconv.Atoi(digits)
		if err != nil || n > 99 {
			return "", unknownPool()
		}
		if n > 1 {
			sizes = append(sizes, n)
		}
	}
	switch {
	case strings.TrimSpace(rest) != "" || len(sizes) > 1:
		return "", unknownPool()
	case len(sizes) == 1:
		return strconv.Itoa(sizes[0]), nil
	case strings.Contains(key, "1"):
		return "1", nil
	}
	return "", reject.Invalid("this does not say how many people a tube holds", "write 1, 5, 10, 20 or 家庭, or say with --set pool=10 what 混采 means")
}

// IsUnsizedPool reports whether a cell says that a tube is shared, and not by how many.
func IsUnsizedPool(cell string) bool {
	return slices.Contains([]string{"混采", "混检", "混管", "混样", "混合采样", "混合检测"}, cell)
}

func unknownPool() error {
	return reject.Invalid("this is not the size of a pool", "write 1, 5, 10, 20 or 家庭")
}

var (
	nth      = lazyregexp.New(`^第?([0-9]{1,4})(剂次|剂|针次|针|次|版|st|nd|rd|th)?(接种)?$`)
	nthOfAll = lazyregexp.New(`^([0-9])/([0-9])$`)
)

// Ordinal reads which dose or which revision: "1", "1.0", "第一剂", "1/3".
func Ordinal(s string, _ *time.Location) (string, error) {
	s, err := Code(s, nil)
	if err != nil {
		return "", err
	}
	s = digitsOf(strings.Replace(strings.ToLower(norm.NFKC.String(s)), "首", "一", 1)) // ① and １ are 1
	if m := nth.FindStringSubmatch(s); m != nil {
		n, err := strconv.Atoi(m[1])
		return strconv.Itoa(n), err
	}
	if m := nthOfAll.FindStringSubmatch(s); m != nil && m[1] <= m[2] && m[1] != "0" {
		return m[1], nil
	}
	if strings.Contains(s, "加强") || strings.Contains(s, "booster") {
		return "", reject.Invalid("a booster is the second dose of one vaccine and the third of another", "write the number of the dose, such as 3")
	}
	return "", reject.Invalid("this is not a whole number", "write the number alone, such as 1")
}

var uuidForm = lazyregexp.New(`^[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)

// TubeCode reads a specimen's number. A UUID becomes its 32 digits in lower case, which is as long as a tube's code may be.
func TubeCode(s string, zone *time.Location) (string, error) {
	s, err := Code(s, zone)
	if len(s) == 36 && uuidForm.MatchString(s) {
		return strings.ToLower(strings.ReplaceAll(s, "-", "")), nil
	}
	return s, err
}

func BirthDate(s string, zone *time.Location) (string, error) {
	if celltext.IsNothing(s) {
		return "", nil
	}
	return date(s, zone)
}

var CodeSystem = Choice(ValueWords["code_system"], nil, "cn for China's vaccine codes, or cvx")

// hasNumber matches five digits, the least that a telephone number has.
var hasNumber = lazyregexp.New(`([0-9][^0-9]*){5}`)

// oneTelephone matches a mobile number, or a landline with its area code.
var oneTelephone = lazyregexp.New(`^((\+?86)?1[0-9]{10}|0[0-9-]{9,12})$`)

// Telephones joins the readable cells of one or more columns. It fails only if a cell is unreadable, and no other cell has a number.
func Telephones(cells string, zone *time.Location) (string, error) {
	var readable []string
	var fault error
	for cell := range strings.SplitSeq(cells, celltext.PartsApart) {
		number, err := telephone(cell, zone)
		readable, fault = append(readable, number), cmp.Or(fault, err)
	}
	if all := joinValues(readable); all != "" {
		return all, nil
	}
	return "", fault
}

// telephone reads a cell with one number as Code does. Several numbers, or a number with a remark, stay as they are.
func telephone(s string, zone *time.Location) (string, error) {
	if s == "" || celltext.IsNothing(s) {
		return "", nil
	}
	if celltext.IsGarbled(s) || !hasNumber.MatchString(celltext.Plain(s)) {
		return "", reject.Invalid("the cell has no telephone number", "type the cell again")
	}
	one, err := Code(s, zone)
	if hasSeveralParts := len(strings.Fields(s)) > 1; hasSeveralParts && !oneTelephone.MatchString(one) {
		return s, nil
	}
	return one, err
}
