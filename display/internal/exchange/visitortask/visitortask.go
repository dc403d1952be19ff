// Package visitortask makes a task of each measure and positive of another province that colours somebody
// here, heard or entered. It keeps nothing: the survey of package figures lists them.
package visitortask

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"qianma/cluster/identity"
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
	pb "qianma/middle-store/middlestorepb"
)

const callWithin = int64(2 * time.Hour / time.Millisecond)

// Source implements tasks.Source.
type Source struct{ Book *peers.Book }

// Tasks yields none: they are among the survey's.
func (Source) Tasks(*office.Snapshot, string) (iter.Seq[*tasks.Task], error) {
	return func(func(*tasks.Task) bool) {}, nil
}

// Find needs no middle store, so a retest or a discharge here ends a task only with the next survey.
func (s Source) Find(snap *office.Snapshot, t *rules.Task) (*tasks.Task, error) {
	all, err := s.held(snap, t.Person)
	if i := slices.IndexFunc(all, func(c tasks.Task) bool { return c.About == t.About }); i >= 0 {
		return &all[i], err
	}
	return nil, err
}

// Of are the tasks of a document whose code was judged.
func (s Source) Of(snap *office.Snapshot, p displaypb.Person, e *code.Evaluation) ([]tasks.Task, error) {
	all, err := s.held(snap, p)
	return slices.DeleteFunc(all, func(c tasks.Task) bool {
		for i := range e.Input.Tests {
			if e.Person.Tubes[i].Tube == c.Details.Tube {
				return !e.Rules.Colours(e.Input.Tests, i, e.Input.Now)
			}
		}
		return false
	}), err
}

// held are the tasks that a document's record may call for. What several joined documents have heard is the first one's.
func (s Source) held(snap *office.Snapshot, p displaypb.Person) (all []tasks.Task, err error) {
	var entries []stored.Entry
	for _, document := range slices.SortedFunc(slices.Values(snap.Documents(identity.Person(p))), func(a, b identity.Person) int { return slices.Compare(a[:], b[:]) }) {
		v, err := snap.ViewOf(document)
		if err != nil {
			return nil, err
		}
		entries = append(entries, travel.Entries(v, displaypb.Person(document))...)
	}
	if all, err = s.heard(snap, entries); err != nil {
		return nil, err
	}
	for _, e := range paperreport.Entries(entries) {
		about := displaypb.IDOf(e.Test.Append(nil))
		if e.Test.Positive && !e.Voided && !slices.ContainsFunc(all, func(c tasks.Task) bool { return c.About == about }) {
			all = append(all, tasks.Task{About: about, Person: e.Person, Division: e.Source, Since: e.Test.SampledAt, Due: e.At + callWithin, Details: detailsOf(paperreport.TubeOf(e.Test), e.Test.Province)})
		}
	}
	all = slices.DeleteFunc(all, func(c tasks.Task) bool { return c.Person != p || c.Since > snap.At })
	if len(all) == 0 {
		return nil, nil
	}
	county, err := snap.CountyOf(identity.Person(p), nil)
	for i := range all {
		all[i].Kind, all[i].Division = tasks.KindOutside, cmp.Or(county, all[i].Division, snap.Office.Division)
	}
	return all, err
}

func (s Source) heard(snap *office.Snapshot, entries []stored.Entry) (all []tasks.Task, err error) {
	add := func(i travel.Item, since, known int64, d *tasks.Details) {
		to := travel.Destination(entries, i.Province, snap.Office.Division, snap.At)
		all = append(all, tasks.Task{About: i.Ref, Person: i.Person, Division: to, Since: since, Due: max(since, known, i.ArrivedAt) + callWithin, Details: d})
	}
	k, err := travel.Read(s.Book, entries, snap.At)
	for _, m := range k.Measures {
		if _, _, known := snap.RuleSet.For(m.Cause); known && protocol.IsNational(m.Cause) && snap.At < m.Until {
			add(m.Item, max(m.From, m.Aside), 0, &tasks.Details{Source: m.Office, Reason: m.Cause})
		}
	}
	for _, t := range k.Tests {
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
