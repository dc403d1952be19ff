package findings

import (
	"bytes"
	"slices"
	"time"

	"qianma/cluster/machine"
	pb "qianma/nucleic/nucleicpb"
)

// A twin is a second registration of a swab, for a disease that was found in the swab. Twins are needed because
// a middle store does not keep where a COVID-19 swab was taken, and because a swab for a third disease is deleted
// with that disease's outbreak. After a partition, a swab and a finding can meet without any command being
// validated, so the leader scans for missing twins.

// missingTwins returns a fact for each twin that a tube lacks.
func (x *Rules) missingTwins(q Request, tube []byte) (facts [][]byte) {
	l := x.Label(q.Reader, tube)
	for _, s := range l.Swabs {
		if s.Void || pb.IsNameless(s.Person) || TooLate(q.Reader, q.Head, &s.Registered) != "" {
			continue
		}
		twin := s.Registered
		twin.Tube, twin.Division = tube, divisionOf(&twin)
		twin.Listed, twin.Recalls, twin.Again, twin.DoorAt = 0, nil, 1, 0 // in a Sampled, Again marks a twin
		for _, disease := range twinDiseases(l, &s) {
			isRegistered := func(o pb.Specimen) bool {
				return bytes.Equal(o.Disease, disease) && o.Rev() >= s.Rev() && o.Near(s.Person, s.SampledAt)
			}
			if !slices.ContainsFunc(l.Swabs, isRegistered) && x.Listing(q.Reader).wouldStore(disease, s.SampledAt, q.Now) {
				facts = append(facts, (&pb.Sampled{Tube: tube, Disease: disease, Swab: twin.Append(nil)}).AppendFact(nil))
			}
		}
	}
	return slices.CompactFunc(facts, bytes.Equal)
}

// twinDiseases returns the diseases for which a swab must be registered. A COVID-19 revision also needs the diseases
// of the swabs that it replaces: after the person is erased, only a Sampled keeps those swabs void.
func twinDiseases(l *pb.Label, s *pb.Specimen) (diseases [][]byte) {
	for _, a := range l.Assays(s) {
		lacksPlace := a.Grave() && !bytes.Equal(a.Division, divisionOf(&s.Registered))
		if !isForCovid(*s) || lacksPlace {
			diseases = append(diseases, a.Disease)
		}
	}
	if !isForCovid(*s) || s.Rev() == 1 {
		return diseases
	}
	for _, o := range l.Swabs {
		if isForCovid(o) {
			continue
		}
		replaced := o.Rev() < s.Rev() && o.Near(s.Person, s.SampledAt)
		if replaced && o.Rev() > l.VoidedAt(o.Person, o.SampledAt) {
			diseases = append(diseases, o.Disease)
		}
	}
	slices.SortFunc(diseases, bytes.Compare)
	return diseases
}

// DecideTwin validates a command from Twins, which is a Sampled that names only a tube. It returns false if no twin is missing.
func (x *Rules) DecideTwin(q Request, m *pb.Sampled) (_ machine.Decision, ok bool) {
	if m.Swab == nil && m.Void == nil {
		if facts := x.missingTwins(q, m.Tube); len(facts) > 0 {
			return accepted("", facts[0]), true
		}
	}
	return machine.Decision{}, false
}

// twinScanInterval is the interval between scans of an unchanged shard. An outbreak can come into force without a write.
const twinScanInterval = time.Minute

// TwinCursor is the position of a leader's scan for missing twins.
type TwinCursor struct {
	from  []byte
	asOf  int64     // the shard's time when the scan began
	began time.Time // when the scan began; zero if the scan has found a missing twin
}

// Advance calls twins for the next part of the shard. If a full scan found nothing and the shard has not changed,
// Advance does nothing until twinScanInterval has passed.
func (c *TwinCursor) Advance(asOf int64, now time.Time, twins func(from []byte) (commands [][]byte, next []byte)) (commands [][]byte) {
	if c.from == nil {
		if asOf == c.asOf && now.Sub(c.began).Abs() < twinScanInterval {
			return nil
		}
		c.asOf, c.began = asOf, now
	}
	commands, c.from = twins(c.from)
	if len(commands) > 0 {
		c.began = time.Time{}
	}
	return commands
}

// Bounds of one call of Twins.
const (
	twinRows  = 10_000
	twinTubes = 100
)

// Twins scans a part of the label table, and returns a command for each missing twin. A nil from starts a scan, and a nil
// next means that the scan is complete.
func (x *Rules) Twins(q Request, from []byte) (commands [][]byte, next []byte) {
	if !x.Listing(q.Reader).otherInForce(q.Now) {
		return nil, nil
	}
	if from == nil {
		from = []byte{tableLabel}
	}
	candidates, swabbed, next := scanForTwins(q.Reader, from)
	for _, tube := range swabbed {
		revised := slices.ContainsFunc(x.Plain(q.Reader, tube).Swabs, func(s pb.Specimen) bool { return s.Rev() > 1 })
		if revised && !slices.ContainsFunc(candidates, func(other []byte) bool { return bytes.Equal(other, tube) }) {
			candidates = append(candidates, tube)
		}
	}
	for _, tube := range candidates {
		for range x.missingTwins(q, tube) {
			commands = append(commands, (&pb.Sampled{Tube: tube}).AppendFact(nil))
		}
	}
	return commands, next
}

// scanForTwins reads whole tubes until it reaches twinRows or twinTubes. Candidates are the tubes with
// a non-negative finding or with rows for several diseases. Swabbed are the tubes with a Sampled.
func scanForTwins(r machine.Reader, from []byte) (candidates, swabbed [][]byte, next []byte) {
	var f pb.Fact
	var previousTube, previousDisease []byte
	rows := 0
	r.Scan(from, []byte{tableLabel + 1}, func(key, raw []byte) bool {
		kind, _ := f.Decode(raw)
		rows++
		sameTube := bytes.Equal(f.Tube(), previousTube)
		full := rows > twinRows || len(candidates) >= twinTubes
		if full && !sameTube {
			next = bytes.Clone(key)
			return false
		}

		disease := f.Sampled.Disease
		if kind == pb.KindFound {
			disease = f.Found.Disease
		} else {
			swabbed = appendTube(swabbed, f.Tube())
		}
		nonNegative := kind == pb.KindFound && f.Found.Result.Outcome != pb.OutcomeNegative
		mixesDiseases := sameTube && !bytes.Equal(disease, previousDisease)
		if nonNegative || mixesDiseases {
			candidates = appendTube(candidates, f.Tube())
		}
		previousTube = append(previousTube[:0], f.Tube()...)
		previousDisease = append(previousDisease[:0], disease...)
		return true
	})
	return candidates, swabbed, next
}

// appendTube appends a copy of tube, unless tube is already the last element.
func appendTube(tubes [][]byte, tube []byte) [][]byte {
	if n := len(tubes); n > 0 && bytes.Equal(tubes[n-1], tube) {
		return tubes
	}
	return append(tubes, bytes.Clone(tube))
}
