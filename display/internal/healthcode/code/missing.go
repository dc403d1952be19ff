package code

import (
	"slices"
	"time"

	"qianma/cluster/problem"
	"qianma/display/colour"
	pb "qianma/middle-store/middlestorepb"
)

// briefPause is short, because clients avoid the server meanwhile, although it may know other people.
const briefPause = 100 * time.Millisecond

var (
	errCatchingUp = problem.New(problem.Unavailable, "this display is catching up, and cannot tell the person's colour yet",
		"ask another display, or show the saved code")
	errLacksData = problem.New(problem.Unavailable, "this code server lacks data about the person, and cannot tell their colour",
		"ask another code server or a display, or show the saved code").After(briefPause)
	errPositivesUnknown = problem.New(problem.Unavailable, "no middle store answers, and this server may have missed a positive result",
		"ask another code server or a display, or show the saved code").After(briefPause)
	// errSlowStores reports an overload, so that the client does not retry at a display, which uses the same stores.
	errSlowStores = problem.New(problem.Overloaded, "the middle stores are too slow to tell the person's tests",
		"show the saved code, and ask again later").After(3 * time.Second)
	errNoOfflineToken = problem.New(problem.Unavailable, "data about the person is missing, so no offline token is issued",
		"keep the saved offline token, and ask again later")
)

// judgeShown is like Judge, for a code that is only shown. Unlike an office's decision, such a code may use
// data from before a short stall, so it overwrites c.basis.AsOf with CodesAsOf.
func (c *Evaluation) judgeShown(now int64, province, place string) {
	c.basis.AsOf = c.basis.CodesAsOf
	c.Judge(now, province, place)
}

// lacksData reports whether only missing data keeps a judged code from green: nothing is known
// against the person.
func (c *Evaluation) lacksData() bool {
	return c.Verdict.Blind && !slices.ContainsFunc(c.Verdict.Reasons, func(r colour.Reason) bool {
		return r.Code != colour.RestrictionsStale && restricts(r)
	})
}

// lacksTests reports whether a judged code might be green if a middle store had answered in time.
func (c *Evaluation) lacksTests() bool {
	return c.Verdict.Level != colour.Green && c.Unheard() && !slices.ContainsFunc(c.Verdict.Reasons, restricts)
}

// CheckPositivesKnown refuses a judged code that shows nothing against the person, if this process may have missed
// their positive test.
func (h *Handler) CheckPositivesKnown(c *Evaluation) error {
	seemsHealthy := c.Verdict.Colour == colour.ShowGreen || h.Mirrored && c.lacksData()
	if seemsHealthy && h.mayLackFinding(c) {
		return errPositivesUnknown
	}
	return nil
}

// mayLackFinding reports whether the last-known copy may lack a positive test under any of the person's documents.
func (h *Handler) mayLackFinding(c *Evaluation) bool {
	for i := range c.joined {
		if h.Source.MayLackFinding(pb.PersonID(c.documents[i]), &c.joined[i]) {
			return true
		}
	}
	return h.Source.MayLackFinding(pb.PersonID(c.Who), &c.source)
}

// refuseWithoutData refuses a judged code that lacks data because this process has stalled.
// Another display has the data, and a slow display must not be worse than a dead one. An opening
// is also refused while the process is starting, and a code server refuses whatever the cause.
// Every process refuses a code that only slow middle stores keep from green.
func (h *Handler) refuseWithoutData(c *Evaluation, q *query) error {
	mayMissPositive := h.CheckPositivesKnown(c) != nil
	if (c.lacksTests() || mayMissPositive) && h.Source.StoresAreSlow() {
		return errSlowStores
	}
	if h.Mirrored && (c.lacksData() || c.lacksTests()) {
		return errLacksData
	}
	if mayMissPositive {
		return errPositivesUnknown
	}
	if !c.lacksData() {
		return nil
	}
	starting := q.opening != nil && h.AnyShard(h.IsUnknown)
	if starting || h.AnyShard(h.IsStalled) {
		return errCatchingUp
	}
	return nil
}
