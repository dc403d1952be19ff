package town

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// The town's counties are in the synthetic range, above the counties of the load generator and the sample day. Display
// accepts the first two as homes, although no office has them.
const (
	townCounty      = "529897"
	commuterCounty  = "529898" // also where the migrants come from
	unrelatedCounty = "529899"
)

// PeopleMax is the size of the largest town. Within a run, ID numbers differ only in the date of birth.
const PeopleMax = 25_000

// runsMax is how many runs have distinct people: ten counties of birth, with a thousand serial numbers each.
const runsMax = 10_000

// role is why a person is in the town.
type role string

const (
	resident role = "resident"
	child    role = "child"
	commuter role = "commuter"
	migrant  role = "migrant" // lives in the town, and is in the register of their native village
	visitor  role = "visitor"
)

// enrolment is how the province learns of a person before any swab.
type enrolment string

const (
	unenrolled enrolment = "never applied"
	applied    enrolment = "applied"
	signedIn   enrolment = "signed in through the real-name service"
	registered enrolment = "is in the household register"
)

type document struct {
	Kind    string `json:"kind"`
	Number  string `json:"number"`
	Country string `json:"country,omitempty"`
}

type person struct {
	index     int
	role      role
	enrolment enrolment
	document  document
	name      string
	phone     string   // empty: the person has no phone
	home      string   // the township where the person really lives; empty for a visitor
	registers []string // the townships whose registers have the person
	guardian  *person
	infected  bool

	// The fields below change as the rehearsal goes on.
	pseudonym      string // resolved only for people who are watched
	tube           *tube  // the person's tube in the first round of tests
	retest         *tube
	recovered      bool
	discharged     bool
	everRestricted bool
	task           task    // about the positive tube
	claimed        string  // the last task that an officer claimed
	townTask       task    // the town's task about the positive tube
	openedContact  contact // the details that the responsible officer could read
}

func (p *person) String() string {
	return fmt.Sprintf("person %d (%s, %s, swabbed at the %s)", p.index, p.role, p.enrolment, p.tube.booth)
}

// positiveTube returns the person's newest tube if the province was told that it is positive, or nil.
func (p *person) positiveTube() *tube {
	newest := p.tube
	if p.retest != nil && p.retest.reported != "" {
		newest = p.retest
	}
	if p.discharged || !newest.swabsSent || newest.hasWrongNumber || newest.reported != positive {
		return nil
	}
	return newest
}

// isPositive reports whether the person must be called and stopped.
func (p *person) isPositive() bool { return p.positiveTube() != nil }

func (p *person) isFree() bool { return !p.isPositive() }

func (p *person) isKnownCommuter() bool { return p.role == commuter && p.enrolment != unenrolled }

// declaredOutsideHome reports whether the person lives outside the town, and has said so themselves.
func (p *person) declaredOutsideHome() bool {
	return p.role == commuter && (p.enrolment == applied || p.enrolment == signedIn)
}

// county returns where an officer can reach the person. A commuter who has given no home is found at work.
func (p *person) county() string {
	if p.declaredOutsideHome() {
		return countyOf(p.home)
	}
	return townCounty
}

func (p *person) isOnlyInVillageRegister() bool { return p.role == migrant && len(p.registers) == 1 }

// hardCases select the people whom the province has only one way to find or call. Every district includes them.
var hardCases = []func(*person) bool{
	(*person).isKnownCommuter,
	(*person).isOnlyInVillageRegister,
	func(p *person) bool { return p.enrolment == registered && p.phone != "" },
	func(p *person) bool { return p.enrolment == signedIn },
	func(p *person) bool {
		return p.document.Kind == "guardian_child" && p.guardian.enrolment != unenrolled && p.guardian.phone != ""
	},
}

// moveHardCasesFirst brings one person of each hard case to the front of a queue, if the queue has such a person.
func moveHardCasesFirst(queue []*person) {
	for _, isCase := range hardCases {
		if moveFirst(queue, isCase) {
			queue = queue[1:]
		}
	}
}

// moveFirst brings the first person who fits to the front of a queue, and reports whether anybody fits.
func moveFirst(queue []*person, fits func(*person) bool) bool {
	i := slices.IndexFunc(queue, fits)
	if i >= 0 {
		queue[0], queue[i] = queue[i], queue[0]
	}
	return i >= 0
}

