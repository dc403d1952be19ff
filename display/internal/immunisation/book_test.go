package immunisation

import (
	"context"
	"errors"
	"testing"
	"time"

	"qianma/cluster/clock/clocktest"
	"qianma/cluster/machine"
	"qianma/display/internal/service/core"
	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

type unreadable struct{ machine.Proposer }

func (unreadable) View(context.Context, int, bool) (machine.View, error) {
	return nil, errors.New("the disk fails")
}

// Goal: neither the shipped edition nor the last one stands in for schedules that cannot be read.
func TestNoDoseCountsWithoutTheSchedules(t *testing.T) {
	b := NewBook(&core.Core{Config: core.Config{Proposer: unreadable{}, Clock: clocktest.NewManual(time.Unix(0, 0))}})
	p := &pb.Person{Immunisations: pb.Immunisations{Doses: []pb.Immunisation{{Vaccine: "mmr", Day: 19000}}}}
	for _, edition := range []string{"shipped", "last"} {
		if days, read := b.DosesAgainst(p, nil, "measles"); read || len(days) > 0 || b.recent() != nil {
			t.Errorf("the %s edition is used: %v, %v", edition, days, read)
		}
		if _, err := b.editionOf(nil); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnEarlyDoseCountsUnderNoOtherVerdict(t *testing.T) {
	born := schedule.Day(19000)
	for _, c := range []struct {
		product, disease string
		ages             []schedule.Day
		want             int
	}{
		{"mmr", "measles", []schedule.Day{100, 100}, 0},
		{"mmr", "measles", []schedule.Day{250, 250, 300, 300}, 1},
		{"mmr", "measles", []schedule.Day{250, 600, 900}, 3},
		{"je-i", "japanese-encephalitis", []schedule.Day{60}, 0},
		{"je-i", "japanese-encephalitis", []schedule.Day{250}, 1},
		{"influenza", "influenza", []schedule.Day{250, 250}, 1},
	} {
		var doses []schedule.Dose
		for _, age := range c.ages {
			doses = append(doses, schedule.Dose{Product: c.product, Day: born + age})
		}
		if days := daysAgainst(schedule.Shipped(), born, doses, c.disease); len(days) != c.want {
			t.Errorf("%+v: %v count", c, days)
		}
	}
}
