package areas

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/store/kinds"
	"qianma/display/internal/store/stored"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/synthetic"
)

// Board caches the replica's areas in memory. It is safe for concurrent use.
type Board struct {
	core *core.Core
	mu   sync.Mutex // held while the areas are reloaded
	last atomic.Pointer[Reading]

	checked, changes atomic.Int64 // the time and core.Changes.Shared at recent's last check
}

// NewBoard returns a board that loads the areas on first use.
func NewBoard(c *core.Core) *Board {
	b := &Board{core: c}
	b.last.Store(&Reading{})
	return b
}

// Reading is an immutable snapshot of the areas. It is valid in [from, until), during which no area begins or
// ends.
type Reading struct {
	Edition *Edition // nil if no national list was uploaded
	Cities  []City   // the cities, nationwide, that have an area in force
	Places  []Place  // the places of the national list, unless the list has lapsed

	digest      displaypb.ID
	from, until int64
	areas       []*area         // by id, until shownTime after their ends
	inForce     int             // how many real areas are in force
	near        map[string]bool // the counties and townships with an area in force
}

// Edition describes the stored national list.
type Edition struct {
	Published kinds.Time `json:"published"`
	State     string     `json:"state"` // fresh, old, or lapsed (no longer used)
	Areas     uint32     `json:"areas"`
}

// City is a prefecture, a municipality, or a county directly under its province.
type City struct {
	Province string `json:"province"` // the province's code
	Name     string `json:"name"`
	Division string `json:"division,omitempty"` // empty if unknown
	High     uint32 `json:"high"`
	Medium   uint32 `json:"medium"`
}

// Read returns the replica's current areas. It fails while the replica is catching up, because an empty reading
// would wrongly say that there are no areas.
func (b *Board) Read() (*Reading, error) {
	if b.core.IsUnknown(shard) {
		return nil, errCatchingUp
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.reload(b.core.Now())
}

// The lengths of the prefixes of a division's code: 520103 lies in province 52 and city 5201.
const (
	provinceDigits = 2
	cityDigits     = 4
	countyDigits   = 6
)

const checkEvery = 1000 // milliseconds

// recent is like Read, but never fails or waits for another goroutine's read: it then returns the last reading.
// Requests for health codes use it.
func (b *Board) recent(now int64) *Reading {
	checked, changes := b.checked.Load(), b.core.Changes.Shared.Load()
	due := changes != b.changes.Load() || max(now-checked, checked-now) >= checkEvery
	if due && b.mu.TryLock() {
		defer b.mu.Unlock()
		b.checked.Store(now)
		b.changes.Store(changes)
		_, _ = b.reload(now) // after an error, the last reading stays in use
	}
	return b.last.Load()
}

// reload reloads the reading if the stored facts have changed or the reading's time span is over. The caller
// holds mu.
func (b *Board) reload(now int64) (*Reading, error) {
	s := b.last.Load()
	err := b.core.ReadLocal(shard, func(r machine.Reader) {
		if digestOf(r) != s.digest || now < s.from || now >= s.until {
			s = read(r, now)
		}
	})
	if err == nil {
		b.last.Store(s)
	}
	return s, err
}

// splitAt reports whether now has reached moment. It also narrows [s.from, s.until) to the side of moment that
// contains now, so that the reading is reloaded when the answer changes.
func (s *Reading) splitAt(moment, now int64) bool {
	if now >= moment {
		s.from = max(s.from, moment)
	} else {
		s.until = min(s.until, moment)
	}
	return now >= moment
}

func read(r machine.Reader, now int64) *Reading {
	s := &Reading{digest: digestOf(r), until: math.MaxInt64, near: map[string]bool{}}
	var own []displaypb.EditionPlace
	for _, a := range scan(r, slices.Concat(areaPrefix, stamp(now-lengthMax-shownTime)), stored.After(areaPrefix)) {
		if s.splitAt(a.end()+shownTime, now) {
			continue
		}
		s.areas = append(s.areas, a)
		inForce := a.lifted == 0 && s.splitAt(a.From, now) && !s.splitAt(a.until, now)
		if !inForce {
			continue
		}
		s.near[a.Division[:countyDigits]], s.near[townshipOf(a.Division)] = true, true
		if synthetic.IsDivision(a.Division) {
			continue // Risks would take a drill's area for a zone that may lie in any real city
		}
		city := cmp.Or(divisionNames()[a.Division[:cityDigits]], a.Division[:cityDigits]+"00")
		own = append(own, displaypb.EditionPlace{Province: a.Division[:provinceDigits] + "0000", City: city, Division: a.Division, Grade: a.grade, Count: 1})
	}
	s.inForce, s.Cities = len(own), citiesOf(s.readEdition(r, now), own)
	return s
}

// readEdition adds the national list to s, and returns its places. It returns nil if the list is absent or has
// lapsed.
func (s *Reading) readEdition(r machine.Reader, now int64) []displaypb.EditionPlace {
	f, _ := editionOf(r)
	if f.Published == 0 {
		return nil
	}
	s.Edition = &Edition{kinds.Time(f.Published), "fresh", areasIn(f)}
	switch {
	case s.splitAt(f.Published+editionLife, now):
		s.Edition.State = "lapsed"
		return nil
	case s.splitAt(f.Published+editionFresh, now):
		s.Edition.State = "old"
	}
	for _, p := range f.Places {
		s.Places = append(s.Places, Place{p.Province, p.City, p.County, p.Grade, p.Count, p.Division, strings.FieldsFunc(p.Words, func(c rune) bool { return c == '\n' })})
		if p.Division != "" {
			s.near[p.Division] = true
		}
	}
	return f.Places
}

// townshipOf returns a division's township, or its county if it names no township.
func townshipOf(division string) string {
	code, _ := divisions.Code(division).Township()
	return code
}

// citiesOf counts the areas of each city. The national list repeats the province's own areas, so a city that is
// in both inputs gets the greater counts, not their sum.
func citiesOf(national, own []displaypb.EditionPlace) []City {
	all := countByCity(national)
	for key, c := range countByCity(own) {
		total := max(c.High+c.Medium, all[key].High+all[key].Medium)
		c.High = max(c.High, all[key].High)
		c.Medium = total - c.High
		all[key] = c
	}
	return slices.SortedFunc(maps.Values(all), func(a, b City) int { return cmp.Or(cmp.Compare(a.Province, b.Province), cmp.Compare(a.Name, b.Name)) })
}

// countByCity sums the areas of each grade, keyed by province and city.
func countByCity(places []displaypb.EditionPlace) map[string]City {
	sums := map[string]City{}
	for _, p := range places {
		key := p.Province + p.City
		c := sums[key]
		c.Province, c.Name = p.Province, p.City
		if len(p.Division) >= cityDigits {
			c.Division = p.Division[:cityDigits] + "00"
		}
		if p.Grade == high {
			c.High += p.Count
		} else {
			c.Medium += p.Count
		}
		sums[key] = c
	}
	return sums
}

// Has reports whether a county or township of the province has an area in force that names it.
func (s *Reading) Has(division string) bool {
	return len(division) >= countyDigits && s.near[townshipOf(division)]
}
