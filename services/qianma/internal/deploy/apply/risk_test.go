package apply

import (
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// TestNoMajorityIsGivenAway takes processes away from groups of several sizes.
func TestNoMajorityIsGivenAway(t *testing.T) {
	report := func(replicas int, down ...int) (r status.Report) {
		for i := range replicas {
			r.Processes = append(r.Processes, status.Process{Name: province.ProcessName("unicom", "nucleic", i+1), Carrier: "unicom", Subsystem: "nucleic", Ready: true})
		}
		for _, i := range down {
			r.Processes[i-1].Ready = false
		}
		return r
	}
	for _, c := range []struct {
		name   string
		r      status.Report
		take   []string
		refuse bool
	}{
		{"one of three", report(3), []string{"unicom-nucleic-1"}, false},
		{"the one that is down", report(3, 2), []string{"unicom-nucleic-2"}, false},
		{"one, and another is down", report(3, 2), []string{"unicom-nucleic-1"}, true},
		{"two of three", report(3), []string{"unicom-nucleic-1", "unicom-nucleic-2"}, true},
		{"two of five", report(5), []string{"unicom-nucleic-1", "unicom-nucleic-2"}, false},
		{"the only one", report(1), []string{"unicom-nucleic-1"}, false},
		{"of another group", report(3, 1, 2), []string{"mobile-nucleic-1"}, false},
	} {
		if err := checkQuorum(c.r, c.take...); problem.Is(err, Risk) != c.refuse {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
