package check

import "fmt"

// People holds the counts of a drill with a simulated town.
type People struct {
	Town            int   `json:"town"`
	Infected        Group `json:"infected"`
	InPositiveTubes Group `json:"in_positive_tubes"` // with the healthy members of pools, and results that were corrected later
	WronglyStopped  int   `json:"wrongly_stopped"`

	Strays            int `json:"strays"` // positive results that matched no swab
	StraysWithoutTask int `json:"strays_without_task"`
}

// Group counts people whom the province had to find. A person counts only if no check of that kind ever failed.
type Group struct {
	People     int `json:"people"`
	GivenTask  int `json:"given_task"`
	Identified int `json:"identified"`
	Stopped    int `json:"stopped"`
	Missed     int `json:"missed"` // in any of the three ways

	// An officer learns a name or phone number only if it was uploaded, so its absence does not count as a miss.
	WithName  int `json:"with_name"`
	WithPhone int `json:"with_phone"`
}

func (g Group) String() string {
	return fmt.Sprintf("%d: given a task %d, identified %d, stopped at every gate %d; missed %d", g.People, g.GivenTask, g.Identified, g.Stopped, g.Missed)
}

func (g *Group) add(more Group) {
	g.People += more.People
	g.GivenTask += more.GivenTask
	g.Identified += more.Identified
	g.Stopped += more.Stopped
	g.Missed += more.Missed
	g.WithName += more.WithName
	g.WithPhone += more.WithPhone
}

// Add adds the counts of another run.
func (p *People) Add(more *People) {
	p.Town += more.Town
	p.Infected.add(more.Infected)
	p.InPositiveTubes.add(more.InPositiveTubes)
	p.WronglyStopped += more.WronglyStopped
	p.Strays += more.Strays
	p.StraysWithoutTask += more.StraysWithoutTask
}

// Lines returns the counts as text.
func (p *People) Lines() []string {
	return []string{
		fmt.Sprintf("people %d: wrongly stopped %d", p.Town, p.WronglyStopped),
		"infected " + p.Infected.String(),
		"in positive tubes " + p.InPositiveTubes.String(),
		fmt.Sprintf("of those, the officer had a name for %d, and a telephone for %d", p.InPositiveTubes.WithName, p.InPositiveTubes.WithPhone),
		fmt.Sprintf("stray positives %d: without a task %d", p.Strays, p.StraysWithoutTask),
	}
}
