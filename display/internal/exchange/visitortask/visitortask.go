// Package visitortask creates a task for each restriction or positive from another province that colours a code
// here, whether a peer sent it or an officer entered it. The package stores nothing: the survey, package
// figures' background scan of codes, collects the tasks.
package visitortask

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/paperreport"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/rest"
	"qianma/display/internal/store/stored"
	"qianma/display/internal/task/tasks"
	"qianma/display/rules"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

// callWithin is how many milliseconds an office has to contact the visitor.
const callWithin = int64(2 * time.Hour / time.Millisecond)

// Source implements tasks.Source.
type Source struct{ Book *peers.Book }

// Tasks yields nothing, because the survey already lists these tasks.
func (Source) Tasks(*office.Snapshot, string) (iter.Seq[*tasks.Task], error) {
	return func(func(*tasks.Task) bool) {}, nil
}

// Find returns the task that t is about, or nil. It does not read the middle store, so a local retest or
// discharge ends the task only at the next survey.
func (s Source) Find(snap *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	all, err := s.candidates(snap, t.Person)
	if i := slices.IndexFunc(all, func(c tasks.Task) bool { return c.About == t.About }); i >= 0 {
		return &all[i], err
	}
	return nil, err
}

// Of returns a document's tasks, without the tasks for positives that no longer colour the evaluated code.
func (s Source) Of(snap *office.Snapshot, p displaypb.Person, e *code.Evaluation) ([]tasks.Task, error) {
	all, err := s.candidates(snap, p)
	return slices.DeleteFunc(all, func(task tasks.Task) bool {
		for i := range e.Input.Tests {
			if e.Person.Tubes[i].Tube == task.Details.Tube {
				return !e.Rules.Colours(e.Input.Tests, i, e.Input.Now)
			}
		}
		return false
	}), err
}

// candidates returns a document's tasks without regard to local tests. If several linked documents have
// received the same record, its task belongs to the document with the lowest pseudonym.
func (s Source) candidates(snap *office.Snapshot, p displaypb.Person) (all []tasks.Task, err error) {
	entries, err := linkedEntries(snap, p)
	if err != nil {
		return nil, err
	}
	if all, err = s.receivedTasks(snap, entries); err != nil {
		return nil, err
	}
	all = appendEnteredPositives(all, entries)
	all = slices.DeleteFunc(all, func(task tasks.Task) bool { return task.Person != p || task.Since > snap.At })
	if len(all) == 0 {
		return nil, nil
	}
	county, err := snap.CountyOf(identity.Person(p), nil)
	for i := range all {
		all[i].Kind, all[i].Division = tasks.KindOutside, cmp.Or(county, all[i].Division, snap.Office.Division)
	}
	return all, err
}

// appendEnteredPositives appends a task for each positive that officers have entered and not voided.
func appendEnteredPositives(all []tasks.Task, entries []stored.Entry) []tasks.Task {
	for _, e := range paperreport.Entries(entries) {
		about := displaypb.IDOf(e.Test.Append(nil))
		if e.Test.Positive && !e.Voided && !slices.ContainsFunc(all, func(task tasks.Task) bool { return task.About == about }) {
			all = append(all, tasks.Task{About: about, Person: e.Person, Division: e.Source, Since: e.Test.SampledAt, Due: e.At + callWithin, Details: detailsOf(paperreport.TubeOf(e.Test), e.Test.Province)})
		}
	}
	return all
}

// linkedEntries returns the entries of all of a person's documents, in order of pseudonym.
func linkedEntries(snap *office.Snapshot, p displaypb.Person) ([]stored.Entry, error) {
	byPseudonym := func(a, b identity.Person) int { return slices.Compare(a[:], b[:]) }
	var entries []stored.Entry
	for _, document := range slices.SortedFunc(slices.Values(snap.Documents(identity.Person(p))), byPseudonym) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return nil, err
		}
		entries = append(entries, travel.Entries(v, displaypb.Person(document))...)
	}
	return entries, nil
}

// receivedTasks returns a task for each national restriction and each positive that peers have sent.
func (s Source) receivedTasks(snap *office.Snapshot, entries []stored.Entry) (all []tasks.Task, err error) {
	add := func(i travel.Item, since, known int64, d *tasks.Details) {
		to := travel.Destination(entries, i.Province, snap.Office.Division, snap.At)
		all = append(all, tasks.Task{About: i.Ref, Person: i.Person, Division: to, Since: since, Due: max(since, known, i.ArrivedAt) + callWithin, Details: d})
	}
	received, err := travel.Read(s.Book, entries, snap.At)
	for _, m := range received.Measures {
		if _, _, known := snap.RuleSet.For(m.Cause); known && protocol.IsNational(m.Cause) && snap.At < m.Until {
			add(m.Item, max(m.From, m.Aside), 0, &tasks.Details{Source: m.Office, Reason: m.Cause})
		}
	}
	for _, t := range received.Tests {
		if t.Aside == 0 && colour.Outcome(t.Outcome) == colour.OutcomePositive {
			add(t.Item, t.SampledAt, t.ReportedAt, detailsOf(t.Tube(), t.Province))
		}
	}
	return all, err
}

func detailsOf(t pb.Tube, province string) *tasks.Details {
	reason := colour.Positive
	if t.Pool > 1 {
		reason = colour.PoolPositive
	}
	return &tasks.Details{Source: province, Reason: string(reason), Tube: t.Tube, SampledAt: rest.FormatTime(t.SampledAt)}
}
