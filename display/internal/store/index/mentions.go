package index

import (
	"hash/maphash"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/text/width"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/internal/domain/identity"
)

var (
	identifier = regexp.MustCompile(`P_[A-Z2-7]{26}|\d{15,}X?|1[3-9]\d{9}|\b[A-Z]{1,2}\d{7,9}\b`)
	digitGap   = regexp.MustCompile(`(\d)[\s\x{a0}—-]+(\d|X\b)`)
	// otherDocumentPattern matches the remaining permits and passports, but also many dates and words. notADocument and
	// minDigits rule those out.
	otherDocumentPattern = regexp.MustCompile(`\b([A-Z\d]{7,10}|[HM]\d{10}|[A-Z]{3}\d{12})\b`)
	notADocument         = regexp.MustCompile(`^(20[2-9]\d[01]\d[0-3]\d+|\d{7})$`)
)

// Identifiers returns the resident numbers, mobile numbers, passport and permit numbers and pseudonyms in a
// text. They are in upper case, sorted and distinct.
func Identifiers(text string) []string {
	slot := &withoutIdentifiers[byte(maphash.String(slotSeed, text))]
	if known := slot.Load(); known != nil && *known == text {
		return nil
	}
	all := findIdentifiers(text)
	if len(all) == 0 {
		slot.Store(new(strings.Clone(text)))
	}
	return all
}

// withoutIdentifiers caches recent texts that have none. Every row of a list repeats the list's
// reference and title, and searching them costs more than storing the row.
var withoutIdentifiers [256]atomic.Pointer[string]

var slotSeed = maphash.MakeSeed()

func findIdentifiers(text string) []string {
	if text = width.Narrow.String(text); !mayHaveIdentifier(text) {
		return nil
	}
	text = strings.ReplaceAll(strings.ToUpper(text), "×", "X")
	all := identifier.FindAllString(text+"\n"+digitGap.ReplaceAllString(text, "$1$2"), -1)
	for _, word := range otherDocumentPattern.FindAllString(text, -1) {
		if digitsIn(word) >= minDigits && !notADocument.MatchString(word) {
			all = append(all, word)
		}
	}
	for _, written := range all {
		all = appendNormal(all, written)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

const (
	minDigits      = 3
	residentLength = 18
)

// appendNormal appends the normalised document numbers in written: the current form of an old number, and
// each valid resident number within a longer run of digits.
func appendNormal(all []string, written string) []string {
	add := func(kind identity.Kind, number string) {
		if d, flags, err := (identity.Document{Kind: kind, Number: number}).Normalize(); err == nil && flags&^identity.OldForm == 0 {
			all = append(all, d.Number)
		}
	}
	add(identity.HKMacauPermit, written)
	lastStart := max(0, len(written)-residentLength) // a shorter number is tried whole
	for at := 0; at <= lastStart; at++ {
		add(identity.Resident, written[at:min(len(written), at+residentLength)])
	}
	return all
}

// mayHaveIdentifier is a cheap check that rules out most texts before the regular expressions run.
func mayHaveIdentifier(text string) bool {
	return digitsIn(text) >= minDigits || strings.Contains(text, "_")
}

func digitsIn(text string) (digits int) {
	for _, r := range text {
		if '0' <= r && r <= '9' {
			digits++
		}
	}
	return digits
}

// mentionKey returns the digest of an identifier, which takes the person's place in an index key.
func mentionKey(identifier string) displaypb.Person {
	return displaypb.Person(displaypb.IDOf([]byte("mention " + strings.ToUpper(identifier))))
}

// EachMention calls fn with each of a shard's measures, and decisions about measures, that mentions the
// identifier.
func EachMention(r machine.Reader, identifier string, fn func(displaypb.Body)) {
	Each(r, mentionKey(identifier), func(_ displaypb.ID, _ int64, f displaypb.Body) { fn(f) })
}

// MentionsIn returns the identifiers in a fact's texts, linked documents and nested facts. It does not read
// the field Person.
func MentionsIn(body displaypb.Body) (all []string) {
	mentions := kinds.MentionsOf(body)
	for _, texts := range [...][]*string{mentions.Texts, mentions.Words} {
		for _, text := range texts {
			all = append(all, Identifiers(*text)...)
		}
	}
	if f, ok := body.(*displaypb.Proposed); ok {
		var statement displaypb.Statement
		if statement.Decode(f.Statement) == nil {
			mentions.Facts = append(mentions.Facts, &statement.Restriction)
			for _, other := range statement.Others {
				mentions.Keys = append(mentions.Keys, other.Evidence)
			}
		}
	}
	for _, text := range mentions.Keys {
		all = append(all, Identifiers(text)...)
	}
	for _, p := range mentions.Documents {
		if *p != (displaypb.Person{}) && *p != nobody {
			all = append(all, strings.ToUpper(identity.Person(*p).String()))
		}
	}
	for _, inner := range mentions.Facts {
		if f, err := displaypb.Decode(*inner); err == nil {
			all = append(all, MentionsIn(f)...)
		}
	}
	return all
}

// Outlasts reports whether f would still mention the identifier after Redact with isErased. Some fields, such
// as a reference, are never redacted.
func Outlasts(f displaypb.Body, identifier string, isErased func(string) bool) bool {
	redacted, _ := displaypb.Decode(Redact(displaypb.Append(nil, f), isErased)) // it was just encoded
	return slices.Contains(MentionsIn(redacted), strings.ToUpper(identifier))
}
