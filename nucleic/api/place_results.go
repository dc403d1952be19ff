package api

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// A result counts for everyone in the tube under whose code it is stored, and a printed number may mean several
// sites' tubes. "Placing" a result means choosing that code. The package comment lists the rules in order.

// provenance holds the optional fields of a result or finding that say whose specimen it is.
type provenance struct {
	personRef
	Site string `json:"site"`
	Held bool   `json:"held"` // the sender cannot vouch for the row
}

// report is a result or a finding that is still to be placed.
type report struct {
	row     int
	result  nucleicpb.Resulted // its Tube is the number as it was sent
	finding *nucleicpb.Found   // nil: COVID-19. Its Result is not used
	dayOnly bool
	named   personRef // the patient as the row has them
	patient []byte    // nil: not named
	site    string    // "": not named
	ownSite string    // the sender's, which is only a default
	refused bool      // the row is rejected already, and is kept for holdPositives

	codes      [][]byte    // the stored codes that the number may stand for
	sameNumber []*report   // the request's reports with this number
	placed     []byte      // the code that it was given
	move       *separation // the move that must be committed before that code is safe; may be nil
}

// claim is a live swab that a report may belong to.
type claim struct {
	*nucleicpb.Specimen
	code  []byte
	label *nucleicpb.Label
}

// queueReport queues a validated report until placeReports builds its row.
func (a *API) queueReport(s *submission, r report, from *provenance) row {
	if from.Person != "" || from.Document != nil {
		person, _, bad := a.resolvePerson(&from.personRef)
		if bad != nil {
			return row{Problem: bad}
		}
		r.named, r.patient = from.personRef, person[:]
	}
	r.row, r.site, r.refused = s.row, from.Site, from.Held
	s.reports = append(s.reports, r)
	if from.Held {
		return row{Problem: explain(heldBySender)}
	}
	return row{}
}

// placeReports fills in the rows of the reports that a request has left in s.
func (a *API) placeReports(s *submission, rows []row) error {
	var reports []*report
	routine := true
	for i := range s.reports {
		if r := &s.reports[i]; !r.refused {
			reports, routine = append(reports, r), routine && r.isRoutine()
		}
	}
	if len(reports) == 0 {
		return nil
	}
	if s.request != nil {
		ownSite := s.ownSite()
		for _, r := range reports {
			r.ownSite = ownSite
		}
	}
	q := a.newQuery(s.ctx)
	q.local, q.mayMove = routine && !a.isCatchingUpAnywhere(), true
	moves, err := q.placeAll(s, reports, rows)
	if err != nil || moves == nil || !s.stores {
		return err
	}
	synced := a.syncShards(s.ctx, mapSlice(moves, func(m **separation) int { return a.shardOf((*m).from) }))
	q = a.newQuery(s.ctx)
	q.mayMove = true
	if moves, err = q.placeAll(s, reports, rows); err != nil {
		return err
	}
	moves = slices.DeleteFunc(moves, func(m *separation) bool { return !m.isDue && synced[a.shardOf(m.from)] })
	if len(moves) == 0 {
		return nil
	}
	if err := a.separate(s, moves); err != nil {
		return err
	}
	_, err = a.newQuery(s.ctx).placeAll(s, reports, rows)
	return err
}

// placeAll fills in the reports' rows, and closes the query. It returns the moves that the rows rely on.
func (q *query) placeAll(s *submission, reports []*report, rows []row) (moves []*separation, _ error) {
	q.findCodes(reports)
	for _, r := range reports {
		r.move = nil
		if rows[r.row] = q.reportRow(s, r); r.move != nil && rows[r.row].Problem == nil {
			moves = append(moves, r.move)
		}
	}
	if err := q.close(); err != nil {
		return nil, problem.Wrap(err, problem.Unavailable, "this process cannot read whose tubes these are; no result was stored", "send the request to another process, or again later")
	}
	return moves, nil
}

// isRoutine reports whether the local replica is recent enough to place the report. Most reports are first
// negatives, and a quorum read for each would cost more than storing it.
func (r *report) isRoutine() bool {
	return r.result.Outcome == nucleicpb.OutcomeNegative && r.result.IsFirst() && r.patient == nil && r.site == "" && !r.dayOnly
}

