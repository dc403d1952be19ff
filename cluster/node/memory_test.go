package node

import (
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/topology"
	"qianma/cluster/web"
)

// Goal: block cache and open files grow with memory beyond the defaults, within what the
// system allows. Method: what replica is opened with.
func TestStoresFollowMemory(t *testing.T) {
	for memory, want := range map[int][2]int{
		0:                                     {24, 512},
		catalog.Of(catalog.Nucleic).MemoryMiB: {24, 512},
		336:                                   {26, 576},
		320 + 1<<27:                           {24 + 1<<24, 512 + filesAllowed()/8},
	} {
		n := Node{Base: &Base{Config: Config{MemoryMiB: memory}, Topology: &topology.Topology{}, Web: &web.Server{}}}
		if got := n.replicaConfig(nil).Tuning; [2]int{got.StateCache, got.StateFiles} != want {
			t.Errorf("%d MiB: a cache of %d MiB and %d files, want %v", memory, got.StateCache, got.StateFiles, want)
		}
	}
	if got := (Config{MemoryMiB: 336}).OpenFiles(4); got != 528 {
		t.Errorf("one of four stores opens %d files", got)
	}
}

// Goal: the memtables of a default deployment's shards leave room for the caches.
func TestShardsShareTheMemoryOfMemTables(t *testing.T) {
	const shards, tablesEach = 12, 2
	for _, memory := range []int{320, 512, 1024, 2048} {
		c := Config{MemoryMiB: memory}
		if all := shards * tablesEach * c.memTableMiB(shards); all > memory/3 {
			t.Errorf("memtables take %d of %d MiB", all, memory)
		}
		if got := c.memTableMiB(1); got != 16 {
			t.Errorf("%d MiB: a single shard has memtables of %d MiB", memory, got)
		}
	}
}
