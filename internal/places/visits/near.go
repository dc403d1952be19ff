package visits

import (
	"fmt"
	"iter"
	"slices"

	"github.com/golang/geo/s1"
	"github.com/golang/geo/s2"

	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
	"qianma/internal/places/store"
)

const (
	nearTime    = 10 * minute
	earthRadius = 6_371_010 // metres
)

// bucket is an hour at a venue or in a cell.
type bucket struct {
	hour  int64
	venue string
	cell  s2.CellID
}

func (b bucket) group() string { return fmt.Sprintf("at %d %d %s", b.hour, uint64(b.cell), b.venue) }

func endOf(v *factpb.Visit) int64 { return v.At + int64(v.Minutes)*minute }

// LastMet returns the start of two overlapping visits' overlap on their last common day, as of now.
func LastMet(a, b *factpb.Visit, now int64) int64 {
	return max(a.At, b.At, daykeys.DayOf(min(endOf(a)-1, endOf(b)-1, now)).Start())
}

// bucketsAround returns the buckets that may hold visits which overlap v.
func bucketsAround(v *factpb.Visit, radius s1.Angle) (all []bucket) {
	from, until, cells := v.At-maxMinutes*minute, endOf(v), s2.CellUnion{0}
	if v.Venue == "" {
		coverer := s2.RegionCoverer{MinLevel: groupLevel, MaxLevel: groupLevel, MaxCells: 64}
		from, until, cells = v.At-nearTime, v.At+nearTime, coverer.Covering(s2.CapFromCenterAngle(s2.CellID(v.Cell).Point(), radius))
	}
	for h := from / hour; h <= until/hour; h++ {
		for _, cell := range cells {
			all = append(all, bucket{h, v.Venue, cell})
		}
	}
	return all
}

func overlap(a, b *factpb.Visit, radius s1.Angle) bool {
	if a.Venue != "" || b.Venue != "" {
		return a.Venue == b.Venue && a.At < endOf(b) && b.At < endOf(a)
	}
	return max(a.At-b.At, b.At-a.At) <= nearTime && s2.CellID(a.Cell).Point().Distance(s2.CellID(b.Cell).Point()) <= radius
}

// capLength caps a visit's length at the longest stay that its venue's posters now state. A correction never lengthens a
// visit, or an officer could choose the hours that a search decrypts.
func capLength(v *factpb.Visit, history []*factpb.Venue) {
	var longest *factpb.Venue
	for _, poster := range history {
		if current := currentPoster(history, poster); v.At < current.Until && (longest == nil || current.Minutes > longest.Minutes) {
			longest = current
		}
	}
	if longest != nil && longest.Minutes < v.Minutes {
		v.Type, v.Minutes = longest.Type, longest.Minutes
	}
}

// MayBeApart reports whether two visits that met may have been to two venues under one code.
func MayBeApart(held store.Held, a, b *factpb.Visit) bool {
	if a.Venue == "" {
		return false
	}
	history := held.Venue(a.Venue)
	return isShared(history, a.At) || isShared(history, b.At)
}

// Near yields each pair of a person's visit and an overlapping visit. The person's visits must start at or after from, and
// have arrived before received. It decrypts no other place or hour, and omits visits that no consent covers.
func Near(held store.Held, p factpb.Person, from, received int64, metres uint32) iter.Seq2[*factpb.Visit, *factpb.Visit] {
	radius, consents := s1.Angle(metres)/earthRadius, map[factpb.Person]Consent{}
	covered := func(v *factpb.Visit) bool {
		if _, known := consents[v.Person]; !known {
			consents[v.Person] = ConsentOf(held, v.Person)
		}
		return consents[v.Person].Covers(v)
	}
	buckets, venues := map[bucket][]*factpb.Visit{}, map[string][]*factpb.Venue{}
	for _, v := range Of(held, p) {
		venues[v.Venue] = held.Venue(v.Venue)
		if v.At >= from && v.Received < received && covered(v) && !slices.ContainsFunc(venues[v.Venue], isPrivate) {
			capLength(v, venues[v.Venue])
			for _, b := range bucketsAround(v, radius) {
				buckets[b] = append(buckets[b], v)
			}
		}
	}
	return func(yield func(own, other *factpb.Visit) bool) {
		for b, own := range buckets {
			for _, other := range b.open(held) {
				capLength(other, venues[b.venue])
				for _, v := range own {
					if other.Person != p && overlap(v, other, radius) && covered(other) && !yield(v, other) {
						return
					}
				}
			}
		}
	}
}

func (b bucket) open(held store.Held) (all []*factpb.Visit) {
	day := daykeys.DayOf(b.hour * hour)
	for _, body := range held.Days(day, day).Group(b.group()) {
		if v, ok := body.(*factpb.Visit); ok {
			all = append(all, v)
		}
	}
	return all
}
