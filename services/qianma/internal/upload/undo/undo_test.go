package undo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/nucleic/nucleicpb"
	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
	"qianma/vaccine/vaccinepb"
)

var noon = time.Date(2022, 3, 12, 12, 0, 0, 0, time.UTC)

// store is a replica that holds one origin: a block of two facts each minute.
type store struct {
	blocks []fact.Block
	asked  int
}

func (s *store) Call(_ context.Context, _, _ string, req []byte) ([]byte, error) {
	var in member.Facts
	if _, err := in.Decode(req); err != nil {
		return nil, err
	}
	s.asked++
	size := 0
	var out []fact.Block
	for _, b := range s.blocks {
		if b.Last() > in.After && (len(out) == 0 || size < in.Bytes) {
			out, size = append(out, b), size+len(b.Body)
		}
	}
	return member.Encode(out), nil
}

// TestReadingBeginsAtTheSpan reads an hour of a long history, and not what was before.
func TestReadingBeginsAtTheSpan(t *testing.T) {
	o := fact.Origin{Carrier: "unicom", Subsystem: "nucleic", Incarnation: 1}
	s := &store{}
	for i := range 5000 {
		at := noon.Add(time.Duration(i) * time.Minute)
		body := fact.AppendFact(fact.AppendFact(nil, []byte("a")), []byte("b"))
		s.blocks = append(s.blocks, fact.Block{Origin: o, First: uint64(2*i + 1), Count: 2, Stamp: at.UnixNano(), Body: body})
	}
	r := &reader{calls: s, since: noon.Add(4940 * time.Minute)}
	var got []time.Time
	err := r.readOrigin(t.Context(), o, originHolders{last: 10_000, names: []string{"a"}}, func(_ fact.Origin, at time.Time, _ []byte) error {
		got = append(got, at)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if n := len(got); n < 120 || n > 124 || got[0].After(r.since) || !got[n-1].Equal(noon.Add(4999*time.Minute)) {
		t.Errorf("%d facts, from %s on", n, got[0])
	}
	if s.asked > 20 {
		t.Errorf("the replica was asked %d times", s.asked)
	}
	if (&reader{calls: s, since: noon.Add(-time.Hour)}).readOrigin(t.Context(), o, originHolders{last: 10_000, names: []string{"a"}}, func(fact.Origin, time.Time, []byte) error {
		return errors.New("stop")
	}) == nil {
		t.Error("a fact that cannot be read was passed over")
	}
}

func person(n byte) []byte { return append(bytes.Repeat([]byte{0}, 15), n) }

func registered(tube, site string, n byte) []byte {
	m := nucleicpb.Registered{Tube: []byte(tube), Person: person(n), Pool: nucleicpb.PoolTen, Site: []byte(site), SampledAt: noon.UnixMilli(), Operator: []byte("booth-1")}
	return m.AppendFact(nil)
}

func TestNobodyWhoIsErasedIsTakenBack(t *testing.T) {
	nameless := (&nucleicpb.Registered{Tube: []byte("T1"), Pool: nucleicpb.PoolTen, Site: []byte("S")}).Nameless(false)
	l := newLedger("registrations", picker{from: noon, to: noon})
	for _, raw := range [][]byte{
		nameless.AppendFact(nil), registered("T1", "S", 1), registered("T1", "S", 2), new(retention.Vote).Fact(),
		retention.Erasure{Person: [16]byte(person(1)), Until: noon.UnixMilli()}.Fact(), retention.Erasure{Person: [16]byte(person(2)), Until: noon.UnixMilli() - 1}.Fact(),
	} {
		if err := l.fold(fact.Origin{}, noon, raw); err != nil {
			t.Fatal(err)
		}
	}
	if rows, _ := l.remaining(); len(rows) != 1 || rows[0].person != [16]byte(person(2)) {
		t.Errorf("%+v", rows)
	}
}

// TestWhoseRowsAreTakenBack: those of the source and the span, once each, but for what was
// corrected before.
func TestWhoseRowsAreTakenBack(t *testing.T) {
	l := newLedger("registrations", picker{source: map[string]string{"site": "gy-1"}, from: noon, to: noon.Add(time.Hour)})
	again := nucleicpb.Registered{Tube: []byte("T004"), Person: person(4), Site: []byte("gy-1"), SampledAt: noon.UnixMilli(), Revision: 2}
	void := func(tube string, n byte, revision uint32) []byte {
		m := nucleicpb.Corrected{Tube: []byte(tube), Person: person(n), Revision: revision}
		return m.AppendFact(nil)
	}
	for _, f := range []struct {
		carrier string
		minute  int
		raw     []byte
	}{
		{"unicom", -1, registered("T001", "gy-1", 1)}, // before
		{"unicom", 1, registered("T002", "gy-1", 2)},
		{"mobile", 2, registered("T002", "gy-1", 2)}, // the same row
		{"unicom", 3, registered("T002", "gy-2", 3)}, // another site
		{"mobile", 4, registered("T003", "gy-1", 3)},
		{"unicom", 5, void("T003", 3, 1)},
		{"unicom", 6, void("T004", 4, 1)}, // an earlier binding
		{"unicom", 7, again.AppendFact(nil)},
		{"unicom", 61, registered("T005", "gy-1", 5)}, // after
	} {
		if err := l.fold(fact.Origin{Carrier: f.carrier}, noon.Add(time.Duration(f.minute)*time.Minute), f.raw); err != nil {
			t.Fatal(err)
		}
	}
	rows, before := l.remaining()
	var got []string
	for _, r := range rows {
		got = append(got, fmt.Sprintf("%s %s %d", r.carrier, r.body.Tube, r.body.Revision))
	}
	if s := strings.Join(got, ", "); s != "unicom T002 1, unicom T004 2" || before != 1 {
		t.Errorf("%s; %d were corrected before", s, before)
	}

	var said bytes.Buffer
	printPreview(term.New(&said, &said), "registrations", rows, before)
	for _, r := range rows {
		if strings.Contains(said.String(), identity.Person(r.person).String()) {
			t.Errorf("a person is shown:\n%s", &said)
		}
	}
	if !strings.Contains(said.String(), "2 registrations of 2 people") {
		t.Errorf("what is shown:\n%s", &said)
	}
}

// TestResultsAndDosesThatWereCorrected are left alone; a correction that was corrected
// itself counts no more.
func TestResultsAndDosesThatWereCorrected(t *testing.T) {
	all := picker{from: noon, to: noon.Add(time.Hour)}
	results, doses := newLedger("results", all), newLedger("doses", all)
	fold := func(l *ledger, raw []byte) {
		t.Helper()
		if err := l.fold(fact.Origin{Carrier: "unicom"}, noon, raw); err != nil {
			t.Fatal(err)
		}
	}
	for _, tube := range []string{"T001", "T002"} {
		m := nucleicpb.Resulted{Tube: []byte(tube), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: noon.UnixMilli()}
		fold(results, m.AppendFact(nil))
	}
	void := nucleicpb.Corrected{Tube: []byte("T001"), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive}
	fold(results, void.AppendFact(nil))
	if rows, before := results.remaining(); len(rows) != 1 || before != 1 || rows[0].body.Tube != "T002" || rows[0].body.Outcome != "positive" {
		t.Errorf("results: %+v, %d corrected before", rows, before)
	}

	give := func(n byte) vaccinepb.ID {
		m := vaccinepb.DoseGiven{Person: vaccinepb.Person(person(n)), Product: "x", Batch: "b", Dose: 1, Site: "s", Day: 19000}
		raw := m.AppendFact(nil)
		fold(doses, raw)
		return vaccinepb.IDOf(raw)
	}
	correct := func(target vaccinepb.ID) vaccinepb.ID {
		m := vaccinepb.Corrected{Target: target, Operator: "o", Reason: "r", At: 1}
		raw := m.AppendFact(nil)
		fold(doses, raw)
		return vaccinepb.IDOf(raw)
	}
	correct(give(1))
	stands := give(2)
	correct(correct(stands))
	if rows, before := doses.remaining(); len(rows) != 1 || before != 1 || rows[0].body.Fact != stands.String() {
		t.Errorf("doses: %+v, %d corrected before", rows, before)
	}
}

func TestACorrectionNamesOneReportOfSeveral(t *testing.T) {
	l := newLedger("results", picker{from: noon, to: noon.Add(time.Hour)})
	first := nucleicpb.Resulted{Tube: []byte("T001"), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: 1000, ReportedAt: 2000}
	repeat, withdrawal, plain := first, nucleicpb.Amended{Result: first}, first
	repeat.Again, repeat.ReportedAt = 1, 3000
	withdrawal.Result.Tube, withdrawal.Result.Status, plain.Tube = []byte("T002"), nucleicpb.StatusWithdrawn, []byte("T003")
	o := fact.Origin{Carrier: "unicom"}
	if err := errors.Join(l.fold(o, noon, first.AppendFact(nil)), l.fold(o, noon, withdrawal.AppendFact(nil)),
		l.fold(o, noon, plain.AppendFact(nil)), l.fold(o, noon.Add(2*time.Hour), repeat.AppendFact(nil))); err != nil {
		t.Fatal(err)
	}
	var got []string
	rows, _ := l.remaining()
	for _, r := range rows {
		got = append(got, r.body.Tube+","+r.body.Status+","+r.body.ReportedAt)
	}
	if want := []string{"T001,,1970-01-01T00:00:02Z", "T002,withdrawn,1970-01-01T00:00:02Z", "T003,,"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// TestARowIsSentUntilItIsAnswered, under one key; a refusal is no reason to ask again.
func TestARowIsSentUntilItIsAnswered(t *testing.T) {
	var mu sync.Mutex
	keys := map[string]int{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body bytes.Buffer
		_, _ = body.ReadFrom(r.Body)
		mu.Lock()
		defer mu.Unlock()
		keys[r.Header.Get("Idempotency-Key")]++
		switch {
		case strings.Contains(body.String(), "gone"):
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprint(w, `{"code":"already_corrected","message":"m"}`)
		case strings.Contains(body.String(), "refused"):
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"code":"role_forbidden","message":"not yours"}`)
		case strings.Contains(body.String(), "positive"):
			w.Header().Set("Location", "/v1/approvals?proposal=q_1")
		case keys[r.Header.Get("Idempotency-Key")] < 3:
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprint(w, `{"code":"unavailable","message":"no leader"}`)
		default:
			fmt.Fprint(w, `{"receipt":{"level":"committed"},"accepted":1}`)
		}
	}))
	defer s.Close()
	send := &sender{api: &client.Client{HTTP: s.Client(), Endpoints: client.Endpoints{"unicom": {"nucleic": {s.URL}}}}, wait: time.Minute}
	failed := send.sendAll(t.Context(), []row{{body: correction{Tube: "gone"}}, {body: correction{Tube: "refused"}}, {body: correction{Tube: "late"}}, {body: correction{Tube: "positive"}}})
	if len(failed) != 1 || failed["not yours"] != 1 || !slices.Equal(slices.Sorted(maps.Values(keys)), []int{1, 1, 1, 3}) || !slices.Equal(send.waiting, []string{"q_1"}) {
		t.Errorf("left: %v; asked: %v; waiting: %v", failed, keys, send.waiting)
	}
}

// TestASourceHasToBeNamed, of those that the rows have.
func TestASourceHasToBeNamed(t *testing.T) {
	for _, c := range []struct {
		kind string
		source
		good bool
	}{
		{"registrations", source{Site: "s"}, true},
		{"registrations", source{}, false},
		{"registrations", source{Lab: "l"}, false},
		{"results", source{Lab: "l", Operator: "o"}, true},
		{"doses", source{Device: "d"}, false},
	} {
		if err := (&Command{Kind: c.kind, source: c.source}).Validate(); (err == nil) != c.good {
			t.Errorf("%s of %+v: %v", c.kind, c.source, err)
		}
	}
	if _, _, err := parsePeriod("2022-03-12 14:00", "2022-03-12 13:00", noon); !problem.Is(err, problem.Invalid) {
		t.Errorf("a span that ends before it begins: %v", err)
	}
}

func TestAProposalOfTwoRowsIsNamedOnce(t *testing.T) {
	var said bytes.Buffer
	showWaiting(term.New(&said, &said), []string{"q_1", "q_2", "q_1"})
	if got := said.String(); !strings.HasPrefix(got, "for 3 ") || strings.Count(got, "q_1") != 1 || strings.Count(got, "q_2") != 1 {
		t.Error(got)
	}
}

func TestTheMendedFileIsToWaitForTheApprovals(t *testing.T) {
	var said bytes.Buffer
	if showWaiting(term.New(&said, &said), []string{"q_1"}); !strings.Contains(said.String(), "again only after the approvals") {
		t.Error(&said)
	}
}

// TestTheMendedUploadOutlastsTheUndo: a table came with a wrong day, and then with the right one.
func TestTheMendedUploadOutlastsTheUndo(t *testing.T) {
	l := newLedger("registrations", picker{source: map[string]string{"site": "gy-1"}, from: noon, to: noon.Add(time.Hour)})
	right := nucleicpb.Registered{Tube: []byte("T001"), Person: person(1), Site: []byte("gy-1"), SampledAt: noon.AddDate(0, 0, 1).UnixMilli(), Again: 1}
	for i, raw := range [][]byte{registered("T001", "gy-1", 1), registered("T002", "gy-1", 2), right.AppendFact(nil)} {
		if err := l.fold(fact.Origin{}, noon.Add(time.Duration(i)*time.Hour), raw); err != nil {
			t.Fatal(err)
		}
	}
	rows, _ := l.remaining()
	want := rebinding{identity.Person(person(1)).String(), "2022-03-13T12:00:00Z"}
	if len(rows) != 2 || rows[0].body.Rebind == nil || *rows[0].body.Rebind != want || rows[1].body.Rebind != nil {
		t.Errorf("%+v", rows)
	}
}

// TestSwabsThatAreVoidBesidesAreNamed by their labels.
func TestSwabsThatAreVoidBesidesAreNamed(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"receipt":{"level":"committed"},"accepted":1,"rows":[{"status":"accepted","code":"other_swabs_voided"}]}`)
	}))
	defer s.Close()
	send := &sender{api: &client.Client{HTTP: s.Client(), Endpoints: client.Endpoints{"unicom": {"nucleic": {s.URL}}}}, wait: time.Minute}
	if failed := send.sendAll(t.Context(), []row{{body: correction{Tube: "T001"}}}); len(failed) > 0 || !slices.Equal(send.extraVoided, []string{"T001"}) {
		t.Errorf("left: %v; named: %v", failed, send.extraVoided)
	}
}

func TestAnAnswerThatIsNoReceiptTakesNothingBack(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{}`) }))
	defer s.Close()
	send := &sender{api: &client.Client{HTTP: s.Client(), Endpoints: client.Endpoints{"unicom": {"nucleic": {s.URL}}}}, wait: time.Minute}
	if failed := send.sendAll(t.Context(), []row{{body: correction{Tube: "T001", Person: "p_1"}}}); len(failed) != 1 || !slices.Equal(send.unread, []string{"T001"}) {
		t.Errorf("left: %v; named: %v", failed, send.unread)
	}
}

func TestAnUndoThatOneCarrierHoldsSaysSoOnce(t *testing.T) {
	for reaches, warnings := range map[string]int{"replicated": 0, "committed": 1} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			level := "committed"
			if r.URL.Query().Get("ack") == "replicated" {
				level = reaches
			}
			fmt.Fprintf(w, `{"receipt":{"level":%q},"accepted":1}`, level)
		}))
		t.Cleanup(s.Close)
		send := &sender{api: &client.Client{HTTP: s.Client(), Endpoints: client.Endpoints{"unicom": {"nucleic": {s.URL}}}}, wait: time.Minute}
		if failed := send.sendAll(t.Context(), make([]row, workers+2)); len(failed) > 0 || strings.Count(send.unshared.String(), "only unicom") != warnings {
			t.Errorf("%s: left: %v; said: %q", reaches, failed, &send.unshared)
		}
	}
}

func TestADoseThatTheMendedFileGivesAnotherVaccineIsTakenBack(t *testing.T) {
	who := vaccinepb.Person(person(1))
	var mended fileRow
	if err := json.Unmarshal(fmt.Appendf(nil, `{"person":%q,"product":"A1","vaccine":"opv","site":"s","day":"2022-01-08"}`, identity.Person(who).String()), &mended); err != nil {
		t.Fatal(err)
	}
	l := newLedger("doses", picker{from: noon, to: noon.Add(time.Hour)})
	l.keepKeys = map[string]bool{mended.key("doses", nil): true}
	for _, vaccine := range []string{"mmr", "opv"} {
		m := vaccinepb.Immunised{Vaccine: vaccine, Given: vaccinepb.DoseGiven{Person: who, Product: "A1", Site: "s", Day: 19000}}
		if err := l.fold(fact.Origin{Carrier: "unicom"}, noon, m.AppendFact(nil)); err != nil {
			t.Fatal(err)
		}
	}
	if rows, _ := l.remaining(); len(rows) != 1 || !slices.Equal(rows[0].shown, []string{"s", "A1", "", "-", "mmr", "2022-01-08"}) {
		t.Errorf("%+v", rows)
	}
	if advice := (&Command{Kind: "doses", Keep: []string{"mended.csv"}}).adviceOnDuplicates(); strings.Contains(advice, "pool") {
		t.Error(advice)
	}
}

func TestAMissingOperatorNamesItsFlag(t *testing.T) {
	rows := []row{{refusal: problem.New("invalid_operator", "the operator is missing", "send it")}, {refusal: problem.New(problem.Invalid, "a field is empty", "in any words")}}
	for kind, want := range map[string]int{"doses": 2, "results": 1} {
		s := &sender{subsystem: subsystems[kind]}
		if failed := s.sendAll(t.Context(), rows); strings.Count(fmt.Sprint(failed), "--by") != want {
			t.Error(kind, failed)
		}
	}
	hasOperator := &sender{subsystem: subsystems["doses"], hasOperator: true}
	if why := hasOperator.failureText(rows[1].refusal); strings.Contains(why, "--by") {
		t.Error(why)
	}
}

// Goal: an operator who typed their ID number is found by that number, and no ID number is printed.
func TestRowsWithIDNumbers(t *testing.T) {
	const number = "11010519491231002X"
	l := newLedger("registrations", picker{source: map[string]string{"operator": number}, from: noon, to: noon})
	m := nucleicpb.Registered{Tube: []byte(number), Person: person(1), Site: []byte("S"), Operator: []byte(identity.MaskNumber(number))}
	if err := l.fold(fact.Origin{}, noon, m.AppendFact(nil)); err != nil {
		t.Fatal(err)
	}
	rows, _ := l.remaining()
	if len(rows) != 1 || rows[0].body.Tube != number || rows[0].cells()[0] != identity.MaskNumber(number) {
		t.Errorf("%+v", rows)
	}
}