func (q *query) reportRow(s *submission, r *report) row {
	code, bad := q.place(r)
	if bad != nil {
		return row{Problem: bad}
	}
	if q.mayMove && (r.move == nil || !r.move.isDue) {
		r.move = cmp.Or(q.moveBeforeResult(r, code), r.move)
	}
	m := r.result
	m.Tube, r.placed = code, code
	if !bytes.Equal(code, r.result.Tube) && len(q.label(code).Swabs) == 0 {
		keepNumber(&m, string(r.result.Tube))
	}
	if r.dayOnly {
		needsSwab := r.finding == nil // outside an outbreak no swab of another disease is stored
		if bad := q.dateBySwab(&m, needsSwab); bad != nil {
			return row{Problem: bad}
		}
	}
	return q.api.rowOfReport(s, &m, r.finding)
}

// rowOfReport turns a validated result into a row. If finding is not nil, the row is a finding with that result.
func (a *API) rowOfReport(s *submission, m *nucleicpb.Resulted, finding *nucleicpb.Found) row {
	switch {
	case finding != nil:
		found := *finding
		found.Result = *m
		return findingsAPI{a}.diseaseRow(s, m.Tube, &found)
	case m.Status != nucleicpb.StatusFinal:
		s.untimed = s.untimed || untimed(m)
		return a.rowIn(s, m.Tube, &nucleicpb.Amended{Result: *m})
	}
	return a.rowIn(s, m.Tube, m)
}

// findCodes sets each report's candidate codes, and prefetches the rows that placing reads.
func (q *query) findCodes(reports []*report) {
	var numbers []string
	var bare [][]byte
	for _, r := range reports {
		if number, hasSuffix := nucleicpb.NumberOf(string(r.result.Tube)); hasSuffix {
			bare = append(bare, []byte(number))
		}
	}
	q.prefetchLabels(bare)
	for _, r := range reports {
		q.readSuffix(r)
		numbers = append(numbers, string(r.result.Tube))
	}
	anyDisease := slices.ContainsFunc(reports, func(r *report) bool { return r.finding != nil })
	q.prefetchSiteTubes(numbers, anyDisease)
	q.prefetchSpellings(numbers)
	var all [][]byte
	byNumber := map[string][]*report{}
	for i, r := range reports {
		if r.site != "" || r.ownSite != "" {
			byNumber[numbers[i]] = append(byNumber[numbers[i]], r)
		}
	}
	for i, r := range reports {
		r.sameNumber = byNumber[numbers[i]]
		r.codes = q.codesOf(numbers[i], anyDisease)
		all = append(all, r.codes...)
	}
	q.prefetchCodes(all, func(ahead machine.Reader, code []byte) {
		rules.ReadLabel(ahead, code)
		rules.ReadTube(ahead, code) // for isBoothTube
	})
}

// readSuffix takes a site's suffix off a report's code, and names that site instead, if the site has a swab under the
// bare number. See chooseTubes for who sends such a code.
func (q *query) readSuffix(r *report) {
	number, hasSuffix := nucleicpb.NumberOf(string(r.result.Tube))
	if !hasSuffix {
		return
	}
	for _, swab := range q.label([]byte(number)).Swabs {
		if nucleicpb.IsSiteTube(string(r.result.Tube), string(swab.Site)) {
			r.result.Tube, r.site = []byte(number), string(swab.Site)
			return
		}
	}
}

// codesOf lists the codes under which a printed number may be stored. The number itself is the first.
func (q *query) codesOf(number string, anyDisease bool) (codes [][]byte) {
	codes = [][]byte{[]byte(number)}
	for _, spelling := range q.otherSpellingsOf(number) {
		codes = append(append(codes, []byte(spelling)), q.siteTubesOf(spelling)...)
	}
	codes = append(codes, q.siteTubesOf(number)...)
	for shard := 0; anyDisease && shard < q.api.proposer.Shards(); shard++ {
		codes = append(codes, rules.DiseaseSiteTubesOf(q.view(shard), number, numberSitesMax)...)
	}
	slices.SortFunc(codes[1:], bytes.Compare)
	return slices.CompactFunc(codes, bytes.Equal)
}

