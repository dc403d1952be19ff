package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"qianma/cluster/simulated/contract"
)

// recoveryMax is how long the carriers may take after the last fault to acknowledge writes again, and then how long the
// replicas may take to become equal.
const recoveryMax = 10 * time.Second

// check runs after the last fault. It requires that writes progress, that all replicas show the same newest state, and
// that every acknowledged fact is stored exactly once, under its event id.
func (w *world) check() {
	t := w.traffic
	w.log("CALM")
	before := maps.Clone(t.done)
	behind := func() string {
		for _, h := range w.hosts {
			if c := h.boot.Carrier; t.done[c] < before[c]+writers {
				return c
			}
		}
		return ""
	}
	for end := w.now + recoveryMax; w.failure == "" && (w.now < w.schedule.For.D() || w.now < end && behind() != ""); {
		w.run(w.now + 100*time.Millisecond)
	}
	if c := behind(); w.failure == "" && c != "" {
		w.fail("no progress: %d writes acknowledged at %s within %v of calm, the last of all at %v", t.done[c]-before[c], c, recoveryMax, t.lastAck)
		return
	}
	t.ended = true
	done := false
	var look func()
	look = func() {
		t.states(func(state *contract.Answer) {
			have := map[string]string{}
			origins := slices.Sorted(maps.Keys(state.Marks))
			var next func(int)
			next = func(i int) {
				if i == len(origins) {
					if t.lastDifference = t.overdue(have); t.lastDifference != "" {
						w.log("%s", t.lastDifference)
						w.at(w.now+time.Second, look)
						return
					}
					w.compare(have)
					done = true
					return
				}
				t.history(w.hosts[0], origins[i], 0, have, func() { next(i + 1) })
			}
			next(0)
		})
	}
	w.at(w.now, look)
	for end := w.now + recoveryMax; !done && w.now < end && w.failure == ""; {
		w.run(w.now + 100*time.Millisecond)
	}
	if w.failure == "" && !done {
		w.fail("the replicas are not equal %v after the last write: %s", recoveryMax, t.lastDifference)
	}
}

// compare checks the stored facts, by event id, against the acknowledgements: none is lost, changed or stored twice.
func (w *world) compare(have map[string]string) {
	t := w.traffic
	for _, at := range slices.Sorted(maps.Keys(t.ackedLevel)) {
		if have[at] != t.factAt[at] && (have[at] != "" || !t.isExpired(t.factAt[at])) {
			w.fail("%s was %s and holds %x, not %x", at, t.ackedLevel[at], have[at], t.factAt[at])
			return
		}
	}
	twice := map[string]string{}
	for _, at := range slices.Sorted(maps.Keys(have)) {
		if other, ok := twice[have[at]]; ok {
			w.fail("one fact is at %s and at %s", other, at)
			return
		}
		twice[have[at]] = at
	}
}

// states asks every machine for its state, again and again until all are equal.
func (t *traffic) states(then func(equal *contract.Answer)) {
	if t.inFlight > 0 { // a write acknowledged after this read would seem lost
		t.lastDifference = fmt.Sprintf("%d writes are not done", t.inFlight)
		t.w.at(t.w.now+50*time.Millisecond, func() { t.states(then) })
		return
	}
	left := len(t.w.hosts)
	all := make([]*contract.Answer, left)
	for i, h := range t.w.hosts {
		t.ask(h, contract.Request{Do: contract.State, Newest: true}, func(out *contract.Answer) {
			all[i] = out
			if left--; left > 0 {
				return
			}
			if t.lastDifference = t.difference(all); t.lastDifference == "" {
				then(all[0])
				return
			}
			t.w.at(t.w.now+200*time.Millisecond, func() { t.states(then) })
		})
	}
}

// difference describes how the replicas differ. It returns "" if they are equal.
func (t *traffic) difference(all []*contract.Answer) string {
	marks := func(a *contract.Answer) []byte { raw, _ := json.Marshal(a.Marks); return raw }
	for i, a := range all {
		name := t.w.hosts[i].name
		switch {
		case a == nil:
			return name + " does not answer"
		case a.Problem != "":
			return name + ": " + a.Problem
		case a.Differs > 0:
			t.w.fail("%s judged %d samples otherwise than its leader", name, a.Differs)
		case len(a.Marks) == 0:
			return name + " holds nothing"
		case !bytes.Equal(marks(a), marks(all[0])):
			return fmt.Sprintf("%s holds %s, %s %s", t.w.hosts[0].name, seqs(all[0]), name, seqs(a))
		case a.Digest != all[0].Digest:
			return fmt.Sprintf("%s and %s hold the same facts and other keys", t.w.hosts[0].name, name)
		}
	}
	return ""
}

func seqs(a *contract.Answer) (out []string) {
	for _, o := range slices.Sorted(maps.Keys(a.Marks)) {
		out = append(out, fmt.Sprintf("%s#%d (%s)", o, a.Marks[o].Seq, a.Marks[o].Digest))
	}
	return out
}

// history reads an origin's facts from a machine.
func (t *traffic) history(h *host, origin string, after uint64, have map[string]string, then func()) {
	t.ask(h, contract.Request{Do: contract.Facts, Origin: origin, After: after}, func(out *contract.Answer) {
		switch {
		case out == nil || out.Problem != "":
			t.w.at(t.w.now+100*time.Millisecond, func() { t.history(h, origin, after, have, then) })
			return
		case out.Last == 0:
			then()
			return
		}
		for i, f := range out.Facts {
			have[fmt.Sprintf("%s#%d", origin, out.Seqs[i])] = string(f)
		}
		t.history(h, origin, out.Last, have, then)
	})
}
