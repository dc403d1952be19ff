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

	checkedAt, changes atomic.Int64 // the time and core.Changes.Shared at recent's last check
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
	areas       []*area         // by id, until listedAfterEnd after their ends
	inForce     int             // how many real areas are in force
	affected    map[string]bool // the counties and townships with an area in force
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

const checkIntervalMillis = 1000 // milliseconds

// recent is like Read, but never fails or waits for another goroutine's read: it then returns the last reading.
// Requests for health codes use it.
func (b *Board) recent(now int64) *Reading {
	checked, changes := b.checkedAt.Load(), b.core.Changes.Shared.Load()
	due := changes != b.changes.Load() || max(now-checked, checked-now) >= checkIntervalMillis
	if due && b.mu.TryLock() {
		defer b.mu.Unlock()
		b.checkedAt.Store(now)
		b.changes.Store(changes)
		_, _ = b.reload(now) // after an error, the last reading stays in use
	}
	return b.last.Load()
}

// reload reloads the reading if the stored facts have changed or the reading's time span is over. The caller
// holds mu.
func (b *Board) reload(now int64) (*Reading, error) {
	reading := b.last.Load()
	err := b.core.ReadLocal(shard, func(r machine.Reader) {
		if digestOf(r) != reading.digest || now < reading.from || now >= reading.until {
			reading = readAreas(r, now)
		}
	})
	if err == nil {
		b.last.Store(reading)
	}
	return reading, err
}

// splitAt reports whether now has reached moment. It also narrows [from, until) to the side of moment that
// contains now, so that the reading is reloaded when the answer changes.
func (reading *Reading) splitAt(moment, now int64) bool {
	if now >= moment {
		reading.from = max(reading.from, moment)
	} else {
		reading.until = min(reading.until, moment)
	}
	return now >= moment
}

func readAreas(r machine.Reader, now int64) *Reading {
	reading := &Reading{digest: digestOf(r), until: math.MaxInt64, affected: map[string]bool{}}
	var own []displaypb.EditionPlace
	for _, a := range scan(r, slices.Concat(areaPrefix, encodeTime(now-lengthMax-listedAfterEnd)), stored.After(areaPrefix)) {
		if reading.splitAt(a.end()+listedAfterEnd, now) {
			continue
		}
		reading.areas = append(reading.areas, a)
		inForce := a.liftedAt == 0 && reading.splitAt(a.From, now) && !reading.splitAt(a.until, now)
		if !inForce {
			continue
		}
		reading.affected[a.Division[:countyDigits]], reading.affected[townshipOf(a.Division)] = true, true
		if synthetic.IsDivision(a.Division) {
			continue // Risks would take a drill's area for a zone that may lie in any real city
		}
		city := cmp.Or(divisionNames()[a.Division[:cityDigits]], a.Division[:cityDigits]+"00")
		own = append(own, displaypb.EditionPlace{Province: a.Division[:provinceDigits] + "0000", City: city, Division: a.Division, Grade: a.grade, Count: 1})
	}
	reading.inForce, reading.Cities = len(own), citiesOf(reading.readEdition(r, now), own)
	return reading
}

// readEdition adds the national list to the reading, and returns its places. It returns nil if the list is absent or has
// lapsed.
func (reading *Reading) readEdition(r machine.Reader, now int64) []displaypb.EditionPlace {
	f, _ := editionOf(r)
	if f.Published == 0 {
		return nil
	}
	reading.Edition = &Edition{kinds.Time(f.Published), "fresh", areasIn(f)}
	switch {
	case reading.splitAt(f.Published+editionLife, now):
		reading.Edition.State = "lapsed"
		return nil
	case reading.splitAt(f.Published+editionFresh, now):
		reading.Edition.State = "old"
	}
	for _, p := range f.Places {
		reading.Places = append(reading.Places, Place{p.Province, p.City, p.County, p.Grade, p.Count, p.Division, strings.FieldsFunc(p.Words, func(c rune) bool { return c == '\n' })})
		if p.Division != "" {
			reading.affected[p.Division] = true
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
func (reading *Reading) Has(division string) bool {
	return len(division) >= countyDigits && reading.affected[townshipOf(division)]
}
