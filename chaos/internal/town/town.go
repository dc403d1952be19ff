package town

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"qianma/internal/domain/synthetic"
)

const (
	positive = "positive"
	negative = "negative"

	poolSize      = 10
	peoplePerCase = 300
	casesMin      = 4   // of a district, so that a small town meets every mistake
	districtMin   = 100 // people
	watchedEvery  = 50  // the people of one in this many negative tubes are watched
)

// PeopleMin returns the size of the smallest town for a number of faults.
func PeopleMin(faults int) int { return districtMin * (1 + 2*faults) }

// booth is how swabs reach the province.
type booth string

const (
	cardBooth    booth = "booth that sends only numbers"
	typingBooth  booth = "booth that types names"
	fileBooth    booth = "booth that uploads a file"
	offlineBooth booth = "offline booth"

	// Both hospitals count their specimens from 1. The first sends swabs with their results, in one file. The second has
	// a computer in its clinic for the swabs, and one in its lab for the results.
	firstHospital  booth = "first hospital"
	secondHospital booth = "second hospital"
)

var booths = []booth{cardBooth, typingBooth, fileBooth, offlineBooth, firstHospital, secondHospital}

func (b booth) isHospital() bool { return b == firstHospital || b == secondHospital }

func (b booth) sendsNames() bool { return b == typingBooth || b == fileBooth || b.isHospital() }

func (b booth) site() string { return fmt.Sprintf("%s-%02d", townCounty, 1+slices.Index(booths, b)) }

// mistake is what goes wrong with a tube. Every mistake is corrected before the retests.
type mistake int

const (
	noMistake     mistake = iota
	lateSwabs             // the booth uploads hours after the lab
	mistyped              // the lab reports under a barcode that no tube has
	falseNegative         // the lab enters the wrong result
	falsePositive
	wrongNumber // the booth mistypes the person's number
)

type tube struct {
	barcode string // as the province has it
	printed string // a hospital's own number
	size    int
	people  []*person
	booth   booth
	mistake mistake
	watched bool // its people are checked at every server

	// What the province has acknowledged.
	swabsSent bool
	reported  string // the outcome under the right barcode
	typoSent  bool   // the outcome is stored under a mistyped barcode

	hasWrongNumber bool // the swab is stored under a mistyped ID number
}

func (t *tube) String() string { return "tube " + t.barcode }

func (t *tube) typo() string { return t.barcode + "0" }

func (t *tube) trueOutcome() string {
	if slices.ContainsFunc(t.people, func(p *person) bool { return p.infected && !p.recovered }) {
		return positive
	}
	return negative
}

// firstReport returns what the lab sends before any correction.
func (t *tube) firstReport() (barcode, outcome string) {
	switch t.mistake {
	case mistyped:
		return t.typo(), t.trueOutcome()
	case falseNegative:
		return t.barcode, negative
	case falsePositive:
		return t.barcode, positive
	}
	return t.barcode, t.trueOutcome()
}

// isStray reports whether the province has a positive result of the tube that matches no swab.
func (t *tube) isStray() bool {
	unmatched := t.typoSent || t.reported != "" && !t.swabsSent
	return unmatched && t.trueOutcome() == positive
}

// town is the ground truth against which the province's answers are checked.
type town struct {
	run       int
	people    []*person
	tubes     []*tube   // of the round
	districts [][]*tube // the same tubes
	labels    int       // barcodes used
	serials   int       // numbers that each hospital has used
	departed  []departure
}

func newTown(seed uint64, run, people, faults int) *town {
	random := rand.New(rand.NewPCG(seed, 0))
	t, c := &town{run: run}, &generator{rand: random, run: run}
	for range people {
		t.people = append(t.people, c.next())
	}
	t.departed = c.departures(t.people)
	districts := 1 + 2*faults
	for i := range districts {
		tubes := t.newDistrict(random, t.people[i*people/districts:(i+1)*people/districts])
		t.districts, t.tubes = append(t.districts, tubes), append(t.tubes, tubes...)
	}
	return t
}