// otherSpellingsOf lists the stored codes that differ from a number only in case. It searches for mixed case only if
// the number itself is not stored, because that takes a few scans of every shard.
func (q *query) otherSpellingsOf(number string) (stored []string) {
	if !q.needsSearchByCase(number) {
		return slices.DeleteFunc(spellingsOf(number)[1:], func(spelling string) bool { return !q.holds(spelling) })
	}
	for shard := len(q.spellings); shard < q.api.proposer.Shards(); shard++ {
		q.spellings = append(q.spellings, rules.NewSpellings(q.view(shard)))
	}
	for _, inShard := range q.spellings {
		stored = append(stored, inShard.Of(number)...)
	}
	return stored
}

func (q *query) needsSearchByCase(number string) bool {
	return strings.ContainsFunc(number, unicode.IsLetter) && !q.holds(number)
}

func (q *query) holds(code string) bool {
	return rules.Holds(q.view(q.api.shardOf([]byte(code))), []byte(code), nil)
}

// spellingsOf lists a number as it was sent, and in either case: scanners and typists differ in that.
func spellingsOf(number string) []string {
	spellings := []string{number}
	for _, other := range [...]string{strings.ToUpper(number), strings.ToLower(number)} {
		if !slices.Contains(spellings, other) {
			spellings = append(spellings, other)
		}
	}
	return spellings
}

// place returns the code of the report's tube, or the reason why it cannot be determined.
func (q *query) place(r *report) ([]byte, *problem.Problem) {
	if q.hasOneTube(r) {
		return r.result.Tube, nil
	}
	claims := q.claimsOn(r)
	site := r.site
	if nucleicpb.IsSiteTube(string(r.result.Tube), cmp.Or(site, r.ownSite)) {
		site, r.ownSite = "", "" // the code already names the site
	}
	if r.patient != nil {
		if code, bad := q.placeByPatient(r, site, claims); code != nil || bad != nil {
			return code, bad
		}
	}
	if site != "" {
		return q.placeAtSite(r, site, claims)
	}
	for _, own := range [...]string{r.ownSite, string(r.result.Lab)} { // a hospital may have one ID for both roles
		if len(r.openClaimsOf(own, claims)) > 0 {
			if q.mayBeOfBooth(r, own, claims) {
				return nil, explain(numberAmbiguous)
			}
			return q.placeAtSite(r, own, claims)
		}
	}
	if code := q.codeOfTest(r, len(claims) == 0 || !r.result.IsFirst()); code != nil {
		return code, nil
	}
	isBooths := func(c claim) bool { return r.mayBeOf(c.SampledAt) && q.isBoothTube(c.code) }
	if r.ownSite != "" && !slices.ContainsFunc(claims, isBooths) {
		return r.waitingCode(r.ownSite), nil
	}
	return q.placeByNumber(r, claims)
}

// mayBeOfBooth reports whether a hospital's lab may be reporting a booth's tube, whose barcode is also the hospital's number.
func (q *query) mayBeOfBooth(r *report, own string, claims []claim) bool {
	return slices.ContainsFunc(claims, func(c claim) bool {
		if string(c.Site) == own || !r.mayBeOf(c.SampledAt) || !q.isBoothTube(c.code) {
			return false
		}
		isItsTest := func(o nucleicpb.Resulted) bool { return mayBeTestOf(o.TestedAt, c.SampledAt) }
		isOtherLabs := func(o nucleicpb.Resulted) bool { return isItsTest(o) && !bytes.Equal(o.Lab, r.result.Lab) }
		return !slices.ContainsFunc(reportsIn(c.label), isOtherLabs)
	})
}

