package listrows

import "testing"

func TestALeadGoesByTheFirstOfItsTelephones(t *testing.T) {
	for cell, want := range map[string]string{
		"13800000044/13800000045": "13800000044", "13800000044 13800000045": "13800000044", "0851 85551234、13800000045": "0851 85551234",
		"+86 138 0000 0044": "", "0851/85551234": "", "0851 85551234": "",
	} {
		phone, note := Telephone(cell)
		if want == "" && (phone != cell || note != "") || want != "" && (phone != want || note != cell) {
			t.Errorf("%s: %q, %q", cell, phone, note)
		}
	}
}