// caseKinds are the tubes that are reported positive sooner or later.
var caseKinds = []struct {
	size    int
	mistake mistake
}{{1, noMistake}, {poolSize, noMistake}, {poolSize, lateSwabs}, {poolSize, falsePositive}, {poolSize, mistyped}, {poolSize, falseNegative}, {1, lateSwabs}, {1, falsePositive}}

// plainKinds is how many of caseKinds have no mistake. Every district has these kinds; districts take turns with the rest.
const plainKinds = 2

func (t *town) newDistrict(random *rand.Rand, people []*person) (tubes []*tube) {
	fill := func(size int, m mistake) *tube {
		n := min(size, len(people))
		filled := t.newTube(size, people[:n])
		people, tubes = people[n:], append(tubes, filled)
		if filled.mistake = m; m == lateSwabs {
			filled.booth = offlineBooth
		}
		for _, p := range filled.people {
			p.tube = filled
		}
		return filled
	}
	single := func(fits func(*person) bool, m mistake, infected bool) *tube {
		moveFirst(people, fits)
		filled := fill(1, m)
		filled.watched, filled.people[0].infected = true, infected
		return filled
	}
	single((*person).isOnlyInVillageRegister, noMistake, true)
	single((*person).declaredOutsideHome, noMistake, true)
	typed := single(func(p *person) bool { return isOrdinaryResident(p) && p.phone != "" }, wrongNumber, true)
	typed.booth, typed.hasWrongNumber = typingBooth, true
	if duringFault := len(t.districts) > 0 && len(t.districts)%2 == 0; !duringFault { // the uploader waits for both carriers
		for _, infectedAt := range []booth{firstHospital, secondHospital} {
			t.serials++
			for _, hospital := range []booth{firstHospital, secondHospital} {
				own := single(isOrdinaryResident, noMistake, hospital == infectedAt)
				own.booth, own.printed = hospital, fmt.Sprintf("%sH%03d", barcodePrefix(t.run), t.serials)
				own.barcode = own.printed // until learnCode reads the stored barcode
			}
		}
	}
	for i := range max(casesMin, len(people)/peoplePerCase) {
		kind := caseKinds[i%len(caseKinds)]
		if kind.mistake != noMistake {
			mistaken := caseKinds[plainKinds:]
			kind = mistaken[(i+(casesMin-plainKinds)*len(t.districts))%len(mistaken)]
		}
		if isFirstPool := i == plainKinds-1; isFirstPool {
			moveHardCasesFirst(people)
		}
		if kind.mistake == lateSwabs { // its report is backdated to before the applications: see reportedAt
			for seat := range min(kind.size, len(people)) {
				moveFirst(people[seat:], func(p *person) bool { return !p.declaredOutsideHome() })
			}
		}
		filled := fill(kind.size, kind.mistake)
		filled.watched = true
		pick(random, filled.people).infected = kind.mistake != falsePositive
	}
	moveHardCasesFirst(people) // the first healthy tube is watched
	for i := 0; len(people) > 0; i++ {
		m := noMistake
		if random.IntN(10) == 0 {
			m = pick(random, []mistake{lateSwabs, lateSwabs, lateSwabs, mistyped})
		}
		fill(poolSize, m).watched = i%watchedEvery == 0
	}
	return tubes
}

// isOrdinaryResident reports whether a person is an adult with a card, and no hard case.
func isOrdinaryResident(p *person) bool { return p.role == resident && p.enrolment == unenrolled }

// newTube labels a tube. The booths that are online take turns.
func (t *town) newTube(size int, people []*person) *tube {
	t.labels++
	online := []booth{cardBooth, typingBooth, cardBooth, fileBooth, cardBooth}
	return &tube{barcode: barcode(t.run, t.labels), size: size, people: people, booth: online[t.labels%len(online)]}
}

func barcodePrefix(run int) string { return fmt.Sprintf("%sR%04d-", synthetic.LabelPrefix, run) }

func barcode(run, n int) string { return fmt.Sprintf("%s%05d", barcodePrefix(run), n) }

// watchedPeople returns the people who are checked at every server: those in tubes with a case, and a sample of the rest.
func watchedPeople(tubes []*tube) (people []*person) {
	for _, t := range tubes {
		if t.watched {
			people = append(people, t.people...)
		}
	}
	return people
}
