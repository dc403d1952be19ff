package gates

import (
	"context"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/internal/healthcode/locator"
	"qianma/display/internal/store/stored"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// searchTimeout bounds the search for a holder in the middle stores.
const searchTimeout = time.Second

// checkLiveHolder refuses a green online token if its holder may no longer pass. The token is under a minute old, so it
// stays valid if nothing newer is known. A refusal counts as a lookup, as for a saved code.
func (h *handler) checkLiveHolder(r *http.Request, c *token.Claims, out *Verification) error {
	holder, found, err := h.findHolder(r.Context(), c)
	if !found {
		return err
	}
	current, err := h.Current(r.Context(), holder)
	if current == nil || current.Colour == token.Green.String() && !current.UnderManagement {
		return err
	}
	if h.recordLookup(web.Visit(r), holder, "") != nil {
		out.refuseUnconfirmed("the holder's present code cannot be shown: look up their document")
	} else {
		out.applyInstruction(current.Instruction, current.Colour)
	}
	return nil
}

// findHolder searches the people with a session or a restriction in this process's own copy, which has nearly
// everybody with a phone. It then searches the people with a test.
func (h *handler) findHolder(ctx context.Context, c *token.Claims) (holder identity.Person, found bool, err error) {
	first, last := locator.Range(h.Hasher, c)
	err = h.ReadLocal(h.ShardOf(first), func(r machine.Reader) {
		for _, table := range [][]byte{{stored.SpaceSession}, {stored.SpacePerson}} {
			r.Scan(slices.Concat(table, first[:]), slices.Concat(table, last[:], []byte{0xff}), func(key, _ []byte) bool {
				copy(holder[:], key[len(table):])
				found = c.Belongs(holder)
				return !found
			})
			if found {
				return
			}
		}
	})
	if found || err != nil {
		return holder, err == nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	candidates, _ := h.Source.Pseudonyms(ctx, pb.PersonID(first), pb.PersonID(last)) // after an error, nothing newer is known
	for _, candidate := range candidates {
		if c.Belongs(candidate) {
			return identity.Person(candidate), true, nil
		}
	}
	return holder, false, nil
}
