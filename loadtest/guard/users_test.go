package guard

import (
	"fmt"
	"strings"
	"testing"

	"qianma/cluster/catalog"
)

func TestADrillStopsWhenCodesSuffer(t *testing.T) {
	display := func(good, failed, slow int) map[string]codeCounts {
		return map[string]codeCounts{"display": parseCodeCounts(catalog.Display, fmt.Sprintf(`qianma_http_requests_total{pattern="GET /v1/code",status="200"} %d
qianma_http_requests_total{pattern="GET /v1/code",status="429"} %d
qianma_http_requests_total{pattern="GET /v1/figures",status="503"} %[1]d
# TYPE qianma_http_seconds histogram
qianma_http_seconds_bucket{pattern="GET /v1/code",le="1"} %[3]d
qianma_http_seconds_bucket{pattern="GET /v1/code",le="10"} %[4]d
qianma_http_seconds_bucket{pattern="GET /v1/code",le="+Inf"} %[4]d
qianma_http_seconds_count{pattern="GET /v1/code"} %[4]d
`, good, failed, good+failed-slow, good+failed))}
	}
	declining := func(n int, counts map[string]codeCounts) map[string]codeCounts {
		counts["codeserver"] = parseCodeCounts(catalog.CodeServer, fmt.Sprintf(`qianma_http_requests_total{pattern="GET /v1/code",status="503"} %d
qianma_display_answers_total{source="none"} %[1]d
`, n))
		return counts
	}
	for _, c := range []struct {
		name, want string
		now        map[string]codeCounts
	}{
		{"failures from before the drill", "<nil>", display(3000, 510, 520)},
		{"a restart", "<nil>", display(100, 0, 0)},
		{"failures", "50 of 1050 codes failed", display(2000, 550, 500)},
		{"slow codes", "300 of 1000 codes took", display(2000, 500, 800)},
		{"a display takes over from a code server", "<nil>", declining(400, display(1400, 500, 500))},
		{"it sheds what it takes over", "100 of 400 codes failed", declining(400, display(1300, 600, 500))},
		{"no display takes over", "400 of 400 codes failed", declining(400, display(1000, 500, 500))},
		{"no display answers", "no code was served", nil},
	} {
		w := codeWindow{last: declining(0, display(1000, 500, 500)), starting: map[string]int{}}
		var harm error
		for range windowSamples {
			harm = w.add(c.now)
		}
		if !strings.Contains(fmt.Sprint(harm), c.want) {
			t.Errorf("%s: %v, want %s", c.name, harm, c.want)
		}
	}
}

func TestADisplayThatStartsAgainDoesNotStopADrill(t *testing.T) {
	display := func(startedAt, status, n, withoutStore int) codeCounts {
		return parseCodeCounts(catalog.Display, fmt.Sprintf(`process_start_time_seconds %d
qianma_http_requests_total{pattern="GET /v1/code",status="%d"} %d
qianma_display_answers_total{source="none"} %d
`, startedAt, status, n, withoutStore))
	}
	for _, c := range []struct {
		name                       string
		startedAt, status, samples int
		stops                      bool
	}{
		{"503 while it starts", 200, 503, startSamples, false},
		{"503 long after its start", 200, 503, startSamples + 1, true},
		{"503 without a restart", 100, 503, 1, true},
		{"504 while it starts", 200, 504, 1, false},
		{"500 while it starts", 200, 500, 1, true},
		{"codes without tests while it starts", 200, 200, 1, true},
	} {
		w := codeWindow{last: map[string]codeCounts{"lost": display(100, 200, 5, 0), "other": display(100, 200, 0, 0)}, starting: map[string]int{}}
		var harm error
		for i := 1; i <= c.samples && harm == nil; i++ {
			harm = w.add(map[string]codeCounts{"lost": display(c.startedAt, c.status, 137*i, 59*i), "other": display(100, 200, 240*i, 0)})
		}
		if (harm != nil) != c.stops {
			t.Errorf("%s: %v", c.name, harm)
		}
	}
}

func TestANightWithoutCodesDoesNotStopALoadOfUploads(t *testing.T) {
	w := codeWindow{last: map[string]codeCounts{}, starting: map[string]int{}, mayIdle: true}
	for range 2 * windowSamples {
		if harm := w.add(map[string]codeCounts{"display": {}}); harm != nil {
			t.Fatal(harm)
		}
	}
}
