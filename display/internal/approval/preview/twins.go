package preview

import (
	"context"
	"slices"
	"strings"

	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
)

// Lists knows who is on a list.
type Lists interface {
	// EachPerson calls fn for each person on a list, until fn returns false. place is a cursor: pass it as
	// after to resume with the next person.
	EachPerson(ctx context.Context, list displaypb.ID, after string, fn func(p displaypb.Person, place string) bool) error
}

// ListsOf returns the lists that a decision concerns: the given list, followed by its twins that the
// facts withdraw. Twins are duplicate lists from one upload. It returns nil if list is zero.
func ListsOf(list displaypb.ID, facts []displaypb.Body) []displaypb.ID {
	if list == (displaypb.ID{}) {
		return nil
	}
	lists := []displaypb.ID{list}
	for _, f := range facts {
		if w, ok := f.(*displaypb.ListWithdrawn); ok && w.List != list {
			lists = append(lists, w.List)
		}
	}
	return lists
}

// firstListWith returns the index of the first list that has a restriction for the person, or -1.
func firstListWith(tx *core.Tx, lists []displaypb.ID, p displaypb.Person) int {
	return slices.IndexFunc(lists, func(list displaypb.ID) bool { return len(Listed(tx, list, p, nil)) > 0 })
}

// EachPerson is Lists.EachPerson over a list and its twins. It visits each person once. A cursor has one
// leading "t" for each preceding list, so "tt" followed by c is the cursor c within lists[2].
func EachPerson(ctx context.Context, source Lists, tx *core.Tx, lists []displaypb.ID, after string, fn func(displaypb.Person, string) bool) (err error) {
	cursor, more := strings.TrimLeft(after, "t"), true
	firstList := len(after) - len(cursor)
	if firstList >= len(lists) {
		return rest.Invalid("after is not a place in this proposal", "send next of the answer before, as it is")
	}
	for i := firstList; i < len(lists) && more && err == nil; i, cursor = i+1, "" {
		err = source.EachPerson(ctx, lists[i], cursor, func(p displaypb.Person, innerCursor string) bool {
			more = firstListWith(tx, lists[:i], p) >= 0 || fn(p, strings.Repeat("t", i)+innerCursor)
			return more
		})
	}
	return err
}
