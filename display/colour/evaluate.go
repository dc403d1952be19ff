package colour

import "slices"

// Restriction is a restriction that has not been released. It applies from From until Until.
type Restriction struct {
	Cause  Code
	Level  Level
	From   int64
	Until  int64
	Source string
	Rule   string
	// Scope is set if the restriction applies only in another division. It is then shown, but affects no colour.
	Scope string
	// Ends says which tests end it before Until.
	Ends Ending
	// Office is the responsible office. If it is nil, the rule set's office for Source is responsible.
	Office *Office
	// Heard marks another province's restriction. It gets the local level for its cause, or else affects no colour.
	Heard bool
}

// Declaration is what the person said about their own health.
type Declaration struct {
	At       int64
	Symptoms bool
	Contact  bool
}

// Carrier says how current one carrier's test data is.
type Carrier struct {
	Name string
	AsOf int64 // all that happened there before this moment is known; 0: nothing is
}

// Input is all a verdict depends on. Times are Unix milliseconds.
type Input struct {
	Now          int64
	Restrictions []Restriction
	Declarations []Declaration
	Tests        []Test // newest sampled first

	// Known is true if a source of tests answered, even if it has none. Carriers says how old the answer is.
	Known    bool
	Carriers []Carrier
	// Cut is true if the source truncated the tests, so a deciding test may be missing.
	Cut bool
	// LastKnown is true if the tests come from this process's last-known copy.
	LastKnown bool
	// Behind is true if the client has already seen newer data.
	Behind bool
	// RestrictionsAsOf is the time up to which this carrier's restrictions are complete, or 0 if unknown.
	RestrictionsAsOf int64
	// OthersAsOf is the same for the other carriers' restrictions. It is 0 if there is no other carrier.
	OthersAsOf int64
	// OthersMissing is true if other carriers may have restrictions, and none of their facts has ever arrived
	// here, as at a carrier that has restarted empty.
	OthersMissing bool

	Outbreaks Outbreaks
}

// Reach returns the time up to which all carriers' restrictions are complete, or 0 if that is unknown.
func (in *Input) Reach() int64 {
	switch {
	case in.OthersMissing:
		return 0
	case in.OthersAsOf != 0:
		return min(in.RestrictionsAsOf, in.OthersAsOf)
	}
	return in.RestrictionsAsOf
}

// Verdict is the result of Evaluate.
type Verdict struct {
	Level   Level
	Colour  Colour
	Managed bool // shown as green, but under management
	Stale   bool // some of the data is older than the rule set calls fresh
	Blind   bool // data is missing or too old, so the code cannot be green
	AsOf    int64
	Reasons []Reason // never empty; the worst first

	Status  Status
	Decided *Test // the test the status rests on; points into Input.Tests
	Hours   int64 // whole hours since Decided's time that counts
}

// Evaluate computes a verdict into v, and reuses v's slices.
func (rs *RuleSet) Evaluate(in *Input, v *Verdict) {
	*v = Verdict{Level: Green, Reasons: v.Reasons[:0]}
	rs.weighRestrictions(in, v)
	rs.weighTests(in, v)
	rs.weighDeclarations(in, v)
	if in.Outbreaks.NoCovid {
		v.Reasons = v.Reasons[:0] // the status of the tests is still told
	}
	v.Reasons = append(v.Reasons, in.Outbreaks.Reasons...)
	rs.weighData(in, v)
	if in.Outbreaks.NoCovid && !slices.ContainsFunc(v.Reasons, func(r Reason) bool { return r.Level > Green }) {
		v.addReason(Reason{Code: NothingApplies, Level: Green, Says: &nothingApplies})
	}
	sortReasons(v.Reasons)
	for i := range v.Reasons {
		v.Level = max(v.Level, v.Reasons[i].Level)
	}
	shown := &rs.ready.level[v.Level]
	v.Colour, v.Managed = shown.colour, shown.managed
	if v.Blind && rs.ready.blindColour > v.Colour {
		v.Colour, v.Managed = rs.ready.blindColour, false
	}
}

func (v *Verdict) addReason(r Reason) { v.Reasons = append(v.Reasons, r) }