// hasOneTube reports whether a report gives only a number, and only one site has used that number. This avoids
// reading the barcode's history for most reports.
func (q *query) hasOneTube(r *report) bool {
	namesMore := r.patient != nil || r.site != "" || r.ownSite != ""
	if namesMore || r.finding != nil || len(r.codes) > 1 {
		return false
	}
	_, isSole := rules.SoleSite(q.view(q.api.shardOf(r.codes[0])), r.codes[0], nil, nil)
	return isSole
}

// claimsOn lists the live swabs that preceded a report's test. Without any, it lists those that a wrong clock may
// have dated after the test.
func (q *query) claimsOn(r *report) []claim {
	var before, after []claim
	testedBy := r.testedBy(q.api.now())
	for _, code := range r.codes {
		label := q.label(code)
		for i := range label.Swabs {
			switch swab := &label.Swabs[i]; {
			case swab.Void:
			case !nucleicpb.Stale(swab.SampledAt, testedBy):
				before = append(before, claim{swab, code, label})
			case !nucleicpb.AtLeastApart(swab.SampledAt, testedBy):
				after = append(after, claim{swab, code, label})
			}
		}
	}
	if before == nil {
		return after
	}
	return before
}

// placeByPatient returns the code of the patient's swab. If the patient has none, the result waits for it, but is
// rejected if other people have a swab where the patient's should be. It returns nil, nil if the caller must place
// the report as if it named no patient.
func (q *query) placeByPatient(r *report, site string, claims []claim) ([]byte, *problem.Problem) {
	open := slices.DeleteFunc(slices.Clone(claims), r.isEarlierUse)
	own := slices.DeleteFunc(slices.Clone(open), func(c claim) bool { return !bytes.Equal(c.Person, r.patient) })
	if len(own) > 0 {
		swab := latest(own)
		return q.codeOfClaim(r, swab, func(o *nucleicpb.Registered) bool { return !swab.isPoolMateOf(o) && !bytes.Equal(o.Person, r.patient) })
	}
	waiting := patientCode(r.result.Tube, r.patient)
	if r.hasCode(waiting) && r.isStoredIn(q.label(waiting)) {
		return waiting, nil
	}
	if r.result.Status == nucleicpb.StatusWithdrawn { // a wrong patient is a reason to withdraw
		return q.heldCodeOfPatient(r), nil
	}
	isInItsPlace := func(c claim) bool {
		if site != "" {
			return string(c.Site) == site
		}
		return r.ownSite == "" || string(c.Site) == r.ownSite || q.isBoothTube(c.code)
	}
	if slices.ContainsFunc(open, isInItsPlace) {
		return nil, explain(otherPatient)
	}
	return waiting, nil
}

// heldCodeOfPatient returns the code under which the report's test is held for its patient, or nil.
func (q *query) heldCodeOfPatient(r *report) []byte {
	for _, code := range r.codes {
		if isHeldFor(string(code), &r.result, patientOwner(r.patient)) && r.isStoredIn(q.label(code)) {
			return code
		}
	}
	return nil
}

// placeAtSite returns the code of the site's swab. Without one, the report waits under the site's code for the swab.
func (q *query) placeAtSite(r *report, site string, claims []claim) ([]byte, *problem.Problem) {
	own := r.openClaimsOf(site, claims)
	if len(own) == 0 {
		return r.waitingCode(site), nil
	}
	if stored := slices.DeleteFunc(slices.Clone(own), func(c claim) bool { return !r.isStoredIn(c.label) }); len(stored) > 0 {
		own = stored
	} else if last := latest(own); slices.ContainsFunc(own, func(c claim) bool { return r.mayBeOfBacklog(c, last) }) {
		return nil, explain(numberAmbiguous)
	}
	return q.codeOfClaim(r, latest(own), func(o *nucleicpb.Registered) bool { return string(o.Site) != site })
}

