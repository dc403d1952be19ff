package upload

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

// Goal: rejected rows are mended where they are and uploaded as they are, until all
// of them are in.
func TestMendedRowsGoUp(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	day := "试管编号,混采方式,采样点,证件类型,证件号码,姓名,采样时间\n" +
		"0052700031,10,3-4,港澳居民来往内地通行证,H12345678,=1+1,2022-01-32 08:30:00\n" +
		"0052700031,10,3-4,港澳居民来往内地通行证,H12345679,王,2022-01-10 08:30:00\n"
	first := upload(t, config(spool, s), write(t, "booth.csv", day))
	if first.Accepted != 1 || first.Rejected != 1 {
		t.Fatalf("%+v", first.Totals)
	}
	mended := strings.Replace(text(t, first.RejectedFile), "2022-01-32 08:30:00,1", "2022-01-30 08:30:00,1", 1)
	put(t, filepath.Dir(first.RejectedFile), filepath.Base(first.RejectedFile), mended)
	second := upload(t, config(spool, s), first.RejectedFile)
	if second.Accepted != 1 || second.Rejected != 0 || second.RejectedFile != "" {
		t.Fatalf("%+v, said %q", second.Totals, said(second))
	}
	for row := range s.rows {
		if !strings.Contains(row, `"tube":"0052700031"`) || !strings.Contains(row, `"site":"3-4"`) {
			t.Errorf("the province holds %s", row)
		}
	}
}

// Goal: what is refused of a mended file again stands beside it, and the work of its
// author stays as it is. Two faults are told as two, though their code is one.
func TestHalfMendedRows(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	path := write(t, "booth.csv", "试管编号,混采方式,采样点,证件类型,证件号码,采样时间\n"+
		"T0001,10,S,港澳居民来往内地通行证,H12345678,03/12/2022 08:30\n"+
		"T0001,10,S,港澳居民来往内地通行证,H12345679,04/12/2022 08:30\n"+
		"T0001,混采,S,港澳居民来往内地通行证,H12345670,2022-01-10 08:30\n")
	first := upload(t, config(spool, s), path)
	if want := []string{"rejected invalid 1", "rejected invalid 2"}; !slices.Equal(said(first), want) {
		t.Fatalf("said %q, want %q", said(first), want)
	}
	half := strings.Replace(text(t, first.RejectedFile), "03/12/2022", "2022-12-03", 1)
	put(t, filepath.Dir(path), filepath.Base(first.RejectedFile), half)
	for again := range 2 {
		second := upload(t, config(spool, s), first.RejectedFile)
		if second.Accepted != 1-again || second.Duplicate != again || second.Rejected != 2 || second.RejectedFile != path+".rejected-2.csv" || text(t, first.RejectedFile) != half {
			t.Fatalf("%+v; %s", second.Totals, second.RejectedFile)
		}
	}
}

// Goal: rows of a JSON file can be mended in a spreadsheet too.
func TestRejectedJSONIsATable(t *testing.T) {
	s, spool := newSite(t), t.TempDir()
	s.judge = func(row string) string {
		if strings.Contains(row, "T0002") {
			return "rejected tube_full"
		}
		return ""
	}
	row := `{"tube":"T0001","pool":10,"site":"s1","document":{"kind":"hk_macau_permit","number":"H12345678"},"sampled_at":"2022-01-10T08:30:00+08:00"}`
	got := upload(t, config(spool, s), write(t, "day.ndjson", row+"\n"+strings.Replace(row, "T0001", "T0002", 1)+"\n"))
	rows := shownIn(t, got.RejectedFile)
	want := [][]string{
		{"document_kind", "document_number", "pool", "sampled_at", "site", "tube", "row", "code", "message", "fix"},
		{"hk_macau_permit", "H12345678", "10", "2022-01-10T08:30:00+08:00", "s1", "T0002", "2", "tube_full", "why", "how"},
	}
	if !slices.EqualFunc(rows, want, slices.Equal) {
		t.Fatalf("%q, want %q", rows, want)
	}
	s.with(func() { s.judge = func(string) string { return "" } })
	if again := upload(t, config(spool, s), got.RejectedFile); again.Accepted != 1 || again.Rejected != 0 {
		t.Errorf("%+v, said %q", again.Totals, said(again))
	}
}

