package exchanger

import "qianma/display/displaypb"

// watched is the set of people whose statements can change. It is a slice with an index, because mark scans the
// whole set for each batch of changes.
type watched struct {
	all     []watch
	indexOf map[displaypb.Person]int32
}

type watch struct {
	person   displaypb.Person
	digest   uint64 // a hash of the content of the last statements
	subjects []uint32
}

func (w *watched) get(p displaypb.Person) (digest uint64, known bool) {
	if i, ok := w.indexOf[p]; ok {
		return w.all[i].digest, true
	}
	return 0, false
}

func (w *watched) put(entry watch) {
	if i, ok := w.indexOf[entry.person]; ok {
		w.all[i] = entry
		return
	}
	w.indexOf[entry.person], w.all = int32(len(w.all)), append(w.all, entry)
}

func (w *watched) drop(p displaypb.Person) {
	if i, ok := w.indexOf[p]; ok {
		last := w.all[len(w.all)-1]
		w.all[i], w.indexOf[last.person] = last, i
		w.all = w.all[:len(w.all)-1]
		delete(w.indexOf, p)
	}
}

// mark adds to into every watched person whose statements depend on a changed subject (see subjectShared).
func (w *watched) mark(changed []uint32, into map[displaypb.Person]bool) {
	if len(changed) == 0 || len(w.all) == 0 {
		return
	}
	var filter [1 << 16]bool // a prefilter on the low 16 bits, which avoids nearly all map lookups
	exact := make(map[uint32]bool, len(changed))
	for _, s := range changed {
		filter[uint16(s)], exact[s] = true, true
	}
	for i := range w.all {
		for _, s := range w.all[i].subjects {
			if filter[uint16(s)] && exact[s] {
				into[w.all[i].person] = true
			}
		}
	}
}
