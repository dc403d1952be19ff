package gates

import (
	"net/http"

	"qianma/cluster/web"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/locator"
	"qianma/display/token"
)

// current returns the current code of a valid offline token's holder. It returns nil if the code is uncertain or the
// stamp is not fresh.
//
// A person who may pass is not recorded: that would be a trail of where healthy people have been. Any other
// answer counts as a lookup, so that nobody learns bad news from a token without the holder seeing it.
func (h *handler) current(r *http.Request, c *token.Claims, stamp token.Stamp) (*code.Current, error) {
	v := web.Visit(r)
	if err := h.looks.LimitSavedCodes(v); err != nil {
		return nil, err
	}
	holder, found := locator.Holder(h.Hasher, c, stamp, h.Clock.Now())
	if !found {
		return nil, nil
	}
	current, err := h.Current(r.Context(), holder)
	if current == nil || current.Instruction == "pass" {
		return current, err
	}
	if h.recordLookup(v, holder, "") != nil {
		return nil, nil // an error would reveal that the holder may not pass
	}
	return current, nil
}
