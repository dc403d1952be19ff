package status

import (
	"fmt"
	"testing"
)

func TestServersThatAreAway(t *testing.T) {
	says := func(name, carrier, status string) Process {
		return Process{Name: name, Carrier: carrier, Ready: true, Status: []byte(status)}
	}
	r := Report{Processes: []Process{
		says("a", "unicom", `{"broker": false, "registry": true}`),
		says("b", "unicom", `{"broker": false, "registry": false}`),
		says("c", "mobile", `{"broker": true, "registry": true, "broker_refusal": "no room"}`),
		says("d", "mobile", `{}`),
	}}
	r.evaluate()
	const want = "[NATS of unicom is not reached by a, b: facts are pulled, about a second later " +
		"etcd of unicom is not reached by b: addresses come from files " +
		"NATS of mobile makes no streams (no room) for c: facts are pulled, about a second later]"
	if got := fmt.Sprint(r.Away); got != want || r.Healthy {
		t.Errorf("healthy: %t, %s", r.Healthy, got)
	}
}