// Goal: a mended row is sent as its neighbour was, with no option said again. Another option is pointed out,
// and the rows of two uploads are not read as one's.
func TestMendedRowsKeepTheirOptions(t *testing.T) {
	s := newSite(t)
	send := func(path string, opt sheet.Options) *Report {
		cfg := config(t.TempDir(), s)
		cfg.Reading = opt
		return upload(t, cfg, path)
	}
	rejected := func(tube, site string) string {
		first := send(write(t, "a.csv", "甲栏,证件号码,采样时间,设备\n"+tube+",5.2E+17,2022-01-10 08:30,x\n"),
			sheet.Options{Columns: map[string]string{"甲栏": "tube", "设备": ""}, Set: map[string]string{"混采方式": "10", "site": site}})
		again := send(first.RejectedFile, sheet.Options{})
		return strings.Replace(text(t, again.RejectedFile), "5.2E+17", "110101199003070038", 1)
	}
	_, second, _ := strings.Cut(rejected("T0002", "s2"), "\n")
	both := send(write(t, "b.csv", rejected("T0001", "s1")+second), sheet.Options{})
	if want := []string{"rejected other_options 1"}; both.Accepted != 1 || !slices.Equal(said(both), want) {
		t.Fatalf("%+v, said %q", both.Totals, said(both))
	}
	send(both.RejectedFile, sheet.Options{})
	other := send(write(t, "c.csv", rejected("T0003", "s1")), sheet.Options{Set: map[string]string{"site": "s3", "pool": "10混1"}})
	if !strings.Contains(fmt.Sprint(other.Notes), "another site than") || len(s.rows) != 3 {
		t.Errorf("%q; the province holds %v", other.Notes, s.rows)
	}
	for row := range s.rows {
		_, tube, _ := strings.Cut(row, `"tube":"T000`)
		if !strings.Contains(row, `"site":"s`+tube[:1]+`"`) || !strings.Contains(row, `"pool":"10"`) || strings.Contains(row, "device") {
			t.Errorf("the province holds %s", row)
		}
	}
}

// Goal: a mended row of a list has the terms and the description of its list, and no other reason.
func TestMendedRowsKeepTheTermsOfTheirList(t *testing.T) {
	mend := filepath.Join(t.TempDir(), "mend.csv")
	first, _, _ := sendList(t, "姓名,身份证号\n甲,110101199003070011\n乙,5.2E+17\n", `{}`, func(c *listCommand) {
		c.Reason, c.Level, c.LastContact, c.Negatives, c.Title, c.Sender, c.Rejected = "时空伴随", "红码", "2022-01-10", "2", "确诊病例同乘 <G1>", "市疾控", mend
	})
	mended := strings.Replace(text(t, mend), "5.2E+17", "110101199003070038", 1)
	described, _, _ := strings.Cut(strings.TrimPrefix(first, "{"), `"upload"`)
	opening, said, err := sendList(t, mended, `{}`, func(c *listCommand) { c.Reason, c.Source = "", "" })
	if err != nil || !strings.HasPrefix(opening, `{"adds":true,`+described) || !strings.Contains(opening, "市疾控") || !strings.Contains(said, "accepted 1") || strings.Contains(said, "another") {
		t.Errorf("%s\n%s\n%s", first, opening, said)
	}
	if opening, said, _ := sendList(t, mended, `{}`, func(*listCommand) {}); opening != "" || !strings.Contains(said, "a list of the reason spacetime") {
		t.Errorf("as close contacts: %s\n%s", opening, said)
	}
	f, err := sheet.OpenBytes([]byte(mended), sheet.Restrictions, sheet.Options{}) // as the office's page has it read
	if err != nil {
		t.Fatal(err)
	}
	err = f.Each(func(r sheet.Row) error {
		for _, want := range []string{`"level":"red"`, `"reason":"spacetime"`, `"negatives":2`, `"last_contact":"2022-01-11`} {
			if !strings.Contains(string(r.JSON), want) {
				t.Errorf("no %s in %s: %v", want, r.JSON, r.Reject)
			}
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
