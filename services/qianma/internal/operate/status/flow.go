package status

import (
	"fmt"

	"qianma/cluster/monitor"
)

// These metrics are part of each process's traffic samples.
const (
	testsMetric = "qianma_tests_total"
	lagMetric   = "qianma_feed_other_carrier_age_seconds"
	delayMetric = "qianma_middlestore_result_delay_seconds"
)

// Flow describes how tests moved through the province in the last minute. A nil field is unknown.
type Flow struct {
	TestsPerSecond *float64 `json:"tests_per_second,omitempty"`
	// LagSeconds is the greatest age of one carrier's tests at the other, at the last sample.
	LagSeconds *float64 `json:"carrier_lag_seconds,omitempty"`
	// ResultSeconds is the mean time from a result's commit until a middle store has it.
	ResultSeconds *float64 `json:"result_to_code_seconds,omitempty"`
}

func flowOf(monitors []monitor.Report) (f Flow) {
	var rate, lag, delays, results float64
	for _, m := range monitors {
		var tests, seconds float64
		for i, point := range m.Traffic {
			if n, counted := point.Metrics[testsMetric]; counted {
				tests, seconds = tests+n, seconds+point.Seconds
			}
			if age, known := point.Metrics[lagMetric]; known && i == len(m.Traffic)-1 {
				lag = max(lag, age)
				f.LagSeconds = &lag
			}
			delays += point.Metrics[delayMetric+"_sum"]
			results += point.Metrics[delayMetric+"_count"]
		}
		if seconds > 0 {
			rate += tests / seconds
			f.TestsPerSecond = &rate
		}
	}
	if results > 0 {
		f.ResultSeconds = new(delays / results)
	}
	return f
}

func (f Flow) String() string {
	show := func(format string, v *float64) string {
		if v == nil {
			return "unknown"
		}
		return fmt.Sprintf(format, *v)
	}
	line := show("%.0f a second in the last minute", f.TestsPerSecond) + "; lag between carriers " + show("%.1f s", f.LagSeconds)
	if f.ResultSeconds != nil { // nil if no result was reported
		line += show("; result to code %.1f s", f.ResultSeconds)
	}
	return line
}
