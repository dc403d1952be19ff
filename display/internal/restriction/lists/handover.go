package lists

import (
	"cmp"

	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/restriction/listrow"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/references"
	"qianma/display/rules"
)

// If a person lives outside a list's territory, their row is handed over: it goes on a list of their own
// county, which that county approves or refuses. That list's ListOpened is derived from the sender's list
// alone, so all requests and both carriers compute the same id.

// maxHandovers limits the lists that one list can hand to one county. Each time the county decides its
// list, further rows need a new list.
const maxHandovers = 64

// openHanded adds to b.prerequisites the opening of the list to which d is handed over, unless that list is already open.
func (b *batch) openHanded(d *draft) {
	if d.handedOver && !b.opened[d.list.ID] {
		b.prerequisites, b.opened[d.list.ID] = append(b.prerequisites, b.h.RowIn(rules.ListShard, d.list.Opened)), true
	}
}

// handOver returns the list to which a row is handed over. The list may not be opened yet.
func (b *batch) handOver(senderList *rules.List, in *listrow.Input) (rules.List, *problem.Problem) {
	if bad := b.req.Recipient(in.Division); bad != nil {
		return rules.List{}, bad
	}
	opening := *senderList.Opened
	opening.Source, opening.Reference = cmp.Or(opening.Source, in.Source), cmp.Or(opening.Reference, in.Reference) // both are empty if the sender's list is not opened yet
	opening.Reference, opening.Sender, opening.Parent = references.Handed(opening.Source, opening.Reference), opening.Source, senderList.ID
	opening.Source, opening.Territory = core.County(in.Division), core.County(in.Division)
	if opening.Former != "" { // an erasure has changed the title, and with it the derived id, so search instead
		opening.Former = ""
		handed, err := b.h.selectLists(b.req.Context, func(l *displaypb.ListOpened) bool { return l.Parent == opening.Parent && l.Source == opening.Source })
		if err != nil {
			return rules.List{}, problem.From(err)
		}
		for _, l := range handed {
			if isPending(&l) && !Lapsed(b.req, &l) {
				b.opened[l.ID] = true
				return rules.List{ID: l.ID, Opened: l.Opened}, nil
			}
		}
	}
	for range maxHandovers {
		id := displaypb.FactID(displaypb.Append(nil, &opening))
		l, err := b.snap.List(id)
		if err != nil {
			return l, problem.From(err)
		}
		if isPending(&l) && !Lapsed(b.req, &l) {
			b.opened[id] = b.opened[id] || l.Opened != nil
			return rules.List{ID: id, Opened: &opening}, nil
		}
		opening.At++ // this list is closed; derive the next id
	}
	return rules.List{}, rest.Explain(rest.CodeTerritory)
}
