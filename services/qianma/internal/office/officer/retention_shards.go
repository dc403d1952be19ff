package officer

import (
	"slices"
	"time"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/operate/status"
)

// printSweeps reports on placed shards, each of which sweeps independently. It names the shards that cannot sweep, and
// the shard with the oldest sweep. It prints nothing if the access token may not read the processes' status.
func printSweeps(out *term.Output, groups []status.Group) {
	if !slices.ContainsFunc(groups, func(g status.Group) bool { return g.Leader != "" }) {
		return
	}
	var oldest *status.Group
	for _, g := range groups {
		switch {
		case !g.Placed:
		case g.Leader == "":
			out.Println(out.Paint(term.Warn, "no leader of "+g.String()+" answers: nothing is deleted there without one") + "; see qianma status")
		case oldest == nil || g.Swept.Before(oldest.Swept):
			oldest = &g
		}
	}
	switch {
	case oldest == nil:
	case oldest.Swept.Unix() <= 0:
		out.Println(oldest.String() + " has not finished a sweep yet")
	default:
		out.Println("the oldest sweep is that of " + oldest.String() + ", at " + term.Timestamp(oldest.Swept.Format(time.RFC3339)))
	}
}
