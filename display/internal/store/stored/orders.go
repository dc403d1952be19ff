package stored

import (
	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

// SpaceKeeping is the key prefix of retention policies and preservation orders, which package datapolicy writes.
var SpaceKeeping = keyspace.Declare('R', "retention policies and orders", keyspace.Custom)

// TermID returns the id of one term of a preservation order. It omits the approver, so an order that both
// carriers approved has one id.
func TermID(f displaypb.PreservationOrdered) displaypb.ID {
	f.Approver = ""
	return displaypb.IDOf(displaypb.Append(nil, &f))
}

// LiftKey returns the key that exists once a term of a preservation order has been lifted.
func LiftKey(term displaypb.ID) []byte { return append([]byte{SpaceKeeping, 'l'}, term[:]...) }
