package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"time"

	"github.com/cespare/xxhash/v2"

	"qianma/cluster/simulated/contract"
)

// outcome is the result of one run.
type outcome struct {
	failure                 string
	trace                   uint64
	tail                    []string
	simulated               time.Duration
	acks, replicated, reads int
}

// The default numbers of clients at each carrier.
const (
	writers = 2
	readers = 1
)

// play runs a schedule.
func play(eng *engine, s *Schedule, print func(string)) outcome {
	w := &world{eng: eng, schedule: s, trace: xxhash.New(), print: print}
	w.network = newNetwork(w)
	w.traffic = newTraffic(w)
	w.broker = newBroker(w)
	one, other := "unicom", ""
	if s.Both {
		other = "telecom"
		w.addCarrier(other, one, secondHosts, firstHosts)
	}
	w.addCarrier(one, other, firstHosts, secondHosts)
	for i := range s.Faults {
		w.inject(&s.Faults[i])
	}
	w.run(s.calmAt())
	if w.failure == "" {
		w.check()
	}
	for _, h := range w.hosts {
		h.kill()
	}
	return outcome{w.failure, w.trace.Sum64(), w.tail, w.now, w.traffic.acks, w.traffic.replicated, w.traffic.reads}
}

// The machines of the carriers.
var (
	firstHosts  = []string{"a", "b", "c"}
	secondHosts = []string{"d", "e", "f"}
)

// addCarrier sets up a carrier with its clients.
func (w *world) addCarrier(carrier, other string, names, others []string) {
	s := w.schedule
	for _, name := range names {
		h := &host{w: w, name: name, rules: s.Rules, disk: newDisk(w.randomFor(name + "/pace"))}
		h.boot = contract.Boot{Name: name, Carrier: carrier, Subsystem: s.Rules, Peers: names, Tuning: s.tuning(), Debug: s.Debug}
		if other != "" {
			h.boot.Other, h.boot.Others = other, others
		}
		w.hosts = append(w.hosts, h)
		w.at(0, h.start)
	}
	for range cmp.Or(s.Writers, writers) {
		w.at(0, func() { w.traffic.write(&client{carrier, w.traffic.randomHost(carrier)}) })
	}
	if s.Forgets {
		w.at(0, func() { w.traffic.vote(carrier); w.traffic.writeOld(carrier) })
	}
	for range cmp.Or(s.Readers, readers) {
		w.at(0, func() { w.traffic.read(carrier) })
	}
}

// hostsOf returns the machines of a carrier.
func (w *world) hostsOf(carrier string) (out []*host) {
	for _, h := range w.hosts {
		if h.boot.Carrier == carrier {
			out = append(out, h)
		}
	}
	return out
}

// tuning returns the processes' replica.Tuning: the simulation's defaults, overridden by the schedule's values.
func (s *Schedule) tuning() json.RawMessage {
	all, own := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	if json.Unmarshal([]byte(tuning), &all) != nil || len(s.Tuning) > 0 && json.Unmarshal(s.Tuning, &own) != nil {
		return s.Tuning // the process reports the invalid JSON
	}
	maps.Copy(all, own)
	raw, _ := json.Marshal(all)
	return raw
}

// tuning makes a minute cover a day's work: logs are compacted into snapshots often, and a replica that was down needs a
// snapshot. Timeouts are the same as in production.
const tuning = `{
	"SnapshotEntries": 64, "SnapshotBytes": 8192, "TrailingLogs": 24, "TrailingBytes": 1, "AbsentBytes": 1,
	"Sample": 4, "KeyAge": 20000000000, "LogMemTable": 1, "StateMemTable": 1, "StateCache": 2, "Leaderless": 1500000000,
	"Election": 3000000000, "Lease": 3000000000
}`
