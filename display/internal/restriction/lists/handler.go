package lists

import (
	"context"

	"qianma/display/internal/approval/office"
	"qianma/display/internal/approval/preview"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/rules"
)

// Handler serves the package's routes. It is safe for concurrent use.
type Handler struct {
	*office.Office
	roster    *roster.Roster
	preview   *preview.Previewer
	counts    censusCache
	conflicts *conflictFinder
}

func New(o *office.Office, r *roster.Roster, p *preview.Previewer) *Handler {
	h := &Handler{Office: o, roster: r, preview: p}
	h.conflicts = newConflictFinder(o.Core, func(ctx context.Context, l *rules.List) (milder, late int, err error) {
		c, err := h.recentCensus(ctx, l)
		if err != nil {
			return 0, 0, err
		}
		return c.milder, c.late, nil
	})
	return h
}
