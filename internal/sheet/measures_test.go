package sheet_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"qianma/internal/sheet"
)

func TestMeasuresWithAnOnsetAndALastContactAreRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "contacts.csv")
	if err := os.WriteFile(path, []byte("身份证号,发病日期,最后接触日期\n520103199003070011,2022-03-01,2022-03-05\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := sheet.Open(path, sheet.Measures, sheet.Options{})
	if err == nil {
		err = f.Each(func(sheet.Row) error { return nil })
	}
	if err == nil || !strings.Contains(err.Error(), "2 columns mean") {
		t.Errorf("got %v", err)
	}
}
