// Package sizing calculates the machines that a population needs. docs/operate/sizing.md explains the method, and
// docs/testing/performance.md says how the costs were measured.
package sizing

import (
	"cmp"
	"math"

	"qianma/cluster/catalog"
	"qianma/services/internal/memory"
)

// Measured costs. CPU is in seconds.
const (
	codeCPU      = 370e-6 // with 38 million people, read from disk
	testCPU      = 530e-6
	deletionCPU  = 30e-6
	seeksPerCode = 1.23

	// One opening at a proxy with an ECDSA certificate, with TLS 1.3 and a new connection: the dearer of two runs.
	fullOpeningCPU    = 940e-6
	resumedOpeningCPU = 850e-6

	// With 38 million tests in one shard, and both carriers on two cores.
	backupTestsPerSecond  = 670_000
	refillTestsPerSecond  = 1_300_000
	restoreTestsPerSecond = 25_000
)

// Assumed sizes.
const (
	writeIOPS = 1000 // of a host: syncs of raft logs, flushes and compactions

	// Bytes of a pooled test.
	testInNucleic, testInMiddleStore, testInBackup = 76, 42, 26
	documentInNucleic, documentInBackup            = 155, 57

	// Bytes of a person: three doses and, in a display and a code server, an application, a session and a tenth
	// of a list's row.
	personInMiddleStore = 3 * 70
	personInBackup      = 3 * 18
	personElsewhere     = 3*132 + 2*(210+130+50)

	logsGB = 85 // of a host: raft logs, JetStream, last-known copies and audit logs

	// Bytes of an opening at a proxy.
	connectionBytes, openingBytesOut = 23_000, 6700
)

// Assumed use.
const (
	peakToAverage     = 6
	codesPerPerson    = 30_000 / 38e6 // in a second, at the peak
	poolSize          = 10
	sessionsPerPerson = 1.4
	firstVisitShare   = 0.2 // openings without a session to resume
)

// Settings and rules of the product.
const (
	hostCores        = 8
	reachDays        = 14 // of the built-in rules
	deletionDays     = 8  // until an expired record has left the disk
	documentDays     = 12
	shardGB          = 50
	keepAliveSeconds = 65
)

// Load is what a province must serve. A field that is zero follows from People.
type Load struct {
	People         int `json:"people"`
	TestsPerDay    int `json:"tests_per_day"`
	TestsPerSecond int `json:"tests_per_second"`
	CodesPerSecond int `json:"codes_per_second"`
	RetentionDays  int `json:"retention_days"`
}

func (l Load) withDefaults() Load {
	l.TestsPerDay = cmp.Or(l.TestsPerDay, roundUp(float64(l.People)/2, 1))
	l.TestsPerSecond = cmp.Or(l.TestsPerSecond, roundUp(float64(l.TestsPerDay)*peakToAverage/86400, 10))
	l.CodesPerSecond = cmp.Or(l.CodesPerSecond, roundUp(math.Round(float64(l.People)*codesPerPerson), 100), 100)
	l.RetentionDays = cmp.Or(l.RetentionDays, 30)
	return l
}

// TestsPerSecondMin is the lowest peak that carries a day's tests.
func (l Load) TestsPerSecondMin() int { return roundUp(float64(l.withDefaults().TestsPerDay)/86400, 1) }

// Size is what each carrier needs to serve a whole load with one host down, and the others half busy.
type Size struct {
	Load       Load           `json:"load"`
	CoresInUse int            `json:"cores_in_use"`
	Hosts      int            `json:"hosts"`
	HostRAMGiB int            `json:"host_ram_gib"`
	HostDiskGB int            `json:"host_disk_gb"`
	HostIOPS   int            `json:"host_iops"`
	MemoryMiB  map[string]int `json:"memory_mib"` // the setting of each subsystem
	Shards     int            `json:"shards"`     // of nucleic, at least
	BackupGB   int            `json:"backup_gb"`

	ProxyCores      int `json:"proxy_cores"`
	ProxyCoresWorst int `json:"proxy_cores_worst"` // if no session is resumed
	ProxyRAMGB      int `json:"proxy_ram_gb"`
	ProxyMbitOut    int `json:"proxy_mbit_out"`

	BackupMinutes  int `json:"backup_minutes"`
	RefillMinutes  int `json:"refill_minutes"`
	RestoreMinutes int `json:"restore_minutes"`
}

