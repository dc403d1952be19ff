package metrictext

import (
	"slices"
	"testing"
)

func TestSum(t *testing.T) {
	m := Parse([]byte(`# TYPE failures_total counter
failures_total{cause="read",job="a"} 1
failures_total{cause="read",job="b"} 2
failures_total{cause="panic",job="b"} 4
# TYPE goroutines gauge
goroutines 8
`))
	got := []float64{m.Sum("failures_total"), m.Sum("failures_total", "cause=read"), m.Sum("failures_total", "cause=read", "job=b"), m.Sum("goroutines"), m.Sum("absent")}
	if want := []float64{7, 3, 2, 8, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
