package closing

import (
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

var space = keyspace.Declare('Z', "closing orders", keyspace.Nobody)

// A key consists of space, a table, the order's id, and the suffix that is noted below.
const (
	tableOrders    = 'o' // the fact's id -> ClosingOrdered
	tableWaited    = 'w' // carrier -> the most seconds that it has counted
	tableCalledOff = 'x'
	tableBegun     = 'b' // carrier
)

func key(table byte, order displaypb.ID, rest string) []byte {
	return slices.Concat([]byte{space, table}, order[:], []byte(rest))
}

func has(r machine.Reader, table byte, order displaypb.ID, rest string) bool {
	_, exists := r.Get(key(table, order, rest))
	return exists
}

// secondsWaited returns how much of an order's wait a carrier has committed.
func secondsWaited(r machine.Reader, order displaypb.ID, carrier string) uint32 {
	if raw, _ := r.Get(key(tableWaited, order, carrier)); len(raw) == 4 {
		return binary.BigEndian.Uint32(raw)
	}
	return 0
}

// idOf hashes an order without its approver, so that a proposal approved at both carriers is one order.
func idOf(f *displaypb.ClosingOrdered) displaypb.ID {
	proposed := *f
	proposed.Approver = ""
	return displaypb.IDOf(displaypb.Append(nil, &proposed))
}

type order struct {
	id displaypb.ID
	*displaypb.ClosingOrdered
}

// activeOrders returns the orders that were not cancelled, sorted by id. During a partition each carrier may
// have accepted an order. The first order in the result is then in force.
func activeOrders(r machine.Reader) (all []order) {
	r.Scan([]byte{space, tableOrders}, []byte{space, tableOrders + 1}, func(_, raw []byte) bool {
		body, err := displaypb.Decode(slices.Clone(raw))
		if f, ok := body.(*displaypb.ClosingOrdered); ok && err == nil {
			all = append(all, order{idOf(f), f})
		}
		return true
	})
	all = slices.CompactFunc(all, func(a, b order) bool { return a.id == b.id })
	return slices.DeleteFunc(all, func(o order) bool { return has(r, tableCalledOff, o.id, "") })
}

// shown returns the order's JSON form.
func (o order) shown() *displaypb.ClosingOrder {
	return &displaypb.ClosingOrder{
		ID: hex.EncodeToString(o.id[:]), At: time.UnixMilli(o.At).UTC(), Reason: o.Reason, WaitSeconds: o.WaitSeconds, DosesTo: o.DosesTo, DosesKey: o.DosesKey,
		Operator: strings.TrimLeft(o.Operator, access.Proven), Approver: strings.TrimLeft(o.Approver, access.Proven),
		Backups: strings.FieldsFunc(o.Backups, func(r rune) bool { return r == '\n' }),
	}
}

// IsOrdered reports whether an order to close is in force. r must read shard 0.
func IsOrdered(r machine.Reader) bool { return len(activeOrders(r)) > 0 }

// secondsLeft returns the longest remaining wait of an order among the carriers.
func secondsLeft(r machine.Reader, o order, carriers []string) (left uint32) {
	for _, carrier := range carriers {
		left = max(left, o.WaitSeconds-min(o.WaitSeconds, secondsWaited(r, o.id, carrier)))
	}
	return left
}
