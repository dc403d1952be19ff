package loadtest

import (
	"context"
	"errors"

	"qianma/cluster/access"
	"qianma/loadtest/profiles"
	"qianma/loadtest/province"
)

// pageConnections is how many connections to each node the page profiles open before a run.
const pageConnections = 128

// prepareDevices signs in the devices of a profile, and opens their connections.
func (r *run) prepareDevices(ctx context.Context) error {
	s := r.profile.Settings
	target, ok := r.target.(*province.Target)
	if ok && s.Profile == "display" {
		return target.PreparePhones(ctx)
	}
	if !profiles.ImitatesPages(s.Profile) {
		return nil
	}
	if !ok {
		return usageError{errors.New(s.Profile + " sends what Qianma's pages send: leave out --target, or use scan, batch or display")}
	}
	switch s.Profile {
	case "booth":
		return target.Prepare(ctx, access.Booth, s.Booths)
	case "signin":
		return target.Prepare(ctx, access.RealName, 1)
	case "gate":
		return target.Prepare(ctx, access.Gate, s.Booths)
	}
	return target.Prepare(ctx, access.Citizen, 0)
}

// scheme returns the URL scheme for requests; "" means each endpoint's own.
func (r *Reach) scheme(profile string) string {
	switch {
	case r.Scheme != "auto":
		return r.Scheme
	case profiles.ImitatesPages(profile):
		return "https"
	}
	return ""
}
