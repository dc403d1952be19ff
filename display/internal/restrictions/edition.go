package restrictions

import (
	"cmp"
	"time"

	"qianma/cluster/identity"
	"qianma/display/displaypb"
	"qianma/display/internal/decisions"
	"qianma/display/internal/office"
	"qianma/display/internal/references"
	"qianma/display/rules"
)

// keepClock has an officer's restriction that states no time begin with the one that it continues, as if it had
// said so. A softening keeps that one's end and tests, so that it restricts nobody for longer.
func keepClock(snap *office.Snapshot, in *Input, f *displaypb.Restricted) {
	if f.Reference == "" || decisions.ByRule(f) || !in.From.IsZero() || !in.Until.IsZero() {
		return
	}
	h := continued(snap, f)
	if h == nil {
		return
	}
	was := &h.Fact
	f.From, f.Until, in.From.Time = was.From, was.From+term(f), time.UnixMilli(was.From)
	keepsEnd := was.Until < f.Until // of a milder exposure
	if f.Cause == was.Cause {
		keepsEnd = f.Level < was.Level || lastsAsLong(was, f)
	}
	if keepsEnd && !snap.Office.RuleSets.Misruled(was) {
		f.Until, in.Until.Time = was.Until, time.UnixMilli(was.Until)
		decisions.KeepTerm(f, references.Restated(h, f))
	}
	if in.EndsWith == nil && f.Level <= was.Level {
		f.Negatives, f.NegativesAfter, f.HoursApart, f.PoolsCount = was.Negatives, was.NegativesAfter, was.HoursApart, was.PoolsCount
	}
}

// continued is the latest event that has begun and not expired with a restriction's reference, evidence and reason, or a graver exposure; nil: none has.
func continued(snap *office.Snapshot, f *displaypb.Restricted) (latest *rules.Held) {
	for _, s := range snap.StatesOf(identity.Person(f.Person)) {
		for _, h := range s.Speakers(f.Source, f.Reference, snap.At) {
			if was := &h.Fact; was.Evidence == f.Evidence && decisions.AboutSame(f, was) && was.From <= f.At && (latest == nil || was.From > latest.Fact.From) {
				latest = h
			}
		}
	}
	return latest
}

// lastsAsLong reports whether a restriction has the whole term of another, from its own beginning or day of contact.
func lastsAsLong(f, other *displaypb.Restricted) bool {
	return min(cmp.Or(f.LastContact, f.From), f.From)+term(other) <= f.Until
}
