package officer

import (
	"slices"
	"time"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
)

// printSweeps says of placed shards, which each delete by themselves, which of them cannot and
// which is furthest behind. A pass that may not see the processes' status is told nothing.
func printSweeps(out *term.Output, groups []status.Group) {
	if !slices.ContainsFunc(groups, func(g status.Group) bool { return g.Leader != "" }) {
		return
	}
	var last *status.Group
	for _, g := range groups {
		switch {
		case !g.Placed:
		case g.Leader == "":
			out.Println(out.Paint(term.Warn, "no leader of "+g.String()+" answers: nothing is deleted there without one") + "; see qianma status")
		case last == nil || g.Swept.Before(last.Swept):
			last = &g
		}
	}
	switch {
	case last == nil:
	case last.Swept.Unix() <= 0:
		out.Println(last.String() + " has not finished a sweep yet")
	default:
		out.Println("the oldest sweep is that of " + last.String() + ", at " + term.Timestamp(last.Swept.Format(time.RFC3339)))
	}
}
