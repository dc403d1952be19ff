package outbreaks

import (
	"bytes"
	"cmp"
	"crypto/subtle"
	"fmt"
	"math"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
)

// The keys, all in shard 0:
//
//	'E' 'p' disease, 0, id           -> DiseasePublished
//	'E' 'o' disease, 0, place, 0, id -> OutbreakDecided; the province's place is empty
//	'E' 'd'                          -> the XOR of the ids of all those facts, which invalidates the cached Reading
var (
	editionsPrefix  = []byte{stored.SpaceDisease, 'p'}
	decisionsPrefix = []byte{stored.SpaceDisease, 'o'}
	digestKey       = []byte{stored.SpaceDisease, 'd'}
)

func editionPrefix(id string) []byte { return slices.Concat(editionsPrefix, []byte(id+"\x00")) }

func decisionPrefix(id, division string) []byte {
	return slices.Concat(decisionsPrefix, []byte(id+"\x00"+placeOf(division)+"\x00"))
}

// placeOf returns a division's part of a key. It is empty for the province, because the state machine does not know the province's code.
func placeOf(division string) string {
	if strings.HasSuffix(division, "0000") {
		return ""
	}
	return division
}

func digestOf(r machine.Reader) (digest displaypb.ID) {
	raw, _ := r.Get(digestKey)
	copy(digest[:], raw)
	return digest
}

func fold(c kinds.Change, prefix []byte) {
	key := append(prefix, c.ID[:]...)
	if _, exists := c.Tx.Get(key); !exists {
		digest := digestOf(c.Tx)
		subtle.XORBytes(digest[:], digest[:], c.ID[:])
		c.Tx.Set(key, c.Fact)
		c.Tx.Set(digestKey, digest[:])
	}
}

// factsUnder returns the facts under a key prefix, in key order.
func factsUnder[F displaypb.Body](r machine.Reader, prefix []byte) (all []F) {
	r.Scan(prefix, stored.After(prefix), func(_, value []byte) bool {
		f, _ := displaypb.Decode(value) // the fact was validated before it was stored
		all = append(all, f.(F))
		return true
	})
	return all
}

// groupConsecutive groups consecutive facts that have the same key.
func groupConsecutive[F any](facts []F, key func(F) string) (all [][]F) {
	for i, f := range facts {
		if i == 0 || key(f) != key(facts[i-1]) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], f)
	}
	return all
}

// Disease is the edition in force: the edition with the highest number, and then the latest time.
type Disease struct {
	*displaypb.DiseasePublished
	File      *disease.File // nil if this build cannot parse the file
	Contested bool          // the other carrier concurrently published a different file

	editions []*displaypb.DiseasePublished // all editions, by number and then time
}

// Diseases are in the order of their ids.
type Diseases []*Disease

func readDiseases(r machine.Reader) (all Diseases) {
	facts := factsUnder[*displaypb.DiseasePublished](r, editionsPrefix)
	byDisease := func(f *displaypb.DiseasePublished) string { return f.Disease }
	for _, editions := range groupConsecutive(facts, byDisease) {
		slices.SortStableFunc(editions, func(a, b *displaypb.DiseasePublished) int {
			return cmp.Or(cmp.Compare(a.Edition, b.Edition), cmp.Compare(a.At, b.At))
		})
		d := &Disease{DiseasePublished: editions[len(editions)-1], editions: editions}
		if file, err := disease.Decode(d.Document); err == nil {
			d.File = file
		}
		d.Contested = isContested(editions)
		all = append(all, d)
	}
	return all
}

// isContested reports whether the carriers published different files under one edition number, and no later edition
// knew both. An edition's number is one more than the count of editions that its carrier knew.
func isContested(sorted []*displaypb.DiseasePublished) bool {
	if newest := sorted[len(sorted)-1]; int(newest.Edition) >= len(sorted) {
		return false
	}
	contested := false
	for i := 1; i < len(sorted); i++ {
		previous, f := sorted[i-1], sorted[i]
		switch {
		case f.Edition == previous.Edition:
			contested = contested || !bytes.Equal(f.Document, previous.Document)
		case int(f.Edition) == i+1: // f knew every earlier edition
			contested = false
		}
	}
	return contested
}

