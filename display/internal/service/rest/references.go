package rest

import (
	"reflect"
	"regexp"
	"strings"

	"qianma/internal/domain/identity"
)

// wordDigestLength is the length of a word's digest, the same as for a resident number. It must never change.
const wordDigestLength = 18

// wordInReference finds a digest, or a word that may be the number of a passport or permit.
var wordInReference = regexp.MustCompile(identity.DigestPrefix + `[a-z2-7]+|[A-Za-z0-9]{6,}`)

// hideWords returns a reference with a digest in place of each word that is chosen.
func hideWords(hasher *identity.Hasher, reference string, chosen func(word string) bool) string {
	return wordInReference.ReplaceAllStringFunc(reference, func(word string) string {
		if HasHiddenNumber(word) || !chosen(word) {
			return word
		}
		return hasher.Digest(word, wordDigestLength)
	})
}

// HideDocument returns a reference with a digest in place of the number of d, which may be nil. The numbers of
// passports and permits look like case numbers, so only the document of the same row reveals them.
func HideDocument(hasher *identity.Hasher, reference string, d *identity.Document) string {
	if d == nil {
		return reference
	}
	normal, _, err := d.Normalize()
	return hideWords(hasher, reference, func(word string) bool { return err == nil && strings.EqualFold(word, normal.Number) })
}

// SameReference reports whether two references differ only in which of their numbers are hidden.
func SameReference(hasher *identity.Hasher, a, b string) bool {
	allHidden := func(reference string) string {
		return hideWords(hasher, hasher.HideNumbers(reference), func(string) bool { return true })
	}
	return a == b || (HasHiddenNumber(a) || HasHiddenNumber(b)) && allHidden(a) == allHidden(b)
}

// HasHiddenNumber reports whether a reference has a digest in place of a number.
func HasHiddenNumber(hidden string) bool { return strings.Contains(hidden, identity.DigestPrefix) }

// ReferenceIn returns the field reference of a decoded request, or nil. request points to a struct.
func ReferenceIn(request any) *string {
	if field := reflect.ValueOf(request).Elem().FieldByName("Reference"); field.Kind() == reflect.String {
		return field.Addr().Interface().(*string)
	}
	return nil
}
