package findings

import (
	"bytes"
	"cmp"
	"slices"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
	pb "qianma/nucleic/nucleicpb"
)

// Limits on the swabs of one label, and likewise on its findings.
const (
	maxLabel          = 4000
	maxLabelCorrected = maxLabel + maxLabel/2 // a full label can still be corrected
)

var duplicate = machine.Decision{Status: machine.Duplicate}

func rejected(code string) machine.Decision {
	return machine.Decision{Status: machine.Rejected, Code: code}
}

func accepted(code string, fact []byte) machine.Decision {
	return machine.Decision{Status: machine.Accepted, Code: code, Fact: fact}
}

// Request is the state and the time against which a command is validated.
type Request struct {
	machine.Reader
	Now      int64
	Head     *retention.Head
	Enforced bool // access is enforced, so the command has one authenticated sender and no approver
}

// DecideListed accepts a disease or an outbreak if it is newer than the stored version.
func DecideListed(r machine.Reader, f *pb.Fact) machine.Decision {
	switch {
	case !f.Foldable():
		return rejected(malformed)
	case !isNewer(r, &f.Listed):
		return duplicate
	}
	return accepted("", f.Append(nil))
}

// DecideFound validates a finding whose tube, lab, outcome and times are well formed.
// The finding is stored during an outbreak of its disease, and otherwise only counted.
func (x *Rules) DecideFound(q Request, m pb.Found) machine.Decision {
	listing, res := x.Listing(q.Reader), &m.Result
	t, published := listing.tests[[2]string{string(m.Disease), string(m.Test)}]
	if !published {
		return rejected(UnknownTest)
	}
	if lacksTimes(res) {
		return rejected(withdrawalUnclear)
	}
	if code := t.normalizeValue(&m); code != "" {
		return rejected(code)
	}
	res.Revision, res.Method, res.Alone, res.Again, res.DoorAt = 0, nil, 0, 0, 0
	isUncounted := bytes.Equal(m.Digest, Uncounted[:])
	m.Digest = x.reportDigest(&m, res.TestedAt)

	l := x.Label(q.Reader, res.Tube)
	earlier := reportsOfSameLab(l, &m)
	isRepeat := func(o pb.Found) bool { return sameReport(&o.Result, res) && bytes.Equal(o.Value, m.Value) }
	if slices.ContainsFunc(earlier, isRepeat) {
		return duplicate
	}

	// A stored report can be amended even after its outbreak.
	isAmendment := res.Status != pb.StatusFinal
	amendsStored := isAmendment && len(earlier) > 0
	if !listing.wouldStore(m.Disease, res.TestedAt, q.Now) && !amendsStored {
		return x.countReport(q.Reader, &m)
	}
	if d, amended := x.decideIfAmended(q, l, &m); amended {
		return d
	}

	limit := maxLabel
	if isAmendment {
		limit = maxLabelCorrected
	}
	namesStoredTest := isAmendment && slices.ContainsFunc(earlier, func(o pb.Found) bool { return namesTest(res, &o.Result) })
	gapCode := x.checkGaps(q.Reader, l, string(m.Disease), res)
	switch {
	case q.Head.Horizons.Passed(retention.Tests, res.TestedAt):
		return rejected(retention.CodeExpired)
	case gapCode != "" && !namesStoredTest:
		return rejected(gapCode)
	case len(l.Found) >= limit:
		return rejected(tubeCrowded)
	}
	m.Division = divisionBeforeTest(l, res.TestedAt)
	if isUncounted {
		m.Digest = Uncounted[:]
	}
	return addAndDecide(q, l, &pb.Fact{Kind: pb.KindFound, Found: m})
}

func lacksTimes(res *pb.Resulted) bool { return res.TestedAt == 0 || res.ReportedAt == 0 }

// reportsOfSameLab returns the label's stored findings that have m's lab and test.
func reportsOfSameLab(l *pb.Label, m *pb.Found) []pb.Found {
	var reports []pb.Found
	for _, o := range l.Found {
		if o.SameTest(m) && bytes.Equal(o.Result.Lab, m.Result.Lab) {
			reports = append(reports, o)
		}
	}
	return reports
}

// isForCovid reports whether a swab was registered for COVID-19. Such a swab names no disease.
func isForCovid(s pb.Specimen) bool { return s.Disease == nil }

