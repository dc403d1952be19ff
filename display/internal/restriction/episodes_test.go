package restriction_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	. "qianma/display/internal/displaytest"
	"qianma/display/internal/restriction/restrictions"
	"qianma/internal/domain/identity"
	pb "qianma/middle-store/middlestorepb"
)

var episodeSeeds = flag.Uint64("episodes", 48, "seeds of TestEpisodesOfOnePersonAreIndependent")

// Goal: each of a person's rows on a cumulative table keeps its beginning, and restricts until it is itself decided
// about. Method: seeded stories that know which row is which. Each edition changes one thing.
func TestEpisodesOfOnePersonAreIndependent(t *testing.T) {
	for seed := range *episodeSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			s := newTracing(t, seed)
			for range 14 {
				steps := []func(){s.edition, s.edition, s.edition, s.twoEditions, s.contest, s.contest, s.decide, s.decide, s.withdraw, s.test}
				steps[s.dice.IntN(len(steps))]()
				s.check()
			}
		})
	}
}

// tableRow is a row of the office's table. Its episode is the story's secret.
type tableRow struct {
	episode          int
	reason, evidence string
	daysAgo          int // 0: not stated
	byTest           bool
}

type tableEdition struct {
	list string
	rows []tableRow
}

// contactStory is the story of one person.
type contactStory struct {
	*Enforced
	dice      *rand.Rand
	documents []identity.Person
	start     time.Time
	dated     bool
	from      string // a cell of all rows
	count     int    // numbers episodes, names and uploads
	editions  []tableEdition
	ended     map[int]bool
	began     map[int]string
	waiting   map[int]func() // decisions, by episode
	skipped   map[int]bool   // episodes that some edition has no row for
	tubes     []pb.Tube
	ever      []tableRow // of all editions, withdrawn ones too
}

func newTracing(t *testing.T, seed uint64) *contactStory {
	s := &contactStory{Enforced: NewEnforced(t), dice: rand.New(rand.NewPCG(seed, 2)), documents: People(1, 2), dated: seed%4 != 0,
		ended: map[int]bool{}, began: map[int]string{}, waiting: map[int]func(){}, skipped: map[int]bool{}}
	s.start = s.Clock.Now()
	if seed%3 == 0 {
		s.from = s.Cell("from", -time.Hour)
	}
	if seed%5 < 2 {
		s.documents = People(1, 3)
		s.Decides("/v1/joins", s.documents[0], s.documents[1])
	}
	rows := []tableRow{s.newCase()}
	for range s.dice.IntN(3) {
		rows = s.withEpisode(rows)
	}
	s.ApproveAsShown(s.upload(rows, -1, false))
	s.check()
	return s
}

func (s *contactStory) next() int { s.count++; return s.count }

func (s *contactStory) table() []tableRow { return slices.Clone(s.editions[len(s.editions)-1].rows) }

func (s *contactStory) open() []tableRow {
	return slices.DeleteFunc(s.table(), func(r tableRow) bool { return s.ended[r.episode] })
}

func (s *contactStory) newCase() tableRow {
	r := tableRow{episode: s.next(), reason: "close_contact", evidence: fmt.Sprint("case ", s.count), byTest: s.dice.IntN(3) == 0}
	if s.dated {
		r.daysAgo = 1 + s.dice.IntN(3)
	}
	return r
}

// withEpisode adds another case, another reason, or another day of a case.
func (s *contactStory) withEpisode(rows []tableRow) []tableRow {
	r, like := s.newCase(), rows[s.dice.IntN(len(rows))]
	switch s.dice.IntN(5) {
	case 0:
		r.reason, r.byTest = "confirmed", false
	case 1:
		r.reason, r.evidence, r.daysAgo, r.byTest = "confirmed", like.evidence, like.daysAgo, false
	case 2:
		r.evidence = like.evidence
	}
	if s.isTaken(rows, r) {
		r = s.newCase()
	}
	return append(rows, r)
}

