package measures

import (
	"bytes"
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/healthcode/roster"
	"qianma/display/internal/jobs"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/display/source"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// candidateScan is a scan for the people whose codes other diseases may colour: people with an unexpired
// measure, and people in tubes with a finding. It records its progress, so a failed step can be retried.
type candidateScan struct {
	*Service
	people     map[identity.Person]bool
	shard      int           // the next shard to scan for measures
	after      pb.Positive   // cursor in the middle store's positive tubes
	fetchedAll bool          // the last page of positive tubes has been fetched
	tubes      []pb.Positive // fetched tubes whose people have not been read yet
	strays     []entry
	results    map[string]tasks.Result // by tube, without tasks
	asOf       int64                   // the time up to which the results are complete
}

// newScan starts a scan that includes the results of the last lookback milliseconds.
func (s *Service) newScan(lookback int64) *candidateScan {
	return &candidateScan{Service: s, people: map[identity.Person]bool{}, results: map[string]tasks.Result{}, asOf: s.Now(), after: pb.Positive{ReportedAt: s.Now() - lookback}}
}

// step scans one shard, reads the people of one batch of tubes, or fetches one page of tubes.
func (scan *candidateScan) step(ctx context.Context) (done bool, err error) {
	stores := source.OtherDiseases{Source: scan.Source}
	switch {
	case scan.shard < scan.Proposer.Shards():
		return false, scan.scanShard()
	case len(scan.tubes) > 0:
		return false, scan.readTubes(ctx, stores)
	case !scan.fetchedAll:
		return false, scan.fetchTubes(ctx, stores)
	}
	return true, nil
}

// scanShard adds the people of the next shard who have an unexpired measure.
func (scan *candidateScan) scanShard() (err error) {
	if scan.IsUnknown(scan.shard) {
		return errCensusIncomplete
	}
	now := scan.Now()
	err = scan.ReadLocal(scan.shard, func(r machine.Reader) {
		r.Scan([]byte{stored.SpaceMeasure}, []byte{stored.SpaceMeasure + 1}, func(key, value []byte) bool {
			const spaceBytes, timeBytes = 1, 8 // see Kinds for the layout
			if until := stored.DateOf(value[timeBytes:]); until > now {
				scan.people[identity.Person(key[spaceBytes:])] = true
			}
			return true
		})
	})
	if err == nil {
		scan.shard++
	}
	return err
}

// readTubes adds the people in the next batch of scan.tubes.
func (scan *candidateScan) readTubes(ctx context.Context, stores source.OtherDiseases) error {
	batch := scan.tubes[:min(len(scan.tubes), pb.MaxSwabTubes)]
	swabs, err := stores.Swabs(ctx, batch)
	if err != nil {
		return err
	}
	for _, tube := range batch {
		scan.results[tube.Tube] = tasks.Result{Tube: tube.Tube, Division: scan.Division, ReportedAt: tube.ReportedAt}
	}
	for _, swab := range swabs {
		if result, ok := scan.results[swab.Tube]; ok && rules.IsDivision(swab.Division) && roster.SameProvince(swab.Division, scan.Division) {
			result.Division = swab.Division
			scan.results[swab.Tube] = result
		}
		if swab.Person == (pb.PersonID{}) {
			scan.addStray(&swab)
		} else {
			scan.people[identity.Person(swab.Person)] = true
		}
	}
	scan.tubes = scan.tubes[len(batch):]
	return nil
}

// fetchTubes fills scan.tubes with the next page of positive tubes.
func (scan *candidateScan) fetchTubes(ctx context.Context, stores source.OtherDiseases) (err error) {
	var asOf int64
	if scan.tubes, asOf, err = stores.Positives(ctx, scan.after); err != nil {
		return err
	}
	if len(scan.tubes) > 0 {
		scan.after = scan.tubes[len(scan.tubes)-1]
	}
	scan.fetchedAll, scan.asOf = len(scan.tubes) < pb.MaxPositives, min(scan.asOf, asOf)
	return nil
}

// addStray records a positive tube that belongs to nobody, because all its swabs were voided. The entry
// uses its task's id in place of a person.
func (scan *candidateScan) addStray(s *pb.Swab) {
	id := stored.TestID(s.Tube+"\x00"+taskKind, s.SampledAt, 0)
	e := entry{person: identity.Person(id), reportedAt: s.SampledAt, stray: true}
	e.Since, e.Other = s.SampledAt, &colour.OtherDisease{ID: id, Tube: s.Tube, Home: cmp.Or(scan.Division, s.Division)}
	if rules.IsDivision(s.Division) && roster.SameProvince(s.Division, scan.Division) {
		e.Other.Home = s.Division
	}
	if !slices.ContainsFunc(scan.strays, func(o entry) bool { return o.person == e.person }) {
		scan.strays = append(scan.strays, e)
	}
}

// isFresh reports whether results that are complete up to asOf are recent enough to count as current.
func (s *Service) isFresh(asOf int64) bool { return s.RuleSets.Active(s.Now()).Fresh(s.Now(), asOf) }

func (scan *candidateScan) sorted() []identity.Person {
	return slices.SortedFunc(maps.Keys(scan.people), func(a, b identity.Person) int { return bytes.Compare(a[:], b[:]) })
}

var errCensusIncomplete = problem.New(problem.Unavailable, "this display has not yet seen whom other diseases colour, or no middle store is up to date", "ask again in a moment, or ask another display").After(5 * time.Second)

// census is the result of one run of the background job. Its entries are the strays, followed by the
// others ordered by person.
type census struct {
	asOf     int64
	fresh    bool  // the results were current when they were gathered
	revision int64 // the revision of the outbreaks when the run began
	entries  []entry
	results  map[string]tasks.Result // as in candidateScan
}

// entry is one reason on a person's code that comes from a disease other than COVID-19.
type entry struct {
	person       identity.Person
	reportedAt   int64  // when its result was reported
	homeDivision string // the person's current home, or "" if unknown
	stray        bool   // see addStray
	colour.Reason
}

// minLookback is the minimum lookback for results, regardless of the disease files. A suspected case is
// reported for this long.
const minLookback = 7 * 24 * time.Hour

// currentLookback returns how far back results of the declared diseases matter, in milliseconds, or 0 if no
// other disease is declared.
func (s *Service) currentLookback() int64 {
	now := s.Now()
	if !s.board.HasOther(now) {
		return 0
	}
	return max(s.board.Reach(now), minLookback.Milliseconds())
}

// job gathers the candidates, evaluates them in batches, and publishes the census in s.lastCensus.
func (s *Service) job() jobs.Job {
	return jobs.Job{Name: "measures", Every: 2 * time.Second, Share: 0.1, Begin: s.beginCensus}
}

// beginCensus returns the steps of one run of the job.
func (s *Service) beginCensus() jobs.Step {
	found, lookback := &census{revision: s.board.Period(s.Now()).Revision}, s.currentLookback()
	scan, gathered := s.newScan(lookback), lookback == 0
	var people []identity.Person
	return func(ctx context.Context) (done bool, err error) {
		if !gathered {
			if gathered, err = scan.step(ctx); gathered {
				people, found.entries, found.asOf, found.fresh = scan.sorted(), scan.strays, scan.asOf, s.isFresh(scan.asOf)
				found.results = scan.results
			}
		} else {
			batch := people[:min(len(people), source.Batch)]
			if err = s.addToCensus(ctx, batch, found); err == nil {
				people = people[len(batch):]
			}
		}
		done = err == nil && gathered && len(people) == 0
		if done {
			s.lastCensus.Store(found)
		}
		stillFailing := !done && s.failing.Load()
		s.failing.Store(err != nil || stillFailing)
		return done, err
	}
}

// addToCensus evaluates the people's codes as their phones would, and appends the reasons from other
// diseases to the census. On an error it appends nothing.
func (s *Service) addToCensus(ctx context.Context, people []identity.Person, into *census) error {
	if len(people) == 0 {
		return nil
	}
	var entries []entry
	var unknownErr error
	now := s.Now()
	err := s.codes.EvaluateMany(ctx, people, now, func(i int, c *code.Evaluation) {
		c.Judge(now, s.Division, "")
		homes, homesKnown := homesOf(s.Core, c.States())
		if !homesKnown || c.Unread != nil || c.Input.Reach() == 0 {
			unknownErr = errCensusIncomplete
		}
		for _, r := range c.Verdict.Reasons {
			if r.Other == nil || r.Other.Home == "" {
				continue
			}
			e := entry{person: people[i], reportedAt: r.Since, Reason: r}
			if len(homes) > 0 {
				e.homeDivision = homes[0].division
			}
			for _, a := range c.Person.Assays {
				if a.Tube == r.Other.Tube && a.SampledAt == r.Since {
					e.reportedAt = max(e.reportedAt, min(a.ReportedAt, now))
				}
			}
			entries = append(entries, e)
		}
	})
	if err = cmp.Or(err, unknownErr); err == nil {
		into.entries = append(into.entries, entries...)
	}
	return err
}

// currentCensus returns the last census, and whether it is complete. Without an outbreak the census is empty.
func (s *Service) currentCensus() (found *census, complete bool) {
	now := s.Now()
	declared, known := s.board.Known()
	if declared != nil && !declared.HasOther(now) {
		return &census{asOf: now}, known
	}
	found = s.lastCensus.Load()
	if found == nil {
		return new(census), false
	}
	upToDate := known && found.fresh && found.revision == declared.Period.Revision
	return found, upToDate && !s.failing.Load()
}

// IsWhole implements tasks.Lister.
func (s *Service) IsWhole() bool {
	_, complete := s.currentCensus()
	return complete
}

// Listed implements tasks.Lister.
func (s *Service) Listed(add func(division string, p displaypb.Person)) {
	found, _ := s.currentCensus()
	for _, e := range found.entries {
		if e.Level > colour.Green {
			for _, division := range slices.Compact([]string{e.division(), cmp.Or(e.homeDivision, e.division())}) {
				add(division, displaypb.Person(e.person))
			}
		}
	}
}

// division returns the division that is responsible for the entry. It returns "" if that is the province,
// and the province's code is not configured.
func (e *entry) division() string {
	if e.Other.Home == kinds.Province {
		return ""
	}
	return e.Other.Home
}

const (
	taskKind     = "disease"
	callDeadline = int64(2 * time.Hour / time.Millisecond)
)

// task returns the follow-up task for a lab result. It returns nil for a measure that officers imposed,
// and for an erased result.
func (s *Service) task(e *entry) *tasks.Task {
	if e.Other.Tube == "" || e.reportedAt <= s.Erased(displaypb.Person(e.person)) {
		return nil
	}
	kind, cause := taskKind, cmp.Or(e.Other.Cause, "suspicion")
	if e.stray {
		kind, cause = tasks.KindStray, ""
	}
	return &tasks.Task{
		Kind: kind, About: e.Other.ID, Person: displaypb.Person(e.person), Division: e.division(), Since: e.reportedAt, Due: e.reportedAt + callDeadline,
		Details: &tasks.Details{Disease: e.Other.Disease, Cause: cause, Tube: e.Other.Tube, SampledAt: rest.FormatTime(e.Since)},
	}
}

// Results returns the tubes of the last census with their tasks, for the ledger of positives.
func (s *Service) Results() []tasks.Result {
	found, _ := s.currentCensus()
	results := maps.Clone(found.results)
	for i := range found.entries {
		e := &found.entries[i]
		result, listed := results[e.Other.Tube]
		if task := s.task(e); task != nil && listed {
			result.Tasks = append(result.Tasks, *task)
			results[e.Other.Tube] = result
		}
	}
	return slices.Collect(maps.Values(results))
}

// Tasks implements tasks.Source.
func (s *Service) Tasks(snap *office.Snapshot, division string) (iter.Seq[*tasks.Task], error) {
	var open []*tasks.Task
	found, _ := s.currentCensus()
	for i := range found.entries {
		task := s.task(&found.entries[i])
		if task == nil {
			continue
		}
		v, err := snap.ViewOf(identity.Person(task.Person))
		if err != nil {
			return nil, err
		}
		t := rules.TaskOf(v, task.About, task.Person)
		task.State, task.Division = t.State, cmp.Or(t.Division, task.Division)
		if t.DoneAt == 0 && (division == "" || colour.Within(task.Division, division)) {
			open = append(open, task)
		}
	}
	return slices.Values(open), nil
}

// Find implements tasks.Source.
func (s *Service) Find(_ *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	found, _ := s.currentCensus()
	for i := range found.entries {
		if e := &found.entries[i]; e.Other.ID == t.About && displaypb.Person(e.person) == t.Person {
			return s.task(e), nil
		}
	}
	return nil, nil
}