// isTwin reports whether the leader, and not an upload, registered a swab for another disease.
func isTwin(s pb.Specimen) bool { return s.Again != 0 }

// swabsWhere returns a new slice of the swabs for which keep returns true.
func swabsWhere(swabs []pb.Specimen, keep func(pb.Specimen) bool) []pb.Specimen {
	return slices.DeleteFunc(slices.Clone(swabs), func(s pb.Specimen) bool { return !keep(s) })
}

// divisionOf returns where a swab was taken. If the swab's division is wider than a county,
// divisionOf prefers the county in the prefix of the site's id.
func divisionOf(s *pb.Registered) []byte {
	if county := access.CountyInID(string(s.Site)); county != "" && access.Above(string(s.Division), county) {
		return []byte(county)
	}
	return s.Division
}

// lastSwab returns the label's last swab before a test, or an empty swab if there is none.
func lastSwab(l *pb.Label, testedAt int64) *pb.Specimen {
	last := new(pb.Specimen)
	for i := range l.Swabs {
		s := &l.Swabs[i]
		if s.Void || pb.Stale(s.SampledAt, testedAt) {
			continue
		}
		if s.SampledAt > last.SampledAt {
			last = s
		}
	}
	return last
}

// divisionBeforeTest returns the place of the last swab before a test, or nil unless that swab is for COVID-19.
func divisionBeforeTest(l *pb.Label, testedAt int64) []byte {
	last := lastSwab(l, testedAt)
	if last.Disease != nil {
		return nil
	}
	return divisionOf(&last.Registered)
}

func sameReport(a, b *pb.Resulted) bool {
	sameContent := a.Outcome == b.Outcome && a.Status == b.Status
	sameTimes := a.TestedAt == b.TestedAt && a.ReportedAt == b.ReportedAt
	return sameContent && sameTimes && bytes.Equal(a.Lab, b.Lab)
}

// addAndDecide adds a new finding to l, and decides by the finding's effect on the label.
func addAndDecide(q Request, l *pb.Label, f *pb.Fact) machine.Decision {
	m := &f.Found
	ofOtherTests := func(_ *pb.Specimen, a *pb.Assay) bool {
		return !m.SameTest(&pb.Found{Disease: a.Disease, Test: a.Test})
	}
	standingBefore := len(l.Standing(m))
	restrictingBefore := countRestricting(l, ofOtherTests)
	l.Add(f)
	l.Settle()
	standing, verdict, raw := l.Standing(m), l.VerdictOf(m), f.Append(nil)

	// The finding's time can split a use of the label, and so detach a swab from another test's positive.
	if q.Enforced && countRestricting(l, ofOtherTests) < restrictingBefore {
		return rejected(Stands)
	}
	if m.Result.Status == pb.StatusWithdrawn {
		switch {
		case len(standing) >= standingBefore:
			return accepted(nothingWithdrawn, raw)
		case verdict == pb.OutcomePositive:
			return accepted(positiveStands, raw)
		}
		return accepted("", raw)
	}

	hasSwab := slices.ContainsFunc(l.Swabs, func(s pb.Specimen) bool { return !s.Void })
	hasAmendment := slices.ContainsFunc(l.Found, func(o pb.Found) bool { return o.SameTest(m) && o.Result.Status != pb.StatusFinal })
	stands := slices.ContainsFunc(standing, func(r pb.Resulted) bool { return sameReport(&r, &m.Result) })
	switch {
	case !hasSwab:
		return accepted(tubeUnregistered, raw)
	case verdict == pb.OutcomePending && !hasAmendment:
		return accepted(Unmatched, raw)
	case !stands:
		return accepted(resultSuperseded, raw)
	case verdict == pb.OutcomePending:
		return accepted(Unmatched, raw)
	case verdict == pb.OutcomeConflict:
		return machine.Decision{Status: machine.Conflicts, Code: Conflict, Fact: raw}
	}
	return accepted("", raw)
}

// countRestricting counts the assays that may restrict somebody and for which include returns true.
func countRestricting(l *pb.Label, include func(*pb.Specimen, *pb.Assay) bool) (n int) {
	for i := range l.Swabs {
		if s := &l.Swabs[i]; !s.Void {
			for _, a := range l.Assays(s) {
				if a.Grave() && include(s, &a) {
					n++
				}
			}
		}
	}
	return n
}

