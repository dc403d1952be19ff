package fold

import (
	"bytes"
	"iter"
	"slices"

	"qianma/cluster/retention"
	"qianma/nucleic/nucleicpb"
)

// label holds the rows of one barcode during a sweep. Its memory is reused for the next barcode.
type label struct {
	*sweep
	prefix []byte
	arena  []byte
	keys   [][]byte

	swabs          []nucleicpb.Swabbed
	results        []nucleicpb.Resulted // including void results
	voids          []unbound
	voidsOfResults resultVoids
	floor          int64
}

func (s *sweep) tubes() {
	l := &label{sweep: s}
	s.table(tagTube, func(prefix []byte, _ byte, _ row) {
		if !bytes.Equal(prefix, l.prefix) {
			l.forget()
			l.prefix, l.arena, l.keys = append(l.prefix[:0], prefix...), l.arena[:0], l.keys[:0]
		}
		at := len(l.arena)
		l.arena = append(l.arena, s.walk.Key()...)
		l.keys = append(l.keys, l.arena[at:])
	})
	l.forget()
}

func (l *label) code() []byte { return l.prefix[2:] }

func (l *label) parts(key []byte) (kind byte, rest row) {
	return key[len(l.prefix)], key[len(l.prefix)+1:]
}

// read parses the rows and computes the barcode's floor.
func (l *label) read() {
	l.swabs, l.results, l.voids = append(l.swabs[:0], l.preserved[string(l.code())]...), l.results[:0], l.voids[:0]
	l.voidsOfResults = l.voidsOfResults[:0]
	for _, key := range l.keys {
		switch kind, rest := l.parts(key); kind {
		case tubeResult, tubeAmended:
			l.results = append(l.results, readResult(rest))
		case tubeSwabbed, tubeNamelessVoid:
			at := int64(rest.uint32()) * span
			l.swabs = append(l.swabs, nucleicpb.Swabbed{Span: at, Void: kind == tubeNamelessVoid, Preserved: l.terms.Preserves(retention.Tests, everybody, at, at+span-1)})
		case tubeVoid:
			l.voidsOfResults = append(l.voidsOfResults, readResultVoid(rest))
		case tubeDated:
			l.voidsOfResults.date(rest)
		case tubeUnbound:
			revision := rest.uint32()
			l.voids = append(l.voids, unbound{[personSize]byte(rest), revision})
			for _, m := range l.swabsOf(rest, l.code()) {
				l.swabs = append(l.swabs, nucleicpb.Swabbed{Span: nucleicpb.SpanOf(m.SampledAt), Void: m.Rev() <= revision})
			}
		}
	}
	l.voidsOfResults.inferDates(l.results)
	l.floor = nucleicpb.Floor(l.horizon, retention.Margin, l.swabs, l.results)
	if slices.ContainsFunc(l.swabs, func(s nucleicpb.Swabbed) bool { return l.floor <= s.Span && s.Span < l.horizon }) {
		l.tubeFloors[string(l.code())] = l.floor
	}
}

func (l *label) keeps(at int64) bool { return l.stays(at, l.floor) }

// forget deletes the barcode's expired rows in reverse order, so that a result is deleted before its void.
func (l *label) forget() {
	if len(l.keys) == 0 {
		return
	}
	l.read()
	for _, key := range slices.Backward(l.keys) {
		stays := true
		switch kind, rest := l.parts(key); kind {
		case tubeResult, tubeAmended:
			m := readResult(rest)
			if stays = l.keeps(m.ReportedAt); !stays && m.Outcome.Known() && m.Outcome != nucleicpb.OutcomeNegative {
				l.change(positiveKey(nil, m.ReportedAt, l.code()), false)
			}
		case tubeReceived:
			stays = l.keeps(rest.time())
		case tubeSwabbed, tubeNamelessVoid:
			stays = l.keeps(int64(rest.uint32()) * span)
		case tubeRebound:
			stays = l.keepsNamed(rest)
		case tubeBoxed:
			l.forgetPacking(key, rest)
		case tubeVoid:
			l.forgetResultVoid(key, l.voidsOfResults.find(new(readResultVoid(rest))))
		case tubeUnbound:
			l.forgetSwabVoid(key, rest)
		}
		if !stays {
			l.change(key, false)
		}
	}
}

