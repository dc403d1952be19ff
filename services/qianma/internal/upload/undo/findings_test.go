package undo

import (
	"encoding/json"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/internal/api/nucleicapi"
	"qianma/nucleic/nucleicpb"
)

func TestFindingsAreWithdrawnOnceByTest(t *testing.T) {
	l := newLedger("results", picker{source: map[string]string{"lab": "L"}, from: noon, to: noon.Add(time.Hour)})
	for _, f := range []struct {
		lab, test string
		status    nucleicpb.Status
	}{{"L", "a", 0}, {"L", "a", 0}, {"L", "b", 0}, {"M", "c", 0}, {"L", "b", nucleicpb.StatusWithdrawn}} {
		m := nucleicpb.Found{Disease: []byte("influenza"), Test: []byte(f.test),
			Result: nucleicpb.Resulted{Tube: []byte("T001"), Lab: []byte(f.lab), Status: f.status, Outcome: nucleicpb.OutcomePositive, TestedAt: 1000, ReportedAt: 2000}}
		if err := l.fold(fact.Origin{}, noon, m.AppendFact(nil)); err != nil {
			t.Fatal(err)
		}
	}
	want := nucleicapi.Finding{Tube: "T001", Lab: "L", Disease: "influenza", Test: "a", Status: "withdrawn", Outcome: "positive", TestedAt: "1970-01-01T00:00:01Z", ReportedAt: "1970-01-01T00:00:02Z"}
	if rows, before := l.remaining(); len(rows) != 1 || before != 1 || rows[0].withdrawal() != want {
		t.Errorf("%+v, %d before", rows, before)
	}
}

func TestSwabsForAnotherDiseaseAreTakenBack(t *testing.T) {
	l := newLedger("registrations", picker{source: map[string]string{"site": "S"}, from: noon, to: noon.Add(time.Hour)})
	swab := func(n byte) []byte {
		return (&nucleicpb.Registered{Person: person(n), Pool: nucleicpb.PoolTen, Site: []byte("S"), SampledAt: noon.UnixMilli()}).Append(nil)
	}
	twin := nucleicpb.Encoded(swab(3)).Registered()
	twin.Again = 1
	for _, m := range []nucleicpb.Sampled{{Swab: twin.Append(nil)}, {Swab: swab(1)}, {Swab: swab(2)}, {Void: swab(1)}} {
		m.Tube, m.Disease = []byte("T001"), []byte("measles")
		if err := l.fold(fact.Origin{}, noon, m.AppendFact(nil)); err != nil {
			t.Fatal(err)
		}
	}
	if rows, before := l.remaining(); len(rows) != 1 || before != 1 || rows[0].person != [16]byte(person(2)) || rows[0].body.Tube != "T001" {
		t.Errorf("%+v, %d before", rows, before)
	}
}

// Goal: no withdrawal is sent that would take along a row of --keep, or one that came after the span.
func TestAWithdrawalTakesNoMendedFindingAlong(t *testing.T) {
	read := func(change string) *fileRow {
		in := new(fileRow)
		for _, text := range []string{`{"tube":"T001","lab":"L","disease":"influenza","test":"a","outcome":"positive","value":"38",
			"tested_at":"2022-03-12T10:00:00Z","reported_at":"2022-03-12T11:00:00Z"}`, change} {
			if err := json.Unmarshal([]byte(text), in); err != nil {
				t.Fatal(err)
			}
		}
		return in
	}
	for change, want := range map[string]bool{
		`{"reported_at":"2022-03-12T10:30:00Z"}`: true,
		`{"tested_at":"2022-03-12T09:50:00Z"}`:   true,
		`{"received_at":"2022-03-12T09:00:00Z"}`: true,
		`{"value":"18"}`:                         true,
		`{"outcome":"negative"}`:                 false,
		`{"test":"b"}`:                           false,
		`{"lab":"M"}`:                            false,
		`{"status":"corrected","reported_at":"2022-03-12T11:30:00Z"}`: false,
	} {
		for _, inFile := range []bool{true, false} {
			l, mended := newLedger("results", picker{from: noon, to: noon.Add(time.Hour)}), read(change)
			if inFile {
				l.keepKeys = map[string]bool{mended.key("results", nil): true}
				l.protect(mended.asFinding())
			} else {
				l.addFinding(fact.Origin{}, noon.Add(2*time.Hour), &nucleicpb.Fact{Found: *mended.asFinding()})
			}
			l.addFinding(fact.Origin{}, noon, &nucleicpb.Fact{Found: *read("{}").asFinding()})
			if rows, _ := l.remaining(); len(rows) != 1 || (rows[0].refusal != nil) != want {
				t.Errorf("%s, in the file %t: %+v", change, inFile, rows)
			} else if want && len(new(sender).sendAll(t.Context(), rows)) != 1 {
				t.Errorf("%s: it counts as taken back", change)
			}
		}
	}
}

