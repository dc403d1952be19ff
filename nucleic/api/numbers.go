package api

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// Hospitals number their specimens alike, so a printed number may be unique only at its site. Such a tube is
// stored under its nucleicpb.SiteTube. One route here tells a sender the code of a swab in advance, and the other
// lets staff find the code by the printed number.

// specimen is a swab whose code is being chosen.
type specimen struct {
	number, siteTube []byte
	swab             nucleicpb.Registered
	resultTimes      []*web.Time
	hasResult        bool // the sender will send a result under the code
	looksUnused      bool // the last choice was numberIfUnused
}

// tubeChoice is the choice of the code under which a specimen is stored.
type tubeChoice int

const (
	printedNumber tubeChoice = iota
	siteSuffix
	// numberIfUnused is for a new tube whose number no other site has used here. The tube keeps its number only if
	// this process has caught up with the other carrier. Otherwise two sites' swabs could merge into one tube.
	numberIfUnused
)

// chooseTubes is POST /v1/registrations/tubes. It stores nothing. Unlike placeSwabs, it waits for the other carrier.
//
// A result sent under a returned code names no site. So if another site uses the number, the returned code has the
// site's suffix even if the swab is stored without one. codeOfSwab and readSuffix map that code back.
func (a *API) chooseTubes(w http.ResponseWriter, r *http.Request) error {
	numbersAreOwn, err := saysNumbersAreOwn(r)
	if err != nil {
		return err
	}
	tubes, specimens, s := []string{}, map[int]*specimen{}, newSubmission(r)
	var codes [][]byte
	var numbers []string
	err = web.EachRow(r, MaxRows, func(_ int, raw []byte) error {
		var in batchRegistration
		if web.Decode(raw, &in) == nil {
			if one := a.specimenOf(s, &in); one != nil {
				specimens[len(tubes)] = one
				codes = append(codes, one.number, one.siteTube)
				if one.hasResult {
					numbers = append(numbers, in.Tube)
				}
			}
		}
		tubes = append(tubes, in.Tube) // the batch endpoint reports invalid rows
		return nil
	})
	if err = cmp.Or(err, s.err); err != nil {
		return err
	}
	var synced map[int]bool
	choose := func(q *query) error {
		q.prefetchLabels(codes)
		q.prefetchSiteTubes(numbers, false)
		for i, one := range specimens {
			choice := one.choose(q.label(one.number), q.label(one.siteTube), numbersAreOwn)
			shard := a.shardOf(one.number)
			one.looksUnused = choice == numberIfUnused
			isKnownUnused := one.looksUnused && !q.stale && (a.sync == nil || synced[shard])
			if tubes[i] = string(one.siteTube); (choice == printedNumber || isKnownUnused) && !q.needsSuffixForResult(one) {
				tubes[i] = string(one.number)
			}
		}
		return nil
	}
	if err := a.read(r, choose); err != nil {
		return err
	}
	var unused []int // the shards of numbers that look unused here
	for _, one := range specimens {
		if one.looksUnused {
			unused = append(unused, a.shardOf(one.number))
		}
	}
	if synced = a.syncShards(r.Context(), unused); len(synced) > 0 {
		if err := a.read(r, choose); err != nil {
			return err
		}
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]string{"tubes": tubes})
}

// needsSuffixForResult reports whether a specimen's result would be ambiguous under the printed number, and would
// find the swab under the site's suffix.
func (q *query) needsSuffixForResult(s *specimen) bool {
	if !s.hasResult {
		return false
	}
	number, _ := nucleicpb.NumberOf(string(s.siteTube))
	leadsBack := number == string(s.number) && s.heldIn(q.label(s.number), true) != nil
	if !leadsBack && !s.looksUnused {
		return false
	}
	isRival := func(o nucleicpb.Specimen) bool { return !o.Void && areCloseAtOtherSites(&o.Registered, &s.swab) }
	return slices.ContainsFunc(q.siteTubesOf(string(s.number)), func(code []byte) bool {
		return slices.ContainsFunc(q.label(code).Swabs, isRival)
	})
}

// numbersSyncWait limits the wait for the other carrier's swabs. It is well below a sender's request timeout.
const numbersSyncWait = 1500 * time.Millisecond

// syncShards waits for the other carrier's facts in shards, which may repeat. It returns the shards that caught up.
func (a *API) syncShards(ctx context.Context, shards []int) (synced map[int]bool) {
	if a.sync == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, numbersSyncWait)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	synced = map[int]bool{}
	slices.Sort(shards)
	for _, shard := range slices.Compact(shards) {
		wg.Go(func() {
			if a.sync(ctx, shard) {
				mu.Lock()
				defer mu.Unlock()
				synced[shard] = true
			}
		})
	}
	wg.Wait()
	return synced
}

