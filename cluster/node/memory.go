package node

// smallMiB is the largest default of MemoryMiB. Stores get a share of any memory above it.
const smallMiB = 320

func (c Config) spareMiB() int { return max(0, c.MemoryMiB-smallMiB) }

// stateCacheMiB is a replica's block cache. It is part of the heap, of which the caches of a
// display take seven tenths.
func (c Config) stateCacheMiB() int { return 24 + c.spareMiB()/8 }

// memTableMiB is the size of each shard's memtables. A shard keeps two in the heap, so with many
// shards they are smaller, and together take about a quarter of the memory.
func (c Config) memTableMiB(shards int) int {
	const least, most = 4, 16
	share := max(c.MemoryMiB, smallMiB) / 8 / max(1, shards)
	return min(max(share, least), most)
}

// OpenFiles is how many files each store may keep open, given the number of stores in this process.
// Most of the system's limit is left to connections.
func (c Config) OpenFiles(stores int) int {
	return 512 + min(4*c.spareMiB(), filesAllowed()/8)/max(1, stores)
}
