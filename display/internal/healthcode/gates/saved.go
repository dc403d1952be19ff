package gates

import (
	"context"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/web"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/locator"
	"qianma/display/internal/store/stored"
	"qianma/display/token"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// searchLimit bounds the search for a holder in the middle stores.
const searchLimit = time.Second

// current returns the present code of a valid offline token's holder, or nil if that is in any doubt.
//
// A person who may pass is not recorded: that would be a trail of where healthy people have been. Any other
// answer counts as a lookup, so that nobody learns bad news from a kept token without the holder seeing it.
func (h *handler) current(r *http.Request, c *token.Claims) (*code.Current, error) {
	v := web.Visit(r)
	if err := h.looks.LimitSavedCodes(v); err != nil {
		return nil, err
	}
	first, last, ok := locator.Range(h.Hasher, c)
	if !ok {
		return nil, nil
	}
	holder, found := h.holderWithSession(c, first, last)
	if !found {
		holder, found = h.holderWithRecords(r.Context(), c, first, last)
	}
	if !found {
		return nil, nil
	}
	current, err := h.Current(r.Context(), holder)
	if current == nil || current.Instruction == "pass" {
		return current, err
	}
	if h.recordLookup(v, holder, "") != nil {
		return nil, nil // an error would itself give the news away
	}
	return current, nil
}

// holderWithSession searches this process's own copy of the sessions, which has nearly everybody with a phone.
func (h *handler) holderWithSession(c *token.Claims, first, last identity.Person) (holder identity.Person, found bool) {
	table := []byte{stored.SpaceSession}
	from, to := slices.Concat(table, first[:]), slices.Concat(table, last[:], []byte{0xff})
	_ = h.ReadLocal(h.ShardOf(first), func(r machine.Reader) { // a failed read finds nobody
		r.Scan(from, to, func(key, _ []byte) bool {
			copy(holder[:], key[len(table):])
			found = c.Belongs(holder)
			return !found
		})
	})
	return holder, found
}

// holderWithRecords searches the people with a test or a dose, for a token that was fetched without a session.
func (h *handler) holderWithRecords(ctx context.Context, c *token.Claims, first, last identity.Person) (identity.Person, bool) {
	ctx, cancel := context.WithTimeout(ctx, searchLimit)
	defer cancel()
	candidates, _ := h.Source.Pseudonyms(ctx, pb.PersonID(first), pb.PersonID(last)) // a failed call finds nobody
	for _, candidate := range candidates {
		if c.Belongs(candidate) {
			return identity.Person(candidate), true
		}
	}
	return identity.Person{}, false
}
