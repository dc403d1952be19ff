package upload

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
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
			n.keepsNumbers = true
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

func TestASwabAndItsResultGoUnderTheSameCode(t *testing.T) {
	const moved = `{"tubes":["T0001-MOVEDXXX"]}`
	for name, c := range map[string]struct {
		numbers, chosen, want string
	}{
		"the province moves the tube":      {"", moved, "T0001-MOVEDXXX"},
		"shared barcodes stay":             {"shared", moved, "T0001"},
		"own numbers":                      {"own", moved, "T0001-MOVEDXXX"},
		"not asked yet, without the route": {"", "", "T0001"},
	} {
		for _, command := range []string{"files", "watch", "listen"} {
			n := newNucleic(t, influenza)
			n.chosen = c.chosen
			if command == "listen" {
				l := listen(t, listenCommand{Flags: n.flags, Site: "S", Numbers: c.numbers})
				l.send(message("T0001", "94500-6 阳性 F"))
				l.drained()
			} else {
				uploadCombined(t, n, command, combinedHeader+combinedRow("T0001", resident, "阳性"), "tube:numbers="+c.numbers)
			}
			rows, inTube := n.stored(`"tube"`), n.stored(`"tube":"`+c.want+`"`)
			if len(rows) != len(inTube) || n.stored(`"positive"`) == nil || n.stored(resident) == nil {
				t.Errorf("%s, %s: want all rows in %s, got %s", name, command, c.want, rows)
			}
		}
	}
}

// labPass returns a file with an access token of the lab L.
func labPass(t *testing.T) string {
	part := base64.RawURLEncoding.EncodeToString
	return write(t, "pass", part([]byte(`{"alg":"EdDSA"}`))+"."+part([]byte(`{"roles":["lab"],"unit":"L","exp":4102444800}`))+".c2ln")
}

func TestAResultThatWaitsUnderASuffixIsListed(t *testing.T) {
	const waits = `{"tubes":["T0001-MOVEDXXX"],"waiting":[0]}`
	for _, command := range []string{"files", "watch", "listen"} {
		for _, c := range []struct{ chosen, outcome, answer, want string }{
			{waits, "阳性", "accepted positive_without_swab", "positive_not_at_site"},
			{waits, "阴性", "accepted tube_unregistered", "swab_not_at_site"},
			{waits, "阳性", "", "positive_not_at_site"}, // as for a duplicate
			{waits, "阳性", "rejected result_voided", ""},
			{waits, "阴性", "accepted counted", ""},
			{`{"tubes":["T0001-MOVEDXXX"],"waiting":[]}`, "阳性", "", ""},
		} {
			n, listed := newNucleic(t, influenza), ""
			n.chosen, n.flags.Pass, n.judge = c.chosen, labPass(t), func(string) string { return c.answer }
			if command == "listen" {
				l := listen(t, listenCommand{Flags: n.flags})
				l.send(message("T0001", "94500-6 "+c.outcome+" F"))
				l.drained()
				files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*.csv")) // the pattern is valid
				for _, file := range files {
					text, _ := os.ReadFile(file) // an unreadable file lists nothing
					listed += string(text)
				}
			} else {
				listed = uploadCombined(t, n, command, "条码,实验室,结果,检测时间,报告时间\nT0001,L,"+c.outcome+",2022-01-10 12:00,2022-01-10 13:00\n")
			}
			saysWhatToDo := strings.Contains(listed, c.want) && strings.Contains(listed, "tube:numbers=shared")
			if c.want != "" && !saysWhatToDo || c.want == "" && strings.Contains(listed, "not_at_site") {
				t.Errorf("%s, %+v:\n%s", command, c, listed)
			}
		}
	}
}

func TestAListenerFollowsAnAnswerAboutItsNumbers(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	s.chosen = `{"tubes":["T0001-MOVEDXXX"]}`
	in, err := openInbox(spool, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer in.close()
	var answer atomic.Value
	log := &listenLog{out: io.Discard, lines: map[string]bool{}, troubled: map[string]bool{}}
	f := &forwarder{inbox: in, cfg: config(spool, s), log: log, daily: &daily{dir: t.TempDir(), log: log}, sendsLooseResults: true}
	f.cfg.Kind, f.numbering = sheet.Kinds["results"], func() numbering { return numbering{Numbers: answer.Load().(string), Site: "S"} }
	answer.Store(numbersUnknown)
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { f.run(ctx) })
	defer wg.Wait()
	defer cancel()
	for _, c := range []struct{ numbers, want string }{{numbersUnknown, `"T0001-MOVEDXXX"`}, {profile.Shared, `"T0001"`}} {
		answer.Store(c.numbers)
		if err := in.put([]sheet.Row{{JSON: []byte(`{"tube":"T0001"}`)}}); err != nil {
			t.Fatal(err)
		}
		until(t, "the row is sent", in.isEmpty)
		if s.stored(c.want) == nil {
			t.Errorf("with %s, the province has %s", c.numbers, s.stored("tube"))
		}
	}
}

