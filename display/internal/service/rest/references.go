package rest

import (
	"bytes"
	"net/http"
	"reflect"
	"regexp"
	"strings"

	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

// A reference identifies a list or an event, so a mask could make two references equal. An ID number in a reference
// is therefore replaced by a keyed digest of the same length. Neither constant may ever change.
const (
	hiddenPrefix               = "ID_"
	hiddenKind   identity.Kind = "reference" // keeps the digest apart from the person's pseudonym
)

// HideNumbers returns a reference with a digest in place of each valid resident number.
func HideNumbers(hasher *identity.Hasher, reference string) string {
	return replaceNumbers(reference, func(number string) string {
		return digestOf(hasher, number)[:len(number)]
	})
}

// wordInReference finds a digest, or a word that may be the number of a passport or permit.
var wordInReference = regexp.MustCompile(hiddenPrefix + `[a-z2-7]+|[A-Za-z0-9]{6,}`)

// hideWords returns a reference with a digest in place of each word that is chosen.
func hideWords(hasher *identity.Hasher, reference string, chosen func(word string) bool) string {
	return wordInReference.ReplaceAllStringFunc(reference, func(word string) string {
		if HasHiddenNumber(word) || !chosen(word) {
			return word
		}
		return digestOf(hasher, word)[:residentLength]
	})
}

func digestOf(hasher *identity.Hasher, number string) string {
	return hiddenPrefix + strings.TrimPrefix(hasher.Person(identity.Document{Kind: hiddenKind, Number: number}).String(), "p_")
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
		return hideWords(hasher, HideNumbers(hasher, reference), func(string) bool { return true })
	}
	return a == b || (HasHiddenNumber(a) || HasHiddenNumber(b)) && allHidden(a) == allHidden(b)
}

// HasHiddenNumber reports whether a reference has a digest in place of a number.
func HasHiddenNumber(hidden string) bool { return strings.Contains(hidden, hiddenPrefix) }

// ReferenceIn returns the field reference of a decoded request, or nil. request points to a struct.
func ReferenceIn(request any) *string {
	if field := reflect.ValueOf(request).Elem().FieldByName("Reference"); field.Kind() == reflect.String {
		return field.Addr().Interface().(*string)
	}
	return nil
}

// HidingNumbers applies HideNumbers to the references in a handler's JSON. Stored facts are immutable, so some have a
// number as it was typed, also in the title and evidence that default to their reference.
func HidingNumbers(hasher *identity.Hasher, handle web.HandlerFunc) web.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error { return handle(hidingWriter{w, hasher}, r) }
}

type hidingWriter struct {
	http.ResponseWriter
	hasher *identity.Hasher
}

var fieldsWithReferences = [][]byte{[]byte(`"reference":"`), []byte(`"title":"`), []byte(`"evidence":"`)}

// Write gets a whole document from web.WriteRaw. It keeps the length, which the header has announced.
func (w hidingWriter) Write(body []byte) (int, error) {
	if !strings.HasPrefix(w.Header().Get("Content-Type"), "application/json") {
		return w.ResponseWriter.Write(body)
	}
	shown, isCopy := body, false
	for _, field := range fieldsWithReferences {
		for start := 0; ; {
			i := bytes.Index(body[start:], field)
			if i < 0 {
				break
			}
			start += i + len(field)
			typed := string(body[start : start+stringLength(body[start:])])
			if hidden := HideNumbers(w.hasher, typed); hidden != typed {
				if !isCopy {
					shown, isCopy = bytes.Clone(body), true
				}
				copy(shown[start:], hidden+`"`+strings.Repeat(" ", len(typed)-len(hidden)))
			}
		}
	}
	return w.ResponseWriter.Write(shown)
}

// stringLength returns the number of bytes before the quote that ends a JSON string.
func stringLength(rest []byte) int {
	for i := 0; i < len(rest); i++ {
		switch rest[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return 0
}

// Unwrap is for http.ResponseController.
func (w hidingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
