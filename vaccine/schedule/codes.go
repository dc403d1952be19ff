package schedule

import (
	_ "embed"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"
)

// ErrCodeSystem refuses a bare number: 101 is BCG in China, and typhoid as a CVX code.
var ErrCodeSystem = errors.New("the number does not say whether it is one of China's vaccine codes, a CVX code or the sender's own")

var errNoNationalProduct = errors.New("no product is known for this entry of China's vaccine codes")

//go:embed cn-codes.json
var nationalCodesFile []byte

// nationalCode is an entry of China's table. Two digits name the group of vaccines, and two the variety.
type nationalCode struct {
	Code      string   `json:"code"`
	Vaccine   string   `json:"vaccine"` // a product ID; "": there is no built-in product
	NoVaccine bool     `json:"no_vaccine"`
	Names     []string `json:"names"`
}

type nationalTable struct {
	byCode      map[int]*nationalCode
	byName      map[string]*nationalCode // by keyOf
	lastVariety map[int]int              // by group
}

var nationalCodes = sync.OnceValue(func() nationalTable {
	var file struct {
		Codes []*nationalCode `json:"codes"`
	}
	if err := json.Unmarshal(nationalCodesFile, &file); err != nil {
		panic("schedule: " + err.Error())
	}
	t := nationalTable{map[int]*nationalCode{}, map[string]*nationalCode{}, map[int]int{}}
	for _, entry := range file.Codes {
		code, _ := strconv.Atoi(entry.Code) // a test looks every code up
		t.byCode[code] = entry
		if entry.Vaccine != Covid {
			t.lastVariety[code/100] = max(t.lastVariety[code/100], code%100)
		}
		for _, name := range entry.Names {
			t.byName[keyOf(name)] = entry
		}
	}
	return t
})

var nationalForm = regexp.MustCompile(`^((?i:cn)[ :-]*)?([0-9]{1,4})(?:\.0+)?$`)

// splitNational returns the digits of "0101" or "CN 0101", and whether the code system is stated.
func splitNational(name string) (digits string, stated bool) {
	m := nationalForm.FindStringSubmatch(strings.TrimSpace(norm.NFKC.String(name)))
	if m == nil {
		return "", false
	}
	return m[2], m[1] != ""
}

// newerVarieties is how many varieties a group may have gained since the table was made.
const newerVarieties = 3

// MayBeNational reports whether a bare number may be China's code of another vaccine than COVID-19's.
// Spreadsheets drop the leading zero. Three digits count only near a listed code, so that 511 stays CoronaVac.
func MayBeNational(name string) bool {
	digits, stated := splitNational(name)
	code, _ := strconv.Atoi(digits) // without digits the code is 0, which is in no group
	last, listed := nationalCodes().lastVariety[code/100]
	if stated || !listed {
		return false
	}
	variety := code % 100
	return variety > 0 && (len(digits) == 4 || variety <= last+newerVarieties)
}

func (c *Catalogue) productOf(entry *nationalCode) (*Product, error) {
	switch {
	case entry == nil:
		return nil, errNoNationalProduct
	case entry.NoVaccine:
		return nil, ErrNoVaccine
	case c.products[entry.Vaccine] == nil:
		return nil, errNoNationalProduct
	}
	return c.products[entry.Vaccine], nil
}

// isPublished reports whether the province itself has given a name or a code its meaning.
func (c *Catalogue) isPublished(name string) bool {
	key := keyOf(name)
	return c.names[key] != nil && Shipped().names[key] == nil
}

// IdentifyStrictly is like Identify, for a dose to be stored. It never reads a bare number as another vaccine's CVX code.
func (c *Catalogue) IdentifyStrictly(name string) (*Product, error) {
	p, err := c.Identify(name)
	if err != nil || p.ID == Covid {
		return p, err
	}
	if isBareCVX(name) && !c.isPublished(name) {
		return nil, ErrCodeSystem
	}
	return p, nil
}

// IsMisread reports whether a dose's product is one of China's codes, and vaccine is how releases up to 0.3
// misread that code: as COVID-19, or as the CVX code with the same digits.
func IsMisread(product, vaccine string) bool {
	if !MayBeNational(product) {
		return false
	}
	asCVX, err := Shipped().Identify("CVX " + product)
	return vaccine == Covid || err == nil && asCVX.ID == vaccine
}
