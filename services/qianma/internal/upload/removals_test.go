package upload

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/term"
)

func TestARegisterRemovesNobodyWhomItEnters(t *testing.T) {
	const back, gone = "520103199003070010", "110101199003070011"
	var file strings.Builder
	file.WriteString("姓名,身份证号,户籍状态\n甲," + resident + ",正常\n乙," + back + ",迁出\n")
	for i := range batchRows {
		fmt.Fprintf(&file, "丙,52990019900128%03d0,正常\n", i)
	}
	file.WriteString("甲," + strings.ToLower(resident) + ",迁出\n乙," + back + ",正常\n丁," + gone + ",迁出\n")
	s, path := newSite(t), write(t, "register.csv", file.String())
	cfg := config(t.TempDir(), s)
	cfg.Kind = sheet.Residents
	cfg.Reading.Profile = confirmed(t, path, cfg.Kind, cfg.Reading, profile.Answers{"户籍状态:正常": profile.Take, "户籍状态:迁出": profile.Remove})
	checked, err := Check(t.Context(), cfg, source(path))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range []*Report{checked, upload(t, cfg, path)} {
		if r.Rows != batchRows+5 || r.Decided() != r.Rows || !slices.Contains(said(r), "omitted resident_stays 2") {
			t.Error(r.Totals, said(r))
		}
	}
	if removed := s.stored(`"remove"`); len(removed) != 1 || !strings.Contains(removed[0], gone) {
		t.Error(removed)
	}
}

func TestAClerkSeesWhatARegisterChangesAndMayDecline(t *testing.T) {
	s, path := newSite(t), write(t, "register.csv", "姓名,身份证号\n甲,"+resident+"\n乙,520103199003070010\n丙,110101199003070011\n")
	s.whole = func(string) (int, string) {
		return http.StatusOK, `{"receipt":{"level":"none"},"accepted":3,"rows":[],"changes":{"added":[0],"removed":[1,2]}}`
	}
	cfg := config(t.TempDir(), s)
	cfg.Kind = sheet.Residents
	checked, err := Check(t.Context(), cfg, source(path))
	if err != nil {
		t.Fatal(err)
	}
	for typed, agreed := range map[string]bool{"y\n": true, "\n": false, "n\n": false, "": false} {
		var printed strings.Builder
		err := confirmChanges(t.Context(), &term.Output{Out: &printed, Err: &printed}, strings.NewReader(typed), checked)
		if (err == nil) != agreed {
			t.Errorf("after %q: %v", typed, err)
		}
		if want := "  removes 2: row 2 (line 3), row 3 (line 4)\n  adds 1: row 1 (line 2)\n"; !strings.Contains(printed.String(), want) {
			t.Errorf("%s lacks %q", &printed, want)
		}
	}
}
