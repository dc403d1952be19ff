package grid

import (
	"strings"

	"qianma/internal/sheet/lazyregexp"
)

// declaredLook reads declarations of CSS, such as "display: none; color: red".
func declaredLook(declarations string) (l look) {
	for d := range strings.SplitSeq(strings.ToLower(declarations), ";") {
		property, value, _ := strings.Cut(d, ":")
		value, _, _ = strings.Cut(value, "!") // drop "!important"
		switch value = strings.TrimSpace(value); strings.TrimSpace(property) {
		case "display":
			l |= lookIf(value == "none", lookHidden)
		case "visibility":
			l |= lookIf(value == "hidden" || value == "collapse", lookHidden)
		case "height":
			l |= lookIf(isZero(value), lookFlat)
		case "text-decoration", "text-decoration-line":
			l |= lookIf(strings.Contains(value, "line-through"), lookStruck)
		case "text-line-through": // as Excel writes it
			l |= lookIf(value != "none", lookStruck)
		}
	}
	return l
}

var (
	cssComment = lazyregexp.New(`(?s)/\*.*?(\*/|$)|<!--|-->`)
	// classSelector matches ".name" and "tr.name", optionally followed by td or th.
	classSelector = lazyregexp.New(`^\s*(?:table\s+|tbody\s+)?\w*\.([^\s.:\[>+~#]+)(?:[\s>]+t[dh])?\s*$`)
)

// readCSS records the formatting of each class in a style sheet. It ignores nested rules, which are for print or small
// screens.
func (n namedLooks) readCSS(sheet string) error {
	sheet = cssComment.ReplaceAllString(sheet, "")
	selectors, depth, from := "", 0, 0
	for i := range len(sheet) {
		switch sheet[i] {
		case '{':
			if depth++; depth == 1 {
				selectors, from = sheet[from:i], i+1
			}
		case '}':
			if depth = max(depth-1, 0); depth > 0 {
				continue
			}
			if err := n.addRule(selectors, declaredLook(sheet[from:i])); err != nil {
				return err
			}
			selectors, from = "", i+1
		}
	}
	return nil
}

func (n namedLooks) addRule(selectors string, l look) error {
	if l == 0 {
		return nil
	}
	for selector := range strings.SplitSeq(selectors, ",") {
		if m := classSelector.FindStringSubmatch(selector); m != nil {
			if err := n.set(m[1], n.of(m[1])|l); err != nil {
				return err
			}
		}
	}
	return nil
}
