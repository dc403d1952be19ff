package citizens

import (
	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/rules"
)

// change is what a row of a register does to its person.
type change string

const (
	added     change = "added"
	changed   change = "changed"
	removed   change = "removed"
	takenOver change = "taken_over" // from another county's register
)

// changeOf classifies a row that is not a duplicate.
func (b *register) changeOf(in *resident) change {
	switch {
	case in.Action == remove:
		return removed
	case in.Action == restore:
		return added
	case !in.isNew: // an undo, or a new guardian
		return changed
	}
	person := displaypb.Person(in.person)
	shard := b.req.Tx.Reader(person)
	current, _, hasApplication := rules.Citizen(shard, person)
	switch {
	case !hasApplication:
		return added
	case core.County(current.Division) == core.County(in.Division), overtakenEntry(b.Core, shard, current, in.Division) != nil:
		return changed
	}
	return takenOver
}

// changes returns the indexes of the accepted rows, by what they do.
func (b *register) changes(outcomes []web.Outcome) map[change][]int {
	rows := map[change][]int{}
	for _, in := range b.changed {
		isRepeat := in.Action == enter && b.firstRowOf[in.person] != in
		if !isRepeat && outcomes[in.index].Status != machine.Rejected {
			rows[in.change] = append(rows[in.change], in.index)
		}
	}
	return rows
}
