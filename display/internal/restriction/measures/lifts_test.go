package measures

import (
	"testing"

	"qianma/display/colour"
	"qianma/display/displaypb"
	"qianma/display/internal/disease"
)

func TestAWeakPositiveAfterALiftedOne(t *testing.T) {
	file, err := disease.Decode([]byte(`{"id":"flu","tests":[{"id":"pcr","positive":"infection"}],
		"measures":{"positive":{"level":"red","hours":240,"ends":{"tests":["pcr"],"times":2,"at_least":35}}}}`))
	if err != nil {
		t.Fatal(err)
	}
	strong := disease.Result{Test: "pcr", Tube: "A", Single: true, Outcome: colour.OutcomePositive, Sampled: 10, Tested: 20, Value: "20", Home: "520103"}
	weak := strong
	weak.Tube, weak.Sampled, weak.Tested, weak.Value = "B", 30, 40, "38"
	for _, c := range []struct {
		evidence string
		at       int64
		reasons  int
	}{{"appeal 01", 50, 1}, {"ruled out", 35, 1}, {"ruled out", 50, 1}} {
		held := Held{Lifts: []*displaypb.MeasureLifted{{Measures: []displaypb.NamedMeasure{{ID: strong.ID("flu")}}, Evidence: c.evidence, At: c.at}}}
		p := disease.Person{Results: []disease.Result{strong, weak}, Lifted: held.liftedIDs()}
		if got := file.Weigh(p, 60); len(got) != c.reasons {
			t.Errorf("%s: %+v", c.evidence, got)
		}
	}
}