// isTaken reports whether nothing would tell a row from another episode's, now or in an earlier edition.
func (s *contactStory) isTaken(rows []tableRow, r tableRow) bool {
	return slices.ContainsFunc(slices.Concat(rows, s.ever), func(o tableRow) bool {
		confirmed := r.reason == "confirmed"
		return o.episode != r.episode && (o.reason == "confirmed") == confirmed && o.evidence == r.evidence && (confirmed || o.daysAgo == r.daysAgo)
	})
}

// send uploads the next edition.
func (s *contactStory) send() (list string) {
	rows := s.table()
	i, how := s.dice.IntN(len(rows)), s.dice.IntN(8)
	r := rows[i]
	switch {
	case how < 2:
		return s.upload(s.withEpisode(rows), -1, false)
	case how < 4 && len(rows) > 1:
		s.skipped[r.episode] = true
		return s.upload(rows, i, how == 2)
	case how == 4 && s.dated && r.reason != "confirmed" && !s.ended[r.episode] && !s.skipped[r.episode]:
		r.evidence = fmt.Sprint("case ", s.next())
	case how == 5 && s.dated && !s.ended[r.episode] && s.waiting[r.episode] == nil:
		r.daysAgo = 1 + s.dice.IntN(5)
	case how == 6 && r.reason == "close_contact" && s.waiting[r.episode] == nil:
		r.reason = "secondary_contact"
	}
	if !s.isTaken(rows, r) {
		rows[i] = r
	}
	return s.upload(rows, -1, false)
}

func (s *contactStory) cells(r tableRow) string {
	cells := fmt.Sprintf(`"reason":%q,"evidence":%q`, r.reason, r.evidence)
	if r.daysAgo > 0 {
		cells += fmt.Sprintf(`,"last_contact":%q`, s.start.AddDate(0, 0, -r.daysAgo).Format(time.RFC3339))
	}
	return cells
}

// upload sends all rows but one, which is left out of the file or cannot be sent.
func (s *contactStory) upload(rows []tableRow, but int, inFile bool) string {
	s.Later(10 * time.Minute)
	list, document := s.ListOf(fmt.Sprintf(`,"upload":"%d"`, s.next())), s.dice.IntN(len(s.documents))
	sent := []string{fmt.Sprintf(`{"person":%q,"list":%q}`, Somebody(10+s.count), list)}
	for _, i := range s.dice.Perm(len(rows)) {
		cells := s.cells(rows[i]) + s.from
		if rows[i].byTest {
			cells += ByOneTest
		}
		if inFile {
			cells += `,"other_contacts":[{` + s.cells(rows[but]) + `}]`
		}
		if i != but {
			sent = append(sent, fmt.Sprintf(`{"person":%q,"list":%q,%s}`, s.documents[document], list, cells))
		}
	}
	s.T.Log("edition under", document, rows, "but", but, inFile)
	s.Says(Maker, RowsPath, `{"rows":[`+strings.Join(sent, ",")+`]}`, "")
	s.editions, s.ever = append(s.editions, tableEdition{list, rows}), append(s.ever, rows...)
	return list
}

func (s *contactStory) edition() {
	list := s.send()
	if s.dice.IntN(3) == 0 {
		s.decide()
	}
	s.T.Log("approved")
	s.ApproveAsShown(list)
}

func (s *contactStory) twoEditions() {
	lists := []string{s.send(), s.send()}
	for _, i := range s.dice.Perm(2) {
		s.T.Log("approved", i)
		s.ApproveAsShown(lists[i])
	}
}

