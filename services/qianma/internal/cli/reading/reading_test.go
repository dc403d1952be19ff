package reading

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/traditionalchinese"

	"qianma/internal/sheet"
)

func TestFlagsBecomeOptions(t *testing.T) {
	path := filepath.Join(t.TempDir(), "columns.json")
	if err := os.WriteFile(path, []byte("\ufeff"+`{"流水号": "tube"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	f := Flags{Columns: path, Ignore: []string{"备注"}, Column: []string{"号=document"}, Set: []string{"pool=10", "检测机构＝a=b, c"}}
	opt, err := f.Options(map[string]string{"site": "S", "device": ""}, sheet.Kinds["registrations"], sheet.Kinds["results"])
	if err != nil || !maps.Equal(opt.Columns, map[string]string{"流水号": "tube", "备注": "", "号": "document", "site": "=S"}) ||
		!maps.Equal(opt.Set, map[string]string{"pool": "10", "检测机构": "a=b, c"}) {
		t.Errorf("%+v, %v", opt, err)
	}
}

func TestTheSenderNamesAnEncoding(t *testing.T) {
	if opt, err := (&Flags{Encoding: "Big5"}).Options(nil); err != nil || opt.Encoding != traditionalchinese.Big5 {
		t.Errorf("%v, %v", opt.Encoding, err)
	}
	if _, err := (&Flags{Encoding: "big6"}).Options(nil); err == nil || !strings.Contains(err.Error(), "no encoding") {
		t.Errorf("an unknown name: %v", err)
	}
}

func TestValuesThatCannotBeSet(t *testing.T) {
	for set, why := range map[string]string{
		"pool": "needs a name and a value", "pool=": "needs a name and a value", "pool=many": "not the size of a pool",
		"lab=L": `no field "lab"`, "pool=1 pool=10": "two values", "site=\xff": "not UTF-8",
	} {
		f := Flags{Set: strings.Fields(set)}
		if _, err := f.Options(nil, sheet.Kinds["registrations"]); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%q: %v, want %q", set, err, why)
		}
	}
}
