package rest

import (
	"bytes"
	"net/http"
	"reflect"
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
		digest := hasher.Person(identity.Document{Kind: hiddenKind, Number: number}).String()
		return (hiddenPrefix + strings.TrimPrefix(digest, "p_"))[:len(number)]
	})
}

// HasHiddenNumber reports whether a result of HideNumbers may stand for a stored reference that has the number itself.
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
