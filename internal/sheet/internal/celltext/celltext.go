package celltext

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"qianma/internal/sheet/lazyregexp"
)

// Clean strips the characters that spreadsheets and keyboards add around a cell: whitespace, the apostrophe of a text cell,
// and the formula ="…" that preserves a number's digits.
func Clean(s string) string {
	if s == "" || s[0] > ' ' && s[0] < 0x80 && s[0] != '\'' && s[0] != '=' && s[0] != '`' && s[len(s)-1] > ' ' && s[len(s)-1] < 0x80 {
		return s
	}
	s = strings.TrimFunc(s, Invisible)
	if len(s) >= 3 && strings.HasPrefix(s, `="`) && s[len(s)-1] == '"' {
		s = strings.ReplaceAll(s[2:len(s)-1], `""`, `"`)
	}
	return strings.TrimFunc(strings.TrimLeft(s, "'`‘’"), Invisible)
}

// Invisible reports whether r is a space of any width, a zero-width mark or a control character.
func Invisible(r rune) bool {
	return r <= ' ' || r == '\u00a0' || r == '\u3000' || r == '\ufeff' || r >= '\u2000' && r <= '\u200f' || r == '\u202f' || r == '\u2060' || r == '\u202c' || r == '\u202d'
}

// IsNothing reports whether a cell is a placeholder for an empty value, such as "-", 无 or "n/a".
func IsNothing(s string) bool {
	if len(s) > 6 {
		return false
	}
	switch strings.ToLower(s) {
	case "-", "--", "—", "——", "/", `\`, `\n`, "无", "null", "none", "nil", "n/a", "nan":
		return true
	}
	return false
}

// IsUnknown reports whether a cell says that its value is not known yet.
func IsUnknown(s string) bool {
	return slices.Contains([]string{"待定", "未定", "不详", "未知", "不明", "暂无", "待查", "待核", "待核实", "待确认", "待补充", "核实中", "调查中", "tbd", "unknown"}, strings.ToLower(s))
}

// IsError reports whether a spreadsheet could not show a value: #N/A, #REF!, or
// a column that is too narrow for its dates.
func IsError(s string) bool {
	return strings.Trim(s, "#") == "" || slices.Contains([]string{"#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NAME?", "#NULL!", "#NUM!", "#SPILL!", "#CALC!"}, s)
}

// Plain converts full-width letters, digits and punctuation to ASCII.
func Plain(s string) string {
	if IsASCII(s) {
		return s
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～': // full-width forms have a fixed offset from ASCII
			return r - ('！' - '!')
		case r == '\u3000', r == '\u00a0':
			return ' '
		case r == '—', r == '–', r == '−', r == '‐', r == '‑':
			return '-'
		}
		return r
	}, s)
}

func IsASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= 0x80 {
			return false
		}
	}
	return true
}

// Solid returns s without whitespace or other invisible characters.
func Solid(s string) string {
	if strings.IndexFunc(s, Invisible) < 0 {
		return s
	}
	return strings.Map(func(r rune) rune {
		if Invisible(r) {
			return -1
		}
		return r
	}, s)
}

var Brackets = lazyregexp.New(`\([^()]*\)|\[[^\[\]]*\]|【[^【】]*】|<[^<>]*>`)

// HeaderKey normalises a header for comparison. It lowers the case, and removes bracketed units and remarks, asterisks,
// whitespace and separators.
func HeaderKey(s string) string {
	if s = Plain(Clean(s)); strings.ContainsAny(s, "([【<") {
		s = Brackets.ReplaceAllString(s, "")
	}
	return strings.Map(func(r rune) rune {
		if Invisible(r) || strings.ContainsRune("*_.-:/\\、，,;'\"#", r) {
			return -1
		}
		return r
	}, strings.ToLower(s))
}

func IsDigits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

// WordKey normalises a word for comparison: lower case, without whitespace, brackets and punctuation.
func WordKey(s string) string {
	return strings.Map(func(r rune) rune {
		if Invisible(r) || strings.ContainsRune("()[]【】*_.:;,。\"'", r) {
			return -1
		}
		return r
	}, strings.ToLower(Plain(s)))
}

// IsBlank reports whether the cells are empty, or contain only ruling lines such as "---".
func IsBlank(cells []string) bool {
	for _, cell := range cells {
		if strings.Trim(Clean(cell), "-—=/") != "" {
			return false
		}
	}
	return true
}

func IsAmount(cell string) bool {
	_, err := strconv.ParseFloat(strings.TrimSuffix(strings.ReplaceAll(cell, ",", ""), "%"), 64)
	return err == nil
}

// IsRemark reports whether a cell is a remark about the table: "制表人：王", "(必填)", "选填".
func IsRemark(cell string) bool {
	if IsASCII(cell) {
		return cell[0] == '(' && cell[len(cell)-1] == ')'
	}
	p := Plain(cell)
	return strings.Contains(p, ":") || p[0] == '(' && p[len(p)-1] == ')' || strings.HasSuffix(p, "填")
}

var (
	camelCase = lazyregexp.New(`([a-z])([A-Z])`)
	blanks    = strings.NewReplacer("_", " ", "-", " ", "*", "", "?", "", "\n", " ",
		"廢", "废", "刪", "删", "銷", "销", "誤", "误", "無", "无", "觀", "观", "離", "离", "種", "种", "採", "采", "樣", "样", "狀", "状", "態", "态", "備", "备", "註", "注", "轉", "转", "歸", "归")
)

// Spaced returns s in lower case, with spaces between English words and common traditional characters simplified.
func Spaced(s string) string {
	if s = Plain(s); strings.ContainsFunc(s, unicode.IsLower) {
		s = camelCase.ReplaceAllString(s, "$1 $2")
	}
	return strings.Trim(strings.ToLower(blanks.Replace(s)), " .。!:")
}

// HasCode reports whether a cell may be a document number, barcode or telephone number, even a mistyped one.
func HasCode(cell string) bool {
	return IsASCII(Plain(cell)) && strings.ContainsAny(Plain(cell), "0123456789")
}

// HoldsNumber reports whether the number of an identity card may be among a cell's words.
func HoldsNumber(cell string) bool { return len(cell) >= 18 && longNumber.MatchString(cell) }

var longNumber = lazyregexp.New(`[0-9０-９]{17}`)

// Vocabulary returns a pattern that matches any of the parts, preferring the longest match.
func Vocabulary(parts ...string) *lazyregexp.Regexp {
	return lazyregexp.Longest(strings.Join(parts, "|"))
}

// Leaves reports whether any text remains after removing all matches of words.
func Leaves(words *lazyregexp.Regexp, text string) bool {
	return words.ReplaceAllString(text, "") != ""
}

// IsGarbled reports whether a text was corrupted by a wrong encoding, here or in the program that wrote the file.
func IsGarbled(s string) bool {
	for i := range len(s) {
		if s[i] >= 0x80 {
			return !utf8.ValidString(s) || strings.ContainsRune(s, utf8.RuneError) || strings.Contains(s, "锟斤拷")
		}
	}
	return false
}

// AloneIn returns the text of the only filled cell, or "" if there is not exactly one.
func AloneIn(cells []string) (text string) {
	for _, cell := range cells {
		if cell = Clean(cell); cell != "" && text != "" {
			return ""
		}
		text = cmp.Or(text, cell)
	}
	return text
}

// Folded normalises a name for comparison: lower case, half-width, and only letters and digits.
func Folded(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, Plain(name))
}

// IsDitto reports whether a cell means "same as above".
func IsDitto(cell string) bool {
	switch cell {
	case "同上", "同前", "〃", "″", "”", `"`:
		return true
	}
	return false
}

func ContainsAny(s string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(s, w) })
}

func Clip(s string) string {
	if r := []rune(s[:min(len(s), 33*utf8.UTFMax)]); len(r) > 32 {
		return string(r[:32]) + "…"
	}
	return s
}

func IsTitle(text string) bool {
	return ContainsAny(text, "名单", "名册", "表", "数据", "以下", "以上")
}

// PartsApart separates several names or statuses in one value.
const PartsApart = " | "
