package replica

import (
	"fmt"
	"strings"

	"github.com/hashicorp/raft"
)

// A raft server's id and address are the same: the process's name and the life
// of its directory. A process that comes back with an empty directory is
// another server, so votes and acknowledgements it gave in its former life
// cannot be mistaken for promises of this one.
func serverID(name, life string) raft.ServerID { return raft.ServerID(name + "/" + life) }

func splitID[T ~string](id T) (name, life string) {
	name, life, _ = strings.Cut(string(id), "/")
	return name, life
}

// groupID is how the port tells groups apart. It holds the life of the directory, so that a message
// for a former life finds no listener.
func groupID(subsystem string, shard int, life string) string {
	return fmt.Sprintf("%s/%d/%s", subsystem, shard, life)
}
