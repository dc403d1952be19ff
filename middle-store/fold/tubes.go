package fold

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"qianma/nucleic/nucleicpb"
)

// tube is the data read for one tube, as ranges of the lists in a Reader's tubeRows.
type tube struct {
	results, voided, spans, uses, receptions, occupants, subjects part
	// unbound is set if a registration in the tube is void. The tube's samplings then depend on whose swab is
	// being evaluated.
	unbound bool
	cut     bool          // it has more than maxTubeRows rows
	shared  byte          // for a cached tube: the result of sharedAs, which replaces occupants
	finding packedFinding // for a cached tube, whose Use lacks the finding
}

// part is a range of a list.
type part struct{ at, end int32 }

func from(n int) part                     { return part{at: int32(n)} }
func (p *part) until(n int)               { p.end = int32(n) }
func sliceOf[T any](list []T, p part) []T { return list[p.at:p.end] }

// tubeRows holds the data of all tubes that were read, concatenated, and scratch space.
type tubeRows struct {
	results    []nucleicpb.Resulted // results and amendments that are not void
	voided     []nucleicpb.Resulted // void results and amendments
	labs       []byte               // the names of their labs
	spans      []int64              // the spans with swabs, distinct and ascending
	uses       []nucleicpb.Use      // samplings; none for an unbound tube
	receptions []int64              // when labs received the tube, or one of its boxes
	occupants  []occupant           // without void swabs

	voids    resultVoids // of the tube being read, as are the next six
	boxes    []byte
	boxCount int
	gone     []unbound
	nameless []occupant // void swabs that have lost their persons
	given    []int64    // spans with a valid swab that was reassigned or recalled
	void     []int64    // spans whose known swabs are all void

	own     []int64         // spans for the swab being evaluated
	ownUses []nucleicpb.Use // samplings for that swab, if its tube is unbound
}

// unbound is a person whose registrations up to a revision are void.
type unbound struct {
	person   [personSize]byte
	revision uint32
}

func (h *tubeRows) reset() {
	h.results, h.spans, h.uses, h.receptions = h.results[:0], h.spans[:0], h.uses[:0], h.receptions[:0]
	h.labs, h.voided, h.occupants = h.labs[:0], h.voided[:0], h.occupants[:0]
}

// readTubes reads each uncached tube once, in key order.
func (r *Reader) readTubes(it Iterator) {
	r.order = r.order[:0]
	for i := range r.swabs {
		if !r.fromCache(&r.swabs[i]) {
			r.order = append(r.order, int32(i))
		}
	}
	slices.SortFunc(r.order, func(a, b int32) int {
		x, y := r.text(r.swabs[a].name), r.text(r.swabs[b].name)
		return cmp.Or(cmp.Compare(len(x), len(y)), bytes.Compare(x, y))
	})
	var last []byte
	for _, i := range r.order {
		s := &r.swabs[i]
		text := r.text(s.name)
		if last == nil || !bytes.Equal(text, last) {
			r.tubes = append(r.tubes, r.readTube(it, text))
			last = text
		}
		s.tube = int32(len(r.tubes)) - 1
	}
}

// fromCache gives a swab its tube, if that is cached.
func (r *Reader) fromCache(s *swab) bool {
	r.prefix = nameKey(r.prefix[:0], tagTube, r.text(s.name))
	e, ok := r.Tubes.tube(r.prefix)
	if !ok {
		return false
	}
	r.hits++
	t := tube{shared: e.shared, finding: e.finding, uses: from(len(r.held.uses)), subjects: from(len(r.subjects))}
	r.held.uses = append(r.held.uses, nucleicpb.Use{Opened: int64(e.opened) * span, Verdict: e.verdict})
	if r.subjects = append(r.subjects, e.subject); e.box != e.subject {
		r.subjects = append(r.subjects, e.box)
	}
	t.uses.until(len(r.held.uses))
	t.subjects.until(len(r.subjects))
	s.tube, r.tubes = int32(len(r.tubes)), append(r.tubes, t)
	return true
}

