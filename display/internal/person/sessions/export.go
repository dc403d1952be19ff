package sessions

import (
	"qianma/cluster/machine"
	"qianma/display/displaypb"
)

// Each calls fn with every SlipIssued and SessionOpened of a person. spent is true if the slip was used,
// or the session was ended early.
func Each(r machine.Reader, p displaypb.Person, fn func(f displaypb.Body, spent bool)) {
	for _, kind := range []byte{keyIssued, keyOpened} {
		scan(r, key(p, kind), func(id displaypb.ID, fact []byte) bool {
			switch f, _ := displaypb.Decode(fact); f := f.(type) {
			case *displaypb.SlipIssued:
				fn(f, redeemingSession(r, p, f.Slip) != displaypb.ID{})
			case *displaypb.SessionOpened:
				_, gone := r.Get(key(p, keyEnded, id[:]))
				fn(f, gone)
			}
			return true
		})
	}
}