// keepsNamed reports whether to keep a row that names a swab's person. If needed, it adds a nameless replacement.
func (l *label) keepsNamed(rest row) bool {
	at, revision := int64(rest.uint32())*span, rest.uint32()
	person, end := retention.Person(rest), at+span-1
	switch {
	case nucleicpb.IsNameless(rest) || !l.keeps(at):
		return l.keeps(at)
	case !l.drops(rest, at) && !l.drops(rest, end):
		return true
	case slices.ContainsFunc(l.swabsOf(rest, l.code()), func(m nucleicpb.Registered) bool {
		return nucleicpb.SpanOf(m.SampledAt) == at && m.Rev() == revision && !l.dropsSwab(rest, &m)
	}):
		return true
	case !slices.ContainsFunc(l.voids, func(u unbound) bool { return u.person == person && u.revision >= revision }):
		l.change(reboundKey(nil, &nucleicpb.Registered{Tube: l.code(), Person: []byte(nucleicpb.NamelessLive), SampledAt: at}), true)
	}
	return false
}

// dates yields the timestamp rows (tubeDated) that belong to a key, with their times.
func (l *label) dates(key []byte) iter.Seq2[[]byte, int64] {
	return func(yield func([]byte, int64) bool) {
		dated := datedKey(nil, key, 0)
		prefix := dated[:len(dated)-8]
		first, _ := slices.BinarySearchFunc(l.keys, prefix, bytes.Compare)
		for _, other := range l.keys[first:] {
			rest, ok := bytes.CutPrefix(other, prefix)
			if !ok || len(other) == len(dated) && !yield(other, new(row(rest)).time()) {
				return
			}
		}
	}
}

// expired lists a row's expired timestamp rows, and then the row itself if none remains. A row written by
// release 0.2 has no timestamp, so presumed is used for it.
func (l *label) expired(key []byte, presumed int64, stays func(at int64) bool) (keys [][]byte, rowExpired bool) {
	hasDate, kept := false, false
	for date, at := range l.dates(key) {
		if hasDate = true; stays(at) {
			kept = true
		} else {
			keys = append(keys, date)
		}
	}
	if kept || !hasDate && stays(presumed) {
		return keys, false
	}
	return append(keys, key), true
}

func (l *label) lastUsed() (at int64) {
	for _, s := range l.swabs {
		at = max(at, s.Span)
	}
	return at
}

func (l *label) forgetPacking(key, box []byte) {
	keys, rowExpired := l.expired(key, l.lastUsed(), l.keeps)
	for _, key := range keys {
		l.change(key, false)
	}
	if !rowExpired && l.floor < l.sweep.floor(l.boxFloors, box) {
		l.boxFloors[string(box)] = l.floor
	}
}

func (l *label) forgetResultVoid(key []byte, c *nucleicpb.Corrected) {
	if slices.ContainsFunc(l.results, func(m nucleicpb.Resulted) bool { return c.Covers(&m) && l.keeps(m.ReportedAt) }) {
		return
	}
	keys, _ := l.expired(key, 0, l.keeps)
	for _, key := range keys {
		l.change(key, false)
	}
}

// forgetSwabVoid keeps a void while its swab still names the person. Otherwise the void expires by its own time.
func (l *label) forgetSwabVoid(key []byte, rest row) {
	revision := rest.uint32()
	person, swabs := retention.Person(rest), l.swabsOf(rest, l.code())
	keys, rowExpired := l.expired(key, 0, func(at int64) bool {
		erased := l.terms.ErasedUntil(person) > 0 && at < l.terms.At && !l.terms.Preserves(retention.Tests, person, at, at)
		keptByOwnTime := !erased && !l.drops(rest, at)
		return keptByOwnTime || slices.ContainsFunc(swabs, func(m nucleicpb.Registered) bool {
			return (&nucleicpb.Corrected{Revision: revision, CorrectedAt: at}).IsKeptBy(&m) && !l.dropsSwab(rest, &m)
		})
	})
	if rowExpired {
		l.deferredVoids = append(l.deferredVoids, voidKey(nil, rest, revision, l.code()))
	}
	for _, key := range keys {
		l.deferredVoids = append(l.deferredVoids, bytes.Clone(key))
	}
}
