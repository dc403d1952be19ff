package findings

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"qianma/cluster/machine"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/synthetic"
	pb "qianma/nucleic/nucleicpb"
)

// Uncounted is the digest of a stored finding that adds to no sum, because its test will be reported again.
var Uncounted [pb.DigestSize]byte

// digest identifies an item that is counted once a day: a lab's test of a tube, or a person's swab in a tube.
func (x *Rules) digest(tube, who, disease, test []byte, at int64) []byte {
	content := fmt.Sprintf("%q %q %q %q %d", tube, who, disease, test, pb.DayOf(at))
	if x.Hasher == nil {
		sum := sha256.Sum256([]byte(content))
		return sum[:pb.DigestSize]
	}
	sum := x.Hasher.Person(identity.Document{Kind: "count", Number: content})
	return sum[:]
}

// supersedes reports whether m supersedes existing, which has the same digest.
func supersedes(m, existing *pb.Counted) bool {
	return cmp.Or(cmp.Compare(m.ReportedAt, existing.ReportedAt), cmp.Compare(m.Status, existing.Status),
		cmp.Compare(m.Outcome.Gravity(), existing.Outcome.Gravity()), cmp.Compare(m.Outcome, existing.Outcome)) > 0
}

// isCounted reports whether m was counted before, even if a later report has superseded it.
func isCounted(r machine.Reader, m *pb.Counted) bool {
	raw, ok := r.Get(countKey(m.Day, m.Digest))
	if ok && !bytes.Equal(replacedKey(&decodeCopy(raw).Counted), replacedKey(m)) {
		_, ok = r.Get(replacedKey(m))
	}
	return ok
}

// foldCount keeps the latest count for a digest in tableCount. The superseded count goes to tableReplaced, so
// that it is recognised if it is sent again.
func foldCount(tx machine.Tx, m *pb.Counted) {
	if isCounted(tx, m) {
		return
	}
	if raw, ok := tx.Get(countKey(m.Day, m.Digest)); ok {
		replaced := &decodeCopy(raw).Counted
		if supersedes(replaced, m) {
			m, replaced = replaced, m
		}
		tx.Set(replacedKey(replaced), replaced.AppendFact(nil))
	}
	tx.Set(countKey(m.Day, m.Digest), m.AppendFact(nil))
}

func (x *Rules) countReport(r machine.Reader, found *pb.Found) machine.Decision {
	if res := &found.Result; synthetic.IsLabel(string(res.Tube)) {
		return x.countSynthetic(r, res.Tube, res.Lab, res.TestedAt)
	}
	m := found.Counted()
	if isCounted(r, m) {
		return duplicate
	}
	m.Mark = x.reportMark(found.Result.Tube, found.Result.TestedAt)
	return accepted(Counted, m.AppendFact(nil))
}

// Count is how many tests of a day had an outcome. If Test is empty, it counts swabs that were not stored.
type Count struct {
	Day           uint32
	Disease, Test string
	Outcome       pb.Outcome
	N             int
}

// Counts sums the days from first to last, in order. It returns false if they have more than limit tests.
// After a restore into another number of shards, two shards may count the same test, so Counts merges rows by digest.
func Counts(shards []machine.Reader, first, last uint32, limit int) (out []Count, ok bool) {
	var f pb.Fact
	t := tally{reports: map[[pb.DigestSize]byte]talliedReport{}, sums: map[Count]*Count{}}
	for _, r := range shards {
		r.Scan(countKey(first, nil), countKey(last+1, nil), func(_, raw []byte) bool {
			_, _ = f.Decode(raw) // Fold has validated the fact
			t.add(&f.Counted)
			return len(t.reports) <= limit
		})
	}
	return t.finish(), len(t.reports) <= limit
}

// tally collects the latest report for each digest.
type tally struct {
	reports map[[pb.DigestSize]byte]talliedReport
	sums    map[Count]*Count // a key's N is always 0
}

type talliedReport struct {
	sum     *Count // the sum that the report adds to
	outcome pb.Outcome
	status  pb.Status
	at      int64
}

func (t *tally) add(m *pb.Counted) {
	digest := [pb.DigestSize]byte(m.Digest)
	if digest == Uncounted {
		return
	}
	existing, seen := t.reports[digest]
	if seen && !supersedes(m, &pb.Counted{Outcome: existing.outcome, Status: existing.status, ReportedAt: existing.at}) {
		return
	}
	key := Count{Day: m.Day, Disease: string(m.Disease), Test: string(m.Test), Outcome: m.Outcome}
	if t.sums[key] == nil {
		t.sums[key] = new(key)
	}
	t.reports[digest] = talliedReport{t.sums[key], m.Outcome, m.Status, m.ReportedAt}
}

