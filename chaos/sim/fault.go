package main

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"qianma/cluster/mishap"
	"qianma/cluster/simulated/contract"
)

// faultKind is a kind of fault. draw generates a random fault of the kind. begin injects it, and returns the function that
// ends it, or nil if it ends by itself.
type faultKind struct {
	needsTwoCarriers bool
	draw             func(*rand.Rand) Fault
	begin            func(*world, *Fault) (end func())
}

func faultNames() []string { return slices.Sorted(maps.Keys(faults)) }

var faults map[string]faultKind

func init() {
	one := func(most time.Duration) func(*rand.Rand) Fault {
		return func(r *rand.Rand) Fault { return Fault{Who: randomHosts(r, 1), For: randomSpan(r, most)} }
	}
	faults = map[string]faultKind{
		// The process crashes and is restarted.
		"kill": {false, func(r *rand.Rand) Fault { // sometimes for so long that the other logs are compacted past its log
			return Fault{Who: randomHosts(r, 1), For: randomSpan(r, []time.Duration{time.Second, 3 * time.Second, 15 * time.Second}[r.IntN(3)])}
		}, eachHost(func(h *host) func() { h.kill(); return h.start })},
		// The power fails on some or all machines.
		"power": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, []int{1, 1, 2, 3, 3}[r.IntN(5)]), For: randomSpan(r, 3*time.Second)}
		}, eachHost(func(h *host) func() { h.powerOff(); return h.start })},
		// The power fails while the process writes.
		"power-at-step": {false, func(r *rand.Rand) Fault { return Fault{Who: randomHosts(r, 1), Nth: 1 + r.Uint64N(200)} },
			func(w *world, f *Fault) func() {
				if in := w.host(f.Who[0]).in; in != nil {
					in.dieAt, in.cutPowerAtDeath = in.steps+f.Nth, true
				}
				return nil
			}},
		// The carriers are partitioned, but the broker still works.
		"cut-carriers": {true, func(r *rand.Rand) Fault { return Fault{For: randomSpan(r, 10*time.Second)} }, func(w *world, _ *Fault) func() {
			return w.cutLinks(func(from, to *host) bool { return from.boot.Carrier != to.boot.Carrier })
		}},
		// A carrier's disks are restored from a backup taken at the start of the fault.
		"restore": {true, nil, func(w *world, f *Fault) func() {
			carrier := w.host(f.Who[0]).boot.Carrier
			var old []*disk
			for _, h := range w.hostsOf(carrier) {
				old = append(old, h.disk.backup())
			}
			return func() {
				for i, h := range w.hostsOf(carrier) {
					h.powerOff()
					h.disk = old[i]
				}
				w.traffic.forgetUnreplicated(carrier)
				for _, h := range w.hostsOf(carrier) {
					h.start()
				}
			}
		}},
		// The broker drops Nth percent of the blocks.
		"road-loses": {true, func(r *rand.Rand) Fault { return Fault{For: randomSpan(r, 10*time.Second), Nth: 1 + r.Uint64N(60)} }, func(w *world, f *Fault) func() {
			w.broker.lossPercent += int(f.Nth)
			return func() { w.broker.lossPercent -= int(f.Nth) }
		}},
		"road-down": {true, func(r *rand.Rand) Fault { return Fault{For: randomSpan(r, 10*time.Second)} }, func(w *world, _ *Fault) func() {
			w.broker.down++
			return func() { w.broker.down-- }
		}},
		// A carrier loses all its disks at once.
		"burn": {true, one(3 * time.Second), func(w *world, f *Fault) func() {
			carrier := w.host(f.Who[0]).boot.Carrier
			hosts := w.hostsOf(carrier)
			for _, h := range hosts {
				h.powerOff()
				h.disk = newDisk(h.disk.rng)
			}
			w.traffic.forgetUnreplicated(carrier)
			return func() {
				for _, h := range hosts {
					h.start()
				}
			}
		}},
		// No client writes or reads.
		"quiet": {false, func(r *rand.Rand) Fault { return Fault{For: randomSpan(r, 8*time.Second)} }, func(w *world, f *Fault) func() {
			w.traffic.quiet = max(w.traffic.quiet, w.now+f.For.D())
			return nil
		}},
		// Many clients write to one machine in quick succession, without waiting for answers.
		"burst": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, 1), Nth: 50 + r.Uint64N(200), By: Span(2 * time.Millisecond)}
		}, func(w *world, f *Fault) func() {
			for i := range f.Nth {
				w.at(w.now+time.Duration(i)*f.By.D(), func() { w.traffic.writeOnce(w.host(f.Who[0])) })
			}
			return nil
		}},
		// The process crashes at a failpoint of cluster/mishap.
		"point": {false, func(r *rand.Rand) Fault {
			points := mishap.PointNames()
			return Fault{Who: randomHosts(r, 1), For: randomSpan(r, 8*time.Second), Point: string(points[r.IntN(len(points))])}
		}, func(w *world, f *Fault) func() {
			h := w.host(f.Who[0])
			in := h.in
			if in == nil {
				return nil
			}
			h.exitOrdered = true
			w.traffic.ask(h, contract.Request{Do: contract.DieAt, Point: f.Point}, func(*contract.Answer) {})
			return func() {
				if h.in == in { // the process never reached the failpoint
					h.exitOrdered = false
					h.kill()
					h.start()
				}
			}
		}},
		// A disk loses all its data. Only one disk, because more could lose committed entries.
		"new-disk": {false, one(3 * time.Second), eachHost(func(h *host) func() {
			h.powerOff()
			h.disk = newDisk(h.disk.rng)
			return h.start
		})},
		"disk-full": {false, one(4 * time.Second), eachHost(func(h *host) func() {
			h.disk.full = true
			return func() { h.disk.full = false; h.mayExitUntil = h.w.now + exitGrace }
		})},
		"disk-fails": {false, one(4 * time.Second), eachHost(func(h *host) func() {
			h.disk.broken = true
			return func() { h.disk.broken = false; h.mayExitUntil = h.w.now + exitGrace }
		})},
		// A disk loses a table file. Only one disk, because more could lose committed entries.
		"table-lost": {false, one(3 * time.Second), eachHost(func(h *host) func() {
			h.powerOff()
			h.disk.loseTable()
			return h.start
		})},
		"disk-slow": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, 1+r.IntN(3)), For: randomSpan(r, 8*time.Second), By: randomSpan(r, 200*time.Millisecond)}
		}, func(w *world, f *Fault) func() {
			return eachHost(func(h *host) func() { h.disk.slow += f.By.D(); return func() { h.disk.slow -= f.By.D() } })(w, f)
		}},
		"link-slow": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, 2), For: randomSpan(r, 8*time.Second), By: randomSpan(r, 300*time.Millisecond)}
		}, func(w *world, f *Fault) func() {
			link := [2]string{f.Who[0], f.Who[1]}
			w.network.slow[link] += f.By.D()
			return func() { w.network.slow[link] -= f.By.D() }
		}},
		// The link from one host to another carries Nth bytes a second.
		"link-narrow": {false, nil, func(w *world, f *Fault) func() {
			link := [2]string{f.Who[0], f.Who[1]}
			w.network.rate[link] = f.Nth
			return func() { delete(w.network.rate, link) }
		}},
		// The process repeatedly transfers its leadership, starts an election as if its leader were gone, or restarts
		// its raft as a guard would.
		"hand-over": {false, nil, order(contract.HandOver)},
		"stand":     {false, nil, order(contract.Stand)},
		"renew":     {false, nil, order(contract.Renew)},
		// The leader's log gets no-op entries.
		"fill": {false, nil, order(contract.Fill)},
		"clock-jump": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, 1), For: randomSpan(r, 10*time.Second), By: randomSpan(r, 2*time.Hour) - Span(time.Hour)}
		}, func(w *world, f *Fault) func() {
			return eachHost(func(h *host) func() { h.ahead += f.By.D(); return func() { h.ahead -= f.By.D() } })(w, f)
		}},
		// The clock gains or loses By each minute.
		"clock-drift": {false, func(r *rand.Rand) Fault {
			return Fault{Who: randomHosts(r, 1), For: randomSpan(r, 20*time.Second), By: randomSpan(r, 20*time.Second) - Span(10*time.Second)}
		}, func(w *world, f *Fault) func() {
			return eachHost(func(h *host) func() {
				h.since, h.drift = w.now, f.By.D().Seconds()/60
				return func() { h.ahead, h.drift = h.ahead+time.Duration(h.drift*float64(w.now-h.since)), 0 }
			})(w, f)
		}},
		// The process freezes, and messages to it wait.
		"pause": {false, one(4 * time.Second), func(w *world, f *Fault) func() {
			for _, name := range f.Who {
				w.host(name).pausedUntil = w.now + f.For.D()
			}
			return nil
		}},
		// Nothing passes between a host and the others.
		"cut": {false, one(6 * time.Second), func(w *world, f *Fault) func() {
			return w.cutLinks(func(from, to *host) bool { return from.name == f.Who[0] || to.name == f.Who[0] })
		}},
		// Nothing passes from a host, or nothing to it.
		"cut-out": {false, one(6 * time.Second), func(w *world, f *Fault) func() {
			return w.cutLinks(func(from, _ *host) bool { return from.name == f.Who[0] })
		}},
		"cut-in": {false, one(6 * time.Second), func(w *world, f *Fault) func() {
			return w.cutLinks(func(_, to *host) bool { return to.name == f.Who[0] })
		}},
		// One direction of one link.
		"cut-link": {false, func(r *rand.Rand) Fault {
			who := randomHosts(r, 2)
			if r.IntN(2) == 0 {
				slices.Reverse(who)
			}
			return Fault{Who: who, For: randomSpan(r, 6*time.Second)}
		}, func(w *world, f *Fault) func() {
			w.network.cut(f.Who[0], f.Who[1])
			return func() { w.network.heal(f.Who[0], f.Who[1]) }
		}},
	}
}