func (rs *RuleSet) weighRestrictions(in *Input, v *Verdict) {
	for i := range in.Restrictions {
		r := &in.Restrictions[i]
		if in.Now < r.From || in.Now >= r.Until {
			continue
		}
		if in.Known && r.Ends.Reached(in.Tests, in.Now) {
			continue
		}
		cause := r.Cause
		if _, ok := codeNumber[cause]; !ok {
			cause = Restricted
		}
		reason := Reason{Code: cause, Level: min(max(r.Level, Yellow), Purple), Since: r.From, Until: r.Until, Source: r.Source, Rule: r.Rule, Scope: r.Scope, Office: r.Office}
		if r.Heard && r.Scope == "" {
			level, _, known := rs.For(string(cause))
			reason.Level, reason.Rule = level, rs.ready.ref
			if !known {
				reason.Scope = r.Source
			}
		}
		if reason.Scope != "" {
			reason.Level = 0
		} else if m := rs.ready.measures[cause]; m != nil {
			reason.Measure = m
			if in.Known {
				reason.TestBy = m.NextTest(r.From, r.Until, in.Now, in.Tests)
			}
		}
		v.addReason(reason)
		if in.Known && reason.Scope == "" && r.Ends.reachedUntil(in.Tests, in.Now, 0) {
			v.askForLocalTest()
		}
	}
}

func (v *Verdict) askForLocalTest() {
	if !slices.ContainsFunc(v.Reasons, func(r Reason) bool { return r.Code == LocalTestNeeded }) {
		v.addReason(Reason{Code: LocalTestNeeded})
	}
}

func (rs *RuleSet) weighTests(in *Input, v *Verdict) {
	if !in.Known { // weighData says that nothing can be known
		return
	}
	s := rs.assess(in.Tests, in.Now)
	v.Status, v.Decided = s.status()
	if v.Decided != nil {
		v.Hours = rs.hoursSince(v.Decided, in.Now)
	}
	hasValidNegative := s.negative != nil && in.Now < rs.ValidUntil(s.negative)
	minLevel := rs.ready.unproven // the level for a person without a valid negative
	if hasValidNegative {
		minLevel = Green
	}
	before := len(v.Reasons)
	add := func(t *Test, code Code, level Level) {
		if t != nil {
			v.addReason(Reason{Code: code, Level: max(level, minLevel), Since: t.Sampled, Hours: rs.hoursSince(t, in.Now), Rule: rs.ready.ref, Outside: t.Province != "", Entered: t.Entered})
		}
	}
	add(s.positive, Positive, rs.ready.positive.level)
	if s.awaitingRetest != nil {
		code := PoolPositive
		if s.awaitingRetest.Outcome == OutcomeConflict {
			code = ResultsConflict
		}
		add(s.awaitingRetest, code, rs.openLevel(s.awaitingRetest))
	}
	add(s.inconclusive, Inconclusive, rs.ready.inconclusive.level)
	switch {
	case len(v.Reasons) > before: // a negative beside a worse result would only confuse
	case hasValidNegative:
		add(s.negative, NegativeValid, Green)
	default:
		add(s.negative, NegativeExpired, Green)
	}
	if s.outlasted != nil && (s.outlasted == s.awaitingRetest || s.outlasted == s.inconclusive) {
		v.askForLocalTest()
	}
	add(s.pending, ResultPending, 0)
	add(s.invalid, InvalidSample, 0)
	if len(v.Reasons) == before {
		code := NeverTested
		if len(in.Tests) > 0 {
			code = NoResult
		}
		v.addReason(Reason{Code: code, Level: minLevel, Rule: rs.ready.ref})
	}
}

// hoursSince returns a test's age in whole hours, from the time that the rule set counts from, and at least 0.
func (rs *RuleSet) hoursSince(t *Test, now int64) int64 {
	return max(0, (now-t.counted(rs.Validity.CountedFrom))/hour)
}