// Restricts reports whether a finding in the tube may restrict the person. A single sender must not remove such a finding.
func (x *Rules) Restricts(r machine.Reader, tube, person []byte) bool {
	if !x.Listing(r).MayKeep() {
		return false
	}
	ofPerson := func(s *pb.Specimen, _ *pb.Assay) bool { return bytes.Equal(s.Person, person) }
	return countRestricting(x.Label(r, tube), ofPerson) > 0
}

// VoidsAlong reports whether voiding a COVID-19 swab also voids a swab that was uploaded for another disease.
// The correction's revision must be filled in.
func (x *Rules) VoidsAlong(r machine.Reader, c *pb.Corrected) bool {
	if !Holds(r, c.Tube) {
		return false
	}
	for _, s := range x.Label(r, c.Tube).Swabs {
		if isForCovid(s) || isTwin(s) || s.Void {
			continue
		}
		if bytes.Equal(s.Person, c.Person) && s.Rev() <= c.Revision {
			return true
		}
	}
	return false
}

// Filled counts the people who are in a tube at the given time only for other diseases than COVID-19.
func (x *Rules) Filled(r machine.Reader, tube []byte, at int64) (n int) {
	if !x.Listing(r).MayKeep() {
		return 0
	}
	for _, s := range occupants(x.Label(r, tube), at) {
		if s.Disease != nil {
			n++
		}
	}
	return n
}

// IsIn reports whether the swab's person is already in the same use of the tube, for any disease.
func (x *Rules) IsIn(r machine.Reader, s *pb.Registered) bool {
	own, ok := occupants(x.Label(r, s.Tube), s.SampledAt)[string(s.Person)]
	return ok && own.Rev() >= s.Rev() && own.Pool == s.Pool
}

// occupants returns one swab for each person who is in the tube at the given time, keyed by person.
// It prefers a person's COVID-19 swab.
func occupants(l *pb.Label, at int64) map[string]pb.Specimen {
	tests := testsOf(l)
	people := map[string]pb.Specimen{}
	for _, s := range l.Swabs {
		if s.Void || !s.Near(s.Person, at) {
			continue
		}
		if testedBetween(tests, min(s.SampledAt, at), max(s.SampledAt, at)) {
			continue // the swab belongs to another use of the label
		}
		if chosen, ok := people[string(s.Person)]; ok && isForCovid(chosen) {
			continue
		}
		people[string(s.Person)] = s
	}
	return people
}

// testedBetween reports whether a test separates two sampling times.
func testedBetween(tests []pb.Resulted, earlier, later int64) bool {
	return slices.ContainsFunc(tests, func(r pb.Resulted) bool {
		return earlier <= r.TestedAt && pb.Stale(later, r.TestedAt)
	})
}

// DecideSampled validates a well-formed swab for another disease than COVID-19.
// The swab is stored during an outbreak of the disease, and otherwise only counted.
func (x *Rules) DecideSampled(q Request, disease []byte, s pb.Registered) machine.Decision {
	listing := x.Listing(q.Reader)
	if _, published := listing.Documents[string(disease)]; !published {
		return rejected(UnknownDisease)
	}
	s.Outlives = x.Outlives(q.Reader, q.Head, &s)
	s.Listed, s.Recalls, s.Again, s.DoorAt = 0, nil, 0, 0
	s.Division = divisionOf(&s)

	l := x.Label(q.Reader, s.Tube)
	if code := TooLate(q.Reader, q.Head, &s); code != "" {
		return rejected(code)
	}
	if s.Rev() <= l.VoidedAt(s.Person, s.SampledAt) {
		return rejected(registrationVoided)
	}

	others := occupants(l, s.SampledAt)
	own, alreadyIn := others[string(s.Person)]
	delete(others, string(s.Person))
	if alreadyIn {
		switch {
		case own.Rev() == s.Rev() && own.Pool != s.Pool:
			return rejected(poolMismatch)
		case own.Rev() >= s.Rev() && !isForCovid(own): // findings of every disease apply to the stored swab
			return duplicate
		case wasSentFor(l, disease, &s): // occupants returned the person's COVID-19 swab instead
			return duplicate
		}
	}

	switch {
	case !listing.wouldStore(disease, s.SampledAt, q.Now):
		return x.countSwab(q.Reader, q.Now, disease, &s)
	case len(l.Swabs) >= maxLabel:
		return rejected(tubeCrowded)
	case q.Enforced && s.Rev() > 1 && x.Restricts(q.Reader, s.Tube, s.Person):
		return rejected(Stands)
	}

	fact := (&pb.Sampled{Tube: s.Tube, Disease: disease, Swab: s.Append(nil)}).AppendFact(nil)
	code := checkFit(&s, others)
	if code == "" {
		return accepted("", fact)
	}
	isResent := !alreadyIn && x.WasCounted(q.Reader, &s)
	if isResent || x.MayBeginUse(q.Reader, &s, 0) {
		return machine.Decision{Status: machine.Conflicts, Code: TubeShared, Fact: fact}
	}
	return rejected(code)
}