// Of sizes a province.
func Of(l Load) Size {
	s := Size{Load: l.withDefaults()}
	s.sizeHosts()
	s.sizeMemory()
	s.sizeStores()
	s.sizeProxies()
	return s
}

func (s *Size) sizeHosts() {
	codes, tests := float64(s.Load.CodesPerSecond), float64(s.Load.TestsPerSecond)
	s.CoresInUse = roundUp(codes*codeCPU+tests*(testCPU+deletionCPU), 1)
	s.Hosts = max(3, roundUp(float64(s.CoresInUse)/(hostCores/2), 1)+1)
	s.HostIOPS = roundUp(codes*seeksPerCode/float64(s.Hosts-1)+writeIOPS, 1000)
}

func (s *Size) sizeMemory() {
	const (
		step           = 512
		tubesPerMiB    = 4300 // of a middle store's setting
		sessionsPerMiB = 19_800
	)
	tubes := float64(s.Load.TestsPerDay) / poolSize * reachDays
	sessions := float64(s.Load.People) * sessionsPerPerson
	scale := 1 // of the settings that are estimates
	if s.Load.People > 50e6 {
		scale = 4
	} else if s.Load.People > 10e6 {
		scale = 2
	}
	s.MemoryMiB = map[string]int{
		catalog.MiddleStore: max(step, int(math.Round(tubes/tubesPerMiB/step))*step), // it has a third to spare
		catalog.CodeServer:  roundUp(sessions/sessionsPerMiB+80, step),
		catalog.Display:     1024 * scale,
		catalog.Nucleic:     512 * scale,
		catalog.Vaccine:     256 * min(scale, 2),
		catalog.Backbone:    256 * min(scale, 2),
	}
	softLimits := 0
	for subsystem, setting := range s.MemoryMiB {
		softLimits += memory.SoftLimit(subsystem, setting)
	}
	s.HostRAMGiB = roundUp(2*float64(softLimits)/1024, 16)
}

func (s *Size) sizeStores() {
	people, daily := float64(s.Load.People), float64(s.Load.TestsPerDay)
	tests, documents := daily*float64(s.Load.RetentionDays+deletionDays), daily*documentDays
	nucleic := (tests*testInNucleic + documents*documentInNucleic) / 1e9
	others := (tests*testInMiddleStore + people*(personInMiddleStore+personElsewhere)) / 1e9
	held := nucleic*3/float64(s.Hosts) + others
	s.HostDiskGB = roundUp(2*held+logsGB, 10) // a replica keeps its old data until a snapshot has arrived
	s.BackupGB = roundUp((tests*testInBackup+documents*documentInBackup+people*personInBackup)/1e9, 1)
	s.Shards = max(roundUp(nucleic/shardGB, 1), roundUp(float64(s.Hosts)/3, 1))
	s.BackupMinutes = roundUp(tests/backupTestsPerSecond/60, 1)
	s.RefillMinutes = roundUp(tests/refillTestsPerSecond/60, 1)
	s.RestoreMinutes = roundUp(tests/restoreTestsPerSecond/60, 1)
}

func (s *Size) sizeProxies() {
	openings := float64(s.Load.CodesPerSecond)
	usualCPU := firstVisitShare*fullOpeningCPU + (1-firstVisitShare)*resumedOpeningCPU
	s.ProxyCores, s.ProxyCoresWorst = roundUp(2*openings*usualCPU, 1), roundUp(2*openings*fullOpeningCPU, 1)
	s.ProxyRAMGB = roundUp(openings*keepAliveSeconds*connectionBytes/1e9, 1)
	s.ProxyMbitOut = roundUp(openings*openingBytesOut*8/1e6, 10)
}

// roundUp returns the next multiple of step.
func roundUp(x float64, step int) int { return int(math.Ceil(x/float64(step))) * step }
