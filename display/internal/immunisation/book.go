package immunisation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/store/keyspace"
	"qianma/display/internal/store/kinds"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

const (
	shard    = 0
	maxFiles = 64

	versionSize = 4 // bytes before the file in a stored value

	codeInvalid = "schedule_invalid"
)

// Only the highest version of each file is stored:
//
//	'I' id -> version(4), the file
var space = keyspace.Declare('I', "vaccination schedules", keyspace.Nobody)

func entryOf(raw []byte) (key, value []byte, f *schedule.File, err error) {
	if f, err = schedule.Parse(raw); err != nil {
		return nil, nil, nil, err
	}
	return append([]byte{space}, f.ID...), append(binary.BigEndian.AppendUint32(nil, f.Version), raw...), f, nil
}

var Kinds = []*kinds.Kind{kinds.Declare(kinds.Of[*displaypb.SchedulePublished]{
	Since: 7, About: kinds.Everybody, Signers: machine.TwoPeople, Retention: machine.Forever,
	Judge: validatePublication,
	Fold: func(c kinds.Change, f *displaypb.SchedulePublished) {
		// Take the id and version from the fact, so that even a build that cannot parse the file stores it.
		key, value := append([]byte{space}, f.Name...), append(binary.BigEndian.AppendUint32(nil, f.Version), f.File...)
		if current, _ := c.Tx.Get(key); bytes.Compare(value, current) > 0 {
			c.Tx.Set(key, value)
		}
	},
	Approval: &kinds.Approval[*displaypb.SchedulePublished]{
		Role:    access.Operator,
		Names:   func(f *displaypb.SchedulePublished) (string, *string) { return f.Operator, &f.Approver },
		Offices: func(kinds.Lookup, *displaypb.SchedulePublished) []string { return []string{kinds.Province} },
	},
	Summary: summarize,
	Refusals: []machine.Refusal{
		{Code: codeInvalid, Message: "the file does not fit those in force: its version is taken, a code has two meanings, or there are 64 files", Fix: "qianma vaccines publish FILE --check names the cause"},
	},
})}

func validatePublication(c *kinds.Command, f *displaypb.SchedulePublished) (machine.Status, string) {
	key, value, file, err := entryOf(f.File)
	if err != nil || file.ID != f.Name || file.Version != f.Version {
		return machine.Rejected, codeInvalid
	}
	current, known := c.Get(key)
	if bytes.Equal(current, value) {
		return machine.Duplicate, ""
	}
	all := storedFiles(c)
	tooMany := !known && len(all) >= maxFiles
	if tooMany || catalogueOf(all).Check(file) != nil {
		return machine.Rejected, codeInvalid
	}
	return machine.Accepted, ""
}

func summarize(f *displaypb.SchedulePublished) kinds.Summary {
	s := kinds.Summary{Kind: "schedule", Reference: fmt.Sprint(f.Name, "@", f.Version)}
	if file, err := schedule.Parse(f.File); err == nil {
		var ids []string
		for _, p := range file.Products {
			ids = append(ids, p.ID)
		}
		s.Evidence = fmt.Sprintf("%s; %d courses; products: [%s]; digest %s", file.Name.ZH, len(file.Courses), strings.Join(ids, " "), file.Digest())
	}
	return s
}

func storedFiles(r interface {
	Scan(from, to []byte, fn func(key, value []byte) bool)
}) (files [][]byte) {
	r.Scan([]byte{space}, []byte{space + 1}, func(_, value []byte) bool {
		files = append(files, bytes.Clone(value[versionSize:]))
		return true
	})
	return files
}

// catalogueOf returns the built-in catalogue extended by the published files. It skips files that only a newer
// build can parse.
func catalogueOf(rawFiles [][]byte) *schedule.Catalogue {
	var files []*schedule.File
	for _, raw := range rawFiles {
		if f, err := schedule.Parse(raw); err == nil {
			files = append(files, f)
		}
	}
	return schedule.Shipped().With(files...)
}

// Book caches the schedule files in force. It is safe for concurrent use.
type Book struct {
	core      *core.Core
	last      atomic.Pointer[edition]
	refreshAt atomic.Int64 // when recent reads again, by the clock's Elapsed
}

// edition is the parsed form of one set of stored files.
type edition struct {
	rawFiles  [][]byte
	catalogue *schedule.Catalogue
	listing   []byte
	digest    [sha256.Size]byte // of the listing
}

// NewBook returns the book of a replica.
func NewBook(c *core.Core) *Book { return &Book{core: c} }

// read returns the files that the local replica has now.
func (b *Book) read() (*edition, error) {
	var rawFiles [][]byte
	if err := b.core.ReadLocal(shard, func(r machine.Reader) { rawFiles = storedFiles(r) }); err != nil {
		return nil, core.Unread(err)
	}
	return b.editionOf(rawFiles)
}

