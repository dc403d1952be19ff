package machine

// Prefetcher is a Reader whose rows are stored on another process, so that each read is a round
// trip.
type Prefetcher interface {
	Prefetch(reads func(Reader))
}

// Prefetch announces many reads, which a Prefetcher then fetches together; for any other Reader
// it does nothing. reads may run several times, and finds nothing where a row is yet to be
// fetched: it must have no effect.
func Prefetch(r Reader, reads func(Reader)) {
	if p, ok := r.(Prefetcher); ok {
		p.Prefetch(reads)
	}
}
