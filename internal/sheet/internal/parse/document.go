package parse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"qianma/internal/domain/identity"
	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
)

// documentKinds are the words for each kind of document.
var documentKinds = wordsOf(map[identity.Kind][]string{
	identity.Resident: {"居民身份证", "身份证", "二代身份证", "第二代身份证", "二代证", "中华人民共和国居民身份证", "大陆居民身份证", "内地居民身份证", "中国居民身份证", "居民身份证号", "身份证号", "身份证号码",
		"临时身份证", "临时居民身份证", "户口簿", "户口本", "居民户口簿", "id card", "identity card", "resident id card"},
	identity.HKMacauPermit:    {"港澳居民来往内地通行证", "港澳通行证", "回乡证", "港澳居民通行证", "港澳来往内地通行证", "港澳居民往来内地通行证", "港澳居民来往内地通行证回乡证", "home return permit"},
	identity.TaiwanPermit:     {"台湾居民来往大陆通行证", "台胞证", "台湾通行证", "台湾居民通行证", "台湾居民往来大陆通行证", "台湾居民来往内地通行证", "台湾居民来往大陆通行证台胞证"},
	identity.ResidencePermit:  {"港澳台居民居住证", "港澳居民居住证", "台湾居民居住证", "中华人民共和国港澳居民居住证", "中华人民共和国台湾居民居住证", "港澳台居住证", "港澳居住证", "台湾居住证"},
	identity.ForeignPermanent: {"外国人永久居留身份证", "外国人永久居留证", "永久居留身份证", "永久居留证", "外国人居留证"},
	identity.Passport:         {"护照", "外国护照", "外籍护照", "外国人护照", "普通护照", "passport"},
	identity.BirthCertificate: {"出生医学证明", "出生证", "出生证明", "医学出生证明"},
	identity.GuardianChild:    {"监护人"},
})

func wordsOf(kinds map[identity.Kind][]string) map[string]identity.Kind {
	out := map[string]identity.Kind{}
	for kind, words := range kinds {
		out[celltext.WordKey(string(kind))] = kind
		for _, w := range words {
			out[celltext.WordKey(w)] = kind
		}
	}
	return out
}

// Document parses an identity document from three cells that depend on one another. field names the cell that caused an
// error.
func Document(kind, number, country string) (d identity.Document, field string, err error) {
	if rest, ok := strings.CutPrefix(number, "G"); ok && IsResident(rest) { // a pupil's number in the national register, 学籍号
		number = rest
	}
	number = normalizeCheckX(number)
	d = identity.Document{Number: number, Country: CountryOf(country)}
	word := kind
	knownKind, ok := documentKinds[word]
	if !ok {
		word = celltext.WordKey(kind)
		knownKind, ok = documentKinds[word]
	}
	switch {
	case strings.Contains(number, "*"):
		return d, DocumentNumber, reject.Invalid("the number is masked with *", "take the whole number from its source")
	case number == "":
		return d, DocumentNumber, reject.Invalid("the document's number is missing", "fill it in; a child without a document is registered under a guardian's number, as guardian_child")
	case ok:
		d.Kind = knownKind
	case strings.HasSuffix(word, "护照"): // 中国护照, 韩国护照
		d.Kind = identity.Passport
		if d.Country == "" {
			d.Country = CountryOf(strings.TrimSuffix(word, "护照"))
		}
	case word == "" || celltext.IsDigits(word): // each system has its own codes for kinds, so infer the kind from the number
		if d.Kind = kindOf(number); d.Kind == "" && word == "" && isAbroad(d.Country) {
			d.Kind = identity.Passport
		}
	}
	// A column of kinds is often filled down, so the number's form takes precedence, as on the web pages.
	if d.Kind == identity.Resident || d.Kind != "" && d.Kind != identity.GuardianChild && IsResident(number) {
		d.Kind = cmp.Or(kindOf(number), d.Kind)
	}
	if n := len(number); d.Kind == "" && (word == "" || celltext.IsDigits(word)) && n >= 14 && n != 15 && n != 18 && celltext.IsDigits(number[:n-1]) { // no other document's number is this long
		return d, DocumentNumber, reject.Invalid(fmt.Sprintf("the number has %d characters, and a resident's has 18", n), "take the whole number from its source")
	}
	if d.Kind == "" {
		return d, DocumentKind, reject.Invalid("this does not say what kind of document it is", "write 居民身份证, 护照, 港澳居民来往内地通行证, 台湾居民来往大陆通行证 or 港澳台居民居住证")
	}
	if d.Kind != identity.Passport { // everything else is issued in China, whatever was typed
		d.Country = ""
	}
	return d, DocumentNumber, rejectTruncated(&d)
}

