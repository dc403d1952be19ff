package upgrade

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/operate/status"
)

// replica is a process that says of one shard which format it writes and reads.
func replica(name string, writes, reads int) status.Process {
	return status.Process{Name: name, Carrier: "unicom", Subsystem: "nucleic",
		Status: json.RawMessage(fmt.Sprintf(`{"shards":[{"Shard":0,"Format":%d,"FormatKnown":%d}]}`, writes, reads))}
}

// Goal: an upgrade is finished only when every replica can follow, and who cannot is
// named.
func TestReady(t *testing.T) {
	first := status.Process{Name: "c", Carrier: "unicom", Subsystem: "nucleic", Status: json.RawMessage(`{"shards":[{"Shard":0}]}`)}
	for name, c := range map[string]struct {
		third  status.Process
		want   problem.Code
		behind []string
	}{
		"all new":                 {replica("c", 0, 2), "", nil},
		"one of release 1":        {first, problem.Conflict, []string{"c"}},
		"one that is down":        {status.Process{Name: "c", Carrier: "unicom", Subsystem: "nucleic"}, problem.Unavailable, nil},
		"one between":             {replica("c", 0, 1), problem.Conflict, []string{"c"}},
		"a store that is not one": {status.Process{Name: "m", Subsystem: "middlestore"}, "", nil},
	} {
		groups, silent := collectGroups(status.Report{Processes: []status.Process{replica("a", 0, 2), replica("b", 0, 2), c.third}})
		err := checkCanFinish(groups, silent)
		if len(groups) != 1 || !slices.Equal(groups[0].behind, c.behind) {
			t.Errorf("%s: %+v", name, groups)
		}
		if (err == nil) != (c.want == "") || err != nil && !problem.Is(err, c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	if err := checkCanFinish(collectGroups(status.Report{})); !problem.Is(err, problem.Unavailable) {
		t.Errorf("a province that does not answer: %v", err)
	}
}

// Goal: no upgrade is finished beside a middle store of an earlier release.
func TestAnOlderStoreIsNamed(t *testing.T) {
	a := replica("a", 3, 4)
	a.Version = "0.3+aaaaaaa"
	for version, older := range map[string]bool{"c0ffee1": true, "0.2+c0ffee1": true, "0.3+bbbbbbb": false, "0.10+ccccccc": false} {
		store := status.Process{Name: "m", Carrier: "unicom", Subsystem: "middlestore", Version: version}
		groups, silent := collectGroups(status.Report{Processes: []status.Process{a, store}})
		if err := checkCanFinish(groups, silent); (err != nil) != older || slices.Contains(groups[0].behind, "m") != older {
			t.Errorf("%s: %v, %+v", version, err, groups)
		}
	}
}

func TestReleasesAreOrdered(t *testing.T) {
	versions := []string{"0.6+44ee895f", "0.7+c0ffee1", "0.10+c0ffee2"}
	for i, replicaVersion := range versions {
		for j, storeVersion := range versions {
			a := replica("a", 4, 4)
			a.Version = replicaVersion
			store := status.Process{Name: "m", Carrier: "unicom", Subsystem: "middlestore", Version: storeVersion}
			err := checkCanFinish(collectGroups(status.Report{Processes: []status.Process{a, store}}))
			if storeIsOlder := j < i; storeIsOlder != (err != nil) {
				t.Errorf("a replica of %s beside a store of %s: %v", replicaVersion, storeVersion, err)
			}
		}
	}
}