// toCache caches a tube that was read, if it has one sampling and at most one box.
func (r *Reader) toCache(text []byte, t *tube) {
	uses, subjects := sliceOf(r.held.uses, t.uses), sliceOf(r.subjects, t.subjects)
	fitsEntry := len(uses) == 1 && len(subjects) <= 2 // the tube itself, and at most one box
	if t.unbound || t.cut || !fitsEntry {
		return
	}
	finding, ok := packFinding(uses[0].Findings())
	if !ok {
		return
	}
	r.prefix = nameKey(r.prefix[:0], tagTube, text)
	e := cached{check: checkOf(r.prefix), opened: spanOf(uses[0].Opened), verdict: uses[0].Verdict, finding: finding, subject: subjects[0], box: subjects[len(subjects)-1]}
	e.shared = sharedAs(sliceOf(r.held.occupants, t.occupants), uses, 0)
	if e.verdict.ReceivedAt == 0 {
		e.verdict.ReceivedAt = firstWithin(sliceOf(r.held.receptions, t.receptions), uses[0].Opened, math.MaxInt64)
	}
	r.Tubes.put(e)
}

// IsResult reports whether a key is the row of a tube's result.
func IsResult(key []byte) bool { return kindOf(key) == [2]byte{tagTube, tubeResult} }

// CacheResulted reads a tube into the cache if the key is a row of its result.
func (r *Reader) CacheResulted(it Iterator, key []byte) {
	if IsResult(key) {
		r.begin(Window{})
		r.readTube(it, key[2:Split(key)])
	}
}

// readTube reads the rows of one tube and computes its samplings.
func (r *Reader) readTube(it Iterator, text []byte) tube {
	h := &r.held
	t := tube{results: from(len(h.results)), spans: from(len(h.spans)), uses: from(len(h.uses)), receptions: from(len(h.receptions)), subjects: from(len(r.subjects))}
	t.voided, t.occupants = from(len(h.voided)), from(len(h.occupants))
	h.voids, h.boxes, h.boxCount, h.gone, h.given = h.voids[:0], h.boxes[:0], 0, h.gone[:0], h.given[:0]
	h.nameless = h.nameless[:0]
	r.prefix = nameKey(r.prefix[:0], tagTube, text)
	n := len(r.prefix)
	r.subjects = append(r.subjects, Subject(r.prefix))
	for ok, rows := it.Seek(r.prefix), 0; ok && !t.cut; ok, rows = it.Next(), rows+1 {
		t.cut = rows == maxTubeRows
		if key := it.Key(); len(key) > n {
			h.take(key[n], row(key[n+1:]))
		}
	}
	h.restoreLateResults(int(t.voided.at))
	t.results.until(len(h.results))
	t.voided.until(len(h.voided))
	t.occupants.until(len(h.occupants))
	h.spans = h.spans[:int(t.spans.at)+len(slices.Compact(h.spans[t.spans.at:]))] // a span has a row for each pool
	t.spans.until(len(h.spans))
	if t.unbound = len(h.gone)+len(h.nameless) > 0; t.unbound {
		r.dropVoid(it, text, &t)
	} else {
		h.uses = nucleicpb.AppendUsesBeside(h.uses, sliceOf(h.spans, t.spans), sliceOf(h.results, t.results), sliceOf(h.voided, t.voided))
	}
	t.uses.until(len(h.uses))
	lacksReception := func(u nucleicpb.Use) bool { return u.Verdict.ReceivedAt == 0 }
	if t.unbound || slices.ContainsFunc(sliceOf(h.uses, t.uses), lacksReception) {
		r.readBoxes(it)
	}
	t.receptions.until(len(h.receptions))
	t.subjects.until(len(r.subjects))
	if !hasFailed(it) {
		r.toCache(text, &t)
	}
	return t
}

