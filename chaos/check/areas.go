package check

import "qianma/chaos/model"

// RiskAreas runs the Areas check. It suits drills in which no carrier loses its disks.
func RiskAreas(h *model.History) Finding {
	return checkListings(h, Areas, model.Declare, model.EndArea, model.Areas, func(op model.Op) []string { return op.Areas })
}

// VehiclePasses runs the Vehicles check. It suits drills in which no carrier loses its disks.
func VehiclePasses(h *model.History) Finding {
	return checkListings(h, Vehicles, model.IssuePass, model.RevokePass, model.Passes, func(op model.Op) []string { return op.Passes })
}

// checkListings checks that every listing shows each created item exactly once, and no item that was ended.
func checkListings(h *model.History, name string, create, end, list model.Kind, names func(model.Op) []string) Finding {
	f := Finding{Name: name}
	created, ended, mayBeEnded := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i, op := range h.Ops {
		switch {
		case op.Kind == create && op.Outcome == model.OK:
			created[names(op)[0]] = true
		case op.Kind == end:
			name := names(op)[0]
			mayBeEnded[name] = true
			ended[name] = ended[name] || op.Outcome == model.OK
		case op.Kind == list:
			shown := map[string]int{}
			for _, item := range names(op) {
				shown[item]++
			}
			for item := range created {
				f.Looked++
				n := shown[item]
				cameBack := n == 1 && ended[item]
				lost := n == 0 && !mayBeEnded[item]
				if n > 1 || cameBack || lost {
					f.addViolation("operation %d: %s shows %s %d times; ended: %t", i, op.Carrier, item, n, ended[item])
				}
			}
			if len(created) == 0 {
				f.addViolation("operation %d: no declaration was ever taken", i)
			}
		}
	}
	return f
}
