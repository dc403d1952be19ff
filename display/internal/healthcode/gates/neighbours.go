package gates

import (
	"qianma/display/internal/exchange/peers"
	"qianma/display/token"
)

// Neighbour is the other province whose token was shown.
type Neighbour struct {
	token.Neighbour
	// Instruction is "pass" for a valid green token that needs no guard. Otherwise it is "card", which tells the
	// gate to look up the person's document, because the other province's colour may not apply here.
	Instruction string `json:"instruction"`
}

// neighboursOf returns the trusted peers that publish valid token keys.
func neighboursOf(trusted peers.List) (all token.Neighbours) {
	for _, p := range trusted {
		if n, err := token.NewNeighbour(p.Province, token.Name(p.Name), p.TokenKeys); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// setNeighbour records that the province n signed the token, which has the colour shown, and sets the
// instruction and message.
func (v *Verification) setNeighbour(n *token.Neighbour, shown token.Colour) {
	v.Neighbour = &Neighbour{Neighbour: *n, Instruction: "card"}
	v.Belongs = nil // cannot be checked: the token's subject derives from that province's pseudonym
	switch {
	case !v.Valid:
	case v.Present != nil && v.Present.Colour != token.Green.String():
		v.Message = "this is a code of " + n.Name.EN + "; here the person is " + v.Present.Colour + ", and that counts"
	case shown == token.Green && v.needsGuard():
		v.Message = "green in " + n.Name.EN + ", but saved, stale or under management: check the person's document"
	case shown == token.Green:
		v.Neighbour.Instruction, v.Message = "pass", "green in "+n.Name.EN
	default:
		v.Message = "this is a code of " + n.Name.EN + ", whose colour may not hold here: go by the person's document"
	}
}

// needsGuard reports whether a guard must check the holder, although the token is valid and green.
func (v *Verification) needsGuard() bool {
	managedHere := v.Present != nil && v.Present.UnderManagement
	return managedHere || v.Claims.UnderManagement || v.Claims.Stale || v.Claims.Kind == token.Offline.String()
}
