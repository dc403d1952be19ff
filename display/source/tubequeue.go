package source

import (
	"context"
	"slices"
	"strings"
	"time"

	pb "qianma/middle-store/middlestorepb"
)

// tubeQueue holds the tubes whose people a Follower has yet to look up, for either COVID-19 or the other diseases.
type tubeQueue struct {
	listMethod, swabsMethod string

	fresh    []pb.Positive // from the store's log
	listed   []pb.Positive // from the last page of the listing
	nextPage *pb.Positive  // where the listing continues; nil: it has ended
	retries  map[string]retry
}

// retry is a tube with fewer known people than its pool size. Nucleic says who is in a tube, and may get the
// other carrier's swabs later than the middle store does.
type retry struct {
	due   time.Duration // a clock.Elapsed value
	pause time.Duration
	// unknown is set for a new report whose tube nucleic does not know yet: it has no swab and no unmatched result.
	unknown bool
}

const (
	firstRetry  = 400 * time.Millisecond
	retryGrowth = 3
	lastRetry   = 10 * time.Minute
	// lastUnknownRetry ends the wait for nucleic. A result that was withdrawn at once stays unknown for ever.
	lastUnknownRetry = 15 * time.Second
	// maxRetries bounds tubeQueue.retries. Further tubes are read only once.
	maxRetries = 1 << 14
)

func (q *tubeQueue) listFrom(reportedAt int64) {
	q.listed, q.nextPage = nil, &pb.Positive{ReportedAt: reportedAt}
}

func (q *tubeQueue) isEmpty() bool { return len(q.fresh)+len(q.listed) == 0 && q.nextPage == nil }

// awaitsNucleic reports whether nucleic is behind the store, so that the people of a positive tube are unknown.
func (q *tubeQueue) awaitsNucleic() bool {
	for _, r := range q.retries {
		if r.unknown && r.pause <= lastUnknownRetry {
			return true
		}
	}
	return false
}

// read writes the people of one batch of tubes to the copy. After an error the batch stays in the queue.
func (q *tubeQueue) read(ctx context.Context, store storeClient) error {
	if err := q.fetchPage(ctx, store); err != nil {
		return err
	}
	now := store.source.cfg.Clock.Elapsed()
	fresh := q.fresh[:min(len(q.fresh), pb.MaxSwabTubes)]
	recent := q.appendDue(slices.Clone(fresh), now)
	listed := q.listed[:min(len(q.listed), pb.MaxSwabTubes-len(recent))]
	if len(recent)+len(listed) == 0 {
		return nil
	}
	contents, err := q.keepPeople(ctx, store, slices.Concat(recent, listed))
	if err != nil {
		return err
	}
	for _, tube := range recent {
		awaited := tube.ReportedAt != 0 || q.retries[tube.Tube].unknown // an update or a retry has no time
		if contents[tube.Tube] == tubeFull {
			delete(q.retries, tube.Tube)
		} else {
			q.retry(tube.Tube, awaited && contents[tube.Tube] == tubeUnknown, now)
		}
	}
	for _, tube := range listed {
		if contents[tube.Tube] <= tubeStray { // many old tubes were never filled
			q.retry(tube.Tube, false, now)
		}
	}
	q.fresh, q.listed = q.fresh[len(fresh):], q.listed[len(listed):]
	return nil
}

func (q *tubeQueue) fetchPage(ctx context.Context, store storeClient) error {
	if len(q.listed) > 0 || q.nextPage == nil {
		return nil
	}
	page, err := store.positives(ctx, q.listMethod, pb.PositivesRequest{ReportedAt: q.nextPage.ReportedAt, Tube: q.nextPage.Tube})
	if err != nil {
		return err
	}
	q.listed, q.nextPage = page.Positives, nil
	if len(q.listed) >= pb.MaxPositives {
		q.nextPage = new(q.listed[len(q.listed)-1])
	}
	return nil
}

// appendDue fills a batch with the retries that are due.
func (q *tubeQueue) appendDue(batch []pb.Positive, now time.Duration) []pb.Positive {
	for tube, r := range q.retries {
		if r.due <= now && len(batch) < pb.MaxSwabTubes {
			batch = append(batch, pb.Positive{Tube: tube})
		}
	}
	return batch
}

func (q *tubeQueue) retry(tube string, unknown bool, now time.Duration) {
	pause := max(firstRetry, q.retries[tube].pause*retryGrowth)
	delete(q.retries, tube)
	if pause > lastRetry || len(q.retries) == maxRetries {
		return
	}
	if q.retries == nil {
		q.retries = map[string]retry{}
	}
	q.retries[strings.Clone(tube)] = retry{due: now + pause, pause: pause, unknown: unknown} // a decoded name shares its page's memory
}

// tubeContent is how much nucleic knows of a tube.
type tubeContent int

const (
	tubeUnknown tubeContent = iota
	tubeStray               // a result without people
	tubePartial
	tubeFull
)

// keepPeople writes the tubes' people to the copy.
func (q *tubeQueue) keepPeople(ctx context.Context, store storeClient, tubes []pb.Positive) (map[string]tubeContent, error) {
	var resp pb.SwabsResponse
	if err := store.call(ctx, q.swabsMethod, (&pb.SwabsRequest{Tubes: distinct(tubes)}).Append(nil), resp.Decode); err != nil {
		return nil, err
	}
	contents := map[string]tubeContent{}
	for _, swab := range resp.Swabs {
		contents[swab.Tube] = tubeStray
	}
	swabs := slices.DeleteFunc(resp.Swabs, func(s pb.Swab) bool { return s.Person == pb.PersonID{} })
	people, found := make([]pb.PersonID, len(swabs)), map[string]uint32{}
	for i := range swabs {
		people[i] = swabs[i].Person
		found[swabs[i].Tube]++
		contents[swabs[i].Tube] = tubePartial
	}
	return contents, store.keep(ctx, people, func(i int, p *pb.Person) {
		if tube := swabs[i].Tube; found[tube] == poolOf(p, tube) { // more people mean a reused barcode
			contents[tube] = tubeFull
		}
	})
}

// distinct sorts tubes in place, which nucleic reads faster, and drops repetitions.
func distinct(tubes []pb.Positive) []pb.Positive {
	slices.SortFunc(tubes, func(a, b pb.Positive) int { return strings.Compare(a.Tube, b.Tube) })
	return slices.CompactFunc(tubes, func(a, b pb.Positive) bool { return a.Tube == b.Tube })
}

// poolOf returns how many swabs a person's tube takes, or 0 if the person has no swab in it.
func poolOf(p *pb.Person, tube string) uint32 {
	if i := slices.IndexFunc(p.Tubes, func(t pb.Tube) bool { return t.Tube == tube }); i >= 0 {
		return p.Tubes[i].Pool
	}
	if i := slices.IndexFunc(p.Assays, func(a pb.Assay) bool { return a.Tube == tube }); i >= 0 {
		return p.Assays[i].Pool
	}
	return 0
}