func TestAListenerWithoutASiteHoldsAnAmbiguousNumberBack(t *testing.T) {
	for _, c := range []struct {
		chosen, numbers string
		held            bool
	}{{"", "", true}, {"T0001", "", false}, {"", profile.Shared, false}} {
		n := newNucleic(t, influenza)
		n.chosen, n.flags.Pass = fmt.Sprintf(`{"tubes":[%q]}`, c.chosen), labPass(t)
		l := listen(t, listenCommand{Flags: n.flags, Numbers: c.numbers})
		l.send(message("T0001", "94500-6 阳性 F"))
		l.drained()
		var listed []byte
		if files, _ := filepath.Glob(filepath.Join(l.data, "spool", "rejected", "*.rejected.csv")); len(files) > 0 {
			listed, _ = os.ReadFile(files[0]) // an unreadable file lists nothing
		}
		if held := n.stored(`"positive"`) == nil; held != c.held || bytes.Contains(listed, []byte("number_ambiguous")) != c.held {
			t.Errorf("%+v: sent %s\n%s", c, n.all(), l.log)
		}
	}
}

func TestOwnNumbersWaitForAProvinceThatLacksTheRoute(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	cfg, trouble := combinedConfig(spool, s), ""
	cfg.GiveUp, cfg.Progress = time.Nanosecond, func(p Progress) { trouble += p.Trouble }
	path := write(t, "day.csv", combinedHeader+combinedRow("T0001", resident, "阳性"))
	cfg.swabReading.Profile = confirmed(t, path, swabKind, *cfg.swabReading, profile.Answers{"tube:numbers": profile.Own})
	if _, err := Run(t.Context(), cfg, source(path)); !errors.Is(err, ErrSpooled) || !strings.Contains(trouble, "upgrade_awaited") || s.stored("tube") != nil {
		t.Fatal(err, trouble, s.stored("tube"))
	}
	s.with(func() { s.keepsNumbers = true })
	homes, _ := pending(spool)
	_, err := resume(t.Context(), config(spool), func(string) []Carrier { return cfg.Carriers }, homes[0])
	if err != nil || len(s.stored(`"tube":"T0001"`)) != 2 {
		t.Error(err, s.stored("tube"))
	}
}

func TestAnUnreadableSpecimenDoesNotCostTheOthersTheirCodes(t *testing.T) {
	s := newSite(t)
	s.chosen = `{"tubes":["T2-MOVEDXXX"]}`
	s.whole = func(body string) (int, string) {
		if strings.Contains(body, "T1") {
			return http.StatusRequestEntityTooLarge, `{"code":"too_large","message":"m"}`
		}
		return 0, ""
	}
	sender := newSender(new(config(t.TempDir(), s)), registrationsPath)
	defer sender.close()
	rows := []sheet.Row{{Number: 1, JSON: []byte(`{"tube":"T1"}`)}, {Number: 2, JSON: []byte(`{"tube":"T2"}`)}}
	tubes, err := sender.chooseTubes(t.Context(), numbering{Numbers: profile.Own}, &batch{rows: rows})
	if err != nil || len(tubes) != 1 || tubes[2].code != "T2-MOVEDXXX" {
		t.Error(tubes, err)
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

// Another site takes the number between the choice of the code and the registration.
func TestASwabThatLosesItsNumberIsSentUnderTheSuffix(t *testing.T) {
	for _, command := range []string{"files", "watch", "listen"} {
		n := newNucleic(t, influenza)
		n.chosen = `{"tubes":["T0001"]}`
		n.judge = func(row string) string {
			if !strings.Contains(row, `"tube":"T0001"`) {
				return ""
			}
			n.chosen = `{"tubes":["T0001-MOVEDXXX"]}`
			return "rejected tube_full"
		}
		said := ""
		if command == "listen" {
			l := listen(t, listenCommand{Flags: n.flags, Site: "S"})
			l.send(message("T0001", "94500-6 阳性 F"))
			l.drained()
		} else {
			said = uploadCombined(t, n, command, combinedHeader+combinedRow("T0001", resident, "阳性"))
		}
		if rows := n.stored("T0001-MOVEDXXX"); len(rows) != 2 || strings.Contains(said, "tube_full") || strings.Contains(said, "rejected 1") {
			t.Errorf("%s: stored %s\n%s", command, rows, said)
		}
	}
}

func TestACheckDoesNotMissTheSwabInAResultsRow(t *testing.T) {
	s := newSite(t)
	s.keepsNumbers = true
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
	n.keepsNumbers, n.level = true, levelCommitted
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
		n.keepsNumbers = true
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
