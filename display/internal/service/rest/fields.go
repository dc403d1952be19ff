package rest

import (
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
)

// Who names a person in a request, by either pseudonym or document.
type Who struct {
	Person   string             `json:"person"`
	Document *identity.Document `json:"document"`
}

// Whom returns w. It lets generic code reach the Who that an input embeds.
func (w *Who) Whom() *Who { return w }

// Doubtful reports whether the row has a number that cannot be right. w may be nil.
func (w *Who) Doubtful() bool { return w != nil && Doubtful(w.Document) }

// Doubtful reports whether a document, which may be nil, has an impossible check digit or date of birth.
func Doubtful(d *identity.Document) bool {
	if d == nil {
		return false
	}
	_, flags, err := d.Normalize()
	return err == nil && flags.Doubt() != ""
}

// WithCode returns a copy of err's problem with another code. It gives the errors of package identity
// display's codes.
func WithCode(err error, code problem.Code) *problem.Problem {
	p := *problem.From(err)
	p.Code = code
	return &p
}

// Limits of the personal details that are stored encrypted.
const (
	MaxName  = 150 // characters
	MaxPhone = 32
)

// Telephone returns the digits of a telephone number, or "" if s is not a plausible number. It removes
// China's country code from a mobile number, so "+86 138-0000-0000" becomes "13800000000".
func Telephone(s string) string {
	digits := strings.Map(func(r rune) rune {
		switch {
		case r >= '０' && r <= '９':
			return r - '０' + '0'
		case r >= '0' && r <= '9':
			return r
		}
		return -1
	}, s)
	digits = strings.TrimPrefix(digits, "00")
	if len(digits) == 13 && digits[:3] == "861" {
		digits = digits[2:]
	}
	if len(s) > 2*MaxPhone || len(digits) < 5 || len(digits) > 20 {
		return ""
	}
	return digits
}

// MaxRows is the most rows one request may carry.
const MaxRows = 1000

// PageRows limits the rows in one response.
const PageRows = 1000

// People formats a number of people, such as "12 people", for an approver to compare.
func People(n int) string { return strconv.Itoa(n) + " people" }

// Invalid refuses a value of a request.
func Invalid(message, fix string) *problem.Problem {
	return problem.New(problem.Invalid, message, fix)
}

// maxStatement limits the characters that a person may write. That many Chinese characters still fit in an
// encrypted record.
const maxStatement = 300

// IsStatement reports whether a text that a person wrote is neither blank nor too long.
func IsStatement(text string) bool {
	return strings.TrimSpace(text) != "" && utf8.RuneCountInString(text) <= maxStatement
}

// Limit parses the query parameter limit. maximum is both its maximum and its default.
func Limit(q url.Values, maximum int) (int, error) {
	if q.Get("limit") == "" {
		return maximum, nil
	}
	n, err := strconv.Atoi(q.Get("limit"))
	if err != nil || n < 1 || n > maximum {
		return 0, Invalid("the limit is not a number from 1 to "+strconv.Itoa(maximum), "send such a number, or leave it out")
	}
	return n, nil
}
