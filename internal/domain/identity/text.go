package identity

import (
	"regexp"
	"strings"
)

var (
	// inText finds a resident's number, its old form, and a pseudonym. # is a digit of either width, and ~ a gap.
	inText = regexp.MustCompile(strings.NewReplacer("#", `[0-9０-９]`, "~", `[ \x{a0}\x{3000}—－-]?`).Replace(
		`[1-9１-９]#{5}~(19|20|１９|２０)##~##~##~###~(#|[Xx×Ｘｘ])|\b[1-9]\d{7}[01]\d[0-3]\d{4}\b|p_[a-z2-7]{26}`))
	// afterKind finds the word for a document, and then its number.
	afterKind = regexp.MustCompile(`(?i)((?:passport|permit|护照|通行证|回乡证|台胞证|居留证|证件)(?:number|no|[号码为是 .:：])*)([a-z]{0,3}\d[a-z\d]{4,})`)
)

// MaskText masks the numbers of documents and the pseudonyms in a text that is stored where erasure does not reach. A
// passport or permit number is masked only after a word such as "passport", since the code of a tube or a batch looks the
// same.
func MaskText(text string) string {
	return afterKind.ReplaceAllStringFunc(inText.ReplaceAllStringFunc(text, MaskNumber), func(found string) string {
		parts := afterKind.FindStringSubmatch(found)
		return parts[1] + MaskNumber(parts[2])
	})
}