// take consumes one row of a tube. Voids sort before the results that they void.
func (h *tubeRows) take(kind byte, rest row) {
	switch kind {
	case tubeVoid:
		h.voids = append(h.voids, readResultVoid(rest))
	case tubeResult, tubeAmended:
		m := readResult(rest)
		h.labs = append(h.labs, m.Lab...) // copied, because the iterator owns the row
		m.Lab = h.labs[len(h.labs)-len(m.Lab):]
		if h.isVoid(&m) {
			h.voided = append(h.voided, m)
		} else {
			h.results = append(h.results, m)
		}
	case tubeReceived:
		h.receptions = append(h.receptions, rest.time())
	case tubeBoxed:
		h.boxes = append(append(h.boxes, byte(len(rest))), rest...)
		h.boxCount++
	case tubeSwabbed:
		at, pool := int64(rest.uint32())*span, rest.byte()
		if h.spans = append(h.spans, at); pool != 0 {
			h.occupants = append(h.occupants, occupant{at: at, pool: pool})
		}
	case tubeUnbound:
		u := unbound{revision: rest.uint32()} // ascending, so the last row of a person counts
		copy(u.person[:], rest)
		h.gone = append(slices.DeleteFunc(h.gone, func(o unbound) bool { return o.person == u.person }), u)
	case tubeDated:
		h.voids.date(rest)
	case tubeNamelessVoid:
		h.nameless = append(h.nameless, occupant{at: int64(rest.uint32()) * span, pool: rest.byte()})
	case tubeRebound:
		at, revision := int64(rest.uint32())*span, rest.uint32()
		voidsSwab := func(u unbound) bool { return u.revision >= revision && bytes.Equal(u.person[:], rest) }
		if !slices.ContainsFunc(h.gone, voidsSwab) {
			o := occupant{at: at}
			copy(o.person[:], rest)
			h.given, h.occupants = append(h.given, at), append(h.occupants, o)
		}
	}
}

func readResultVoid(rest row) nucleicpb.Corrected {
	m := result(&rest)
	c := nucleicpb.Corrected{Revision: m.Revision, Outcome: m.Outcome, Lab: slices.Clone(m.Lab)}
	c.TestedAt, c.ReportedAt, c.Status = rest.time(), rest.time(), nucleicpb.Status(rest.byte())
	return c
}

func readResult(rest row) nucleicpb.Resulted {
	m := result(&rest)
	m.ReportedAt, m.TestedAt, m.ReceivedAt = rest.time(), rest.time(), rest.time()
	m.Status, m.Alone = nucleicpb.Status(rest.byte()), uint32(rest.byte())
	return m
}

func result(rest *row) nucleicpb.Resulted {
	return nucleicpb.Resulted{Revision: rest.uint32(), Outcome: nucleicpb.Outcome(rest.byte()), Lab: rest.text()}
}

func (h *tubeRows) isVoid(m *nucleicpb.Resulted) bool {
	for i := range h.voids {
		if h.voids[i].Covers(m) {
			return true
		}
	}
	return false
}

// dropVoid removes the spans of void registrations from a tube, so that a barcode scanned by mistake does not start a new
// sampling. Another person may have been swabbed in the same span. If nucleic knew both swabs, a row records that.
// Otherwise the span stays if a result shows that it was real, and usesFor restores the span of the swab being evaluated.
func (r *Reader) dropVoid(it Iterator, text []byte, t *tube) {
	h := &r.held
	h.void = h.void[:0]
	for i := range h.gone {
		r.readVoid(it, text, t, &h.gone[i])
	}
	for _, o := range h.nameless {
		h.void = append(h.void, o.at)
		h.dropOccupant(t, o)
	}
	live := func(s int64) bool { return !slices.Contains(h.void, s) || slices.Contains(h.given, s) }
	kept := nucleicpb.DropWrongScans(sliceOf(h.spans, t.spans), live, sliceOf(h.results, t.results))
	h.spans = h.spans[:int(t.spans.at)+len(kept)]
	t.spans.until(len(h.spans))
}