// contactGiven returns the name and the telephone number that the province was given for a positive person.
func (p *person) contactGiven() (name, phone string) {
	enrolled := p.enrolment != unenrolled
	if enrolled || p.positiveTube().booth.sendsNames() {
		name, phone = p.name, p.phone
	}
	if p.guardian == nil {
		return name, phone
	}
	namesGuardian := enrolled || p.document.Kind == "guardian_child"
	if namesGuardian && p.guardian.enrolment != unenrolled {
		phone = p.guardian.phone
	}
	return name, phone
}

// generator invents the people of a run, household by household.
type generator struct {
	rand             *rand.Rand
	run              int
	adults, children int
	parent           *person // the last resident, who has a child next
}

func (c *generator) chance(percent int) bool { return c.rand.IntN(100) < percent }

func (c *generator) next() *person {
	p := &person{index: c.adults + c.children, name: c.name(), enrolment: unenrolled}
	if c.parent != nil {
		c.makeChild(p)
	} else {
		c.makeAdult(p)
	}
	if p.enrolment == registered && p.registers == nil {
		p.registers = []string{p.home}
	}
	return p
}

// makeAdult makes 6% of adults visitors, 12% commuters, 8% migrants, and the rest residents.
func (c *generator) makeAdult(p *person) {
	c.adults++
	p.document = c.card(time.Date(2004, 1, -c.adults, 0, 0, 0, 0, time.UTC))
	if c.chance(86) { // with the children, a quarter of the town has no phone
		p.phone = fmt.Sprintf("100%08d", p.index) // no mobile number begins with 100
	}
	switch n := c.rand.IntN(100); {
	case n < 6:
		p.role = visitor
		if c.chance(50) {
			p.document = document{Kind: "passport", Number: fmt.Sprintf("R%04d%04X", c.run, p.index), Country: "UTO"}
		}
		return
	case n < 18:
		p.role, p.home = commuter, township(commuterCounty, c.run)
	case n < 26:
		p.role, p.home, p.enrolment = migrant, township(townCounty, c.run), registered
		if p.registers = []string{township(commuterCounty, c.run)}; c.chance(30) {
			p.registers = append(p.registers, p.home)
		}
		return
	default:
		p.role, p.home = resident, township(townCounty, c.run)
		if c.chance(20) {
			c.parent = p
		}
	}
	switch n := c.rand.IntN(100); {
	case n < 12:
		p.enrolment = applied
	case n < 20 && p.phone != "":
		p.enrolment = signedIn
	case n < 45:
		p.enrolment = registered
	}
}

func (c *generator) makeChild(p *person) {
	c.children++
	p.role, p.guardian, p.home = child, c.parent, c.parent.home
	c.parent = nil
	if c.chance(50) {
		p.document = document{Kind: "guardian_child", Number: p.guardian.document.Number + "1"}
		return
	}
	p.document = c.card(time.Date(2024, 1, -c.children, 0, 0, 0, 0, time.UTC))
	if p.guardian.enrolment != signedIn {
		p.enrolment = p.guardian.enrolment
	}
}

// card returns a resident ID card whose number has a valid check digit (GB 11643).
func (c *generator) card(born time.Time) document {
	digits := fmt.Sprintf("52989%d%s%03d", c.run/1000, born.Format("20060102"), c.run%1000)
	sum := 0
	for _, digit := range digits {
		sum = (sum + int(digit-'0')) * 2 % 11
	}
	return document{Kind: "resident", Number: digits + string("10X98765432"[sum])}
}

// mistyped returns the document with a wrong last digit. The result is no other person's number.
func (d document) mistyped() document {
	last := len(d.Number) - 1
	wrong := "0"
	if d.Number[last:] == wrong {
		wrong = "1"
	}
	return document{Kind: d.Kind, Number: d.Number[:last] + wrong}
}

func (c *generator) name() string {
	families, given := []rune("王李张刘陈杨黄赵吴周"), []rune("甲乙丙丁戊己庚辛壬癸")
	return string([]rune{pick(c.rand, families), pick(c.rand, given), pick(c.rand, given)})
}

// township returns a code that differs from run to run, because displays cache each division's offline list.
func township(county string, run int) string { return fmt.Sprintf("%s%03d", county, 1+run%999) }

func pick[T any](r *rand.Rand, choices []T) T { return choices[r.IntN(len(choices))] }

func filter[T any](all []T, keep func(T) bool) (kept []T) {
	for _, item := range all {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}
