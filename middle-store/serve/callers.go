package serve

import (
	"qianma/cluster/catalog"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/middle-store/middlestorepb"
)

// replicas read the tail: those that are followed, and displays of release 0.2, which ask in vain.
var replicas = append([]string{catalog.Display}, catalog.Of(catalog.MiddleStore).Follows...)

// showCodes ask about one person at a time, and follow positives. Scans of everybody are for displays alone.
var showCodes = []string{catalog.Display, catalog.CodeServer}

// Callers says who may call the methods of a middle store: displays ask about people,
// other middle stores copy it, and replicas read the tail of the facts that it took.
var Callers = map[string]rpc.Callers{
	middlestorepb.MethodLookup:          {Subsystems: showCodes},
	middlestorepb.MethodPseudonyms:      {Subsystems: showCodes},
	middlestorepb.MethodChanges:         {Subsystems: showCodes},
	middlestorepb.MethodPeople:          {Subsystems: []string{"display"}},
	middlestorepb.MethodHistory:         {Subsystems: showCodes},
	middlestorepb.MethodPositives:       {Subsystems: showCodes},
	middlestorepb.MethodSwabs:           {Subsystems: showCodes},
	middlestorepb.MethodAssayPositives:  {Subsystems: showCodes},
	middlestorepb.MethodAssaySwabs:      {Subsystems: showCodes},
	middlestorepb.MethodCheckpointOpen:  {Kin: true},
	middlestorepb.MethodCheckpointRead:  {Kin: true},
	middlestorepb.MethodCheckpointClose: {Kin: true},
	replica.MethodCatalog:               {Kin: true, Subsystems: replicas},
	replica.MethodBlocks:                {Kin: true, Subsystems: replicas},
}
