// Package tour defines `qianma tour`: one drill in five scenes, the promises that the drill's report must keep, and a
// picture of both.
//
// It sends nothing and breaks nothing itself. Every figure comes from the drill's report.
package tour

import (
	"fmt"
	"math"
	"slices"
	"time"

	"qianma/chaos/check"
	"qianma/chaos/drill"
	"qianma/chaos/fault"
	"qianma/chaos/model"
	"qianma/chaos/traffic"
	"qianma/cluster/mishap"
	"qianma/loadtest/baseline"
	"qianma/loadtest/console"
)

// Rates of tests a second.
const (
	RateGoal = baseline.Goal
	RateMin  = 100
	RateMax  = 30_000 // beyond it, the read-back takes many minutes
)

// RateFor is the rate that a machine of some speed allows. A machine that is too slow for the goal gets
// about half of what it can take, because a carrier restarts under that load, and other programs run too.
func RateFor(speed float64) float64 {
	if speed >= baseline.ForGoal {
		return RateGoal
	}
	return max(RateMin, 100*math.Floor(speed/slowMachineDivisor/100))
}

// slowMachineDivisor divides the bare server's rate to give the rate of tests on a slow machine.
const slowMachineDivisor = 25

// Plant is a fault that the tour does not announce to its promises. The tour must then fail.
type Plant string

const (
	LoseTests Plant = "lose-tests" // during the failover, a leader acknowledges tests that it does not store
	CodesWait Plant = "codes-wait" // whatever serves codes hangs for as long as nucleic is down
)

// The targets of the three faults.
const (
	killedCarrier = "carrier:unicom"
	testServers   = "all(nucleic)"
	middleStores  = "all(middlestore)"
)

// survivor is the carrier that is not killed.
const survivor = "mobile"

const (
	steady      = 15 * time.Second
	carrierDown = 12 * time.Second
	outage      = 8 * time.Second // of a subsystem
	scenePause  = 5 * time.Second // between two scenes
)

// Script is a tour at a rate.
type Script struct {
	Rate  float64 // tests a second, until the carrier has returned
	Plant Plant
}

// offPeakRate leaves a small machine room for the backlogs that the outages cause.
func (s Script) offPeakRate() float64 { return max(RateMin, s.Rate/5) }

func (s Script) codeRate() float64 { return max(100, math.Round(s.Rate/20)) }

// EndsPeak reports whether the booths slow down at a stage of a step, and by which factor.
func (s Script) EndsPeak(stage drill.Stage, step drill.Step) (factor float64, ends bool) {
	return s.offPeakRate() / s.Rate, step.Target == killedCarrier && stage == drill.CaughtUp
}

// Drill is the tour's traffic and faults. A value on ease multiplies the booths' rate.
func (s Script) Drill(ease <-chan float64) *drill.Drill {
	kill := func(target string, length time.Duration) fault.Spec {
		return fault.Spec{Fault: "kill", Target: target, For: fault.Duration(length)}
	}
	steps := []drill.Step{
		{Spec: kill(killedCarrier, carrierDown)},
		{Spec: kill(testServers, outage), Then: true, Rest: scenePause},
		{Spec: kill(middleStores, outage), Then: true, Rest: scenePause},
	}
	switch s.Plant {
	case LoseTests:
		omit := fault.Spec{Fault: "omit", Target: "leader(nucleic@mobile)", Job: string(mishap.JudgeFact), Nth: 10, For: fault.Duration(scenePause)}
		steps = slices.Insert(steps, 1, drill.Step{Spec: omit, With: true})
	case CodesWait:
		for _, target := range []string{"all(codeserver)", "all(display)"} {
			steps = slices.Insert(steps, 2, drill.Step{Spec: fault.Spec{Fault: "pause", Target: target, For: fault.Duration(outage)}, With: true})
		}
	}
	booths := &traffic.Booths{Rate: s.Rate, Ease: ease, Phones: uint32(2 * s.codeRate())}
	return &drill.Drill{
		Name: "tour", Says: "A carrier, then all of nucleic, then all middle stores are killed, while booths and phones run.",
		// People are tested several times. That bounds the read-back, which finds their earlier tests in the tubes.
		Traffic: traffic.Shape{Tests: s.Rate, Displays: s.codeRate(), People: uint32(5 * s.Rate), Booths: booths},
		Steady:  fault.Duration(steady), Steps: steps, After: fault.Duration(scenePause), Quiet: fault.Duration(time.Minute), Paced: true,
		Limits:     drill.Limits{Carriers: 2, Quorum: "may be lost"},
		Invariants: []string{check.Lost, check.StaleGreen, check.Equal}, Owes: model.Committed,
	}
}

// Scenes is the number of scenes in a tour.
const Scenes = 5

// Narrate returns the text to print when the drill reaches a stage of a step. scene is above 0 if the text opens a scene.
// A planted fault gets no text.
func (s Script) Narrate(stage drill.Stage, step drill.Step) (scene int, text string) {
	switch stage {
	case drill.Loaded:
		return 1, fmt.Sprintf("Booths send %s tests a second to two active carriers, while phones ask for %s codes a second.", console.Count(s.Rate), console.Count(s.codeRate()))
	case drill.Calm:
		return 5, "Every acknowledged test is read back at both carriers, and all replicas are compared."
	}
	type cue struct {
		target string
		stage  drill.Stage
	}
	switch (cue{step.Target, stage}) {
	case cue{killedCarrier, drill.Injecting}:
		return 2, "Every process of the carrier unicom is killed under that load, so its booths and phones move to mobile."
	case cue{killedCarrier, drill.Undoing}:
		return 0, "unicom starts again"
	case cue{killedCarrier, drill.CaughtUp}:
		return 0, fmt.Sprintf("unicom has caught up; booths stay with mobile, and now send %s tests a second", console.Count(s.offPeakRate()))
	case cue{testServers, drill.Injecting}:
		return 3, "The testing cluster is killed at both carriers: booths keep their swabs, and codes go on, because they read only the middle stores."
	case cue{testServers, drill.Undoing}:
		return 0, "testing starts again, and booths send what they have kept"
	case cue{middleStores, drill.Injecting}:
		return 4, "All middle stores are killed: tests go on, and codes come from the last-known copy and state their age."
	case cue{middleStores, drill.Undoing}:
		return 0, "the middle stores start again"
	}
	return 0, ""
}
