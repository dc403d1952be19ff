package findings

import (
	"fmt"
	"testing"

	"qianma/cluster/machine"
	"qianma/cluster/machine/machinetest"
	"qianma/cluster/retention"
	"qianma/internal/domain/synthetic"
	pb "qianma/nucleic/nucleicpb"
)

func TestACountedReportKeepsItsFormat(t *testing.T) {
	const at = 19011 * retention.Day
	x, rows, got := new(Rules), machinetest.NewMem(), ""
	fact := x.countReport(rows, x.asFinding(&pb.Resulted{Tube: []byte("TUBE"), Lab: []byte("L"), Outcome: pb.OutcomePositive, TestedAt: at, ReportedAt: at})).Fact
	x.Fold(rows, decodeCopy(fact), fact)
	rows.Scan([]byte{tableMarked}, nil, func(key, value []byte) bool {
		got += fmt.Sprintf("%x %x", key, value)
		return true
	})
	if got != "5200004a43f83b418e59616d2a27bea6b67c95defa 8a01380a08636f7669642d31391203726e6118c3940120023080a888fde62f3a1011b420d8b0d3c2be128e542a2a688d3a4208f83b418e59616d2a" {
		t.Error(got)
	}
}

func TestSyntheticRowsAreInNoCount(t *testing.T) {
	const at = 19011 * retention.Day
	x, rows := new(Rules), machinetest.NewMem()
	for _, tube := range []string{"TUBE", synthetic.LabelPrefix + "1"} {
		swab := &pb.Registered{Tube: []byte(tube), Person: make([]byte, pb.PersonSize), SampledAt: at}
		result := &pb.Resulted{Tube: []byte(tube), Lab: []byte("L"), Outcome: pb.OutcomePositive, TestedAt: at, ReportedAt: at}
		for _, want := range []machine.Status{machine.Accepted, machine.Duplicate} {
			for _, d := range []machine.Decision{x.countSwab(rows, at, []byte(pb.COVID19), swab), x.countReport(rows, x.asFinding(result))} {
				if d.Status != want {
					t.Fatalf("%s: %v, want %v", tube, d.Status, want)
				}
				if want == machine.Accepted {
					x.Fold(rows, decodeCopy(d.Fact), d.Fact)
				}
			}
		}
	}
	counts, _ := Counts([]machine.Reader{rows}, pb.DayOf(at), pb.DayOf(at), 10)
	if len(counts) != 2 || counts[0].N != 1 || counts[1].N != 1 {
		t.Errorf("counted %+v, want one swab and one positive", counts)
	}
}