func saysNumbersAreOwn(r *http.Request) (bool, error) {
	numbers := r.URL.Query().Get("numbers")
	if numbers != "own" && numbers != "unknown" {
		return false, problem.New(problem.Invalid, "numbers is neither own nor unknown", "say own if the site assigns its numbers itself; numbers that are unique in the province need no request")
	}
	return numbers == "own", nil
}

// specimenOf returns nil if the row is invalid, or names a site that is not the caller's.
func (a *API) specimenOf(s *submission, in *batchRegistration) *specimen {
	if in.Tube == "" || len(in.Tube) > rules.MaxTube || s.authorizeBooth(in.Site, in.Division, &in.Operator) != nil {
		return nil
	}
	person, _, bad := a.resolvePerson(&in.personRef)
	if bad != nil {
		return nil
	}
	return &specimen{
		number: []byte(in.Tube), siteTube: []byte(nucleicpb.SiteTube(in.Site, in.Tube)),
		swab:        nucleicpb.Registered{Person: person[:], Site: []byte(in.Site), SampledAt: millisOr(in.SampledAt, a.now())},
		hasResult:   len(in.AloneAt) > 0,
		resultTimes: slices.DeleteFunc(in.AloneAt, func(t *web.Time) bool { return t == nil }),
	}
}

// choose picks the code for a specimen, given the data stored under both codes.
//
// A stored swab keeps its code, so that a resent file is a duplicate. It moves only if its result would count for
// another site's people. A new swab joins a result that arrived before it, and the swabs that its site put into
// the same tube.
func (s *specimen) choose(printed, own *nucleicpb.Label, numbersAreOwn bool) tubeChoice {
	if s.heldIn(own, numbersAreOwn) != nil {
		return siteSuffix
	}
	if held := s.heldIn(printed, numbersAreOwn); held != nil {
		if !held.Void && reachesOtherSites(printed, &held.Registered, s.resultTimes) {
			return siteSuffix
		}
		return printedNumber
	}
	resultWaits := slices.ContainsFunc(reportsIn(own), func(r nucleicpb.Resulted) bool { return mayBeTestOf(r.TestedAt, s.swab.SampledAt) })
	isRival := func(o nucleicpb.Specimen) bool { return !o.Void && competes(printed, &o.Registered, &s.swab) }
	switch {
	case numbersAreOwn, resultWaits, slices.ContainsFunc(printed.Swabs, isRival), slices.ContainsFunc(own.Swabs, s.sharesTubeWith):
		return siteSuffix
	case slices.ContainsFunc(printed.Swabs, s.sharesTubeWith):
		return printedNumber
	}
	return numberIfUnused
}

// sharesTubeWith reports whether the specimen's site took another swab at the same time.
func (s *specimen) sharesTubeWith(o nucleicpb.Specimen) bool {
	return !o.Void && bytes.Equal(o.Site, s.swab.Site) && o.Near(o.Person, s.swab.SampledAt)
}

// heldIn returns the specimen's swab in a label, preferably a live revision of it, or nil. Another site's swab is
// never the specimen of a site with its own numbers. Any other sender may repeat a swab that a booth has registered.
func (s *specimen) heldIn(l *nucleicpb.Label, numbersAreOwn bool) (held *nucleicpb.Specimen) {
	for i := range l.Swabs {
		o := &l.Swabs[i]
		if numbersAreOwn && !bytes.Equal(o.Site, s.swab.Site) {
			continue
		}
		if o.Near(s.swab.Person, s.swab.SampledAt) && (held == nil || held.Void) {
			held = o
		}
	}
	return held
}

// mayBeTestOf reports whether a test follows a swab closely enough to be about it.
func mayBeTestOf(testedAt, sampledAt int64) bool {
	return sampledAt <= testedAt+nucleicpb.Skew.Milliseconds() && testedAt-sampledAt <= swabAgeMax.Milliseconds()
}

// reportsIn returns the results and findings of a label.
func reportsIn(l *nucleicpb.Label) []nucleicpb.Resulted {
	return append(mapSlice(l.Found, func(f *nucleicpb.Found) nucleicpb.Resulted { return f.Result }), l.Results...)
}

