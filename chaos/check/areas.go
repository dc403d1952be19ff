package check

import "qianma/chaos/model"

// RiskAreas checks Areas. It suits drills in which no carrier loses its disks.
func RiskAreas(h *model.History) Finding {
	f := Finding{Name: Areas}
	declared, lifted, mayBeLifted := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for i, op := range h.Ops {
		switch {
		case op.Kind == model.Declare && op.Outcome == model.OK:
			declared[op.Areas[0]] = true
		case op.Kind == model.EndArea:
			mayBeLifted[op.Areas[0]], lifted[op.Areas[0]] = true, lifted[op.Areas[0]] || op.Outcome == model.OK
		case op.Kind == model.Areas:
			shown := map[string]int{}
			for _, words := range op.Areas {
				shown[words]++
			}
			for words := range declared {
				f.Looked++
				if n := shown[words]; n > 1 || n == 1 && lifted[words] || n == 0 && !mayBeLifted[words] {
					f.found("operation %d: %s shows %s %d times; lifted: %t", i, op.Carrier, words, n, lifted[words])
				}
			}
			if len(declared) == 0 {
				f.found("operation %d: no declaration was ever taken", i)
			}
		}
	}
	return f
}