// Goal: a correction does not count as taken back while the positive that it replaced stays replaced.
func TestAWrongCorrectionWaitsForThePositiveThatItReplaced(t *testing.T) {
	l := newLedger("results", picker{from: noon, to: noon.Add(time.Hour)})
	report := func(hours time.Duration, status nucleicpb.Status, o nucleicpb.Outcome) {
		at := noon.Add(hours * time.Hour)
		l.addFinding(fact.Origin{}, at, &nucleicpb.Fact{Found: nucleicpb.Found{Disease: []byte("influenza"), Test: []byte("a"),
			Result: nucleicpb.Resulted{Tube: []byte("T001"), Lab: []byte("L"), Status: status, Outcome: o, TestedAt: 1000, ReportedAt: at.UnixMilli()}}})
	}
	report(-1, nucleicpb.StatusFinal, nucleicpb.OutcomePositive)
	report(0, nucleicpb.StatusCorrected, nucleicpb.OutcomeNegative)
	if rows, _ := l.remaining(); len(rows) != 1 || rows[0].refusal == nil {
		t.Errorf("want a refusal: %+v", rows)
	}
	report(2, nucleicpb.StatusCorrected, nucleicpb.OutcomePositive)
	if rows, _ := l.remaining(); len(rows) != 1 || rows[0].refusal != nil {
		t.Errorf("once the positive counts again: %+v", rows)
	}
}

func TestEachDaysSwabForAnotherDiseaseIsTakenBackByItsTime(t *testing.T) {
	l := newLedger("registrations", picker{from: noon, to: noon.Add(time.Hour)})
	swab := func(day int) []byte {
		return (&nucleicpb.Registered{Person: person(1), Pool: nucleicpb.PoolTen, SampledAt: noon.AddDate(0, 0, day).UnixMilli()}).Append(nil)
	}
	for _, m := range []nucleicpb.Sampled{{Swab: swab(-2)}, {Swab: swab(0)}, {Void: swab(0)}} {
		m.Tube = []byte("T001")
		l.addOtherDiseaseSwab(fact.Origin{}, noon, &m)
	}
	if rows, before := l.remaining(); len(rows) != 1 || before != 1 || rows[0].body.SampledAt != formatMillis(noon.AddDate(0, 0, -2).UnixMilli()) {
		t.Errorf("%+v, %d before", rows, before)
	}
}

func TestAVoidForCovidTakesNoKeptSwabAlong(t *testing.T) {
	for _, kept := range []bool{true, false} {
		l := newLedger("registrations", picker{from: noon, to: noon.Add(time.Hour)})
		s := nucleicpb.Registered{Tube: []byte("T001"), Person: person(1), Pool: nucleicpb.PoolTen, SampledAt: noon.UnixMilli()}
		l.addSwab(fact.Origin{}, noon, &nucleicpb.Fact{Kind: nucleicpb.KindRegistered, Registered: s})
		s.SampledAt = noon.AddDate(0, 0, -2).UnixMilli()
		l.keepKeys = map[string]bool{swabKey(&s): kept}
		l.addOtherDiseaseSwab(fact.Origin{}, noon.Add(time.Minute), &nucleicpb.Sampled{Tube: s.Tube, Swab: s.Append(nil)})
		if rows, _ := l.remaining(); (rows[0].refusal != nil) != kept {
			t.Errorf("kept %t: %+v", kept, rows)
		}
		s.Revision = 2
		l.addOtherDiseaseSwab(fact.Origin{}, noon.Add(2*time.Hour), &nucleicpb.Sampled{Tube: s.Tube, Swab: s.Append(nil)})
		if rows, _ := l.remaining(); rows[0].refusal != nil {
			t.Errorf("after its revision: %+v", rows)
		}
	}
}
