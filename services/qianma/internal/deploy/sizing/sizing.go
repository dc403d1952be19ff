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
	codeCPU     = 370e-6 // with 38 million people, read from disk
	testCPU     = 530e-6
	deletionCPU = 30e-6

	// Operations of a disk, without a page cache. Each host of a local province stores every test.
	readsPerCode, readsPerTest = 1.55, 0.1
	writesPerTest              = 0.04 // at each host

	// One opening at a proxy with an ECDSA certificate, with TLS 1.3 and a new connection: the dearer of two runs.
	fullOpeningCPU    = 940e-6
	resumedOpeningCPU = 850e-6

	// With 38 million tests in one shard, and both carriers on two cores.
	backupTestsPerSecond  = 670_000
	refillTestsPerSecond  = 1_300_000
	restoreTestsPerSecond = 25_000
)

// Measured bytes, by BenchmarkSizes and BenchmarkConnection. A code server's mirror is as large as a display's state.
const (
	testInNucleic, testInMiddleStore, testInBackup = 83, 49, 28 // in a pool
	documentInNucleic, documentInBackup            = 160, 48
	doseInVaccine, doseInMiddleStore, doseInBackup = 161, 65, 25
	applicationInDisplay, applicationInBackup      = 382, 166
	sessionInDisplay, sessionInBackup              = 390, 131
	rowInDisplay, rowInBackup                      = 1090, 284
	auditEntryInLog, auditEntryInBackup            = 293, 30
	lookInDisplay                                  = 146

	connectionBytes                   = 21_700 + 4000 // in nginx's worker and in the kernel
	fullOpeningOut, resumedOpeningOut = 5300, 4510
)

// Inputs about use, which no measurement can supply.
const (
	peakToAverage     = 6
	codesPerPerson    = 30_000 / 38e6 // in a second, at the peak
	poolSize          = 10
	sessionsPerPerson = 1.4
	firstVisitShare   = 0.2  // openings without a session to resume
	chainBytes        = 3000 // that a real certificate and its chain add to a full handshake

	dosesPerPerson        = 3
	rowsPerPerson         = 0.1 // of lists
	auditEntriesPerPerson = 8   // within the log's retention period
	looksPerTest          = 1   // ID cards that booths and gates look up
)

// Settings and rules of the product.
const (
	hostCores        = 8
	reachDays        = 14 // of the built-in rules
	deletionDays     = 8  // until an expired record has left the disk
	documentDays     = 12
	shardGB          = 50
	keepAliveSeconds = 65
	lookDays         = 15

	// Bounds in bytes. The log for a member that is away needs none: it stops growing at the size of its state.
	raftLogBytes   = (256 + 64) << 20 // of a group: replica.Tuning's TrailingBytes and SnapshotBytes
	heldLogBytes   = 8 << 30          // of a replica: replica.Tuning.HeldBytes
	jetStreamBytes = 2 * 512 << 20
	lastKnownBytes = 16 << 30 // of a display or a code server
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
	s.HostIOPS = roundUp((codes*readsPerCode+tests*readsPerTest)/float64(s.Hosts-1)+tests*writesPerTest, 1000)
}

func (s *Size) sizeMemory() {
	const (
		step           = 512
		tubesPerMiB    = 4300 // of a middle store's setting
		sessionsPerMiB = 19_800
	)
	tubes := float64(s.Load.TestsPerDay) / poolSize * reachDays
	sessions := float64(s.Load.People) * sessionsPerPerson
	scale := 1 // of the settings that size only caches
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
	s.Shards = max(roundUp(nucleic/shardGB, 1), roundUp(float64(s.Hosts)/3, 1))

	const (
		personInDisplay = applicationInDisplay + sessionsPerPerson*sessionInDisplay + rowsPerPerson*rowInDisplay
		personOnHost    = dosesPerPerson*(doseInVaccine+doseInMiddleStore) + 2*personInDisplay
		personInBackup  = dosesPerPerson*doseInBackup + applicationInBackup + sessionsPerPerson*sessionInBackup +
			rowsPerPerson*rowInBackup + auditEntriesPerPerson*auditEntryInBackup
	)
	held := nucleic*3/float64(s.Hosts) + (tests*testInMiddleStore+people*personOnHost)/1e9
	s.HostDiskGB = roundUp(2*held+s.logsGB(), 10) // a replica keeps its old data until a snapshot has arrived
	s.BackupGB = roundUp((tests*testInBackup+documents*documentInBackup+people*personInBackup)/1e9, 1)
	s.BackupMinutes = roundUp(tests/backupTestsPerSecond/60, 1)
	s.RefillMinutes = roundUp(tests/refillTestsPerSecond/60, 1)
	s.RestoreMinutes = roundUp(tests/restoreTestsPerSecond/60, 1)
}

// logsGB is what a host stores besides state. A carrier has every audit entry once, as its own or as a copy.
func (s *Size) logsGB() float64 {
	const replicas = 3 // nucleic, vaccine and display; the last two have one group each
	groups := float64(max(s.Shards, catalog.Of(catalog.Nucleic).DeployedShards) + 2)
	bounded := groups*raftLogBytes + replicas*heldLogBytes + jetStreamBytes + 2*lastKnownBytes
	audit := float64(s.Load.People) * auditEntriesPerPerson * auditEntryInLog
	looks := float64(s.Load.TestsPerDay) * looksPerTest * lookDays * lookInDisplay
	return (bounded + (audit+looks)/float64(s.Hosts)) / 1e9
}

func (s *Size) sizeProxies() {
	openings := float64(s.Load.CodesPerSecond)
	usualCPU := firstVisitShare*fullOpeningCPU + (1-firstVisitShare)*resumedOpeningCPU
	s.ProxyCores, s.ProxyCoresWorst = roundUp(2*openings*usualCPU, 1), roundUp(2*openings*fullOpeningCPU, 1)
	s.ProxyRAMGB = roundUp(openings*keepAliveSeconds*connectionBytes/1e9, 1)
	usualOut := firstVisitShare*(fullOpeningOut+chainBytes) + (1-firstVisitShare)*resumedOpeningOut
	s.ProxyMbitOut = roundUp(openings*usualOut*8/1e6, 10)
}

// roundUp returns the next multiple of step.
func roundUp(x float64, step int) int { return int(math.Ceil(x/float64(step))) * step }
