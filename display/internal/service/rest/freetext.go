package rest

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/width"

	"qianma/internal/domain/identity"
)

// freeTextFields are the fields of requests that are stored in clear, and hold whatever staff type. For a reference, see
// HideNumbers.
var freeTextFields = []string{"case", "declarant", "evidence", "reason", "sender", "title", "words"}

// MaskFreeText masks each valid resident number in the free text of a decoded request, and reports whether it found any.
// request points to a struct. The fields of embedded structs, and of slices of structs, count too.
func MaskFreeText(request any) (masked bool) { return maskFields(reflect.ValueOf(request).Elem()) }

func maskFields(value reflect.Value) (masked bool) {
	for _, index := range freeTextIn(value.Type()) {
		field := value.FieldByIndex(index)
		if field.Kind() == reflect.Slice {
			for i := range field.Len() {
				masked = maskFields(field.Index(i)) || masked
			}
			continue
		}
		if text := replaceNumbers(field.String(), identity.MaskNumber); text != field.String() {
			field.SetString(text)
			masked = true
		}
	}
	return masked
}

var freeTextByType sync.Map // reflect.Type -> [][]int

// freeTextIn returns the indexes of a type's free text fields, and of its slices of structs.
func freeTextIn(t reflect.Type) (indexes [][]int) {
	if known, ok := freeTextByType.Load(t); ok {
		return known.([][]int)
	}
	if t.Kind() == reflect.Struct {
		for _, field := range reflect.VisibleFields(t) {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			isText := field.Type.Kind() == reflect.String && slices.Contains(freeTextFields, name)
			hasStructs := field.Type.Kind() == reflect.Slice && field.Type.Elem().Kind() == reflect.Struct
			if isText || hasStructs && field.IsExported() {
				indexes = append(indexes, field.Index)
			}
		}
	}
	freeTextByType.Store(t, indexes)
	return indexes
}

// The lengths of a resident number, and of its form before 1999.
const residentLength, oldResidentLength = 18, 15

var (
	// residentInText finds what may be a resident number. # is a digit of either width, and ~ a gap between its groups.
	residentInText = regexp.MustCompile(strings.NewReplacer("#", `[0-9０-９]`, "~", `[ \x{a0}\x{3000}-]?`).Replace(
		`#{6}~(?:19|20|１９|２０)##~##~##~###~(?:#|[Xx×Ｘｘ])#*`))
	digitsInText = regexp.MustCompile(`[0-9０-９]{15,}`)
	// oldResident has no check digit. Its year of birth begins at 1930, because case numbers are often a county, a date of the 2020s and a serial.
	oldResident = regexp.MustCompile(`^[1-6]\d{5}[3-9]\d{8}$`)
	withoutGaps = strings.NewReplacer(" ", "", "\u00a0", "", "-", "", "×", "X")
)

// replaceNumbers leaves a number with a wrong check digit or birth date alone, because it may be a ticket's or a case's.
// replace gets the number in the form that was typed, of 18 or 15 characters.
func replaceNumbers(text string, replace func(number string) string) string {
	if len(text) < oldResidentLength {
		return text
	}
	replaceValid := func(found string) string {
		number := strings.ToUpper(withoutGaps.Replace(width.Narrow.String(found)))
		_, flags, err := identity.Document{Kind: identity.Resident, Number: number}.Normalize()
		if err != nil || flags.Doubt() != "" {
			return found
		}
		return replace(number)
	}
	return digitsInText.ReplaceAllStringFunc(residentInText.ReplaceAllStringFunc(text, replaceValid), func(found string) string {
		if !oldResident.MatchString(width.Narrow.String(found)) {
			return found
		}
		return replaceValid(found)
	})
}
