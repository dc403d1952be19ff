package identity

import (
	"reflect"
	"slices"
	"strings"
	"sync"
)

// verbatimFields are the fields of requests that MaskFields leaves alone. Every other string of a struct or slice
// is masked, so a new field is safe until it is listed here.
var verbatimFields = []string{
	// A document's number is hashed or sealed. Hasher.HideNumbers and Hasher.AliasBarcode hide the others.
	"number", "reference", "tube", "tubes",
	// These must still match access tokens and later requests. A licence number or an IMSI can look like a 15-digit ID number.
	"site", "lab", "box", "venue", "sim", "source", "supplier", "community", "group", "principal", "unit", "what",
	// Programs make these, and their digits can look like an ID number by chance.
	"backups", "binding", "card", "code", "digest", "doses_key", "doses_to", "key", "nonce", "poster", "proof", "redirect", "request",
	"secret", "seen", "session", "signature", "slip", "state", "token", "upload", "urls", "verifier",
}

// MaskFields masks the ID numbers in the strings of a decoded request, and reports whether it found any. request is a
// pointer. The number of a passport or permit looks like a case number, so it is masked only if the request has that document.
func MaskFields(request any) (masked bool) {
	var m masker
	value := reflect.ValueOf(request)
	m.walk(value)
	if len(m.documentNumbers) > 0 {
		m.wordsToMask, m.documentNumbers = m.documentNumbers, nil
		m.walk(value)
	}
	return m.masked
}

type masker struct {
	masked          bool
	documentNumbers []string // collected in the first walk: those that ReplaceNumbers may not recognise
	wordsToMask     []string // the same numbers, which the second walk masks
}

var documentType = reflect.TypeFor[Document]()

func (m *masker) walk(value reflect.Value) {
	switch value.Kind() {
	case reflect.String:
		typed := value.String()
		text := typed
		if len(text) >= oldResidentLength && !isOwnID(text) {
			text = MaskNumbers(text)
		}
		for _, number := range m.wordsToMask {
			text = maskWord(text, number)
		}
		if text != typed {
			value.SetString(text)
			m.masked = true
		}
	case reflect.Pointer:
		m.walk(value.Elem())
	case reflect.Slice:
		if mayHoldText(value.Type().Elem()) {
			for i := range value.Len() {
				m.walk(value.Index(i))
			}
		}
	case reflect.Struct:
		if value.Type() == documentType {
			m.collectNumber(value.Addr().Interface().(*Document))
			return
		}
		for _, index := range textFieldsOf(value.Type()) {
			m.walk(value.FieldByIndex(index))
		}
	}
}

func (m *masker) collectNumber(d *Document) {
	if d.Kind == Resident && mod11Form(d.Number) && mod11(d.Number) == 0 {
		return
	}
	if normal, _, err := d.Normalize(); err == nil {
		m.documentNumbers = append(m.documentNumbers, normal.Number)
	}
}

// isOwnID reports whether a text has the form of an ID that Qianma makes, such as b_50dc320102850315123a. Its digits
// can look like an ID number by chance.
func isOwnID(text string) bool {
	kind, rest, _ := strings.Cut(text, "_")
	return len(kind) == 1 && kind >= "a" && kind <= "z" && strings.Trim(rest, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// maskWord masks a number wherever it stands as a whole word, in either case.
func maskWord(text, number string) string {
	isInWord := func(i int) bool { return i >= 0 && i < len(text) && (digit(text[i]) || isLetter(text[i]&^' ')) }
	for i := 0; i+len(number) <= len(text); i++ {
		if end := i + len(number); !isInWord(i-1) && !isInWord(end) && strings.EqualFold(text[i:end], number) {
			text = text[:i] + MaskNumber(number) + text[end:]
		}
	}
	return text
}

func mayHoldText(t reflect.Type) bool {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t.Kind() == reflect.String || t.Kind() == reflect.Struct
}

var textFields sync.Map // reflect.Type -> [][]int

// textFieldsOf returns the indexes of the fields of a struct, and of the structs in it, that may hold a text or a document.
func textFieldsOf(t reflect.Type) (indexes [][]int) {
	if known, ok := textFields.Load(t); ok {
		return known.([][]int)
	}
	for i := range t.NumField() {
		field := t.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case !field.IsExported() && !field.Anonymous, slices.Contains(verbatimFields, name), !mayHoldText(field.Type):
		case field.Type.Kind() == reflect.Struct && field.Type != documentType:
			for _, inner := range textFieldsOf(field.Type) {
				indexes = append(indexes, append([]int{i}, inner...))
			}
		case field.IsExported():
			indexes = append(indexes, []int{i})
		}
	}
	textFields.Store(t, indexes)
	return indexes
}
