package retention

// Watch finds steps of a wall clock by a monotonic one. The zero value is ready.
type Watch struct {
	offset int64 // between the two, at the last look
	since  int64 // the first look, or the last that found a step, by the monotonic clock
}

// stepMin is the least change that counts as a step.
const stepMin = 60_000

// Steady takes a look, and reports whether the clock has run for Margin without a step.
func (w *Watch) Steady(wall, elapsed int64) bool {
	if step := wall - elapsed - w.offset; max(step, -step) >= stepMin {
		w.since = elapsed
	}
	w.offset = wall - elapsed
	return elapsed-w.since >= Margin
}
