package officer

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

func TestARowThatSpeaksAgainstAMeasureOrItsLiftingIsNotSent(t *testing.T) {
	const number = "520103199003070011"
	var sent atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/measures") {
			sent.Store(true)
		}
		_, _ = io.WriteString(w, `{"accepted":1}`)
	}))
	defer s.Close()
	for said, want := range map[string]bool{
		"impose 班级 三2班": true, "impose 备注 当日请假": false,
		"impose 是否密接 否": false, "impose 备注 已排除": false, "impose 病例分类 排除": false,
		"lift 姓名 张三":  true,
		"lift 是否解除 否": false, "lift 状态 继续隔离": false, "lift 备注 今晨出疹": false,
	} {
		words := strings.Fields(said)
		m := measureFlags{Disease: "measles", Evidence: "case 17", File: filepath.Join(t.TempDir(), "class.csv")}
		m.options = options{Flags: province.Flags{Endpoint: []string{"unicom/display=" + s.URL}}}
		if err := os.WriteFile(m.File, []byte("身份证号,"+words[1]+"\n"+number+","+words[2]+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		run := (&imposeMeasure{measureFlags: m, Cause: "contact", From: "2022-10-08"}).Run
		if words[0] == "lift" {
			run = (&liftMeasure{measureFlags: m}).Run
		}
		var b bytes.Buffer
		err := run(t.Context(), term.New(&b, &b))
		if got := sent.Swap(false); got != want || (err == nil) != want {
			t.Errorf("%s: sent %t, %v\n%s", said, got, err, &b)
		}
	}
}
