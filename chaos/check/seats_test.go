package check

import (
	"testing"

	"qianma/chaos/model"
)

func TestLiesAboutSeatsAreFound(t *testing.T) {
	told := func(kind model.Kind, person int, state string) model.Op {
		return model.Op{Kind: kind, Person: person, Outcome: model.OK, Final: kind == model.Booked, Booking: &model.Booking{State: state}}
	}
	first, second := told(model.Book, 1, "confirmed"), told(model.Book, 2, "confirmed")
	for name, c := range map[string]struct {
		ops    []model.Op
		broken int
	}{
		"twice":      {[]model.Op{first, second}, 1},
		"given back": {[]model.Op{first, told(model.Cancel, 1, ""), second}, 0},
		"lost":       {[]model.Op{first, told(model.Booked, 1, "")}, 1},
		"left":       {[]model.Op{told(model.Booked, 1, "provisional")}, 1},
	} {
		if f := Bookings(&model.History{Ops: c.ops}); f.Broken != c.broken {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
