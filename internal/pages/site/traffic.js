// Adds up the traffic that processes have kept of themselves (GET /v1/monitor).
"use strict";

const STEP = 15000; // of the processes' samples, in milliseconds

// trafficSteps are the ends of the steps that are drawn: five minutes to an hour. The last is the
// newest that all reporting processes have told of, so that a curve does not end in a false dip.
function trafficSteps() {
  const now = Math.floor(time.now() / STEP) * STEP, kept = doors.list.map((p) => seenOf(p).traffic).filter((points) => points.length);
  const last = Math.min(now, ...kept.map((points) => points[points.length - 1].at).filter((at) => at >= now - 2 * STEP));
  const first = Math.max(last - HOUR + STEP, Math.min(last - 5 * 60e3, ...kept.map((points) => points[0].at)));
  return Array.from({ length: 1 + (last - first) / STEP }, (_, i) => first + i * STEP);
}

// pointsOf is, for each step, the samples that some processes took of it. A sample that came late belongs to all steps that it covers.
function pointsOf(processes, steps) {
  const points = steps.map(() => []);
  for (const point of flatten(processes.map((p) => seenOf(p).traffic))) {
    const end = Math.round((point.at - steps[0]) / STEP), covers = Math.max(1, Math.round(1000 * point.seconds / STEP));
    for (let i = Math.max(0, end - covers + 1); point.seconds > 0 && i <= end && i < steps.length; i++) points[i].push(point);
  }
  return points;
}

// trafficOf is, for each step, what some processes answered in a second: {requests, failed, refused,
// latency}, or null where none of them tells.
const trafficOf = (processes, steps) => pointsOf(processes, steps).map((points) => {
  const sum = { requests: 0, failed: 0, refused: 0, latency: [] };
  for (const point of points) {
    for (const name of ["requests", "failed", "refused"]) sum[name] += (point[name] || 0) / point.seconds;
    (point.latency || []).forEach((n, bucket) => { sum.latency[bucket] = (sum.latency[bucket] || 0) + n / point.seconds; });
  }
  return points.length ? sum : null;
});

// flowOf is, for each step, how tests moved through some processes: {tests, lag, delay}. tests are those of a
// second, lag is the age of the other carrier's tests, and delay is a result's mean time to a middle store.
// Times are in milliseconds, and what no process tells is null.
const flowOf = (processes, steps) => pointsOf(processes, steps).map((points) => {
  const having = (name) => points.filter((point) => name in (point.metrics || {}));
  const rate = (name) => having(name).length ? having(name).reduce((sum, point) => sum + point.metrics[name] / point.seconds, 0) : null;
  const LAG = "qianma_feed_other_carrier_age_seconds", DELAY = "qianma_middlestore_result_delay_seconds";
  const lags = having(LAG).map((point) => 1000 * point.metrics[LAG]), results = rate(DELAY + "_count");
  return { tests: rate("qianma_tests_total"), lag: lags.length ? Math.max(...lags) : null, delay: results ? 1000 * rate(DELAY + "_sum") / results : null };
});

// percentile is in milliseconds, and null without requests. Like Prometheus it takes the requests of a
// bucket to lie evenly in it, and gives the highest bound for those above all bounds.
function percentile(sum, share) {
  const bounds = doors.list.map((p) => (seenOf(p).report || {}).latency_bounds || []).find((b) => b.length);
  let rank = sum && bounds ? share * sum.latency.reduce((a, b) => a + b, 0) : 0;
  if (!rank) return null;
  for (let i = 0; i < bounds.length; rank -= sum.latency[i++]) {
    const from = bounds[i - 1] || 0;
    if (rank <= sum.latency[i]) return 1000 * (from + (bounds[i] - from) * rank / sum.latency[i]);
  }
  return 1000 * bounds[bounds.length - 1];
}
