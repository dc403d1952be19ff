package compare

import (
	"maps"
	"slices"
)

// change is one value that differs between two answers.
type change struct {
	field   string // such as "body.reasons.code"; for a whole item of a list, it ends in [added] or [removed]
	was, is any
	// appeared says that the older answer lacks the field. It may be a field that the older build never sends.
	appeared bool
}

// diff returns the changes between two decoded JSON values.
func diff(field string, was, is any) []change {
	switch was := was.(type) {
	case object:
		if is, ok := is.(object); ok {
			return diffObjects(field, was, is)
		}
	case []any:
		if is, ok := is.([]any); ok {
			return diffLists(field, was, is)
		}
	default:
		if was == is {
			return nil
		}
	}
	return []change{{field: field, was: was, is: is}}
}

func diffObjects(field string, was, is object) (changes []change) {
	for _, name := range slices.Sorted(maps.Keys(was)) {
		changes = append(changes, diff(field+"."+name, was[name], is[name])...)
	}
	for _, name := range slices.Sorted(maps.Keys(is)) {
		if _, existed := was[name]; !existed {
			changes = append(changes, change{field: field + "." + name, is: is[name], appeared: true})
		}
	}
	return changes
}

// diffLists pairs the items that are most alike, in order, and compares each pair. So an item that is
// added or removed is one change, and hides no change of the other items.
func diffLists(field string, was, is []any) (changes []change) {
	for len(was) > 0 && len(is) > 0 && distance(was[0], is[0]) == 0 {
		changes = append(changes, diff(field, was[0], is[0])...)
		was, is = was[1:], is[1:]
	}
	costs := editCosts(was, is)
	for i, j := 0, 0; i < len(was) || j < len(is); {
		switch {
		case i < len(was) && costs[i][j] == itemCost+costs[i+1][j]:
			changes = append(changes, change{field: field + "[removed]", was: was[i]})
			i++
		case j < len(is) && costs[i][j] == itemCost+costs[i][j+1]:
			changes = append(changes, change{field: field + "[added]", is: is[j]})
			j++
		default:
			changes = append(changes, diff(field, was[i], is[j])...)
			i, j = i+1, j+1
		}
	}
	return changes
}

// itemCost is the cost of adding or removing an item.
const itemCost = 1000

// editCosts returns, at [i][j], the least cost of turning was[i:] into is[j:].
func editCosts(was, is []any) [][]int {
	costs := make([][]int, len(was)+1)
	for i := len(was); i >= 0; i-- {
		costs[i] = make([]int, len(is)+1)
		for j := len(is); j >= 0; j-- {
			if i == len(was) || j == len(is) {
				costs[i][j] = itemCost * (len(was) - i + len(is) - j)
			} else {
				costs[i][j] = min(itemCost+costs[i+1][j], itemCost+costs[i][j+1], distance(was[i], is[j])+costs[i+1][j+1])
			}
		}
	}
	return costs
}

// distance is the cost of pairing two items. It grows with the share of fields that differ, and stays
// below the cost of removing one item and adding the other.
func distance(was, is any) int {
	changes := slices.DeleteFunc(diff("", was, is), func(c change) bool { return c.appeared })
	fields, _ := was.(object)
	return (2*itemCost - 1) * len(changes) / max(1, len(fields), len(changes))
}