// Find returns the disease with the given id, or nil if it is not published.
func (all Diseases) Find(id string) *Disease {
	if i := slices.IndexFunc(all, func(d *Disease) bool { return d.Disease == id }); i >= 0 {
		return all[i]
	}
	return nil
}

// Files returns the disease files that this build can read.
func (all Diseases) Files() (files []*disease.File) {
	for _, d := range all {
		if d.File != nil {
			files = append(files, d.File)
		}
	}
	return files
}

// NextEdition is the number that a new edition gets.
func (all Diseases) NextEdition(id string) uint32 {
	if d := all.Find(id); d != nil {
		return uint32(len(d.editions)) + 1
	}
	return 1
}

// Before returns the file of the last edition whose number is below edition, or nil.
func (all Diseases) Before(id string, edition uint32) (document []byte) {
	if d := all.Find(id); d != nil {
		for _, f := range d.editions {
			if f.Edition < edition {
				document = f.Document
			}
		}
	}
	return document
}

// Outbreak is a disease in a division, from a declaration to its end. Callers must not modify an Outbreak.
type Outbreak struct {
	Disease     string
	Division    string // "": the province
	From, Until int64
	FirstFrom   int64  // the start of its series in this division: see seriesGap
	Ended       bool   // by a decision
	Source      string // the highest office that has declared or renewed the outbreak, or ""

	decisions []*displaypb.OutbreakDecided
}

// unending is the Until of the initial COVID-19 outbreak, which exists without a declaration.
const unending = math.MaxInt64

// InForce reports whether the outbreak has not ended. It ignores From: an outbreak applies as soon as its declaration is known.
func (o *Outbreak) InForce(now int64) bool { return !o.Ended && now < o.Until }

// Covers reports whether a division lies in the territory.
func (o *Outbreak) Covers(division string) bool {
	return o.Division == "" || colour.Within(division, o.Division)
}

func (o *Outbreak) id(declaredAt int64) string {
	return fmt.Sprint(o.Disease, "-", cmp.Or(o.Division, "province"), "-", declaredAt)
}

// sortDecisions orders decisions by time. A decision's Follows counts the decisions that its carrier knew,
// and at least that many come before it, regardless of clocks.
func sortDecisions(decisions []*displaypb.OutbreakDecided) {
	rank := map[string]int{actDeclared: 0, actRenewed: 1, actEnded: 2}
	slices.SortStableFunc(decisions, func(a, b *displaypb.OutbreakDecided) int {
		return cmp.Or(cmp.Compare(a.Follows, b.Follows), cmp.Compare(rank[a.Act], rank[b.Act]), cmp.Compare(a.At, b.At))
	})
	// Fill each position i with the earliest remaining decision that knew at most i others.
	for i := range decisions {
		earliest := i
		for j := i + 1; j < len(decisions) && int(decisions[j].Follows) <= i; j++ {
			if decisions[j].At < decisions[earliest].At {
				earliest = j
			}
		}
		f := decisions[earliest]
		copy(decisions[i+1:], decisions[i:earliest])
		decisions[i] = f
	}
}

// declaredAt returns the time of the outbreak's latest declaration, by which a renewal or an ending identifies
// the outbreak. It returns 1 for the undeclared COVID-19 outbreak, because a DeclaredAt of 0 means "not
// stated".
func (o *Outbreak) declaredAt() int64 {
	for _, f := range slices.Backward(o.decisions) {
		if f.Act == actDeclared {
			return f.At
		}
	}
	return 1
}

// targetOf returns the outbreak that a renewal or an ending applies to: the newest outbreak with a declaration
// that f can have known and that matches f.DeclaredAt, if set. If no declaration matches, it returns the oldest
// outbreak.
func targetOf(f *displaypb.OutbreakDecided, all []*Outbreak) *Outbreak {
	isKnownDeclaration := func(d *displaypb.OutbreakDecided) bool {
		named := f.DeclaredAt == 0 || f.DeclaredAt == d.At
		return d.Act == actDeclared && d.Follows < f.Follows && named
	}
	for _, o := range slices.Backward(all) {
		if slices.ContainsFunc(o.decisions, isKnownDeclaration) {
			return o
		}
	}
	return all[0]
}