// competes reports whether a result could be about either of two sites' swabs. It could not if the label has a test
// that has ended the earlier swab's use of the number.
func competes(l *nucleicpb.Label, a, b *nucleicpb.Registered) bool {
	return areCloseAtOtherSites(a, b) && !isTestedBetween(l, min(a.SampledAt, b.SampledAt), max(a.SampledAt, b.SampledAt))
}

// areCloseAtOtherSites reports whether two swabs are from different sites, and close enough that one test may follow both.
func areCloseAtOtherSites(a, b *nucleicpb.Registered) bool {
	apart := max(a.SampledAt-b.SampledAt, b.SampledAt-a.SampledAt)
	return !bytes.Equal(a.Site, b.Site) && apart <= swabAgeMax.Milliseconds()
}

// isTestedBetween reports whether a label has a test after a swab, and clearly before a later time.
func isTestedBetween(l *nucleicpb.Label, sampledAt, later int64) bool {
	return slices.ContainsFunc(reportsIn(l), func(r nucleicpb.Resulted) bool {
		return sampledAt <= r.TestedAt && nucleicpb.Stale(later, r.TestedAt)
	})
}

func reachesOtherSites(l *nucleicpb.Label, held *nucleicpb.Registered, times []*web.Time) bool {
	ofOtherSite := func(o *nucleicpb.Registered) bool { return !bytes.Equal(o.Site, held.Site) }
	return reachesOthers(l, held, times, ofOtherSite, true)
}

// label reads a code's history, cached for the query. Callers must not modify the result.
func (q *query) label(code []byte) *nucleicpb.Label {
	l, known := q.labels[string(code)]
	if !known {
		if q.labels == nil {
			q.labels = map[string]*nucleicpb.Label{}
		}
		l = rules.ReadLabel(q.view(q.api.shardOf(code)), code)
		q.labels[string(code)] = l
	}
	return l
}

func (q *query) prefetchLabels(codes [][]byte) {
	q.prefetchCodes(codes, func(ahead machine.Reader, code []byte) { rules.ReadLabel(ahead, code) })
}

// prefetchCodes prefetches from remote shards the rows that read needs for each code.
func (q *query) prefetchCodes(all [][]byte, read func(ahead machine.Reader, code []byte)) {
	byShard := map[int][][]byte{}
	for _, code := range all {
		shard := q.api.shardOf(code)
		byShard[shard] = append(byShard[shard], code)
	}
	for shard, codes := range byShard {
		machine.Prefetch(q.view(shard), func(ahead machine.Reader) {
			for _, code := range codes {
				read(ahead, code)
			}
		})
	}
}

// foundTube is an entry in the answer of GET /v1/tubes.
type foundTube struct {
	Tube      string  `json:"tube"`
	Site      string  `json:"site"`
	SampledAt *string `json:"sampled_at"`
}

// numberSitesMax bounds the codes that a search for a printed number reads in one shard.
const numberSitesMax = 1000

// siteTubesOf lists the site-suffixed codes of a printed number, for all sites.
func (q *query) siteTubesOf(number string) (codes [][]byte) {
	for shard := range q.api.proposer.Shards() {
		codes = append(codes, rules.SiteTubesOf(q.view(shard), number, numberSitesMax)...)
	}
	return codes
}

// isVacated reports whether a code had swabs or results, and none of them counts, as after a move to another code.
func isVacated(t *rules.Tube) bool {
	hasSwab := slices.ContainsFunc(t.Members, func(m rules.Member) bool { return m.Live })
	hasResult := slices.ContainsFunc(t.Results, func(r rules.Result) bool { return !r.Voided })
	return len(t.Members)+len(t.Results) > 0 && !hasSwab && !hasResult
}

// findTubes is GET /v1/tubes. It lists the caller's tubes that have a printed number.
func (a *API) findTubes(w http.ResponseWriter, r *http.Request) error {
	number := r.URL.Query().Get("printed")
	if number == "" || len(number) > rules.MaxTube {
		return explain(rules.InvalidTube)
	}
	found := []foundTube{}
	err := a.read(r, func(q *query) error {
		codes := q.codesOf(number, false)
		for _, code := range codes {
			t, ok := q.wholeTube(code)
			if !ok || len(codes) > 1 && isVacated(t) || !q.trimToVisible(t) {
				continue
			}
			entry := foundTube{Tube: string(code), SampledAt: formatMillis(firstSampled(t))}
			if len(t.Members) > 0 {
				entry.Site = string(t.Members[0].Site)
			}
			found = append(found, entry)
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(found, func(a, b foundTube) int { return cmp.Compare(a.Tube, b.Tube) })
	return web.WriteJSON(w, http.StatusOK, map[string][]foundTube{"tubes": found})
}
