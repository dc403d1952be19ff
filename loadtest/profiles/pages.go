package profiles

import (
	"slices"
	"time"

	"qianma/loadtest/drive"
	"qianma/loadtest/population"
	"qianma/loadtest/schedule"
)

// ImitatesPages reports whether a profile sends what the pages send, with credentials for each device.
func ImitatesPages(profile string) bool {
	return slices.Contains([]string{"signin", "phone", "booth", "gate"}, profile)
}

// peakPool is how many people share a tube in the booth profile.
const peakPool = 10

// device draws a booth or gate of a carrier, counting from 1. It is 0 in a profile without pages.
func (p *Profile) device(carrier int) uint32 {
	if !ImitatesPages(p.Settings.Profile) {
		return 0
	}
	each := max(1, p.Settings.Booths/len(p.shares))
	return uint32(1 + (carrier*each+p.rand.IntN(each))%p.Settings.Booths)
}

// booths returns a stream of booths at a peak, and of the labs that report their tubes.
func (p *Profile) booths(plan schedule.Plan) *drive.Stream {
	switch {
	case p.Settings.HoldBack > 0:
		return p.boothsHoldingBack(plan)
	case p.Settings.Impatient, p.d.Config().Closed > 0:
		return p.batch(plan)
	}
	return p.queueingBooths(plan)
}

// openings returns a stream of people who open their code: everybody once before anybody twice.
func (p *Profile) openings(plan schedule.Plan) *drive.Stream {
	if p.Settings.HoldBack > 0 {
		return p.openingsHoldingBack(plan)
	}
	walk := population.NewWalk(p.Settings.People.N, p.Settings.Draw, p.part, p.parts)
	return p.stream("openings", "openings", plan, 1, func(s *drive.Stream, at time.Duration) {
		op := p.phone(walk.Next())
		op.Device = op.Person + 1
		p.d.Go(s, op, at, s.Units.Count)
	})
}

// signIns opens a session for everybody's phone.
func (p *Profile) signIns(plan schedule.Plan) *drive.Stream {
	walk := population.NewWalk(p.Settings.People.N, 0, p.part, p.parts)
	s := p.stream("sign-ins", "sign-ins", plan, 1, func(s *drive.Stream, at time.Duration) {
		op := p.phone(walk.Next())
		op.Kind, op.SignIn, op.Device = drive.Verify, true, op.Person+1
		p.d.Go(s, op, at, s.Units.Count)
	})
	s.Most = int64(walk.Share())
	return s
}