// readNewest is like read, but includes every acknowledged publication.
func (b *Book) readNewest(ctx context.Context) (*edition, error) {
	var rawFiles [][]byte
	if err := b.core.ReadNewest(ctx, shard, func(v machine.View) { rawFiles = storedFiles(v) }); err != nil {
		return nil, err
	}
	return b.editionOf(rawFiles)
}

func (b *Book) editionOf(rawFiles [][]byte) (e *edition, err error) {
	e = b.last.Load()
	if e != nil && slices.EqualFunc(e.rawFiles, rawFiles, bytes.Equal) {
		return e, nil
	}
	e = &edition{rawFiles: rawFiles, catalogue: catalogueOf(rawFiles)}
	if e.listing, err = json.Marshal(schedule.Listing{Files: e.catalogue.Files()}); err != nil {
		return nil, err
	}
	e.digest = sha256.Sum256(e.listing)
	b.last.Store(e)
	return e, nil
}

// Tell serves schedule.MethodFiles. It returns the listing of files, or nothing if digest shows that the caller
// already has that listing.
func (b *Book) Tell(_ context.Context, digest []byte) ([]byte, error) {
	e, err := b.read()
	if err != nil || bytes.Equal(digest, e.digest[:]) {
		return nil, err
	}
	return bytes.Clone(e.listing), nil
}

// recent returns a catalogue that is at most a second old, or nil if the replica cannot be read.
func (b *Book) recent() *schedule.Catalogue {
	now := int64(b.core.Clock.Elapsed())
	if now < b.refreshAt.Load() {
		return b.last.Load().catalogue
	}
	e, err := b.read()
	if err != nil {
		return nil
	}
	b.refreshAt.Store(now + int64(time.Second))
	return e.catalogue
}

// minDaysApart is the minimum number of days between two doses for both to count, even without a schedule.
const minDaysApart = 24

// DosesAgainst returns the days of a person's doses against a disease other than COVID-19, ascending and at
// least 24 days apart. p must come from a lookup that asked for immunisations. Doses that were too early are
// omitted, and so are all doses if no document gives the birth date. readable is false if the replica could not be read.
func (b *Book) DosesAgainst(p *pb.Person, documents residence.Documents, disease string) (days []int32, readable bool) {
	if p == nil || len(p.Immunisations.Doses) == 0 {
		return nil, true
	}
	catalogue := b.recent()
	if catalogue == nil {
		return nil, false
	}
	var all []schedule.Dose
	for _, d := range p.Immunisations.Doses {
		if !d.Withdrawn {
			all = append(all, schedule.Dose{Product: d.Vaccine, Day: schedule.Day(d.Day)})
		}
	}
	slices.SortFunc(all, func(a, b schedule.Dose) int { return cmp.Compare(a.Day, b.Day) })
	born, readable := b.birthDateOf(documents)
	if born == nil || !readable {
		return nil, readable
	}
	return daysAgainst(catalogue, *born, all, disease), true
}

// daysAgainst returns the days of the doses that count against a disease. all must be sorted by day.
func daysAgainst(catalogue *schedule.Catalogue, born schedule.Day, all []schedule.Dose, disease string) (days []int32) {
	verdicts := make([]schedule.Verdict, len(all))
	if f := catalogue.File(schedule.National); f != nil && len(all) > 0 {
		verdicts = catalogue.Evaluate(f, schedule.Question{Born: born, AsOf: max(born, all[len(all)-1].Day), Doses: all}).Doses
	}
	for i, d := range all {
		if isDiscounted(verdicts[i], disease) || !catalogue.Covers(d.Product, disease) {
			continue
		}
		if day := int32(d.Day); len(days) == 0 || day-days[len(days)-1] >= minDaysApart {
			days = append(days, day)
		}
	}
	return days
}

// isDiscounted reports whether a dose was, or may have been, too early to protect against a disease.
// The schedule checks no ages for a repeated record or for a dose of another series.
func isDiscounted(dose schedule.Verdict, disease string) bool {
	if dose.Reason == schedule.ReasonBeforeBirth || dose.Reason == schedule.ReasonRepeated {
		return true
	}
	return slices.ContainsFunc(dose.Diseases, func(v schedule.ForDisease) bool {
		return v.Disease == disease && (v.Status == schedule.TooEarly || v.Reason == schedule.ReasonOtherSeries)
	})
}

// birthDateOf returns the birth date in a stored document's number, or nil. readable is false if the replica could
// not be read.
func (b *Book) birthDateOf(documents residence.Documents) (born *schedule.Day, readable bool) {
	var p person
	residence.Local(b.core, documents, func(_ residence.Home, shardOf residence.Reader) {
		readable = true
		for d := range documents {
			p.setBirthFromStore(b.core, shardOf(displaypb.Person(d)), d)
		}
	})
	return p.documentBirth, readable
}

// Catalogue is the products and schedules that this replica holds now.
func (b *Book) Catalogue() (*schedule.Catalogue, error) {
	e, err := b.read()
	if err != nil {
		return nil, err
	}
	return e.catalogue, nil
}