// contest appeals against an episode, or proposes its release. That of the last exposure would close the reference.
func (s *contactStory) contest() {
	open := slices.DeleteFunc(s.open(), func(r tableRow) bool { return s.waiting[r.episode] != nil })
	if len(open) == 0 || len(s.waiting) > 1 {
		return
	}
	r, p := open[s.dice.IntN(len(open))], s.documents[0]
	id := s.restrictionOf(r, s.held()).ID
	if slices.ContainsFunc(open, func(o tableRow) bool { return o != r && o.reason != "confirmed" }) && s.dice.IntN(2) == 0 {
		s.T.Log("release", r)
		release := proposeReleaseOf(s.Enforced, p, id)
		s.waiting[r.episode] = func() { s.MustDecide(First, release, false) }
		return
	}
	s.T.Log("appeal", r)
	appeal := appealAgainst(s.Enforced, p, id)
	s.waiting[r.episode] = func() { s.Accepted(appeal) }
}

func (s *contactStory) decide() {
	for _, r := range s.open() {
		if decide := s.waiting[r.episode]; decide != nil {
			s.T.Log("decided", r)
			decide()
			delete(s.waiting, r.episode)
			s.ended[r.episode] = true
			return
		}
	}
}

// withdraw takes back the last edition, or the one before it where the last has every row. An appeal
// against a milder exposure says nothing of the graver, so an edition that softens stays.
func (s *contactStory) withdraw() {
	n := len(s.editions) - 1
	if n > 0 && len(s.skipped) == 0 && s.dice.IntN(2) == 0 {
		n--
	}
	before := s.editions[max(n-1, 0)].rows
	if len(s.editions) == 1 || !slices.EqualFunc(before, s.editions[n].rows[:len(before)], func(a, b tableRow) bool { return a.reason == b.reason }) {
		return
	}
	s.T.Log("withdrawn", n+1, "of", len(s.editions))
	s.Undo(s.editions[n].list)
	s.editions = slices.Delete(s.editions, n, n+1)
}

func (s *contactStory) test() {
	s.T.Log("negative")
	s.Later(10 * time.Minute)
	s.tubes = append(s.tubes, pb.Tube{Tube: fmt.Sprint("T", s.next()), Pool: 1, Outcome: pb.OutcomeNegative, SampledAt: s.Clock.Now().UnixMilli()})
	s.Stores.Know(s.documents[0], pb.Person{Tubes: s.tubes})
	s.Later(10 * time.Minute)
	for _, r := range s.open() {
		s.ended[r.episode] = r.byTest
	}
}

func (s *contactStory) held() []restrictions.Answer {
	var all struct{ Restrictions []restrictions.Answer }
	s.GetAs(Maker, "/v1/restrictions?person="+s.documents[0].String(), &all)
	return slices.DeleteFunc(all.Restrictions, func(r restrictions.Answer) bool { return r.State != "in_force" })
}

// restrictionOf knows the day of an exposure by its end.
func (s *contactStory) restrictionOf(r tableRow, held []restrictions.Answer) restrictions.Answer {
	days := map[string]int{"close_contact": 21, "secondary_contact": 7}[r.reason]
	i := slices.IndexFunc(held, func(h restrictions.Answer) bool {
		until, _ := time.Parse(time.RFC3339, h.Until)
		return h.Reason == r.reason && h.Evidence == r.evidence && (min(days, r.daysAgo) == 0 || until.Equal(s.start.AddDate(0, 0, days-r.daysAgo)))
	})
	if i < 0 {
		s.T.Fatalf("lost: %v is not among %q", r, standing(s.Enforced, s.documents[0]))
	}
	return held[i]
}

func (s *contactStory) check() {
	held, open := s.held(), s.open()
	for _, r := range open {
		from := s.restrictionOf(r, held).From
		if began, known := s.began[r.episode]; known && began != from {
			s.T.Fatalf("moved: %v begins at %s, want %s", r, from, began)
		}
		s.began[r.episode] = from
	}
	if len(held) != len(open) {
		s.T.Fatalf("surplus: %d are in force, %q; want %v", len(held), standing(s.Enforced, s.documents[0]), open)
	}
}