// mayBeOfBacklog reports whether a first result may be of an untested swab whose number its site has used again.
func (r *report) mayBeOfBacklog(c, last claim) bool {
	if !r.result.IsFirst() || !r.mayBeOf(c.SampledAt) || !nucleicpb.AtLeastApart(c.SampledAt, last.SampledAt) {
		return false
	}
	hasMoved := !bytes.Equal(c.code, last.code)
	isItsTest := func(o nucleicpb.Resulted) bool {
		return !nucleicpb.Stale(c.SampledAt, o.TestedAt) && (hasMoved || nucleicpb.Stale(last.SampledAt, o.TestedAt))
	}
	bringsItsTest := func(o *report) bool {
		return o.site == r.site && !nucleicpb.Stale(c.SampledAt, o.result.TestedAt) && nucleicpb.Stale(last.SampledAt, o.testedBy(0))
	}
	return !slices.ContainsFunc(reportsIn(c.label), isItsTest) && !slices.ContainsFunc(r.sameNumber, bringsItsTest)
}

// codeOfClaim returns the code of the swab that a report names. isOther selects the swabs for which the report must not
// count. If such a swab shares the code, follow sets r.move to separate the two, or rejects the report if it cannot.
func (q *query) codeOfClaim(r *report, swab claim, isOther func(*nucleicpb.Registered) bool) ([]byte, *problem.Problem) {
	isSharing := r.reaches(swab, isOther, q.api.now())
	if isDue := isSharing || q.mayMeetNextSwab(r, swab); q.mayMove && (isDue || q.mayMeetUnseenSwab(swab)) {
		if r.move = q.moveOf(r, swab); r.move != nil {
			r.move.isDue = isDue
			return swab.code, nil
		}
	}
	if isSharing {
		return nil, explain(numberAmbiguous)
	}
	return swab.code, nil
}

func (r *report) hasCode(code []byte) bool {
	return slices.ContainsFunc(r.codes, func(stored []byte) bool { return bytes.Equal(stored, code) })
}

// placeByNumber returns the code of the latest swab, unless the report could equally belong to another site's swab.
func (q *query) placeByNumber(r *report, claims []claim) ([]byte, *problem.Problem) {
	if len(claims) == 0 {
		return r.result.Tube, nil
	}
	last := latest(claims)
	isRival := func(c claim) bool {
		mayBeRerun := !r.result.IsFirst() && !bytes.Equal(c.code, last.code) && areCloseAtOtherSites(&c.Registered, &last.Registered)
		return mayBeRerun || competes(c.label, &c.Registered, &last.Registered)
	}
	if slices.ContainsFunc(claims, isRival) {
		return nil, explain(numberAmbiguous)
	}
	return last.code, nil
}

// codeOfTest returns the one code under which the lab has stored the report's test, or nil. A repeat or an
// amendment goes there. A code without swabs counts only with orEmpty, and only if no other has the test.
func (q *query) codeOfTest(r *report, orEmpty bool) []byte {
	var filled, emptyReader [][]byte
	for _, code := range r.codes {
		switch label := q.label(code); {
		case !r.isStoredIn(label):
		case len(label.Swabs) > 0:
			filled = append(filled, code)
		case !nucleicpb.IsHeldCode(string(code)) || r.result.Status == nucleicpb.StatusWithdrawn:
			emptyReader = append(emptyReader, code)
		}
	}
	if filled == nil && orEmpty {
		filled = emptyReader
	}
	if len(filled) != 1 {
		return nil
	}
	return filled[0]
}

func (r *report) waitingCode(site string) []byte {
	return []byte(nucleicpb.SiteTube(site, string(r.result.Tube)))
}

// openClaimsOf lists a site's claims that the report may be about.
func (r *report) openClaimsOf(site string, claims []claim) (open []claim) {
	for _, c := range claims {
		if string(c.Site) == site && !r.isEarlierUse(c) {
			open = append(open, c)
		}
	}
	return open
}

// isEarlierUse reports whether a swab is too old for the report and already has a result. The report is then about a
// later use of the number.
func (r *report) isEarlierUse(c claim) bool {
	if r.mayBeOf(c.SampledAt) || !r.result.IsFirst() || r.isStoredIn(c.label) {
		return false
	}
	return isTestedBetween(c.label, c.SampledAt, r.result.TestedAt)
}

// mayBeOf reports whether a swab is recent enough for the report's test.
func (r *report) mayBeOf(sampledAt int64) bool {
	return r.result.TestedAt-sampledAt <= swabAgeMax.Milliseconds()
}

