package document

import (
	"testing"

	"github.com/alecthomas/kong"
)

func TestANumberTellsItsKindUnlessTheFlagDoes(t *testing.T) {
	for _, c := range []struct {
		args         []string
		number, want string
	}{
		{nil, "11010519491231002X", "resident"},
		{nil, "810000198001017179", "residence_permit"},
		{nil, "932840198001011213", "foreign_permanent"},
		{nil, "5201", "resident"}, // whose error says what a number looks like
		{[]string{"--kind", "resident"}, "810000198001017179", "resident"},
	} {
		var flag KindFlag
		if _, err := kong.Must(&flag).Parse(c.args); err != nil {
			t.Fatal(err)
		}
		if got := flag.Document(c.number, "").Kind; got != c.want {
			t.Errorf("%v %s: %s, want %s", c.args, c.number, got, c.want)
		}
	}
}