func (rs *RuleSet) weighDeclarations(in *Input, v *Verdict) {
	var symptoms, contact int64 // the newest of each that still holds
	for _, d := range in.Declarations {
		if d.Symptoms && in.Now-d.At < rs.ready.symptoms.ms {
			symptoms = max(symptoms, d.At)
		}
		if d.Contact && in.Now-d.At < rs.ready.contact.ms {
			contact = max(contact, d.At)
		}
	}
	if symptoms != 0 {
		v.addReason(Reason{Code: DeclaredSymptoms, Level: rs.ready.symptoms.level, Since: symptoms, Until: symptoms + rs.ready.symptoms.ms, Rule: rs.ready.ref})
	}
	if contact != 0 {
		v.addReason(Reason{Code: DeclaredContact, Level: rs.ready.contact.level, Since: contact, Until: contact + rs.ready.contact.ms, Rule: rs.ready.ref})
	}
}

// weighData says how old the data is. Every carrier that is not fresh is named,
// because a test may have gone there; but green is withheld only when no
// carrier's data can be trusted, because when one is lost people are tested
// through the other.
func (rs *RuleSet) weighData(in *Input, v *Verdict) {
	newest := int64(0)
	v.AsOf = in.Now
	for _, c := range in.Carriers {
		newest, v.AsOf = max(newest, c.AsOf), min(v.AsOf, c.AsOf)
	}
	if len(in.Carriers) == 0 || !in.Known {
		v.AsOf = 0
	}
	if !in.Outbreaks.None {
		rs.weighAge(in, v, newest)
	}
	rs.weighReach(in, v)
	if in.Behind {
		v.addReason(Reason{Code: OlderThanSeen})
		v.Stale = true
	}
}

// weighAge is the part of weighData that is about tests. newest is the AsOf of the most current carrier.
func (rs *RuleSet) weighAge(in *Input, v *Verdict, newest int64) {
	r := &rs.ready
	switch {
	case !in.Known || newest == 0 || in.Outbreaks.Unasked:
		v.addReason(Reason{Code: DataMissing, Level: r.blind, Rule: r.ref})
		v.Blind = true
	case in.Now-newest > r.trusted:
		v.addReason(Reason{Code: DataTooOld, Level: r.blind, Since: newest, Rule: r.ref})
		v.Blind = true
	}
	if in.Known && (in.Cut || in.Outbreaks.Cut) {
		v.addReason(Reason{Code: TestsCut, Level: r.blind, Rule: r.ref})
		v.Blind = true
	}
	v.Stale = v.Blind
	for _, c := range in.Carriers {
		if in.Known && in.Now-c.AsOf > r.fresh {
			v.addReason(Reason{Code: DataStale, Since: c.AsOf, Source: c.Name})
			v.Stale = true
		}
	}
	if in.Known && in.LastKnown {
		v.addReason(Reason{Code: DataLastKnown, Since: v.AsOf})
	}
}

// weighReach adds a reason if the restrictions are not fresh. Green is withheld if this carrier's are older than
// data.trusted_seconds, or nothing is known of the other carriers', because a red restriction may be missing. A carrier
// that has only fallen silent does not withhold green, because new restrictions are then made here.
func (rs *RuleSet) weighReach(in *Input, v *Verdict) {
	r := &rs.ready
	reach := in.Reach()
	if in.Now-reach <= r.fresh {
		return
	}
	stale := Reason{Code: RestrictionsStale, Since: reach}
	if in.OthersMissing || in.Now-in.RestrictionsAsOf > r.trusted {
		stale.Level, stale.Rule, v.Blind = r.blind, r.ref, true
	}
	v.addReason(stale)
	v.Stale = true
}

// sortReasons puts the worst first and keeps the order among equals; there are
// few, so insertion is the fastest way and allocates nothing.
func sortReasons(rs []Reason) {
	for i := 1; i < len(rs); i++ {
		for j := i; j > 0 && rs[j].Level > rs[j-1].Level; j-- {
			rs[j], rs[j-1] = rs[j-1], rs[j]
		}
	}
}

// AppendWord writes the word of a verdict: the level's, or the one for missing
// data, with the mark of stale data behind it.
func (rs *RuleSet) AppendWord(dst []byte, v *Verdict, l Lang) []byte {
	word := rs.ready.level[v.Level].word
	if v.Blind && v.Colour == rs.ready.blindColour && v.Colour != rs.ready.level[v.Level].colour {
		word = rs.Data.BlindWord
	}
	dst = append(dst, word.In(l)...)
	if v.Stale {
		dst = append(dst, rs.Data.StaleMark.In(l)...)
	}
	return dst
}
