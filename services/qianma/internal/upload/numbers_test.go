package upload

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
)

const combinedHeader = "条码,混采方式,采样点,身份证号,采样时间,实验室,结果,检测时间,报告时间\n"

func combinedRow(tube, patient, outcome string) string {
	return fmt.Sprintf("%s,1,S,%s,2022-01-10 08:00,L,%s,2022-01-10 12:00,2022-01-10 13:00\n", tube, patient, outcome)
}

// uploadCombined sends a file of swabs and results with `files` or `watch`, and returns what was printed.
func uploadCombined(t *testing.T, n *nucleic, command, content string, answers ...string) string {
	t.Helper()
	dir, shared := t.TempDir(), options{Flags: n.flags, Settle: time.Minute}
	put(t, dir, "day.csv", content)
	var said bytes.Buffer
	files := fileCommand{options: shared, Files: []string{filepath.Join(dir, "day.csv")}, Layout: reading.Confirmation{Confirm: answers != nil, Answer: answers}}
	err := error(nil)
	if files.Check = command == "watch"; !files.Check || answers != nil {
		err = files.Run(t.Context(), term.New(&said, &said))
	}
	if watch := (watchCommand{options: shared, Dir: dir, Once: true}); (err == nil || errors.Is(err, refusedRows{})) && command == "watch" {
		err = watch.Run(t.Context(), term.New(&said, &said))
	}
	if err != nil && !errors.Is(err, refusedRows{}) {
		t.Fatal(err, &said)
	}
	return said.String()
}

// stored returns the rows that the stand-in holds, and that contain a text.
func (s *site) stored(text string) (rows []string) {
	s.with(func() {
		for row := range s.rows {
			if strings.Contains(row, text) {
				rows = append(rows, row)
			}
		}
	})
	return rows
}

func TestAResultIsNotSentForATubeThatRefusedItsRowsSwab(t *testing.T) {
	const other = "520103199003070010"
	for _, command := range []string{"files", "watch"} {
		for _, c := range []struct {
			patient, answer, numbers string
			held                     bool
		}{
			{other, "rejected tube_full", "", true}, {other, "conflict tube_shared", "", true}, {other, "rejected pool_mismatch", "own", true},
			{other, "rejected tube_full", "shared", true}, {other, "rejected scope_forbidden", "", true}, {"5201", "", "", true},
			{other, "rejected scope_forbidden", "shared", false}, {"5201", "", "shared", false}, {other, "accepted check_digit", "", false},
		} {
			n := newNucleic(t, influenza)
			n.judge = func(row string) string {
				if strings.Contains(row, other) {
					return c.answer
				}
				return ""
			}
			var answers []string
			if c.numbers != "" {
				answers = []string{"tube:numbers=" + c.numbers}
			}
			said := uploadCombined(t, n, command, combinedHeader+combinedRow("T0001", c.patient, "阳性")+combinedRow("T0002", resident, "阴性"), answers...)
			if held := n.stored(`"positive"`) == nil; held != c.held || strings.Contains(said, "swab_rejected") != c.held || len(n.stored(`"negative"`)) != 1 {
				t.Errorf("%s, %+v: sent\n%s\n%s", command, c, n.all(), said)
			}
		}
	}
}

func TestAResultNamesTheSiteAndPatientOfItsSwab(t *testing.T) {
	for _, command := range []string{"files", "watch"} {
		n := newNucleic(t, influenza)
		uploadCombined(t, n, command, combinedHeader+combinedRow("T0001", resident, "阳性"))
		if rows := n.stored(`"positive"`); len(rows) != 1 || !strings.Contains(rows[0], resident) || !strings.Contains(rows[0], `"site":"S"`) {
			t.Errorf("%s: sent %s", command, rows)
		}
	}
}

func TestAResultNamesTheSiteThatSentItsSpecimen(t *testing.T) {
	const times = ",L,阴性,2022-01-10 12:00,2022-01-10 13:00\n"
	for _, header := range []string{"送检单位", "site", "采样点"} {
		n := newNucleic(t, influenza)
		uploadCombined(t, n, "files", "条码,"+header+",实验室,结果,检测时间,报告时间\nT0001,520103-01"+times+"T0002,发热门诊"+times)
		if named := n.stored(`"site"`); len(n.stored("T000")) != 2 || len(named) != 1 || !strings.Contains(named[0], `"site":"520103-01"`) {
			t.Error(header, n.stored("T000"))
		}
	}
}

func TestResultsFollowTheSendersSiteUnlessItsBarcodesAreShared(t *testing.T) {
	for numbers, want := range map[string]bool{numbersUnknown: true, profile.Own: true, profile.Shared: false} {
		cfg := combinedConfig(t.TempDir(), newSite(t))
		s := newSender(&cfg, cfg.Kind.Path)
		if s.setNumbering(&cfg, numbering{Numbers: numbers, Site: "S"}); strings.Contains(s.query(false), "own_site=S") != want {
			t.Errorf("%s: %s", numbers, s.query(false))
		}
		s.close()
	}
}

