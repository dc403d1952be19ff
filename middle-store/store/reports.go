package store

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"qianma/middle-store/fold"
	pb "qianma/middle-store/middlestorepb"
)

// reportLog holds the latest positive reports in the order in which they were folded. The index on
// disk cannot serve as a cursor: it is ordered by the labs' times, and reports arrive late.
//
// It also holds the rows that arrive for a tube after its report, such as a late swab. So a reader need not
// remember the positive tubes. The log is empty until the first reader asks for a cursor.
type reportLog struct {
	starting sync.Mutex // held while reported is filled from the disk; taken before mu
	started  bool

	mu       sync.Mutex
	reported pb.SubjectFilter // the tubes with a report, of any disease; nil before the first reader
	dropped  uint64           // how many entries came before recent[0]
	recent   []logEntry
}

// logEntry is a report of COVID-19, or an update.
type logEntry struct {
	pb.TubeUpdate
	isReport   bool
	reportedAt int64
}

const (
	// maxReports bounds the log. Its older half is dropped when it is full.
	maxReports = 1 << 16
	// reportedWords takes 2 MiB. With a million reported tubes, under 1% of other swabs enter the log.
	reportedWords = 1 << 18
)

func hashTube(tube []byte) uint32 { return uint32(xxhash.Sum64(tube)) }

// start finds the tubes that were reported before the first reader came.
func (l *reportLog) start(s *Store) error {
	l.starting.Lock()
	defer l.starting.Unlock()
	if l.started {
		return nil
	}
	l.mu.Lock()
	l.reported = make(pb.SubjectFilter, reportedWords)
	l.mu.Unlock()
	add := func(_ int64, tube []byte) bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.reported.Add(hashTube(tube))
		return true
	}
	err := cmp.Or(s.Positives(math.MinInt64, "", add), AssayPositives(s, math.MinInt64, "", add))
	l.started = err == nil
	return err
}

// add appends the reports and updates among some rows, which must be readable already.
func (l *reportLog) add(keys iter.Seq[[]byte]) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reported == nil {
		return
	}
	for key := range keys {
		if reportedAt, tube, ok := fold.ParsePositive(key); ok {
			l.reported.Add(hashTube(tube))
			l.append(logEntry{TubeUpdate: pb.TubeUpdate{Tube: string(tube)}, isReport: true, reportedAt: reportedAt})
		} else if update, ok := fold.ParseTubeUpdate(key); ok {
			l.addUpdate(update)
		}
	}
}

func (l *reportLog) addUpdate(row fold.TubeUpdate) {
	hash := hashTube(row.Tube)
	if row.Report {
		l.reported.Add(hash)
	}
	if l.reported.MayHave(hash) {
		update := pb.TubeUpdate{Tube: string(row.Tube), Assay: row.Assay}
		copy(update.Person[:], row.Person)
		l.append(logEntry{TubeUpdate: update})
	}
}

func (l *reportLog) append(entry logEntry) {
	if len(l.recent) == maxReports {
		l.recent = slices.Delete(l.recent, 0, maxReports/2)
		l.dropped += maxReports / 2
	}
	l.recent = append(l.recent, entry)
}

func (l *reportLog) position() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dropped + uint64(len(l.recent))
}

// after returns a page of the entries after a cursor. Resumed is false if the log does not have that position.
func (l *reportLog) after(from pb.Cursor) (out pb.PositivesResponse) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if from.Reports < l.dropped || from.Reports-l.dropped > uint64(len(l.recent)) {
		return out
	}
	rest := l.recent[from.Reports-l.dropped:]
	page := rest[:min(len(rest), pb.MaxPositives)]
	for _, entry := range page {
		if entry.isReport {
			out.Positives = append(out.Positives, pb.Positive{ReportedAt: entry.reportedAt, Tube: entry.Tube})
		} else {
			out.Updates = append(out.Updates, entry.TubeUpdate)
		}
	}
	out.Resumed, out.More = true, len(page) < len(rest)
	out.Cursor = pb.Cursor{Epoch: from.Epoch, Reports: from.Reports + uint64(len(page))}
	return out
}

// FollowPositives returns what was folded since the request's cursor. If that cursor is from another store or too old, it
// returns a page of all positive reports. The caller fills in Head.
func (s *Store) FollowPositives(req pb.PositivesRequest) (out pb.PositivesResponse, err error) {
	if err := s.reports.start(s); err != nil {
		return out, err
	}
	from := req.Cursor
	if from.Epoch == s.changes.epoch {
		out = s.reports.after(from)
	}
	if out.Resumed {
		out.Changed, out.Cursor.Subjects = s.changes.since(from.Epoch, from.Subjects)
		return out, nil
	}
	// The cursor is taken before the index is read, so that no report falls between the two.
	out.Cursor = pb.Cursor{Epoch: s.changes.epoch, Reports: s.reports.position(), Subjects: s.changes.position()}
	err = s.Positives(req.ReportedAt, req.Tube, fillPage(&out))
	return out, err
}

// ListAssayPositives returns a page of the positive reports of other diseases than COVID-19, without a cursor.
func ListAssayPositives(s *Store, req pb.PositivesRequest) (out pb.PositivesResponse, err error) {
	err = AssayPositives(s, req.ReportedAt, req.Tube, fillPage(&out))
	return out, err
}

func fillPage(out *pb.PositivesResponse) func(reportedAt int64, tube []byte) bool {
	return func(reportedAt int64, tube []byte) bool {
		out.Positives = append(out.Positives, pb.Positive{ReportedAt: reportedAt, Tube: string(tube)})
		return len(out.Positives) < pb.MaxPositives
	}
}
