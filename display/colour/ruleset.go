package colour

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"qianma/internal/domain/divisions"
)

// Display is what is shown for a level.
type Display struct {
	Colour  string `json:"colour"`
	Word    Text   `json:"word"`
	Managed bool   `json:"managed,omitempty"` // shown better than it is: "green, under management"
}

// Times a validity can be counted from.
const (
	FromSampled  = "sampled"
	FromReceived = "received"
	FromReported = "reported"
)

// RuleSet is the rules as data: what a decree can change.
type RuleSet struct {
	Name          string    `json:"name"`
	Version       uint32    `json:"version"`
	EffectiveFrom time.Time `json:"effective_from"`

	// Validity of a negative result.
	Validity struct {
		Hours       int    `json:"hours"`
		CountedFrom string `json:"counted_from"` // sampled, received or reported
	} `json:"validity"`
	// Unproven is the level without a negative result that still counts.
	Unproven string `json:"unproven"`

	PoolPositive Duration `json:"pool_positive"` // until the single retest
	Positive     Duration `json:"positive"`      // the person's own, whatever comes after
	Conflict     Duration `json:"conflict"`      // results that contradict one another
	Inconclusive Duration `json:"inconclusive"`  // until the next result
	Symptoms     Duration `json:"symptoms"`      // declared by the person
	Contact      Duration `json:"contact"`       // declared by the person

	// Data says when what is known counts as stale, and as no ground for green.
	Data struct {
		FreshSeconds   int64  `json:"fresh_seconds"`   // older, in any carrier: said in words
		TrustedSeconds int64  `json:"trusted_seconds"` // older, in every carrier: not green
		BlindLevel     string `json:"blind_level"`     // instead of green
		BlindColour    string `json:"blind_colour"`    // shown for it
		BlindWord      Text   `json:"blind_word"`
		StaleMark      Text   `json:"stale_mark"` // behind the word of any stale answer
	} `json:"data"`

	// Restrictions says, for each cause, what level it asks for and for how
	// long, where whoever imposes it does not say.
	Restrictions map[string]Duration `json:"restrictions"`

	// Measures are what is ordered, by cause.
	Measures map[string]Measure `json:"measures,omitempty"`
	// Shorten limits the restrictions that were imposed before this rule set began. For each cause, it has
	// the hours from a restriction's start after which it ends at the latest. With 0 it ends at once.
	Shorten map[string]int `json:"shorten,omitempty"`
	// TakesBack names the rule set that this one reverts ("guizhou@3"). The revert undoes its shortening.
	TakesBack string `json:"takes_back,omitempty"`
	Origin    `json:"-"`

	Display map[string]Display `json:"display"` // by level
	Words   map[Code]Text      `json:"words"`   // sentences by reason; missing ones are the built-in ones

	// Offices has the office responsible for restrictions, by division.
	Offices map[string]Office `json:"offices,omitempty"`

	AreaRefresh AreaRefresh `json:"area_refresh,omitzero"`
	Trips       Trips       `json:"trips,omitzero"`
	Grace       Grace       `json:"grace,omitzero"`
	// ValidityInTokens lets tokens state a test's remaining validity in their level, which then exceeds 5.
	// If it is nil, they do so only for a valid test that is too old for their flags.
	ValidityInTokens *bool `json:"validity_in_tokens,omitzero"`

	ready compiled
}

// Duration is a level that holds for a number of hours.
type Duration struct {
	Level string `json:"level"`
	Hours int    `json:"hours"`
}

// compiled is a rule set as Evaluate uses it.
type compiled struct {
	ref           string // "guizhou@3"
	effectiveFrom int64
	rules         [sha256.Size]byte // digest of the rules, without their version, start and shortening
	validity      int64
	unproven      Level
	blind         Level
	blindColour   Colour
	fresh         int64
	trusted       int64
	level         [Purple + 1]shown
	words         [codeCount][2]template
	offices       map[string]Office // by the division's prefix
	measures      map[Code]*Measure

	poolPositive, positive, conflict, inconclusive, symptoms, contact span
}

type span struct {
	level Level
	ms    int64
}

type shown struct {
	colour  Colour
	managed bool
	word    Text
}

const (
	hour = int64(time.Hour / time.Millisecond)
	// maxHours bounds every duration of a rule set: ten years.
	maxHours = 10 * 366 * 24
	// MaxRuleSet bounds the document of a rule set, in bytes.
	MaxRuleSet = 64 << 10
)

// Ref names the rule set and its version: "guizhou@3".
func (rs *RuleSet) Ref() string { return rs.ready.ref }

// Fresh reports whether data as of a moment is still fresh at another.
func (rs *RuleSet) Fresh(now, asOf int64) bool { return now-asOf <= rs.ready.fresh }

