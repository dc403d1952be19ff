package reject

import (
	"cmp"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
)

// Releases up to 0.3 stored holds in these words of the message. They must not follow today's messages.
var (
	legacyHold  = lazyregexp.New(`, which is no cell of the row, ([^,;]{1,80})`)
	legacyWords = map[string]Objection{
		"has the row hidden or struck through": SaysHidden,
		"may have cut the row short":           SaysCut,
		"names another test":                   SaysOtherTest,
		"shows another disease":                SaysOtherDisease,
		"does not fit a negative result":       SaysContrary,
	}
)

// holdsInMessage reads the rejected rows of those releases, and a row that has lost its fix.
func holdsInMessage(code, message string) (all []Objection) {
	if strings.Contains(message, "the file has other vaccines") {
		all = append(all, SaysMixedVaccines)
	}
	if code == "" {
		return all
	}
	for _, said := range legacyHold.FindAllStringSubmatch(message, 64) {
		all = append(all, cmp.Or(legacyWords[said[1]], SaysOut))
	}
	switch headed := celltext.ContainsAny(message, "the heading", "the name of the worksheet"); {
	case code == codeHidden:
		all = append(all, SaysHidden)
	case strings.HasPrefix(message, "the file ends in the middle of this row"):
		all = append(all, SaysCut)
	case message == "" && (code == CodeInDoubt || code == CodeUnknownTest || code == "results_differ"): // the reason for the hold is lost
		all = append(all, SaysOut)
	case len(all) > 0: // the remaining cases are release 0.2's wording
	case code == CodeUnknownTest && (headed || strings.Contains(message, "stands below one of another test")):
		all = append(all, SaysOtherTest)
	case headed && (code == CodeInDoubt || code == CodeExcluded):
		all = append(all, SaysOut)
	}
	return all
}
