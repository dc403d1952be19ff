package fault

import (
	"testing"
	"time"

	"qianma/cluster/mishap"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/internal/admin"
	"qianma/internal/netfault/link"
)

func TestPlansForHosts(t *testing.T) {
	w := &admin.World{Hosts: []*admin.Host{{Name: "u1"}}, Topology: &topology.Topology{Processes: []topology.Process{
		{Name: "u", Carrier: "unicom", Subsystem: "nucleic"}, {Name: "m", Carrier: "mobile", Subsystem: "nucleic"}, {Name: "b", Carrier: "mobile", Subsystem: "backbone"},
	}}}
	from, to := link.Selector{Carrier: "unicom"}, link.Selector{Carrier: "mobile"}
	for name, a := range map[string]Action{
		"a process id of another machine": {Do: "squeeze"},
		"a disk that lies":                {Do: "order", Order: &mishap.Order{Kind: mishap.SyncLie}},
		"a partition without ssh":         {Do: "rule", Rule: &link.Rule{From: from, To: to, Cut: true}},
		"a slow etcd":                     {Do: "rule", Rule: &link.Rule{Kind: "etcd", Delay: time.Second}},
		"a slow backbone":                 {Do: "rule", Rule: &link.Rule{From: link.Selector{Name: "b"}, Delay: time.Second}},
	} {
		if err := (&Plan{Inject: []Action{a}}).adaptToHosts(w); !problem.Is(err, problem.Unsupported) {
			t.Errorf("%s: %v", name, err)
		}
	}
	p := Plan{Inject: []Action{{Do: "rule", Rule: &link.Rule{ID: "r", From: from, To: to, Both: true, Delay: time.Second}}}, Undo: []Action{{Do: "unrule", Path: "r"}}}
	if err := p.adaptToHosts(w); err != nil || len(p.Inject) != 2 || len(p.Undo) != 2 || len(p.Verify) != 2 {
		t.Fatalf("%+v, %v", p, err)
	}
	if o := p.Inject[0].Order; o.Peers != "m" || o.Delay != mishap.Span(2*time.Second) {
		t.Errorf("unicom's order is %+v", o)
	}
}

func TestAProvinceOfSingleReplicasHasNoSpareProcess(t *testing.T) {
	w := &admin.World{Topology: &topology.Topology{Processes: []topology.Process{{Name: "u", Carrier: "unicom", Subsystem: "nucleic"}}}}
	if got, err := Find(t.Context(), w, "one(*)", 1); err == nil {
		t.Errorf("picked %v", got.Names())
	}
}
