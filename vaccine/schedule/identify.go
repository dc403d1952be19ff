package schedule

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// The errors with which Identify rejects a name.
var (
	ErrUnknown     = errors.New("no product has this name or code")
	ErrAmbiguous   = errors.New("the name fits several vaccines")
	ErrNoVaccine   = errors.New("this is no vaccine")
	ErrUnexplained = errors.New("no product has exactly this name, which may mean another vaccine, or one that was not given")
)

// maxName is the longest name that is read, in bytes.
const maxName = 1 << 10

var (
	substrate  = regexp.MustCompile(`\((?:(?:vero|cho|人?二倍体|[地沙]鼠肾|猴肾|鸡胚)(?:细胞)?|(?:酿酒|汉逊|毕赤)?酵母|大肠(?:杆|埃希)菌)\)`)
	doseNumber = regexp.MustCompile(`第[1-6一二三四五六][剂针]次?$|\(第[1-6一二三四五六][剂针]次?\)$|(\pL)[1-6]$`)
	twoNames   = regexp.MustCompile(`^(.+)\(([^()]+)\)$`)
	ownParts   = regexp.MustCompile(`(?i)[含带附配及需]稀释液|\b(?:with|without|no) diluent|流感(?:病毒)?载体`)
	cvx        = regexp.MustCompile(`^(?i:cvx)?[ :：-]*0*([0-9]{1,8})(?:\.0)?$`)
)

// Identify finds the product that lists a name or code. The name may end in a dose number, or in a maker or second
// name in brackets. With an error it may return the nearest product, as a suggestion for a person to confirm.
func (c *Catalogue) Identify(name string) (*Product, error) {
	if len(name) > maxName {
		return nil, ErrUnknown
	}
	if !c.isPublished(name) {
		if digits, stated := splitNational(name); stated {
			code, _ := strconv.Atoi(digits) // four digits at most
			return c.productOf(nationalCodes().byCode[code])
		}
		if MayBeNational(name) {
			return nil, ErrCodeSystem
		}
	}
	key := keyOf(name)
	found := c.names[key]
	if found == nil {
		found = c.names[doseNumber.ReplaceAllString(key, "$1")]
	}
	if m := twoNames.FindStringSubmatch(key); found == nil && m != nil && (slices.Equal(c.names[m[1]], c.names[m[2]]) || isMakerOf(c.names[m[1]], m[2])) {
		found = c.names[m[1]]
	}
	listed := nationalCodes().byName
	if entry := cmp.Or(listed[key], listed[doseNumber.ReplaceAllString(key, "$1")]); found == nil && entry != nil {
		return c.productOf(entry)
	}
	switch {
	case len(found) == 0, found[0] == nil && strings.Contains(name, "疫苗"): // 乙肝疫苗 免疫球蛋白 may be both
		return c.nearest(name)
	case len(found) > 1:
		return nil, ErrAmbiguous
	case found[0] == nil:
		return nil, ErrNoVaccine
	}
	return found[0], nil
}

// isMakerOf reports whether text names only a maker, and does not change which product a name means.
// 万泰 makes a vaccine against COVID-19 from an influenza virus.
func isMakerOf(meanings []*Product, text string) bool {
	if len(meanings) != 1 || meanings[0] == nil || meanings[0].covers("influenza") && strings.Contains(text, "万泰") {
		return false
	}
	return makerName().MatchString(text)
}

// nearest uses the words of an unlisted name to choose an error and a suggestion. A name that mentions
// COVID-19 is only ErrUnknown, because some of those vaccines also name their viral vector.
func (c *Catalogue) nearest(name string) (*Product, error) {
	found := c.wordsIn(fold(ownParts.ReplaceAllString(name, " ")))
	switch {
	case slices.Contains(found, nil):
		return nil, ErrUnexplained
	case len(found) == 0, slices.Contains(found, c.products[Covid]), CovidName.MatchString(strings.ToLower(name)):
		return nil, ErrUnknown
	case len(found) > 1:
		return nil, ErrAmbiguous
	}
	return found[0], ErrUnexplained
}

// IsCVX reports whether a name says that it is a CVX code.
func IsCVX(name string) bool {
	name = strings.ToLower(strings.TrimSpace(norm.NFKC.String(name)))
	return strings.HasPrefix(name, "cvx") && cvx.MatchString(name)
}

// isBareCVX reports whether keyOf reads a name as a CVX code, although the name does not say so.
func isBareCVX(name string) bool {
	return cvx.MatchString(strings.TrimSpace(norm.NFKC.String(name))) && !IsCVX(name)
}

// IsNumber reports whether a name is a bare number.
func IsNumber(name string) bool { return name != "" && strings.Trim(name, "0123456789.") == "" }

// wordsIn lists the products that the words of a folded text mean, skipping words that are part of a longer word.
func (c *Catalogue) wordsIn(text string) (found []*Product) {
	reached := 0
	for from := range text {
		for to := min(len(text), from+2*maxText); to > max(from, reached); to-- {
			for _, p := range c.words[text[from:to]] {
				if reached = to; !slices.Contains(found, p) {
					found = append(found, p)
				}
			}
		}
	}
	return found
}

var fillers = strings.NewReplacer("疫苗", "", " vaccine ", "", " vaccines ", "")

// fold drops case, width, punctuation and the word for vaccine. Each run of Latin letters and digits
// stands between blanks, so that it matches as a whole.
func fold(s string) string {
	var out strings.Builder
	inRun := false
	for _, r := range strings.ToLower(norm.NFKC.String(s)) + " " {
		isAlphanumeric := unicode.IsLetter(r) || unicode.IsDigit(r)
		if latin := isAlphanumeric && r < 0x80; latin != inRun {
			inRun = latin
			out.WriteByte(' ')
		}
		if isAlphanumeric {
			out.WriteRune(r)
		}
	}
	return fillers.Replace(out.String())
}

var vaccineWord = strings.NewReplacer("疫苗", "", "vaccine", "")

// keyOf drops case, width, blanks, the word for vaccine and a cell substrate in brackets. It gives "03", "3"
// and "CVX 03" the same key, because spreadsheets drop leading zeros.
func keyOf(s string) string {
	s = strings.ToLower(strings.TrimSpace(norm.NFKC.String(s)))
	if m := cvx.FindStringSubmatch(s); m != nil {
		return "cvx " + m[1] // no other key has a blank
	}
	return substrate.ReplaceAllString(vaccineWord.Replace(strings.Join(strings.Fields(s), "")), "")
}
