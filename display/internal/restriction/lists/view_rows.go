package lists

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"

	"qianma/display/displaypb"
	"qianma/display/internal/approval/preview"
)

// RowAnswer is the JSON form of a list's row: its preview and its state.
type RowAnswer struct {
	preview.Row
	Division    string        `json:"division,omitempty"`
	State       string        `json:"state"` // known, waiting, late, in_force, not_begun, ended, released, withdrawn, missing
	Restriction string        `json:"restriction,omitempty"`
	Phone       string        `json:"phone,omitempty"`
	Later       []preview.Row `json:"later,omitempty"` // the person's rows of later editions, as the approval changes them
	Stays       []preview.Row `json:"stays,omitempty"` // restrictions of earlier editions that the list keeps beside it

	ContactUnreadable bool `json:"contact_unreadable,omitzero"` // the name, number or telephone cannot be decrypted
}

// addEffects fills in what the approval of a pending list would do to each row's person. revisions must
// have an entry, possibly empty, for each of those people.
func addEffects(ctx context.Context, p *preview.Previewer, list displaypb.ID, rows []RowAnswer, revisions preview.Revisions) error {
	proposed, err := p.List(ctx, list, slices.Collect(maps.Keys(revisions)), revisions, nil, true)
	byPerson := map[string][]preview.Row{}
	for _, previewed := range proposed {
		person := cmp.Or(previewed.Follows, previewed.Person)
		byPerson[person] = append(byPerson[person], previewed)
	}
	for i := range rows {
		row := &rows[i]
		for _, previewed := range byPerson[row.Person] {
			if previewed.Follows != "" {
				previewed.Name, previewed.Number = "", ""
				row.Later = append(row.Later, previewed)
			} else if reflect.DeepEqual(previewed.Summary, row.Summary) && previewed.Ending == row.Ending {
				previewed.Name, previewed.Number = row.Name, row.Number // as the caller may see them
				row.Row = previewed
			}
		}
	}
	return err
}
