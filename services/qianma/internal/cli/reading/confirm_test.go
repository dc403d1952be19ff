package reading

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

func TestALayoutIsConfirmedOnce(t *testing.T) {
	dir := t.TempDir()
	c := Confirmation{Store: Store{Profiles: t.TempDir()}}
	file := File{Path: filepath.Join(dir, "day.csv"), Kind: sheet.Kinds["results"]}
	upload := func(remark string, keyboard io.Reader) (*profile.Profile, string, error) {
		text := "试管编号,结果,检测时间,报告时间,备注\nT100,阴性,2022-01-10 12:00,2022-01-10 13:00," + remark + "\n"
		if err := os.WriteFile(file.Path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var shown bytes.Buffer
		opt, err := c.settle(t.Context(), term.New(io.Discard, &shown), keyboard, file)
		return opt.Profile, shown.String(), err
	}

	if p, shown, err := upload("加急", nil); p != nil || shown != "" || err != nil {
		t.Fatalf("a script was asked: %v %s %v", p, shown, err)
	}
	if _, _, err := upload("加急", strings.NewReader("")); !problem.Is(err, "not_confirmed") {
		t.Fatalf("the end of input: %v", err)
	}
	// The first y comes too early: no column holds the lab.
	p, shown, err := upload("加急", strings.NewReader("y\n5=nonsense\n6=lab-1\ny\n"))
	if err != nil || p.Set["lab"] != "lab-1" || p.Columns["备注"].Values["加急"] != profile.Take {
		t.Fatal(p, shown, err)
	}
	if again, shown, err := upload("加急", strings.NewReader("")); err != nil || shown != "" || again.String() != p.String() {
		t.Fatalf("the second upload: %v %s %v", again, shown, err)
	}
	c.Confirm, c.Answer = true, []string{"备注:Ct=0=omit"}
	_, shown, err = upload("Ct=0", nil)
	all, _ := c.All()
	if err != nil || strings.Contains(shown, "试管编号") || len(all) != 1 || all[0].Columns["备注"].Values["Ct=0"] != profile.Omit {
		t.Fatalf("a new value: %v %s %v", all, shown, err)
	}
	c.SaveProfile = file.Path
	if _, _, err := upload("Ct=0", nil); err == nil {
		t.Error("the profile replaced the file of results")
	}
}

func TestAClerkAnswersByNumberInChinese(t *testing.T) {
	locale.SetChinese(true)
	defer locale.SetChinese(false)
	c := Confirmation{Store: Store{Profiles: t.TempDir()}}
	file := File{Path: filepath.Join(t.TempDir(), "day.csv"), Kind: sheet.Kinds["results"], Unit: "520103"}
	if err := os.WriteFile(file.Path, []byte("流水号,检测结果,最终结果,报告时间\n1001,阴性,阴性,2022-01-10 13:00\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var shown bytes.Buffer
	opt, err := c.settle(t.Context(), term.New(io.Discard, &shown), strings.NewReader("y\n1\n4\n3=结果\n是\n"), file)
	if err != nil || opt.Profile.Columns["最终结果"].Role != "outcome" || opt.Profile.Set["lab"] != "520103" {
		t.Fatal(opt.Profile, err, &shown)
	}
	dialogue, _, _ := strings.Cut(shown.String(), c.Profiles)
	if english := regexp.MustCompile(`[a-z]{3,}`).FindAllString(dialogue, -1); english != nil {
		t.Errorf("%q in\n%s", english, dialogue)
	}
}
