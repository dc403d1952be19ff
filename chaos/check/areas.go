package check

import "qianma/chaos/model"

// RiskAreas runs the Areas check. It suits drills in which no carrier loses its disks.
func RiskAreas(h *model.History) Finding {
	return endsForGood(h, Areas, model.Declare, model.EndArea, model.Areas, func(op model.Op) []string { return op.Areas })
}

// VehiclePasses runs the Vehicles check. It suits drills in which no carrier loses its disks.
func VehiclePasses(h *model.History) Finding {
	return endsForGood(h, Vehicles, model.IssuePass, model.RevokePass, model.Passes, func(op model.Op) []string { return op.Passes })
}

// endsForGood checks that every listing shows each created item exactly once, and no item that was ended.
func endsForGood(h *model.History, name string, begin, end, list model.Kind, names func(model.Op) []string) Finding {
	f := Finding{Name: name}
	declared, ended, mayBeEnded := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i, op := range h.Ops {
		switch {
		case op.Kind == begin && op.Outcome == model.OK:
			declared[names(op)[0]] = true
		case op.Kind == end:
			mayBeEnded[names(op)[0]], ended[names(op)[0]] = true, ended[names(op)[0]] || op.Outcome == model.OK
		case op.Kind == list:
			shown := map[string]int{}
			for _, words := range names(op) {
				shown[words]++
			}
			for words := range declared {
				f.Looked++
				if n := shown[words]; n > 1 || n == 1 && ended[words] || n == 0 && !mayBeEnded[words] {
					f.found("operation %d: %s shows %s %d times; ended: %t", i, op.Carrier, words, n, ended[words])
				}
			}
			if len(declared) == 0 {
				f.found("operation %d: no declaration was ever taken", i)
			}
		}
	}
	return f
}
