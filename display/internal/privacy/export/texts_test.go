package export

import "testing"

func TestAPartOfACasesNameIsWithheld(t *testing.T) {
	d := &document{builder: new(builder)}
	d.noteCase("关联病例张三丰的同事; case John Smith")
	for text, hidden := range map[string]bool{"已问过张三丰": true, "三丰说": true, "met SMITH": true, "非病例，已上门": false, "case closed": false} {
		if got := d.text(text); (got == withheld) != hidden {
			t.Errorf("%s reads %s", text, got)
		}
	}
}
