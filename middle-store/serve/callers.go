package serve

import (
	"qianma/cluster/catalog"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/middle-store/middlestorepb"
)

// replicas may read the tail of recent blocks: the followed subsystems, and displays of release 0.2, which ask in vain.
var replicas = append([]string{catalog.Display}, catalog.Of(catalog.MiddleStore).Follows...)

// showCodes are the subsystems that look up individuals and follow positives. Only displays may scan all people.
var showCodes = []string{catalog.Display, catalog.CodeServer}

// Callers says who may call each method of a middle store. Displays look up people, other middle stores copy
// the store, and replicas read its most recent blocks.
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
