package check

import (
	"testing"

	"qianma/chaos/model"
)

func TestAreasThatAreLostDoubledOrBack(t *testing.T) {
	op := func(kind model.Kind, areas ...string) model.Op {
		return model.Op{Kind: kind, Outcome: model.OK, Areas: areas}
	}
	for broken, shown := range [][]string{{"kept"}, {}, {"kept", "kept", "lifted"}} {
		h := &model.History{Ops: []model.Op{op(model.Declare, "kept"), op(model.EndArea, "lifted"), op(model.Declare, "lifted"), op(model.Areas, shown...)}}
		if f := RiskAreas(h); f.Broken != broken {
			t.Errorf("%v: %+v", shown, f)
		}
	}
}