// finish counts the reports that are not withdrawn, and returns the non-zero sums in order.
func (t *tally) finish() (out []Count) {
	for _, r := range t.reports {
		if r.status != pb.StatusWithdrawn {
			r.sum.N++
		}
	}
	for _, c := range t.sums {
		if c.N > 0 {
			out = append(out, *c)
		}
	}
	slices.SortFunc(out, func(a, b Count) int {
		return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Disease, b.Disease), cmp.Compare(a.Test, b.Test), cmp.Compare(a.Outcome, b.Outcome))
	})
	return out
}

// CountResult counts a COVID-19 result. It returns false during an outbreak of COVID-19, or if the result lacks a time.
func (x *Rules) CountResult(r machine.Reader, now int64, m *pb.Resulted) (_ machine.Decision, ok bool) {
	if x.Listing(r).Outbreaks.InForce(pb.COVID19, now) || lacksTimes(m) {
		return machine.Decision{}, false
	}
	return x.countReport(r, x.asFinding(m)), true
}

// asFinding converts a COVID-19 result for counting. Counts have no revisions, so a higher revision becomes a correction.
func (x *Rules) asFinding(m *pb.Resulted) *pb.Found {
	found := &pb.Found{Result: *m, Disease: []byte(pb.COVID19), Test: []byte("rna")}
	found.Digest = x.reportDigest(found, m.TestedAt)
	found.Result.Revision = 0
	if m.Revision > 1 && m.Status == pb.StatusFinal {
		found.Result.Status = pb.StatusCorrected
	}
	return found
}

// CountSwab counts a swab that names no disease. It returns false while any disease has an outbreak.
func (x *Rules) CountSwab(r machine.Reader, now int64, s *pb.Registered) (_ machine.Decision, ok bool) {
	if l := x.Listing(r); l.Outbreaks.InForce(pb.COVID19, now) || l.otherInForce(now) {
		return machine.Decision{}, false
	}
	return x.countSwab(r, now, []byte(pb.COVID19), s), true
}

// countSwab counts a swab. The digest omits the tube's mark if the swab is too old to get a finding in a later outbreak.
func (x *Rules) countSwab(r machine.Reader, now int64, disease []byte, s *pb.Registered) machine.Decision {
	if synthetic.IsLabel(string(s.Tube)) {
		return x.countSynthetic(r, s.Tube, s.Person, s.SampledAt)
	}
	unmarked := pb.Counted{Disease: bytes.Clone(disease), Day: pb.DayOf(s.SampledAt), Digest: x.digest(s.Tube, s.Person, disease, nil, s.SampledAt)}
	marked := unmarked
	marked.Digest = x.swabDigest(s.Tube, s.Person, disease, s.SampledAt)
	switch {
	case isCounted(r, &unmarked) || isCounted(r, &marked):
		return duplicate
	case now-s.SampledAt > (pb.Grace + pb.Reach).Milliseconds():
		return accepted(Counted, unmarked.AppendFact(nil))
	}
	return accepted(Counted, marked.AppendFact(nil))
}

// countSynthetic accepts a swab or report of a drill or load test. It stores a withdrawn count, which costs
// as much as a real count and adds to no sum. who is the person or the lab.
func (x *Rules) countSynthetic(r machine.Reader, tube, who []byte, at int64) machine.Decision {
	m := &pb.Counted{Day: pb.DayOf(at), Status: pb.StatusWithdrawn, Digest: x.digest(tube, who, nil, []byte("synthetic"), at)}
	if isCounted(r, m) {
		return duplicate
	}
	return accepted(Counted, m.AppendFact(nil))
}

// tubeMark returns the prefix that the digests of a tube's swabs share on one day.
func (x *Rules) tubeMark(tube []byte, at int64) []byte {
	return x.digest(tube, nil, nil, nil, at)[:pb.DigestSize/2]
}

func (x *Rules) swabDigest(tube, person, disease []byte, at int64) []byte {
	return slices.Concat(x.tubeMark(tube, at), x.digest(tube, person, disease, nil, at)[pb.DigestSize/2:])
}

// reportMark is the Mark of a tube's counted reports of one day of testing.
func (x *Rules) reportMark(tube []byte, at int64) []byte {
	return x.digest(tube, nil, nil, []byte("reports"), at)[:pb.DigestSize/2]
}

func (x *Rules) reportDigest(m *pb.Found, at int64) []byte {
	return x.digest(m.Result.Tube, m.Result.Lab, m.Disease, m.Test, at)
}
