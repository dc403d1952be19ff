package loadtest

import (
	"fmt"

	"qianma/cluster/footprint"
	"qianma/loadtest/client"
)

// spareFiles is the number of file descriptors reserved for the ledger, the report and monitoring.
const spareFiles = 512

// perNode returns the number of connections for each node: the requested number, or else 1,024, or fewer if the limit
// on open files requires it. Without this check, connection attempts would start failing in the middle of a surge.
func perNode(asked, nodes int) (int, error) {
	each, err := shareFiles(asked, nodes, openFiles())
	footprint.RoomForFiles(each*nodes + spareFiles)
	return each, err
}

func shareFiles(asked, nodes int, files uint64) (int, error) {
	most := int(min(files, 1<<30)-min(files, spareFiles)) / max(1, nodes)
	switch {
	case asked > most:
		return 0, usageError{fmt.Errorf("--connections is %d: to %d nodes they are %d files, and this process may open %d; give %d at most, or raise ulimit -n",
			asked, nodes, asked*nodes, files, most)}
	case asked > 0:
		return asked, nil
	}
	return max(1, min(client.UsualPerNode, most)), nil
}
