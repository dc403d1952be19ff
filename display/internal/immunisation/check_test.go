package immunisation

import (
	"slices"
	"testing"

	pb "qianma/middle-store/middlestorepb"
	"qianma/vaccine/schedule"
)

func TestADoseThatHasToWaitIsStillLacking(t *testing.T) {
	const born = 19000
	mmr := *schedule.Shipped().File(schedule.National)
	mmr.Courses = slices.DeleteFunc(slices.Clone(mmr.Courses), func(c schedule.Course) bool { return c.ID != "mmr" })
	for _, c := range []struct {
		doses []pb.Immunisation
		age   schedule.Day
		want  schedule.Status
	}{
		{[]pb.Immunisation{{Vaccine: "mmr", Day: born + 250}}, 300, schedule.UpToDate},
		{[]pb.Immunisation{{Vaccine: "mmr", Day: born + 1490}}, 1500, schedule.Lacking},
		{[]pb.Immunisation{{Vaccine: "mmr", Day: born + 250}, {Vaccine: "varicella", Day: born + 1490}}, 1500, schedule.Lacking},
	} {
		var row schedule.Checked
		err := (&evaluator{schedule.Shipped(), &mmr, born + c.age}).fillRow(&row, &person{statedBirth: new(schedule.Day(born)), doses: c.doses}, false)
		if err != nil || row.Result != c.want {
			t.Errorf("%+v: %s, %v", c, row.Result, err)
		}
		err = (&evaluator{schedule.Shipped(), &mmr, born + c.age}).fillRow(&row, &person{statedBirth: new(schedule.Day(born)), doses: c.doses}, true)
		if err != nil || row.Result != schedule.Unknown {
			t.Errorf("%+v by stale data: %s, %v", c, row.Result, err)
		}
	}
}

func TestTwoBirthDatesTellOfNoCourse(t *testing.T) {
	p := &person{statedBirth: new(schedule.Day(19001)), documentBirth: new(schedule.Day(19000))}
	p.doses = slices.Grow(p.doses, 1)[:1]
	p.doses[0].Vaccine, p.doses[0].Day = "bcg", 19000
	asked := evaluator{schedule.Shipped(), schedule.Shipped().File(schedule.National), 19100}
	var row schedule.Checked
	if err := asked.fillRow(&row, p, false); err != nil || row.Result != schedule.Unknown || len(row.Courses) > 0 {
		t.Errorf("%+v, %v", row, err)
	}
}
