package serve

import (
	"qianma/cluster/catalog"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/middle-store/middlestorepb"
)

// tailReaders may read the tail of recent blocks: the followed subsystems, and displays of release 0.2, which find none.
var tailReaders = append([]string{catalog.Display}, catalog.Of(catalog.MiddleStore).Follows...)

// codeSubsystems are the subsystems that look up individuals and follow positives. Only displays may scan all people.
var codeSubsystems = []string{catalog.Display, catalog.CodeServer}

// Callers says who may call each method of a middle store. Displays look up people, other middle stores copy
// the store, and replicas read its most recent blocks.
var Callers = map[string]rpc.Callers{
	middlestorepb.MethodLookup:          {Subsystems: codeSubsystems},
	middlestorepb.MethodPseudonyms:      {Subsystems: codeSubsystems},
	middlestorepb.MethodChanges:         {Subsystems: codeSubsystems},
	middlestorepb.MethodPeople:          {Subsystems: []string{"display"}},
	middlestorepb.MethodHistory:         {Subsystems: codeSubsystems},
	middlestorepb.MethodPositives:       {Subsystems: codeSubsystems},
	middlestorepb.MethodSwabs:           {Subsystems: codeSubsystems},
	middlestorepb.MethodAssayPositives:  {Subsystems: codeSubsystems},
	middlestorepb.MethodAssaySwabs:      {Subsystems: codeSubsystems},
	middlestorepb.MethodCheckpointOpen:  {Kin: true},
	middlestorepb.MethodCheckpointRead:  {Kin: true},
	middlestorepb.MethodCheckpointClose: {Kin: true},
	replica.MethodCatalog:               {Kin: true, Subsystems: tailReaders},
	replica.MethodBlocks:                {Kin: true, Subsystems: tailReaders},
}
