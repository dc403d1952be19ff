package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/nucleic/nucleicpb"
	"qianma/nucleic/rules"
)

// numberedResult is a row of POST /v1/results/tubes: a result or finding that has a printed number and no swab beside it.
type numberedResult struct {
	Tube       string   `json:"tube"`
	Lab        string   `json:"lab"`
	Status     string   `json:"status"`
	Revision   uint32   `json:"revision"`
	TestedAt   web.Time `json:"tested_at"`
	ReceivedAt web.Time `json:"received_at"`
	DayOnly    bool     `json:"day_only"`

	siteTubes [][]byte // the codes with a site's suffix that the number may stand for
}

// ambiguousTube stands in the answer for a number that may mean several sites' tubes.
const ambiguousTube = ""

// chooseResultTubes is POST /v1/results/tubes. It stores nothing.
func (a *API) chooseResultTubes(w http.ResponseWriter, r *http.Request) error {
	numbersAreOwn, err := saysNumbersAreOwn(r)
	if err != nil {
		return err
	}
	site := r.URL.Query().Get("site")
	if numbersAreOwn && site == "" {
		return problem.New(problem.Invalid, "numbers is own, and site is missing", "name the site that assigns the numbers")
	}
	tubes, waiting, results := []string{}, []int{}, map[int]*numberedResult{}
	err = web.EachRow(r, MaxRows, func(_ int, raw []byte) error {
		in := new(numberedResult)
		isValid := json.Unmarshal(raw, in) == nil && in.Tube != "" && len(in.Tube) <= rules.MaxTube
		if isValid && web.Visit(r).Place(in.Lab, "") == nil {
			results[len(tubes)] = in
		}
		tubes = append(tubes, in.Tube) // the batch says what is wrong with an invalid row
		return nil
	})
	if err != nil {
		return err
	}
	err = a.read(r, func(q *query) error {
		q.prefetchCandidates(results, site)
		for i, result := range results {
			switch {
			case site == "":
				tubes[i] = q.tubeAtUnknownSite(result)
			case q.resultNeedsSiteTube(result, site, numbersAreOwn):
				tubes[i] = nucleicpb.SiteTube(site, result.Tube)
			}
			if hasSuffix := tubes[i] != result.Tube && tubes[i] != ambiguousTube; hasSuffix && !q.hasLiveSwab(tubes[i]) {
				waiting = append(waiting, i)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(waiting)
	return web.WriteJSON(w, http.StatusOK, map[string]any{"tubes": tubes, "waiting": waiting})
}

// prefetchCandidates sets the siteTubes of a batch's results, and fetches everything that the choice of their codes reads.
func (q *query) prefetchCandidates(results map[int]*numberedResult, site string) {
	if site == "" {
		q.prefetchSiteTubes(results)
	}
	var codes [][]byte
	var numbers []rules.Entry
	for _, result := range results {
		if site == "" {
			result.siteTubes = q.siteTubesOf(result.Tube)
		} else {
			result.siteTubes = [][]byte{[]byte(nucleicpb.SiteTube(site, result.Tube))}
			numbers = append(numbers, rules.Entry{Tube: []byte(result.Tube)})
		}
		codes = append(append(codes, []byte(result.Tube)), result.siteTubes...)
	}
	q.prefetchLabels(codes)
	q.prefetch(numbers) // for isBoothTube
}

func (q *query) prefetchSiteTubes(results map[int]*numberedResult) {
	for shard := range q.api.proposer.Shards() {
		machine.Prefetch(q.view(shard), func(ahead machine.Reader) {
			for _, result := range results {
				rules.SiteTubesOf(ahead, result.Tube, numberSitesMax)
			}
		})
	}
}

func (q *query) hasLiveSwab(code string) bool {
	return slices.ContainsFunc(q.label([]byte(code)).Swabs, func(o nucleicpb.Specimen) bool { return !o.Void })
}

// resultNeedsSiteTube reports whether the result of a site's lab belongs under the site's code.
//
// A result follows the site's swab. Without such a swab it waits under the site's code, where it counts for nobody
// else. A sender that has not been asked keeps the number only for a booth's tube, or for a test that is stored there.
func (q *query) resultNeedsSiteTube(result *numberedResult, site string, numbersAreOwn bool) bool {
	if nucleicpb.IsSiteTube(result.Tube, site) {
		return false
	}
	number, testedBy := []byte(result.Tube), result.testedBy(q.api.now())
	printed := q.label(number)
	inPrinted := lastSwabOfSite(printed, site, testedBy)
	inOwn := lastSwabOfSite(q.label([]byte(nucleicpb.SiteTube(site, result.Tube))), site, testedBy)
	switch {
	case inPrinted != nil:
		ownIsNewer := inOwn != nil && inOwn.SampledAt >= inPrinted.SampledAt
		isTooOld := !result.TestedAt.IsZero() && !mayBeTestOf(testedBy, inPrinted.SampledAt) && !result.isStoredIn(printed)
		return ownIsNewer || numbersAreOwn && isTooOld || reachesOtherSites(printed, &inPrinted.Registered, result.times(testedBy))
	case inOwn != nil, numbersAreOwn:
		return true
	}
	return !result.isStoredIn(printed) && !q.isBoothTube(number)
}

// isBoothTube reports whether a booth has opened, sealed or packed a tube. Files and HL7 do none of these.
func (q *query) isBoothTube(code []byte) bool {
	t, held := q.tube(code)
	return held && (t.Opened != nil || t.Sealed != nil || len(t.Boxes) > 0)
}

// tubeAtUnknownSite returns the code for the result of a lab that names no site. That is the code under which its
// test is stored, else the number. It is ambiguousTube if a site has lately used the number as its own.
func (q *query) tubeAtUnknownSite(result *numberedResult) string {
	if result.isStoredIn(q.label([]byte(result.Tube))) {
		return result.Tube
	}
	tube, testedBy := result.Tube, result.testedBy(q.api.now())
	mayBeTested := func(o nucleicpb.Specimen) bool {
		return !o.Void && (result.TestedAt.IsZero() || mayBeTestOf(testedBy, o.SampledAt))
	}
	for _, code := range result.siteTubes {
		label := q.label(code)
		if result.isStoredIn(label) {
			return string(code)
		}
		if slices.ContainsFunc(label.Swabs, mayBeTested) {
			tube = ambiguousTube
		}
	}
	return tube
}

// testedBy returns the time of the test. For a day, that is the time whose allowance for clocks ends with the day.
func (r *numberedResult) testedBy(now int64) int64 {
	if r.DayOnly && !r.TestedAt.IsZero() {
		return ms(r.TestedAt) + (24*time.Hour - nucleicpb.Skew - time.Second).Milliseconds()
	}
	return or(r.TestedAt, now)
}

// times returns the times by which the result is assigned to a sampling, as alone_at has them.
func (r *numberedResult) times(testedBy int64) []*web.Time {
	if r.TestedAt.IsZero() {
		return []*web.Time{nil}
	}
	times := []*web.Time{{Time: time.UnixMilli(testedBy)}}
	if amends := r.Status != "" && r.Status != "final" || r.Revision > 1; amends && !r.ReceivedAt.IsZero() {
		times = append(times, &r.ReceivedAt)
	}
	return times
}

// isStoredIn reports whether a label holds the lab's report of this test. A row without a time may be about any test.
func (r *numberedResult) isStoredIn(l *nucleicpb.Label) bool {
	skew := nucleicpb.Skew.Milliseconds()
	return slices.ContainsFunc(reportsIn(l), func(held nucleicpb.Resulted) bool {
		sameTime := r.TestedAt.IsZero() || ms(r.TestedAt)-skew <= held.TestedAt && held.TestedAt <= r.testedBy(0)+skew
		return sameTime && bytes.Equal(held.Lab, []byte(r.Lab))
	})
}

// lastSwabOfSite returns a site's last swab in a label before the time of a test, or nil.
func lastSwabOfSite(l *nucleicpb.Label, site string, testedBy int64) (last *nucleicpb.Specimen) {
	for i := range l.Swabs {
		o := &l.Swabs[i]
		precedes := o.SampledAt <= testedBy+nucleicpb.Skew.Milliseconds()
		if precedes && string(o.Site) == site && (last == nil || o.SampledAt > last.SampledAt) {
			last = o
		}
	}
	return last
}