// Reach returns for how long after sampling a test can still decide a colour. If validity counts from reception or
// report, it adds 30 days for that delay.
func (rs *RuleSet) Reach() time.Duration {
	r := &rs.ready
	valid := r.validity + int64(rs.Grace.ExtraHours)*hour
	if rs.Validity.CountedFrom != FromSampled {
		valid += 30 * 24 * hour
	}
	return time.Duration(max(valid, r.positive.ms, r.poolPositive.ms, r.conflict.ms, r.inconclusive.ms)) * time.Millisecond
}

// Names checks that every cause in the rule set is known. Call it before publishing, because a misspelt cause could no
// longer be imposed. A stored rule set is used without this check.
func (rs *RuleSet) Names() error {
	var faults []error
	check := func(field string, causes iter.Seq[string]) {
		for _, name := range slices.Sorted(causes) {
			if n, ok := codeNumber[Code(name)]; !ok || n >= codeNumber[Restricted] {
				faults = append(faults, fmt.Errorf("%s.%s: no such cause; did you mean %s?", field, name, closestCode(name, codes[:codeNumber[Restricted]])))
			}
		}
	}
	check("restrictions", maps.Keys(rs.Restrictions))
	check("measures", maps.Keys(rs.Measures))
	check("shorten", maps.Keys(rs.Shorten))
	return errors.Join(faults...)
}

// closestCode returns the known code with the smallest edit distance to word.
func closestCode(word string, known []Code) (best Code) {
	least := math.MaxInt
	for _, k := range known {
		if d := editDistance(strings.ToLower(word), string(k)); d < least {
			best, least = k, d
		}
	}
	return best
}

