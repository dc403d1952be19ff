package core

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/rowset"
)

// ListBatch is Lists for one goroutine that reads a batch of people. Lists reads a waiting list from
// the store on every call, so that no code misses the approval. A ListBatch reads it once, and
// misses an approval that arrives during the batch. Do not use it for codes.
type ListBatch struct {
	*Lists
	waiting map[displaypb.ID]*displaypb.ListOpened // nil for a list that is decided or unknown
}

// Batch returns a ListBatch that has read nothing yet.
func (l *Lists) Batch() *ListBatch {
	return &ListBatch{l, map[displaypb.ID]*displaypb.ListOpened{}}
}

// isWaiting reports whether a list awaited approval when the batch first asked about it.
func (b *ListBatch) isWaiting(id displaypb.ID) bool {
	opened, asked := b.waiting[id]
	if !asked {
		if l := b.Find(id, false); l.Approved == nil && l.Withdrawn == nil {
			opened = l.Opened
		}
		b.waiting[id] = opened
	}
	return opened != nil
}

// RowInForce implements rowset.Lists.
func (b *ListBatch) RowInForce(row rowset.Row) (approver string, ok bool) {
	if b.isWaiting(row.List) {
		return "", false
	}
	return b.Lists.RowInForce(row)
}

// Undone implements rowset.Lists.
func (b *ListBatch) Undone(id displaypb.ID) bool { return !b.isWaiting(id) && b.Lists.Undone(id) }

// Opening implements rowset.Lists.
func (b *ListBatch) Opening(id displaypb.ID) *displaypb.ListOpened {
	if b.isWaiting(id) {
		return b.waiting[id]
	}
	return b.Lists.Opening(id)
}