// exitGrace is how long after a disk fault a process may still exit because of that fault.
const exitGrace = 2 * time.Second

func order(what string) func(*world, *Fault) func() {
	return func(w *world, f *Fault) func() {
		for at := w.now; at <= w.now+f.For.D(); at += max(f.By.D(), time.Millisecond) {
			w.at(at, func() {
				w.traffic.ask(w.host(f.Who[0]), contract.Request{Do: what, To: f.Who[len(f.Who)-1]}, func(*contract.Answer) {})
			})
		}
		return nil
	}
}

func eachHost(do func(*host) func()) func(*world, *Fault) func() {
	return func(w *world, f *Fault) func() {
		var ends []func()
		for _, name := range f.Who {
			ends = append(ends, do(w.host(name)))
		}
		return func() {
			for _, end := range ends {
				end()
			}
		}
	}
}

// cutLinks cuts every directed link that meant selects, and returns the function that restores those links.
func (w *world) cutLinks(selects func(from, to *host) bool) func() {
	each := func(do func(from, to string)) {
		for _, from := range w.hosts {
			for _, to := range w.hosts {
				if from != to && selects(from, to) {
					do(from.name, to.name)
				}
			}
		}
	}
	each(w.network.cut)
	return func() { each(w.network.heal) }
}

// inject schedules a fault.
func (w *world) inject(f *Fault) {
	w.at(f.At.D(), func() {
		w.resolveRoles(f.Who, func(who []string) {
			now := *f
			now.Who = who
			w.log("FAULT %v", now)
			if end := faults[f.Do].begin(w, &now); end != nil && !f.isPermanent() {
				w.at(w.now+f.For.D(), func() {
					w.log("END OF FAULT %v", now)
					end()
				})
			}
		})
	})
}