// Without its site, a result whose swab has not arrived would count for a booth's tube with the same number.
func TestAResultWithTheSendersOwnNumberNamesItsSite(t *testing.T) {
	rows := []sheet.Row{{Number: 1, JSON: []byte(`{"tube":"T0001"}`)}, {Number: 2, JSON: []byte(`{"tube":"T0002","site":"other"}`)}}
	for numbers, want := range map[string]int{numbersUnknown: 0, profile.Own: 1, profile.Shared: 0} {
		province := newSite(t)
		cfg := combinedConfig(t.TempDir(), province)
		s := newSender(&cfg, cfg.Kind.Path)
		s.numbering = numbering{Numbers: numbers, Site: "S"}
		if _, sendErr := s.deliverRows(t.Context(), &batch{key: "key", rows: rows}); sendErr != nil {
			t.Fatal(sendErr)
		}
		s.close()
		if len(province.stored(`"site":"S"`)) != want || len(province.stored(`"site":"other"`)) != 1 {
			t.Errorf("%s: sent %s", numbers, province.stored("T000"))
		}
	}
}

// With a site, the task of a held positive would not end when the mended row counts at another site.
func TestAHeldPositiveGetsNoDefaultSite(t *testing.T) {
	province := newSite(t)
	cfg := combinedConfig(t.TempDir(), province)
	s := newSender(&cfg, cfg.Kind.Path)
	defer s.close()
	s.numbering = numbering{Numbers: profile.Own, Site: "S"}
	if _, sendErr := s.reportHeld(t.Context(), &batch{key: "key"}, []sheet.Row{{Number: 1, Held: []byte(`{"tube":"T0001"}`)}}); sendErr != nil {
		t.Fatal(sendErr)
	}
	if sent := province.stored("T0001"); len(sent) != 1 || strings.Contains(sent[0], "site") {
		t.Errorf("sent %s", sent)
	}
}

// The first row has a mistyped ID number, the second a result that cannot be read, and the third is in order.
func TestACombinedFileHasOneRejectedFileThatMendsBothHalves(t *testing.T) {
	const right, third = "520102195001150012", "520102195001150004"
	mistyped := resident[:17] + map[bool]string{true: "1", false: "0"}[strings.HasSuffix(resident, "0")]
	for _, confirm := range []bool{false, true} {
		n, dir := newNucleic(t, influenza), t.TempDir()
		upload := func(name string) error {
			files := fileCommand{options: options{Flags: n.flags, Settle: time.Minute}, Files: []string{filepath.Join(dir, name)}, Layout: reading.Confirmation{Confirm: confirm}}
			confirm = false
			return files.Run(t.Context(), term.New(io.Discard, io.Discard))
		}
		put(t, dir, "day.csv", combinedHeader+combinedRow("T0001", mistyped, "阳性")+combinedRow("T0002", right, "阴阳")+combinedRow("T0003", third, "阴性"))
		if err := upload("day.csv"); !errors.Is(err, refusedRows{}) || n.stored(mistyped) != nil {
			t.Fatal(err, n.stored("T000"))
		}
		files, _ := filepath.Glob(filepath.Join(dir, "*.rejected*")) // the pattern is valid
		text, err := os.ReadFile(filepath.Join(dir, "day.csv.rejected.csv"))
		if err != nil || len(files) != 1 || strings.Count(string(text), "T000") != 2 || !strings.Contains(string(text), "POSITIVE") {
			t.Fatalf("%v, %v:\n%s", files, err, text)
		}
		put(t, dir, "day.csv.rejected.csv", strings.NewReplacer(mistyped, resident, "阴阳", "阴性").Replace(string(text)))
		if err := upload("day.csv.rejected.csv"); err != nil || len(n.stored(resident)) != 2 || len(n.stored(right)) != 2 {
			t.Error(err, n.stored("T000"))
		}
	}
}

// combinedConfig uploads the results of a file that also has their swabs.
func combinedConfig(spool string, sites ...*site) Config {
	cfg := config(spool, sites...)
	cfg.Kind, cfg.Reading.Combined, cfg.swabReading = sheet.Kinds["results"], true, &sheet.Options{Combined: true}
	return cfg
}

