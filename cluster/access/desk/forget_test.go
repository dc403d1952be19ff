package desk

import (
	"runtime"
	"testing"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock/clocktest"
)

func TestAGrantIsForgottenWithItsLine(t *testing.T) {
	manual := clocktest.NewManual(time.Now())
	r := openWith(t, manual)
	for name, days := range map[string]int{"li": 1, "wu": 365} {
		line, _, _, err := r.Grants.Grant(access.Wish{Principal: name, Roles: []string{"officer"}, Days: days}, nil, manual.Now())
		if err == nil {
			_, err = r.Lines.Add(t.Context(), line)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	manual.Advance(92 * 24 * time.Hour)
	for r.Lines.Run(); manual.Waiting() == 0; {
		runtime.Gosched()
	}
	if left := r.Grants.List(""); len(left) != 1 || left[0].Principal != "wu" || r.Lines.Lines() != 1 {
		t.Errorf("%d lines, and %+v", r.Lines.Lines(), left)
	}
}
