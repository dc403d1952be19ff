package drill

import "qianma/chaos/model"

// plants are the violations that a canary drill plants in the history, to prove that the checks detect them.
var plants = map[string]func(*model.History){
	// A replica drops one fact: one acknowledged member is missing in the end.
	"forget-one": func(h *model.History) {
		for i := range h.Ops {
			if w := h.Ops[i]; w.Kind == model.Register && w.Tube != "" && w.Outcome == model.OK {
				for k := range h.Ops {
					if r := &h.Ops[k]; r.Final && r.Tube == w.Tube {
						r.Members &^= 1 << w.Member
					}
				}
				return
			}
		}
	},
}
