// Package catalog declares each subsystem of a province once.
//
// All code that starts, places, watches, compares or backs up processes reads this table and keeps
// no list of its own; docs/internals/add-a-capability.md says how a row is added. The table lists
// the subsystems that a build can run. The subsystems that a province does run are in its topology,
// which an older build may have written.
package catalog

import "slices"

// The names of the subsystems that code refers to.
const (
	Nucleic     = "nucleic"
	Vaccine     = "vaccine"
	Display     = "display"
	MiddleStore = "middlestore"
	Backbone    = "backbone"
	Places      = "places"
	CodeServer  = "codeserver"
)

// Governor is the subsystem that records the province's retention decisions.
const Governor = Display

// All are the subsystems. A new one goes to the end: addresses of fault proxies are
// numbered by this order.
var All = []Subsystem{
	{
		Name: Nucleic, Kind: Raft, Replicas: 3, Port: 10, Stage: 3, MemoryMiB: 320,
		Keys: []string{"person.key", "contact.key"}, Traced: true, Nice: 1,
		// Twelve replicas lie evenly on 3, 4, 6 and 12 hosts. Each further shard costs CPU at any load.
		DeployedShards: 4,
	},
	{
		Name: Vaccine, Kind: Raft, Replicas: 3, Port: 20, Stage: 3, MemoryMiB: 96,
		Keys: []string{"person.key"}, Nice: 3,
	},
	{
		Name: Display, Kind: Raft, Replicas: 3, Port: 30, Stage: 4, MemoryMiB: 160,
		Keys: []string{"person.key", "contact.key"}, SignsTokens: true, Traced: true,
		// It yields to nucleic: a raft leader that gets the processor late is taken for dead,
		// and nobody's swab is bound until another leads.
		Nice: 3,
		// A leader always counts as up to date, and a code says how old its data may be.
		ShortLease: true,
		Omissions:  map[string]string{"show-restriction": "a restriction is held, and a code is shown as if it were not"},
	},
	{
		Name: MiddleStore, Kind: ReadModel, Replicas: 2, Port: 40, Stage: 2, MemoryMiB: 224,
		Follows: []string{Nucleic, Vaccine}, Traced: true,
	},
	{
		Name: Backbone, Kind: Transport, Port: 50, Stage: 1, MemoryMiB: 160, Nice: 1,
	},
	{
		Name: Places, Kind: Raft, Replicas: 3, Port: 24, Beside: Vaccine, Stage: 3, MemoryMiB: 160,
		Keys: []string{"person.key"}, Optional: true, OneShard: true,
		Nice: 5, // it yields to codes
	},
	{
		Name: CodeServer, Kind: ReadModel, Replicas: 1, Port: 34, Beside: Display, Stage: 4, MemoryMiB: 160,
		Follows: []string{Display}, Keys: []string{"person.key", "contact.key"}, SignsTokens: true, Traced: true,
		Optional: true, Default: true, Mirror: true,
		// It outweighs the three displays that share its processors on a single machine. A lower
		// weight for displays would also put their raft leaders behind every other program.
		Nice: -4,
	},
}

// Kind is how the processes of a subsystem hold data.
type Kind uint8

// The kinds.
const (
	Raft      Kind = iota + 1 // raft groups whose facts are the truth, and are backed up
	ReadModel                 // folds the facts that it follows; it can be deleted
	Transport                 // NATS and etcd: never the only copy of anything
)

// Bounds of a row.
const (
	HostPorts = 60 // how many ports a host uses; the first is its supervisor's
	StageLast = 4  // the highest stage
)

// Subsystem is one row of the catalogue.
type Subsystem struct {
	// Name is small letters. It stands in names of processes and in the address of every
	// fact, so it never changes.
	Name string
	Kind Kind
	// Replicas is how many processes a carrier runs on one machine; 0: the plan says.
	Replicas int
	// Port is the offset of its first port from a host's first. It never changes: gateways
	// and firewalls know it.
	Port int
	// Beside is set for a subsystem that provinces were made without. Where province.yaml
	// does not name it, it runs on the hosts of this one.
	Beside string
	// Optional is set for a subsystem that runs only where a province asks for it.
	Optional bool
	// Default is set for an optional subsystem that every new province gets. A province that was
	// made without it still has to ask.
	Default bool
	// Mirror is set for a read model that keeps the same rows as the one subsystem that it follows.
	Mirror   bool
	OneShard bool // it cannot be cut into more
	// DeployedShards is how many shards a new deployment has, unless its hosts need more. 0 means one.
	DeployedShards int
	// Stage orders shutdown: the highest stops first, so callers stop before the subsystems that
	// they call.
	Stage     int
	MemoryMiB int      // soft limit of a process's heap
	Nice      int      // how far it yields the processor to others on its machine; negative: it goes first
	Follows   []string // subsystems whose facts it may read
	// Keys are the files among the secrets that it reads. The province makes them, gives
	// them to the hosts that run it, and backs them up.
	Keys        []string
	SignsTokens bool // its hosts get the keys of tokens
	Traced      bool // it sends spans where the province has a collector
	ShortLease  bool // its leaders soon step down without a majority, even if that costs elections on a starved host
	// Omissions are the jobs of its own that a drill can have it skip, each with the effect.
	Omissions map[string]string
}

// Program is the name of its daemon, and of the daemon's folder in services.
func (s Subsystem) Program() string { return s.Name + "d" }

// Ports is how many ports one of its processes listens on, from Port on.
func (s Subsystem) Ports() int {
	if s.Kind == Transport {
		return 6
	}
	return 2
}

// Added reports whether there are provinces, and packages, without it.
func (s Subsystem) Added() bool { return s.Beside != "" }

// Holds lists the subsystems whose facts each of its processes holds.
func (s Subsystem) Holds() []string {
	if s.Kind == Raft {
		return []string{s.Name}
	}
	return s.Follows
}

// Store names the subsystem whose rows its processes keep: itself, unless it is a mirror.
func (s Subsystem) Store() string {
	if s.Mirror {
		return s.Follows[0]
	}
	return s.Name
}

// Of finds a subsystem; the zero value for a name that this build does not know.
func Of(name string) Subsystem {
	if i := slices.IndexFunc(All, func(s Subsystem) bool { return s.Name == name }); i >= 0 {
		return All[i]
	}
	return Subsystem{}
}

// Names lists all subsystems.
func Names() []string { return names(func(Subsystem) bool { return true }) }

// Optional lists the subsystems that run only where a province asks.
func Optional() []string { return names(func(s Subsystem) bool { return s.Optional }) }

// Defaults lists the optional subsystems that every new province gets.
func Defaults() []string { return names(func(s Subsystem) bool { return s.Default }) }

// With lists the subsystems of a province that has asked for the given optional subsystems.
func With(asked ...string) []Subsystem {
	return slices.DeleteFunc(slices.Clone(All), func(s Subsystem) bool { return s.Optional && !slices.Contains(asked, s.Name) })
}

// OfKind lists the subsystems of these kinds.
func OfKind(kinds ...Kind) []string {
	return names(func(s Subsystem) bool { return slices.Contains(kinds, s.Kind) })
}

// Followers lists the subsystems that read the facts of one.
func Followers(name string) []string {
	return names(func(s Subsystem) bool { return slices.Contains(s.Follows, name) })
}

func names(pick func(Subsystem) bool) (out []string) {
	for _, s := range All {
		if pick(s) {
			out = append(out, s.Name)
		}
	}
	return out
}

// Keys lists the key files of all subsystems, each once.
func Keys() (out []string) {
	for _, s := range All {
		out = append(out, s.Keys...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}