// wasSentFor reports whether an upload has registered a swab for a disease already.
func wasSentFor(l *pb.Label, disease []byte, s *pb.Registered) bool {
	sent := *l
	sent.Swabs = swabsWhere(l.Swabs, func(o pb.Specimen) bool { return !isTwin(o) && bytes.Equal(o.Disease, disease) })
	own, ok := occupants(&sent, s.SampledAt)[string(s.Person)]
	return ok && own.Rev() >= s.Rev()
}

// checkFit returns the error code for adding s to a tube that holds others, or "" if s fits.
func checkFit(s *pb.Registered, others map[string]pb.Specimen) (code string) {
	if len(others) >= s.Pool.Cap() {
		return tubeFull
	}
	for _, o := range others {
		if o.Pool != s.Pool {
			return poolMismatch
		}
	}
	return ""
}

// Misfit returns the error code for adding a COVID-19 swab to a tube with swabs for other diseases,
// or "" if the swab fits. It checks only while another disease has an outbreak.
func (x *Rules) Misfit(q Request, s *pb.Registered) (code string) {
	if !x.Listing(q.Reader).otherInForce(q.Now) {
		return ""
	}
	if !Holds(q.Reader, s.Tube) || x.Filled(q.Reader, s.Tube, s.SampledAt) == 0 {
		return ""
	}
	others := occupants(x.Label(q.Reader, s.Tube), s.SampledAt)
	if _, again := others[string(s.Person)]; again || x.MayBeginUse(q.Reader, s, 0) {
		return ""
	}
	return checkFit(s, others)
}

// HoldsOtherPool reports whether a swab for another disease contradicts the pool size of a tube's opening.
func (x *Rules) HoldsOtherPool(r machine.Reader, o *pb.TubeOpened) bool {
	if !Holds(r, o.Tube) {
		return false
	}
	for _, s := range occupants(x.Label(r, o.Tube), o.OpenedAt) {
		if s.Disease != nil && s.Pool != o.Pool {
			return true
		}
	}
	return false
}

// DecideVoid validates a well-formed correction of a person's swab. It returns false if the correction
// is about a COVID-19 swab: the caller then decides, and the person's other swabs in the label are voided too.
//
// In the command, c.TestedAt may select a swab for another disease by its sampling time. The field is not stored.
func (x *Rules) DecideVoid(q Request, c *pb.Corrected) (_ machine.Decision, ok bool) {
	l := x.Label(q.Reader, c.Tube)
	if d, confirms := x.confirm(q, l, c); confirms {
		return d, true
	}
	if !x.Listing(q.Reader).MayKeep() {
		return machine.Decision{}, false
	}
	if c.TestedAt != 0 {
		return x.voidSwabAt(q, l, c, c.TestedAt), true
	}

	own := swabsWhere(l.Swabs, func(s pb.Specimen) bool { return bytes.Equal(s.Person, c.Person) })
	hasLiveCovid := slices.ContainsFunc(own, func(s pb.Specimen) bool { return isForCovid(s) && !s.Void })
	candidates := swabsWhere(own, func(s pb.Specimen) bool { return !isForCovid(s) })
	if hasLiveCovid || len(candidates) == 0 {
		return machine.Decision{}, false
	}

	statedAt := c.Rebind.Registered().SampledAt
	target := nearestSwab(candidates, cmp.Or(statedAt, q.Now))
	hasVoidCovid := slices.ContainsFunc(own, isForCovid)
	if hasVoidCovid && !target.Void && c.Revision == 0 {
		return rejected(SwabAmbiguous), true // the sender may be repeating the correction of the COVID-19 swab
	}
	isOtherSampling := func(s pb.Specimen) bool { return !s.Void && !s.Near(target.Person, target.SampledAt) }
	if statedAt == 0 && slices.ContainsFunc(candidates, isOtherSampling) {
		return rejected(SwabAmbiguous), true
	}
	return x.voidSwab(q, l, c, &target), true
}

