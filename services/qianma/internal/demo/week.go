package demo

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"time"

	"qianma/loadtest/population"
	"qianma/services/client"
	"qianma/services/qianma/internal/demo/sampleday"
)

// Divisions, by GB/T 2260.
const (
	guizhou = "520000"
	guiyang = "520100"
	// noCounty is the prefix of every ID card number. No such county exists, so no number is a real person's.
	noCounty = "529900"
)

// invented is the suffix of the names and titles that pages show.
const invented = "（虚构）"

const (
	days          = 7
	peoplePerSite = 375
	poolSize      = 10

	caseDay = 4 // the day on which the first pool is positive
	lastDay = days - 1
)

// townships are two each of the counties Yunyan, Nanming, Huaxi and Guanshanhu.
var townships = [][2]string{
	{"520103019", "大营路街道"}, {"520103020", "黔灵东路街道"}, {"520102016", "新华路街道"}, {"520102031", "花果园街道"},
	{"520111004", "贵筑街道"}, {"520111005", "阳光街道"}, {"520115001", "宾阳街道"}, {"520115003", "金华园街道"},
}

type person struct {
	document    client.Document
	name, phone string
	township    string
	guardian    *person // only for a child
}

// site is a township's testing site.
type site struct {
	id, name, township, lab string
	carrier                 int       // index of the carrier that the site's booth and lab ask first
	people                  []*person // in the order of the queue; the first three are two parents and a child
}

// regulars returns the people who come first to a site every day, and so share a pool.
func (s *site) regulars() []*person { return s.people[:poolSize] }

// week holds the invented population, and the people who play a role in the outbreak.
type week struct {
	end   time.Time
	sites []*site

	patient   *person   // found on caseDay
	firstPool []*person // the patient's pool; its other members are retested and negative
	contacts  []*person // the patient's close contacts
	secondary []*person // contacts of the close contacts
	lastPool  []*person // positive on lastDay; no retest has a result yet
	parent    *person   // unaffected by the outbreak
	child     *person
}

func newWeek(end time.Time) *week {
	w := &week{end: end}
	rng := random("people")
	for i, t := range townships {
		s := &site{id: fmt.Sprintf("demo-site-%d", i+1), name: t[1] + "采样点" + invented, township: t[0], lab: fmt.Sprintf("demo-lab-%d", i%2+1), carrier: i % 2}
		for size := 3; len(s.people) < peoplePerSite; size = 1 + rng.IntN(5) {
			s.addHousehold(rng, i, min(size, peoplePerSite-len(s.people)), end.Year())
		}
		w.sites = append(w.sites, s)
	}
	w.firstPool, w.lastPool = w.sites[0].regulars(), w.sites[2].regulars()
	w.patient = w.firstPool[0]
	w.contacts = slices.Concat(w.firstPool[1:3], w.sites[1].regulars(), w.sites[3].regulars())
	w.secondary = slices.Concat(w.sites[5].regulars(), w.sites[6].regulars())
	w.parent, w.child = w.sites[4].people[0], w.sites[4].people[2]
	return w
}

// addHousehold adds up to two adults and their children. Document numbers are unique, because
// the day of birth encodes the site, and the sequence number is the position in the queue.
func (s *site) addHousehold(rng *rand.Rand, site, size, year int) {
	first := len(s.people)
	for i, name := range sampleday.HouseholdNames(rng, size) {
		p := &person{name: name, township: s.township}
		age := 22 + rng.IntN(55)
		if i >= 2 {
			p.guardian, age = s.people[first], 6+rng.IntN(10)
		} else {
			p.phone = phone(site*peoplePerSite + len(s.people))
		}
		number := fmt.Sprintf("%s%04d%02d%02d%03d", noCounty, year-age, 1+rng.IntN(12), 1+3*site+rng.IntN(3), len(s.people))
		p.document = client.Document{Kind: "resident", Number: number + string(population.CheckDigit([]byte(number)))}
		s.people = append(s.people, p)
	}
}

// phone returns a telephone number that cannot be dialled.
func phone(n int) string { return fmt.Sprintf("0001%07d", n) }

// dayLength is the time from a day's first swab to its end, in hours. lastDay ends at week.end, so a
// new demo always has recent results.
const dayLength = 12

// at returns the time that is the given hours after a day's first swab.
func (w *week) at(day int, hours float64) time.Time {
	return w.end.Add(time.Duration(((hours-dayLength)+24*float64(day-lastDay))*60) * time.Minute)
}

// random returns a generator seeded by its purpose, so that adding a part does not change other parts' data.
func random(purpose string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(purpose))
	return rand.New(rand.NewPCG(h.Sum64(), 1))
}