// resolveRoles resolves the roles that a schedule may name to machines of the first carrier: "leader", "follower", and
// "other" (the second follower). So a schedule keeps its meaning when a change of the code changes the leader. A machine
// keeps its role for the rest of the run.
func (w *world) resolveRoles(who []string, then func([]string)) {
	named := func() {
		found := slices.Clone(who)
		for i, name := range who {
			found[i] = cmp.Or(w.hostOfRole[name], name)
		}
		then(found)
	}
	if w.hostOfRole != nil || !slices.ContainsFunc(who, func(name string) bool { return w.host(name) == nil }) {
		named()
		return
	}
	hosts := w.hostsOf("unicom")
	left, leads := len(hosts), -1
	for i, h := range hosts {
		w.traffic.ask(h, contract.Request{Do: contract.State}, func(out *contract.Answer) {
			if out != nil && out.Leads {
				leads = i
			}
			if left--; left > 0 {
				return
			}
			if leads < 0 {
				w.resolveRoles(who, then)
				return
			}
			w.hostOfRole = map[string]string{"leader": hosts[leads].name, "follower": hosts[(leads+1)%3].name, "other": hosts[(leads+2)%3].name}
			named()
		})
	}
}

// mayExit reports whether a process of this host may end by itself now.
func (h *host) mayExit() bool { return h.disk.broken || h.disk.full || h.w.now < h.mayExitUntil }