// reaches reports whether the report, if stored under c's code, could also count for a swab that isOther selects.
func (r *report) reaches(c claim, isOther func(*nucleicpb.Registered) bool, now int64) bool {
	return reachesOthers(c.label, &c.Registered, r.times(now), isOther, true)
}

// testedBy returns the time of the test. If only its day is known, that is the day's last second minus
// nucleicpb.Skew, so that a comparison which allows for skew covers that day and no more.
func (r *report) testedBy(now int64) int64 {
	if r.dayOnly && r.result.TestedAt != 0 {
		return r.result.TestedAt + (24*time.Hour - nucleicpb.Skew - time.Second).Milliseconds()
	}
	return cmp.Or(r.result.TestedAt, now)
}

// times returns the times by which the report is assigned to a sampling, as alone_at has them.
func (r *report) times(now int64) []*web.Time {
	if r.result.TestedAt == 0 {
		return []*web.Time{nil}
	}
	times := []*web.Time{{Time: time.UnixMilli(r.testedBy(now))}}
	if !r.result.IsFirst() && r.result.ReceivedAt != 0 {
		times = append(times, &web.Time{Time: time.UnixMilli(r.result.ReceivedAt)})
	}
	return times
}

// isStoredIn reports whether a label holds the lab's report of this test. A row without a time may be about any test.
func (r *report) isStoredIn(l *nucleicpb.Label) bool {
	m := &r.result
	return slices.ContainsFunc(reportsIn(l), func(held nucleicpb.Resulted) bool {
		sameDay := r.dayOnly && m.TestedAt <= held.TestedAt && held.TestedAt <= r.testedBy(0)+nucleicpb.Skew.Milliseconds()
		sameTime := m.TestedAt == 0 || held.TestedAt == m.TestedAt || sameDay
		// One run of a machine gives many specimens the same time.
		repeatsOrAmends := held.Outcome == m.Outcome || !m.IsFirst()
		return sameTime && repeatsOrAmends && bytes.Equal(held.Lab, m.Lab)
	})
}

// latest returns the last swab. If a moved swab ties with its original, the copy under the suffixed code wins.
func latest(claims []claim) claim {
	return slices.MaxFunc(claims, func(a, b claim) int {
		return cmp.Or(cmp.Compare(a.SampledAt, b.SampledAt), cmp.Compare(len(a.code), len(b.code)))
	})
}

// isBoothTube reports whether a booth has opened, sealed or packed a tube. Files and HL7 do none of these.
func (q *query) isBoothTube(code []byte) bool {
	t, held := q.tube(code)
	return held && (t.Opened != nil || t.Sealed != nil || len(t.Boxes) > 0)
}

// prefetchSiteTubes prefetches the rows that codesOf reads from remote shards.
func (q *query) prefetchSiteTubes(numbers []string, anyDisease bool) {
	if len(numbers) == 0 {
		return
	}
	for shard := range q.api.proposer.Shards() {
		machine.Prefetch(q.view(shard), func(ahead machine.Reader) {
			for _, number := range numbers {
				for _, spelling := range spellingsOf(number) {
					if code := []byte(spelling); q.api.shardOf(code) == shard {
						rules.Holds(ahead, code, nil)
					}
				}
				if rules.SiteTubesOf(ahead, number, numberSitesMax); anyDisease {
					rules.DiseaseSiteTubesOf(ahead, number, numberSitesMax)
				}
			}
		})
	}
}

// prefetchSpellings prefetches the rows that otherSpellingsOf reads from remote shards.
func (q *query) prefetchSpellings(numbers []string) {
	searched := slices.DeleteFunc(slices.Clone(numbers), func(number string) bool { return !q.needsSearchByCase(number) })
	if len(searched) == 0 {
		return
	}
	for shard := range q.api.proposer.Shards() {
		machine.Prefetch(q.view(shard), func(ahead machine.Reader) {
			spellings := rules.NewSpellings(ahead)
			for _, number := range searched {
				spellings.Of(number)
			}
		})
	}
}