// readVoid adds to h.void the spans in which all of a person's swabs in the tube are void.
func (r *Reader) readVoid(it Iterator, text []byte, t *tube, u *unbound) {
	h := &r.held
	var live []int64
	r.prefix = append(personKey(r.prefix[:0], u.person[:]), personRegistered)
	n := len(r.prefix)
	before := len(h.void)
	for ok, rows := it.Seek(r.prefix[:n-1]), 0; ok && rows < maxPersonRows; ok, rows = it.Next(), rows+1 {
		key := it.Key()
		if !bytes.HasPrefix(key, r.prefix) {
			continue
		}
		rest := row(key[n:])
		at, revision, pool := nucleicpb.SpanOf(rest.newest()), rest.uint32(), rest.byte()
		switch {
		case !bytes.Equal(rest, text):
		case revision <= u.revision:
			h.void = append(h.void, at)
			h.dropOccupant(t, occupant{at: at, pool: pool})
		default:
			live = append(live, at)
		}
	}
	h.void = append(h.void[:before], slices.DeleteFunc(h.void[before:], func(at int64) bool { return slices.Contains(live, at) })...)
}

// readBoxes adds the times at which labs received the tube's boxes. A missing time is safe: it only makes a
// test look older.
func (r *Reader) readBoxes(it Iterator) {
	if r.held.boxCount > maxTubeBoxes {
		return
	}
	for boxes := row(r.held.boxes); len(boxes) > 0; {
		r.prefix = nameKey(r.prefix[:0], tagBox, boxes.text())
		r.subjects = append(r.subjects, Subject(r.prefix))
		for ok, rows := it.Seek(r.prefix), 0; ok && rows < maxTubeRows; ok, rows = it.Next(), rows+1 {
			if key := it.Key(); len(key) > len(r.prefix) {
				rest := row(key[len(r.prefix)+1:])
				r.held.receptions = append(r.held.receptions, rest.time())
			}
		}
	}
}

// test combines a swab with the results of its sampling, and with the time at which a lab received that sampling.
func (r *Reader) test(s *swab) nucleicpb.Test {
	t := &r.tubes[s.tube]
	out := nucleicpb.Test{Tube: r.text(s.name), Pool: nucleicpb.Pool(s.pool), SampledAt: s.sampledAt}
	uses := r.held.usesFor(t, s.sampledAt)
	k := nucleicpb.UseAt(uses, s.sampledAt)
	if k < 0 {
		return out
	}
	v := &uses[k].Verdict
	if v.Outcome == nucleicpb.OutcomeNegative && nucleicpb.MayBeNext(uses, k) {
		v = new(nucleicpb.Verdict) // the negative may be the next sampling's, so it does not count yet
	}
	out.ReceivedAt, out.TestedAt, out.ReportedAt, out.Outcome, s.result = v.ReceivedAt, v.TestedAt, v.ReportedAt, v.Outcome, v.Revision
	s.findings, out.Pool = cmp.Or(uses[k].Findings(), t.finding.String()), r.held.poolOf(s, t, uses, k, out.Counts())
	if out.ReceivedAt == 0 {
		until := int64(math.MaxInt64)
		if k+1 < len(uses) {
			until = uses[k+1].Opened
		}
		out.ReceivedAt = firstWithin(sliceOf(r.held.receptions, t.receptions), uses[k].Opened, until)
	}
	return out
}

// usesFor returns a tube's samplings as they apply to a person who was swabbed at the given times.
func (h *tubeRows) usesFor(t *tube, sampledAt ...int64) []nucleicpb.Use {
	if !t.unbound {
		return sliceOf(h.uses, t.uses)
	}
	h.own = append(h.own[:0], sliceOf(h.spans, t.spans)...)
	for _, at := range sampledAt {
		h.own = append(h.own, nucleicpb.SpanOf(at))
	}
	slices.Sort(h.own)
	h.ownUses = nucleicpb.AppendUsesBeside(h.ownUses[:0], slices.Compact(h.own), sliceOf(h.results, t.results), sliceOf(h.voided, t.voided))
	return h.ownUses
}

// firstWithin returns the earliest of the times between from and until, or 0 if there is none. It allows for
// clock skew at from.
func firstWithin(times []int64, from, until int64) (first int64) {
	for _, at := range times {
		within := !nucleicpb.Stale(from, at) && at < until
		if within && (first == 0 || at < first) {
			first = at
		}
	}
	return first
}