// confirmed returns the profile that a sender's answers make for a file.
func confirmed(t *testing.T, path string, kind sheet.Kind, opt sheet.Options, answers profile.Answers) *profile.Profile {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	survey, err := sheet.SurveyBytes(content, kind, opt, answers)
	if err != nil {
		t.Fatal(err)
	}
	p, err := profile.Parse([]byte(survey.Profile.String()))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The run ends before any result is sent. The spool alone must know each result's swab.
func TestAResumedResultStillWaitsForItsSwab(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	s.before = func(_ int, w http.ResponseWriter) bool {
		w.WriteHeader(http.StatusServiceUnavailable)
		return true
	}
	cfg := config(spool, s)
	cfg.Kind, cfg.Reading.Combined, cfg.swabReading, cfg.GiveUp = sheet.Kinds["results"], true, new(sheet.Options), time.Nanosecond
	path := write(t, "day.csv", combinedHeader+combinedRow("T0001", resident, "阳性")+combinedRow("T0002", "520103199003070010", "阴性"))
	if _, err := Run(t.Context(), cfg, source(path)); err == nil {
		t.Fatal("the upload has finished without a province")
	}
	s.with(func() {
		s.before, s.judge = nil, func(row string) string {
			return map[bool]string{true: "rejected tube_full"}[strings.Contains(row, resident)]
		}
	})
	homes, _ := pending(spool)
	r, err := resume(t.Context(), config(spool), func(string) []Carrier { return cfg.Carriers }, homes[0])
	if err != nil || r.Accepted != 1 || !slices.Equal(said(r), []string{"rejected swab_rejected 1"}) || s.stored(`"positive"`) != nil {
		t.Error(r, err, s.rows)
	}
}

func TestAStoredResultWithItsSwabOpens(t *testing.T) {
	rows, err := decodeRows([]byte("\x01\x02\x00\x02{}\x00\x40\x07{\"a\":1}"))
	if err != nil || rows[0].Reject != nil || string(rows[0].JSON) != "{}" || string(rows[0].Registration) != `{"a":1}` {
		t.Error(rows, err)
	}
}

func TestAStoredRejectedPositiveOpens(t *testing.T) {
	const stored = "\x01\x02\x00\x00\x00\x41\x0d{\"held\":true}\x01c\x01m\x01f"
	rows, err := decodeRows([]byte(stored))
	if err != nil || rows[0].Reject.Code != "c" || rows[0].JSON != nil || rows[0].Registration != nil || string(rows[0].Held) != `{"held":true}` {
		t.Fatal(rows, err)
	}
	if again := appendRow(nil, &rows[0]); string(again) != stored {
		t.Errorf("it is written as %q", again)
	}
}

func TestACheckDoesNotMissTheSwabInAResultsRow(t *testing.T) {
	s := newSite(t)
	s.judge = func(row string) string {
		return map[bool]string{true: "accepted positive_without_swab"}[strings.Contains(row, `"positive"`)]
	}
	path := write(t, "day.csv", combinedHeader+combinedRow("T0001", resident, "阳性"))
	r, err := Check(t.Context(), combinedConfig(t.TempDir(), s), source(path))
	if err != nil || r.Accepted != 1 || len(r.Groups) > 0 {
		t.Error(r, err)
	}
}

// The only carrier that answers replicates nothing until it has the positive.
func TestResultsDoNotWaitForTheReplicationOfTheirSwabs(t *testing.T) {
	n := newNucleic(t, influenza)
	n.level = levelCommitted
	n.judge = func(row string) string {
		if strings.Contains(row, `"positive"`) {
			n.level = levelReplicated
		}
		return ""
	}
	said := uploadCombined(t, n, "files", combinedHeader+combinedRow("T0001", resident, "阳性"))
	if strings.Count(said, "accepted 1 + duplicate 0 + conflict 0 + rejected 0 = 1 of 1 rows read; 1 at both carriers") != 2 {
		t.Error(said)
	}
}

func TestTheAdviceForASingleSwabSaysHowToCorrectItsPerson(t *testing.T) {
	for code, wrong := range map[string]string{"tube_full": "how\n", "registration_voided": "upload the file of rejected rows with --set revision=2"} {
		n := newNucleic(t, influenza)
		n.judge = func(string) string { return "rejected " + code }
		said := uploadCombined(t, n, "files", combinedHeader+combinedRow("T0001", resident, "阳性"))
		if !strings.Contains(said, "reassign") || !strings.Contains(said, "right number") || strings.Contains(said, wrong) {
			t.Errorf("%s:\n%s", code, said)
		}
	}
}

func TestTheAdviceForARegistersDoubtfulNumberIsAboutTheRegister(t *testing.T) {
	s := newSite(t)
	s.judge = func(string) string { return "accepted doubtful" }
	sender := newSender(new(config(t.TempDir(), s)), sheet.Residents.Path)
	defer sender.close()
	a, err := sender.deliver(t.Context(), &batch{key: "k", rows: []sheet.Row{{Number: 1, JSON: []byte(`{}`)}}})
	if err != nil || !strings.Contains(a.notices[0].Fix, "register") {
		t.Error(a, err)
	}
}