// editDistance returns the Levenshtein distance between the first 64 bytes of a, and b.
func editDistance(a, b string) int {
	a = a[:min(len(a), 64)]
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		last := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := last
			if a[i] != b[j] {
				change++
			}
			last, row[j+1] = row[j+1], min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// For returns the level and the duration that the rule set gives a cause.
func (rs *RuleSet) For(cause string) (Level, time.Duration, bool) {
	d, ok := rs.Restrictions[cause]
	l, _ := ParseLevel(d.Level)
	return l, time.Duration(d.Hours) * time.Hour, ok
}

// Active returns the rule set in force at now, in Unix milliseconds: the set that began last, and among those the highest
// version. If a scheduled set is cancelled ("called off"), neither it, nor the cancelling set, nor a set that it had
// replaced ever begins. The order of sets does not matter, unless two share both a start and a version.
func Active(sets []*RuleSet, now int64) *RuleSet {
	var best *RuleSet
	for _, rs := range slices.Backward(sets) {
		if rs.Begins() > now {
			continue
		}
		newer := best == nil || order(rs, best) >= 0
		if newer && !calledOff(sets, rs) {
			best = rs
		}
	}
	return best
}

// calledOff reports whether rs never begins: it is a call-off, or a call-off for the same moment knew of it.
func calledOff(sets []*RuleSet, rs *RuleSet) bool {
	return slices.ContainsFunc(sets, func(off *RuleSet) bool {
		if off.TakesBack == "" || off.Begins() != rs.Begins() {
			return false
		}
		if off != rs {
			if knew := order(rs, off) <= 0 && off.saw(rs); !knew {
				return false
			}
		}
		return slices.ContainsFunc(sets, func(planned *RuleSet) bool { return callsOff(sets, off, planned) })
	})
}

func order(a, b *RuleSet) int {
	return cmp.Or(cmp.Compare(a.ready.effectiveFrom, b.ready.effectiveFrom), cmp.Compare(a.Version, b.Version))
}

// Retracts reports whether back declares rs a mistake. If several rule sets share the version, back
// picks among them by their start. If none has that start, back retracts them all.
func Retracts(sets []*RuleSet, back, rs *RuleSet) bool {
	if back.TakesBack != rs.Ref() || !back.saw(rs) {
		return false
	}
	picked := func(o *RuleSet) bool { return o.Ref() == rs.Ref() && o.Begins() == back.TakesBackFrom }
	return picked(rs) || !slices.ContainsFunc(sets, picked)
}

// callsOff reports whether rs cancelled planned before it began, by restoring earlier rules for the same moment.
func callsOff(sets []*RuleSet, rs, planned *RuleSet) bool {
	if rs.TakesBack == "" || rs.ready.effectiveFrom != planned.ready.effectiveFrom {
		return false
	}
	if !Retracts(sets, rs, planned) || order(planned, rs) >= 0 {
		return false
	}
	restored := func(o *RuleSet) bool { return order(o, planned) < 0 && o.ready.rules == rs.ready.rules }
	return rs.TakesBackFrom == rs.Begins() || slices.ContainsFunc(sets, restored)
}

// Shortening returns the rule sets that shorten earlier restrictions, except those that never began or were reverted.
func Shortening(sets []*RuleSet) (out []*RuleSet) {
	for _, rs := range standingSets(sets, nil) {
		if len(rs.Shorten) > 0 {
			out = append(out, rs)
		}
	}
	return out
}

// Undone returns the rule set that next would replace at the same start, if that set shortens more than next or is a
// revert. Publishing next would undo that effect. Otherwise Undone returns nil.
func Undone(sets []*RuleSet, next *RuleSet) *RuleSet {
	old := Active(sets, next.Begins())
	if old == nil || old.Begins() != next.Begins() || order(old, next) >= 0 {
		return nil
	}
	if old.TakesBack != "" {
		return old
	}
	if slices.Contains(Shortening(sets), old) {
		for cause, hours := range old.Shorten {
			if kept, ok := next.Shorten[cause]; !ok || kept > hours {
				return old
			}
		}
	}
	return nil
}

func began(sets []*RuleSet, rs *RuleSet) bool { return Active(sets, rs.ready.effectiveFrom) == rs }

// standingSets returns the rule sets that begin and are not reverted, in order. A revert is a copy of an earlier set.
// Reverting that copy also drops the set that it restored, but no other set with equal rules. mistake is a set that is
// about to be reverted, or nil.
func standingSets(sets []*RuleSet, mistake *RuleSet) (out []*RuleSet) {
	original := map[*RuleSet]*RuleSet{}
	drop := func(back *RuleSet) {
		if back.Retracted != nil {
			out = slices.DeleteFunc(out, back.Retracted)
			return
		}
		for rs, of := range original {
			if Retracts(sets, back, rs) {
				out = slices.DeleteFunc(out, func(o *RuleSet) bool { return original[o] == of })
			}
		}
	}
	for _, rs := range slices.SortedStableFunc(slices.Values(sets), order) {
		if !began(sets, rs) {
			continue
		}
		original[rs] = rs
		if rs.TakesBack != "" {
			drop(rs)
			for _, o := range out {
				gone := func(back *RuleSet) bool {
					return back.Retracted != nil && back.Concurrent(rs) && back.Retracted(original[o])
				}
				if o.ready.rules == rs.ready.rules && !slices.ContainsFunc(sets, gone) {
					original[rs] = original[o]
				}
			}
		}
		out = append(out, rs)
	}
	if mistake != nil {
		drop(&RuleSet{TakesBack: mistake.Ref(), Origin: Origin{TakesBackFrom: mistake.Begins()}})
	}
	return slices.DeleteFunc(out, func(rs *RuleSet) bool { return TakenBack(sets, rs) })
}

// TakenBack reports whether another rule set reverts rs.
func TakenBack(sets []*RuleSet, rs *RuleSet) bool {
	return slices.ContainsFunc(sets, func(o *RuleSet) bool { return Retracts(sets, o, rs) && (began(sets, o) || callsOff(sets, o, rs)) })
}

// Mistaken reports whether a rule set was taken back, by its own name or by that of a copy which had restored it.
func Mistaken(sets []*RuleSet, rs *RuleSet) bool {
	if TakenBack(sets, rs) {
		return true
	}
	laterRetraction := slices.ContainsFunc(sets, func(o *RuleSet) bool { return o.TakesBack != "" && order(rs, o) < 0 })
	return laterRetraction && began(sets, rs) && !slices.Contains(standingSets(sets, nil), rs)
}

// Retraction makes the rule set that takes back one that is in force, or is going to be. It puts in force the
// newest earlier rules that were never taken back: from now on, or from when the mistaken set was to begin.
// It returns nil if there are no such rules.
func Retraction(sets []*RuleSet, named *RuleSet, now int64) *RuleSet {
	var version uint32
	for _, rs := range sets {
		version = max(version, rs.Version)
	}
	var before *RuleSet
	for _, rs := range standingSets(sets, named) {
		if order(rs, named) < 0 {
			before = rs
		}
	}
	if before == nil {
		return nil
	}
	begins := max(now, named.Begins())
	out := *before
	out.Version, out.EffectiveFrom = version+1, time.UnixMilli(begins).UTC()
	out.TakesBack, out.Origin = named.Ref(), Origin{TakesBackFrom: named.Begins()}
	out.Shorten = nil // the restored set has already shortened, when it first began
	return &out
}

// Ends returns when the rule set, which starts at begins, ends an earlier restriction. ok is false if it does not shorten
// the cause, or the restriction was not imposed before begins.
func (rs *RuleSet) Ends(cause string, imposed, from, begins int64) (at int64, ok bool) {
	hours, ok := rs.Shorten[cause]
	return max(begins, from+int64(hours)*hour), ok && imposed < begins
}

// Begins returns when the rule set comes into force, in Unix milliseconds.
func (rs *RuleSet) Begins() int64 { return rs.ready.effectiveFrom }

// MeasureOf returns the rule set's measure for a cause, or nil.
func (rs *RuleSet) MeasureOf(cause Code) *Measure { return rs.ready.measures[cause] }

// OfficeOf returns the office of a division, or else of the smallest enclosing division that has an office.
func (rs *RuleSet) OfficeOf(division string) (Office, bool) {
	for code := divisions.Code(division).Prefix(); len(code) >= 2; code = parentPrefix(code) {
		if o, ok := rs.ready.offices[code]; ok {
			return o, true
		}
	}
	return Office{}, false
}
