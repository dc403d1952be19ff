package tasks

import (
	"slices"
	"testing"

	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/task/taskstore"
	pb "qianma/middle-store/middlestorepb"
)

func TestAStrayUnderASuffixIsReadAgainWhenItsPrintedNumberChanges(t *testing.T) {
	r := beginReading(&taskstore.Tube{Name: "GY-0017-GZQNH7S4"}, 0, 1)
	r.watch(&pb.Swab{Tube: r.Name, UnmatchedSince: 1}, new(code.Evaluation))
	if !slices.Contains(r.Subjects, pb.TubeSubject("GY-0017")) {
		t.Error("the printed number is no subject of the stray")
	}
}