// replayDecisions replays the decisions about a disease and a division, and returns the outbreaks, oldest first.
// Among concurrent decisions the later end wins, and an ending overrides every renewal.
func replayDecisions(id, division string, decisions []*displaypb.OutbreakDecided) (all []*Outbreak) {
	sortDecisions(decisions)
	o := &Outbreak{Ended: true}
	if id == disease.Covid && placeOf(division) == "" {
		o = &Outbreak{Disease: id, Until: unending}
		all = append(all, o)
	}
	for i, f := range decisions {
		if f.Act == actDeclared && !o.InForce(f.At) {
			o = &Outbreak{Disease: id, Division: placeOf(division), From: f.At, FirstFrom: f.At}
			if n := len(all); n > 0 && f.At-seriesGap <= all[n-1].Until {
				o.FirstFrom = min(f.At, all[n-1].FirstFrom)
			}
			all = append(all, o)
		}
		target := o
		if f.Act != actDeclared && len(all) > 0 {
			target = targetOf(f, all)
		}
		concurrent := int(f.Follows) < i
		target.apply(f, concurrent)
	}
	return all
}

// apply adds a decision to the outbreak. concurrent means that the decision's carrier had missed an earlier decision.
func (o *Outbreak) apply(f *displaypb.OutbreakDecided, concurrent bool) {
	o.decisions = append(o.decisions, f)
	switch {
	case f.Act == actEnded:
		o.Until = max(o.From, min(o.Until, f.At))
		o.Ended = true
	case f.Act == actRenewed && concurrent && !o.InForce(f.At):
	// A renewal during a partition does not revive an outbreak.
	case !o.Ended:
		o.Until = max(o.Until, f.Until)
		if o.Source == "" || access.Above(f.Source, o.Source) {
			o.Source = f.Source
		}
	}
}

// lastOf returns the newest outbreak of a disease in a division, or nil, and the number of decisions about that disease and division.
func lastOf(r machine.Reader, id, division string) (last *Outbreak, decisions uint32) {
	facts := factsUnder[*displaypb.OutbreakDecided](r, decisionPrefix(id, division))
	if all := replayDecisions(id, division, facts); len(all) > 0 {
		last = all[len(all)-1]
	}
	return last, uint32(len(facts))
}

func readOutbreaks(r machine.Reader) (all []*Outbreak) {
	if len(factsUnder[*displaypb.OutbreakDecided](r, decisionPrefix(disease.Covid, ""))) == 0 {
		all = replayDecisions(disease.Covid, "", nil)
	}
	decisions := factsUnder[*displaypb.OutbreakDecided](r, decisionsPrefix)
	byDiseaseAndPlace := func(f *displaypb.OutbreakDecided) string { return f.Disease + " " + placeOf(f.Division) }
	for _, facts := range groupConsecutive(decisions, byDiseaseAndPlace) {
		all = append(all, replayDecisions(facts[0].Disease, facts[0].Division, facts)...)
	}
	return all
}

// Touches reports whether an outbreak of a disease is in force in any part of a division.
func Touches(r machine.Reader, id, division string, now int64) bool {
	return slices.ContainsFunc(readOutbreaks(r), func(o *Outbreak) bool {
		if o.Disease != id || !o.InForce(now) {
			return false
		}
		return o.Covers(division) || colour.Within(o.Division, division)
	})
}

// HasCovidIn is like Touches for COVID-19, on a recent reading. Without a reading it returns true.
func (b *Board) HasCovidIn(division string, now int64) bool {
	r := b.Recent(now)
	return r == nil || r.Any(now, func(o *Outbreak) bool {
		overlaps := o.Covers(division) || colour.Within(o.Division, division)
		return o.Disease == disease.Covid && overlaps
	})
}
