package undo

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/cluster/fact"
	"qianma/internal/domain/identity"
	"qianma/internal/sheet"
	"qianma/nucleic/nucleicpb"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
	"qianma/vaccine/vaccinepb"
)

// Goal: of a wrong upload, the rows stay that the mended file repeats.
// Method: of two rows that came in, the file has the first as it was, and the second mended.
func TestRowsThatTheMendedFileRepeatsStay(t *testing.T) {
	const number = "11010519491231002X"
	data := t.TempDir()
	key := filepath.Join(province.Layout(data).Secrets(), "person.key")
	if err := errors.Join(os.MkdirAll(filepath.Dir(key), 0o700), identity.NewKey(key)); err != nil {
		t.Fatal(err)
	}
	hasher, err := identity.LoadHasher(key)
	if err != nil {
		t.Fatal(err)
	}
	p, at := hasher.Person(identity.Document{Kind: identity.Resident, Number: number}), noon.UnixMilli()
	for kind, c := range map[string]struct {
		file string
		fact func(name string) []byte
	}{
		"registrations": {
			"tube,pool,site,sampled_at,证件号码\nT001,10,gy-1,2022-03-12 20:00," + number + "\nT003,10,gy-1,2022-03-12 20:00," + number,
			func(tube string) []byte {
				return (&nucleicpb.Registered{Tube: []byte(tube), Person: p[:], Pool: nucleicpb.PoolTen, Site: []byte("gy-1"), SampledAt: at}).AppendFact(nil)
			},
		},
		"results": {
			"tube,lab,outcome,tested_at,reported_at\nT001,lab-1,阳性,2022-03-12 20:00,2022-03-12 20:00\nT002,lab-1,阴性,2022-03-12 20:00,2022-03-12 20:00",
			func(tube string) []byte {
				return (&nucleicpb.Resulted{Tube: []byte(tube), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: at, ReportedAt: at}).AppendFact(nil)
			},
		},
		"results corrected without the reception of their rerun": {
			"tube,lab,outcome,tested_at,reported_at,status\nT001,lab-1,阳性,2022-03-12 20:00,2022-03-12 20:00,corrected",
			func(tube string) []byte {
				return (&nucleicpb.Resulted{
					Tube: []byte(tube), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, Status: nucleicpb.StatusCorrected, ReceivedAt: at - 1, TestedAt: at, ReportedAt: at,
				}).AppendFact(nil)
			},
		},
		"results under a site's own numbers": {
			"tube,lab,outcome,tested_at,reported_at\nT001,lab-1,阳性,2022-03-12 20:00,2022-03-12 20:00",
			func(number string) []byte {
				tube := []byte(nucleicpb.SiteTube("gy-1", number))
				return (&nucleicpb.Resulted{Tube: tube, Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: at, ReportedAt: at}).AppendFact(nil)
			},
		},
		"results withdrawn without times": {
			"tube,lab,outcome,tested_at,reported_at,status\nT001,lab-1,,,,withdrawn",
			func(tube string) []byte {
				m := nucleicpb.Resulted{Tube: []byte(tube), Lab: []byte("lab-1"), Revision: 2, Status: nucleicpb.StatusWithdrawn, TestedAt: at, ReportedAt: at + 1}
				return (&nucleicpb.Amended{Result: m}).AppendFact(nil)
			},
		},
		"doses": {
			"product,batch,dose,site,day,证件号码\nx,T001,1,s,2022/1/8," + number + "\nx,T002,2,s,2022/1/8," + number,
			func(batch string) []byte {
				return (&vaccinepb.DoseGiven{Person: vaccinepb.Person(p), Product: "x", Batch: batch, Dose: 1, Site: "s", Day: 19000}).AppendFact(nil)
			},
		},
	} {
		t.Run(kind, func(t *testing.T) {
			kind, _, _ := strings.Cut(kind, " ")
			command := &Command{Flags: province.Flags{Data: data}, Kind: kind, Keep: []string{filepath.Join(t.TempDir(), "mended.csv")}}
			if err := os.WriteFile(command.Keep[0], []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
			right, unread, err := command.readKept(nil)
			l := newLedger(kind, picker{from: noon, to: noon.Add(time.Hour)})
			l.keepKeys = right
			if err = errors.Join(err, l.fold(fact.Origin{}, noon, c.fact("T001")), l.fold(fact.Origin{}, noon, c.fact("T002"))); err != nil || unread > 0 {
				t.Fatal(unread, err)
			}
			isSecond := func(cell string) bool { return cell == "T002" || cell == nucleicpb.SiteTube("gy-1", "T002") }
			if rows, _ := l.remaining(); len(rows) != 1 || len(l.kept) != 1 || !slices.ContainsFunc(rows[0].shown, isSecond) {
				t.Errorf("taken back: %+v; the file says %v", rows, right)
			}
		})
	}
}

// Goal: a positive that the province has rejected keeps its task while the fixed file reports a positive of that number.
func TestARejectedPositiveThatTheFileRepeatsStays(t *testing.T) {
	c := &Command{Flags: province.Flags{Data: t.TempDir()}, Kind: "results", Keep: []string{filepath.Join(t.TempDir(), "mended.csv")}}
	key := filepath.Join(province.Layout(c.Data).Secrets(), "person.key")
	const file = `tube,lab,outcome,tested_at,reported_at
UNREAD,lab-1,阳性,no time,2022-03-12 20:00
READ,lab-1,阳性,2022-03-12 19:00,2022-03-12 20:00
NEGATIVE,lab-1,阴性,2022-03-12 20:00,2022-03-12 20:00`
	if err := errors.Join(os.MkdirAll(filepath.Dir(key), 0o700), identity.NewKey(key), os.WriteFile(c.Keep[0], []byte(file), 0o600)); err != nil {
		t.Fatal(err)
	}
	l, at := newLedger(c.Kind, picker{from: noon, to: noon.Add(time.Hour)}), noon.UnixMilli()
	var err error
	l.keepKeys, _, err = c.readKept(nil)
	for _, number := range []string{"UNREAD", "READ", "NEGATIVE", "ABSENT"} {
		held := nucleicpb.Resulted{Tube: []byte(number + "-FAULTAAA"), Lab: []byte("lab-1"), Revision: 1, Outcome: nucleicpb.OutcomePositive, TestedAt: at, ReportedAt: at}
		err = errors.Join(err, l.fold(fact.Origin{}, noon, held.AppendFact(nil)))
	}
	rows, _ := l.remaining()
	if err != nil || len(rows) != 2 || rows[0].body.Tube != "ABSENT-FAULTAAA" || rows[1].body.Tube != "NEGATIVE-FAULTAAA" {
		t.Errorf("taken back: %+v, %v", rows, err)
	}
}

func TestNoFindingIsTakenBackWithoutThePublishedTests(t *testing.T) {
	c := &Command{Flags: province.Flags{Data: t.TempDir()}, Kind: "results", Keep: []string{filepath.Join(t.TempDir(), "mended.csv")}}
	key := filepath.Join(province.Layout(c.Data).Secrets(), "person.key")
	const file = "tube,lab,test,outcome,tested_at,reported_at\nT001,lab-1,麻疹核酸,阳性,2022-01-08 10:00,2022-01-08 11:00"
	if err := errors.Join(os.MkdirAll(filepath.Dir(key), 0o700), identity.NewKey(key), os.WriteFile(c.Keep[0], []byte(file), 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.readKept(func() *sheet.Published { return sheet.NotKnown }); err == nil || !strings.Contains(err.Error(), "without the published tests") {
		t.Error(err)
	}
}

func TestNoDoseIsTakenBackWithoutThePublishedProducts(t *testing.T) {
	display := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer display.Close()
	c := &Command{Flags: province.Flags{Data: t.TempDir(), Endpoint: []string{"unicom/display=" + display.URL}}, Kind: "doses", Keep: []string{"mended.csv"}}
	if _, _, err := c.findRows(t.Context(), term.New(io.Discard, io.Discard), noon, noon.Add(time.Hour)); err == nil || !strings.Contains(err.Error(), "without the published products") {
		t.Error(err)
	}
}

// Goal: a dose stays that the province answered as a duplicate of the mended row.
func TestADoseStaysHoweverTheMendedFileSpellsIt(t *testing.T) {
	who := vaccinepb.Person(person(1))
	mended := fileRow{Person: identity.Person(who).String(), Product: "麻腮风", Vaccine: "mmr", Site: "s", Day: "2022-01-08"}
	l := newLedger("doses", picker{from: noon, to: noon.Add(time.Hour)})
	l.keepKeys = map[string]bool{mended.key("doses", nil): true}
	m := vaccinepb.Immunised{Vaccine: "mmr", Given: vaccinepb.DoseGiven{Person: who, Product: "MMR", Site: "s", Day: 19000}}
	if err := l.fold(fact.Origin{}, noon, m.AppendFact(nil)); err != nil {
		t.Fatal(err)
	}
	if rows, _ := l.remaining(); len(rows) != 0 || len(l.kept) != 1 {
		t.Errorf("taken back: %+v", rows)
	}
}
