package index

import (
	"encoding/binary"
	"slices"

	"qianma/cluster/machine"
	"qianma/cluster/retention"
	"qianma/display/displaypb"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// OldRow is the age from which a row that is still running must protect its list from deletion. The list
// could otherwise be deleted after 800 days.
const OldRow = 700 * retention.Day

// runningOwner takes the person's place in the index keys of running measures. Those are restrictions that need
// other records, their tests or their list, to be kept until they end.
var runningOwner = mentionKey("running measures")

func runningKey(until int64) []byte {
	return binary.BigEndian.AppendUint64(prefix(runningOwner), uint64(max(until, 0)))
}

// foldRunning indexes, by their ends, the restrictions in a fact that tests can end or that may outlive
// their list.
func foldRunning(tx machine.Tx, body displaypb.Body, p displaypb.Person, factID func() displaypb.ID) {
	if f, ok := body.(*displaypb.Restricted); ok {
		if f.Negatives > 0 || f.Met != "" || f.Until+retention.Margin > f.At+OldRow {
			id := factID()
			tx.Set(slices.Concat(runningKey(f.Until), p[:], id[:]), []byte{1})
		}
		return
	}
	for _, inner := range kinds.MentionsOf(body).Facts {
		if f, ok := stored.DecodeRestricted(*inner); ok {
			foldRunning(tx, f, p, factID)
		}
	}
}

// EachRunning calls fn with the person of each restriction that foldRunning has indexed and that ends no
// earlier than the given time.
func EachRunning(r machine.Reader, after int64, fn func(displaypb.Person)) {
	from := runningKey(after)
	r.Scan(from, stored.After(prefix(runningOwner)), func(key, _ []byte) bool {
		fn(displaypb.Person(key[len(from):]))
		return true
	})
}
