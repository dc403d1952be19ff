package mishap

// DieAt ends this process when it next comes to a point. It is for simulated
// processes (cluster/simulated), which have no directory for orders.
func DieAt(p Point) {
	k := &Kit{}
	k.active.Store(&activeFaults{points: map[Point]Order{p: {Kind: Panic, Point: p}}})
	armed.Store(k)
}
