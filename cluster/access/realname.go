package access

import "qianma/cluster/problem"

// SignInsPerMinute is how many people a real-name service may sign in at one process in a minute.
// It bounds the damage from a stolen pass, and is twice the rate of a province's first day.
const SignInsPerMinute = 120_000

// CountSignIn counts a sign-in against the rate of the real-name service that is calling.
func (v *Visit) CountSignIn() *problem.Problem {
	if v.Caller == nil || v.door == nil {
		return nil
	}
	g := v.door.guard
	pause := g.signIns.take(v.Caller.Principal, SignInsPerMinute, g.cfg.Clock.Elapsed())
	if pause == 0 || v.refuse(tooFast) == nil {
		return nil
	}
	return problem.New(problem.RateExceeded, "this service has signed in as many people as it may in a minute at this process", "wait, or spread the requests over more processes").After(pause)
}

// checkRealName validates a wish for the role RealName.
func (w *Wish) checkRealName(roles Roles) error {
	if roles != RolesOf(RealName) {
		return problem.New(problem.Invalid, "the role realname goes with no other role", "grant the other roles to another principal").With("cause", "realname_alone")
	}
	if len(territory(w.Division)) > 2 {
		return problem.New(problem.Invalid, "a real-name service can sign in anybody, so no division bounds it", "leave the division out").With("cause", "realname_provincial")
	}
	return nil
}