// normalizeCheckX replaces a look-alike of the check character X at the end of a number.
func normalizeCheckX(number string) string {
	if len(number) <= 17 || !celltext.IsDigits(number[:17]) || !strings.Contains("×ХхΧχⅩⅹ✕", number[17:]) {
		return number
	}
	return number[:17] + "X"
}

// isAbroad reports whether documents of a country are passports here.
func isAbroad(country string) bool {
	return len(country) == 3 && !slices.Contains([]string{"CHN", "HKG", "MAC", "TWN"}, country)
}

// kindOf infers the kind of document from a number of 18 characters or 15 digits. It returns "" for other numbers.
func kindOf(number string) identity.Kind {
	if len(number) != 18 && (len(number) != 15 || !celltext.IsDigits(number)) {
		return ""
	}
	kinds := []identity.Kind{identity.ResidencePermit, identity.ForeignPermanent, identity.Resident}
	if isMainland := number[0] >= '1' && number[0] <= '6'; isMainland { // spares nearly every row two failed attempts
		kinds = []identity.Kind{identity.Resident}
	}
	for _, kind := range kinds {
		if _, _, err := (identity.Document{Kind: kind, Number: number}).Normalize(); err == nil {
			return kind
		}
	}
	return ""
}

// rejectTruncated rejects a number that a spreadsheet has truncated. A spreadsheet keeps 15 digits, which include the birth date,
// and turns the last three into zeros, so only the check digit is wrong.
func rejectTruncated(d *identity.Document) error {
	switch {
	case len(d.Number) == 18 && strings.HasSuffix(d.Number, "000"):
		if _, flags, err := d.Normalize(); err == nil && flags == identity.CheckDigit {
			return errRounded
		}
	case d.Kind == identity.TaiwanPermit && len(d.Number) == 7 && celltext.IsDigits(d.Number):
		return reject.Invalid("the number has 7 digits of 8: a spreadsheet has dropped the zero at its beginning", "write all 8 digits, into a column that is formatted as text")
	}
	return nil
}

// regions maps the names of countries to their three-letter ISO codes.
var regions = sync.OnceValue(func() map[string]string {
	out := map[string]string{"uk": "GBR", "d": "DEU", "香港": "HKG", "澳门": "MAC", "台湾": "TWN", "大韩民国": "KOR"}
	names := []display.Namer{display.Regions(language.SimplifiedChinese), display.Regions(language.English)}
	for a := 'A'; a <= 'Z'; a++ {
		for b := 'A'; b <= 'Z'; b++ {
			r, err := language.ParseRegion(string(a) + string(b))
			if err != nil || !r.IsCountry() || r.ISO3() == "ZZZ" {
				continue
			}
			out[strings.ToLower(r.String())] = r.ISO3()
			for _, n := range names {
				out[celltext.WordKey(n.Name(r))] = r.ISO3()
			}
		}
	}
	return out
})

// CountryOf returns the ISO code for a country's name or passport code; German passports show "D<<". An unknown value is
// passed on for the province to validate.
func CountryOf(s string) string {
	s = strings.TrimRight(strings.ToUpper(celltext.Solid(celltext.Plain(s))), "<.")
	if len(s) == 3 && celltext.IsASCII(s) || s == "" {
		return s
	}
	if code, ok := regions()[celltext.WordKey(s)]; ok {
		return code
	}
	return s
}

// IsResident reports whether a cell is a plausible resident ID number.
func IsResident(cell string) bool {
	flags, hasForm := ResidentFlags(cell)
	return hasForm && (flags&^identity.OtherKind).Doubt() == ""
}

// ResidentFlags reports whether a cell has the 18 characters of an identity card's number, and returns its anomalies.
func ResidentFlags(cell string) (flags identity.Flags, hasForm bool) {
	if len(cell) < 18 {
		return 0, false
	}
	number, err := Code(celltext.Clean(cell), nil)
	if number = normalizeCheckX(number); err != nil || len(number) != 18 {
		return 0, false
	}
	_, flags, err = identity.Document{Kind: identity.Resident, Number: number}.Normalize()
	return flags, err == nil
}

func mateNumber(s string, zone *time.Location) (string, error) {
	if celltext.IsNothing(s) {
		return "", nil
	}
	s, err := Code(s, zone)
	if err != nil {
		return "", err
	}
	d, _, err := Document("resident", s, "")
	return d.Number, err
}

const (
	DocumentKind    = "document.kind"
	DocumentNumber  = "document.number"
	DocumentCountry = "document.country"
)