// nearestSwab returns the swab of one person that is closest to the given time. Among revisions of
// a swab it returns the first, which in a settled label is the highest.
func nearestSwab(swabs []pb.Specimen, at int64) pb.Specimen {
	distance := func(s pb.Specimen) int64 { return max(s.SampledAt-at, at-s.SampledAt) }
	return slices.MinFunc(swabs, func(a, b pb.Specimen) int {
		if a.Near(b.Person, b.SampledAt) {
			return 0
		}
		return cmp.Compare(distance(a), distance(b))
	})
}

// voidSwabAt voids the person's swab for another disease that was taken at about the given time.
func (x *Rules) voidSwabAt(q Request, l *pb.Label, c *pb.Corrected, sampledAt int64) machine.Decision {
	own := swabsWhere(l.Swabs, func(s pb.Specimen) bool { return s.Near(c.Person, sampledAt) })
	hasCovid := slices.ContainsFunc(own, isForCovid)
	for _, s := range own {
		if isForCovid(s) {
			continue
		}
		if hasCovid && isTwin(s) {
			continue // a twin is voided only together with its original
		}
		return x.voidSwab(q, l, c, &s)
	}
	if hasCovid {
		return rejected(SwabAmbiguous)
	}
	return rejected(registrationUnknown)
}

// voidSwab voids the stored swab target. If the correction has a Rebind, the same fact registers the replacement.
func (x *Rules) voidSwab(q Request, l *pb.Label, c *pb.Corrected, target *pb.Specimen) machine.Decision {
	if code := TooLate(q.Reader, q.Head, &target.Registered); code != "" {
		return rejected(code)
	}
	stated, next := c.Rebind.Registered(), target.Registered
	next.Person, next.Flags = stated.Person, stated.Flags
	next.Pool = cmp.Or(stated.Pool, next.Pool)
	next.SampledAt = cmp.Or(stated.SampledAt, next.SampledAt)

	replacementStored := slices.ContainsFunc(l.Swabs, func(s pb.Specimen) bool {
		sameSampling := s.SampledAt == next.SampledAt && s.Pool == next.Pool
		return !s.Void && sameSampling && bytes.Equal(s.Person, next.Person)
	})
	namesOldRevision := c.Revision != 0 && c.Revision < target.Rev()
	samePerson := bytes.Equal(next.Person, c.Person)
	switch {
	case c.Revision > target.Rev():
		return rejected(registrationUnknown)
	case target.Void || namesOldRevision:
		if c.Rebind == nil || replacementStored {
			return duplicate
		}
		return rejected(alreadyCorrected)
	case replacementStored && samePerson:
		return duplicate
	case len(l.Swabs) >= maxLabelCorrected:
		return rejected(tubeCrowded)
	case q.Enforced && slices.ContainsFunc(l.Assays(target), pb.Assay.Grave):
		return rejected(Stands)
	}
	void := pb.Registered{Person: target.Person, Pool: target.Pool, SampledAt: target.SampledAt, Revision: target.Rev(), Operator: c.Operator, Outlives: target.Outlives}
	m := pb.Sampled{Tube: c.Tube, Disease: target.Disease, Void: void.Append(nil)}
	if c.Rebind != nil {
		next.Outlives = x.Outlives(q.Reader, q.Head, &next)
		if code := TooLate(q.Reader, q.Head, &next); code != "" {
			return rejected(code)
		}
		next.Revision = l.VoidedAt(next.Person, next.SampledAt) + 1
		if samePerson {
			next.Revision = max(next.Revision, target.Rev()+1)
		}
		m.Swab = next.Append(nil)
	}
	return accepted("", m.AppendFact(nil))
}
