package sizing

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"qianma/cluster/catalog"
	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

// Basis says what a size rests on.
var Basis = []string{
	"measured, with 38 million people on one machine: the CPU of a code; the rates of a backup, a refill and a restore",
	"measured, with 8 million people and no page cache: the disk operations of a code and of a test",
	"measured, with at most 760,000 people: the CPU of a test, of a deletion and of an opening at the proxy",
	"measured, with at most 100,000 records of a kind: their bytes; the bytes and the memory of a connection at the proxy",
	"inputs about use: the peak factor, the pool size, first visits, and each person's doses, sessions, rows of lists and audit entries",
	"settings, which mostly size caches: the memory of displays, nucleic, vaccine and the backbone",
}

// Rows returns a name and a value for each figure.
func (s Size) Rows() (rows [][]string) {
	add := func(name string, value int) { rows = append(rows, []string{name, grouped(value)}) }
	add("People", s.Load.People)
	add("Tests a day", s.Load.TestsPerDay)
	add("Tests a second at the peak", s.Load.TestsPerSecond)
	add("Codes a second at the peak", s.Load.CodesPerSecond)
	add("Days of retention", s.Load.RetentionDays)
	add("Cores in use", s.CoresInUse)
	add(fmt.Sprintf("Hosts per carrier, with %d cores each", hostCores), s.Hosts)
	add("RAM per host, GiB", s.HostRAMGiB)
	add("SSD per host, GB", s.HostDiskGB)
	add("IOPS per host", s.HostIOPS)
	for _, subsystem := range slices.Sorted(maps.Keys(s.MemoryMiB)) {
		add("memory: "+subsystem+", MiB", s.MemoryMiB[subsystem])
	}
	add("Fewest shards of nucleic", s.Shards)
	add(fmt.Sprintf("Proxy cores per carrier, with %.0f%% first visits", 100*firstVisitShare), s.ProxyCores)
	add("Proxy cores per carrier, with only first visits", s.ProxyCoresWorst)
	add("Proxy RAM per carrier, GB", s.ProxyRAMGB)
	add("Outbound per carrier, Mbit/s", s.ProxyMbitOut)
	add("A backup, GB", s.BackupGB)
	add("A full backup, minutes", s.BackupMinutes)
	add("Refilling a nucleic replica, minutes", s.RefillMinutes)
	add("A restore with one shard, minutes", s.RestoreMinutes)
	return rows
}

// grouped writes a number with commas.
func grouped(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", grouped(n/1000), n%1000)
}

// Shortfalls lists where a file has less than its population needs. nucleicShards is the province's number. A
// file does not describe its hosts' hardware, so that is not checked.
func Shortfalls(f *inventory.File, nucleicShards int) (notes []string) {
	if f.Population == 0 {
		return nil
	}
	need := Of(Load{People: f.Population})
	check := func(what string, has, needs int) {
		if has < needs {
			notes = append(notes, fmt.Sprintf("too small for %s people: %s: %d instead of %d", grouped(f.Population), what, has, needs))
		}
	}
	for _, carrier := range province.Carriers {
		for _, subsystem := range []string{catalog.Nucleic, catalog.Display, catalog.MiddleStore} {
			check(fmt.Sprintf("hosts with %s at %s, if each has %d cores", subsystem, carrier, hostCores), len(f.Running(carrier, subsystem)), need.Hosts)
		}
	}
	for _, subsystem := range slices.Sorted(maps.Keys(need.MemoryMiB)) {
		if len(f.Running(province.Carriers[0], subsystem)) > 0 {
			check("memory of "+subsystem, cmp.Or(f.Memory[subsystem], catalog.Of(subsystem).MemoryMiB), need.MemoryMiB[subsystem])
		}
	}
	check("shards of nucleic", nucleicShards, need.Shards)
	return notes
}
