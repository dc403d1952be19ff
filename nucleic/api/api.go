// Package api is the nucleic subsystem's HTTP API. It parses what booths, packers, labs and operators send, timestamps
// it, and proposes it as commands to the raft groups. It also shows tubes, boxes, sites and worklists.
//
// A request is atomic within each shard. A repeat under the same Idempotency-Key gets the same answer. Every row that is
// not plainly accepted gets a reason and a fix. An answer never states a durability level that was not reached. The
// package keeps no state, and passes on document numbers, names and telephones only encrypted.
//
// # Which tube a result counts for
//
// A printed number may stand for the tubes of several sites. A result goes to the first of these:
//
//  1. The tube that holds its patient. If other people's swabs are in that place, it is rejected (`other_patient`).
//     Otherwise it waits for the patient's swab, and follows that swab within seconds.
//  2. The tube of its `site`. Without a swab there, it waits for one. If the site has used the number on several of the
//     last three days, and an earlier swab is untested, it is rejected (`number_ambiguous`).
//  3. Likewise, the tube of the sender's own site, or of a site with the lab's ID. The own site is `own_site`, or else
//     the token's unit if that unit also has the role of a booth.
//  4. The tube in which its lab has stored the same test.
//  5. With an own site, a tube that a booth has opened, sealed or packed. Otherwise it waits for that site's swab.
//  6. The latest swab with the number. If another site has an untested swab from the three days before that one, the
//     result is rejected (`number_ambiguous`).
//
// In the first three cases, a specimen that shares its code with another is first moved to a code of its site and
// day. So is any specimen but a booth's that may yet come to share it: while the other carrier does not answer, or if its
// named patient was tested over eleven hours after the swab. A specimen that has a result, or that another lab has
// received, is not moved: if it shares its code, the result is rejected with `number_ambiguous`.
//
// Swabs of the same pool that lie under another code, for example after a partition, follow the result in the background.
package api

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/internal/contract/particulars"
	"qianma/internal/domain/identity"
	"qianma/nucleic/internal/appointments"
	"qianma/nucleic/internal/appointments/sales"
	"qianma/nucleic/internal/labs"
	"qianma/nucleic/rules"
)

// Bounds of requests.
const (
	// MaxRows is the most rows one request may carry.
	MaxRows = 1000
	// commitWait bounds how long a write waits for its commit. After that, its outcome is reported as unknown, never as
	// failed.
	commitWait = 15 * time.Second
)

// Config holds the API's dependencies.
type Config struct {
	Proposer machine.Proposer
	Hasher   *identity.Hasher
	Clock    clock.Clock // nil: the machine's
	// Carrier is this process's carrier. Only receipts of that carrier are confirmed.
	Carrier string
	// Leader returns the base URL of a shard's leader, or "" if it is not known. Nil: callers are not told the leader.
	Leader func(shard int) string
	// Rules returns the version of the rules that validate a shard's commands. Nil: the newest.
	Rules func(shard int) uint32
	// Sync waits until this process holds what the other carrier holds of a shard now, and
	// reports whether it does. Nil: there is no other carrier.
	Sync func(ctx context.Context, shard int) bool
	// CatchingUp reports whether this process is still taking in what it missed of a shard. Nil: it never is.
	CatchingUp func(shard int) bool
	// IsRestoring reports whether this process lacks records that the province has had. Nil: it never does.
	IsRestoring func(context.Context) bool
	// FileReader reads files of results; nil: Files does. Without either, none are read here.
	FileReader FileReader
	Files      ReadFile
	// Labs records when each lab was last heard. Nil: only this process does, in memory.
	Labs *labs.Register
	// LabPlaces asks a shard's rules.LabIndex. If it is nil or has no answer, a lab's worklist is filtered out of the province's.
	LabPlaces func(ctx context.Context, shard int, q rules.LabQuery) (places [][]byte, ok bool)
	// Seller sells seats. Nil: no appointments are taken.
	Seller *sales.Seller
	// NoteKey is passed to intake.Intake. It may be nil.
	NoteKey func(key [16]byte) (beside bool)
	// HistoryFrom returns the time, in Unix ms, from which a citizen may see the sites of a person's swabs. Nil: always.
	HistoryFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
	// IsGuardian reports whether a caller has the consent of a person whom their access token does not name. Nil: nobody
	// has.
	IsGuardian func(context.Context, *access.Caller, identity.Person) (bool, error)
	// Log takes failures that no answer shows. It may be nil.
	Log *slog.Logger
	// Sealer encrypts the document, name and telephone of a swab. Nil: they are not kept.
	Sealer *particulars.Sealer
}

// API answers requests. It is safe for concurrent use.
type API struct {
	historyFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
	isRestoring func(context.Context) bool
	labPlaces   func(context.Context, int, rules.LabQuery) ([][]byte, bool)

	proposer   machine.Proposer
	hasher     *identity.Hasher
	sealer     *particulars.Sealer
	clock      clock.Clock
	leader     func(shard int) string
	version    func(shard int) uint32
	sync       func(ctx context.Context, shard int) bool
	catchingUp func(shard int) bool
	files      fileService
	labs       *labs.Register
	intake     intake.Intake
	receipts   receiptsAPI
	caughtUp   sync.Map // the shards for which awaitVersion has succeeded
	enforced   bool     // the server that it is registered with enforces access

	appointments *appointments.Handler
	tests        prometheus.Counter
	rowCounter   rowCounter
}

// New returns an API. Register adds it to a server.
func New(c Config) *API {
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Rules == nil {
		c.Rules = func(int) uint32 { return new(rules.Machine).RulesNewest() }
	}
	a := &API{version: c.Rules, sync: c.Sync, catchingUp: c.CatchingUp, proposer: c.Proposer, hasher: c.Hasher, sealer: c.Sealer, clock: c.Clock, leader: c.Leader, files: newFileService(c),
		intake: intake.Intake{Proposer: c.Proposer, Wait: commitWait, Look: lostResponseAdvice, Replays: true, NoteKey: c.NoteKey}}
	a.receipts = receiptsAPI{proposer: c.Proposer, carrier: c.Carrier}
	a.historyFrom, a.isRestoring, a.labPlaces = c.HistoryFrom, c.IsRestoring, c.LabPlaces
	a.labs = cmp.Or(c.Labs, new(labs.Register))
	a.appointments, a.tests = a.newAppointments(&c), newTestsCounter()
	a.rowCounter = newRowCounter(c.Log, c.Clock)
	return a
}

// rulesVersion is the version of the rules that every shard has reached.
func (a *API) rulesVersion() uint32 {
	version := new(rules.Machine).RulesNewest()
	for shard := range a.proposer.Shards() {
		version = min(version, a.version(shard))
	}
	return version
}

// shardOf is the shard of a tube or a site.
func (a *API) shardOf(id []byte) int { return rules.ShardOf(id, a.proposer.Shards()) }

// now returns the current time in Unix milliseconds.
func (a *API) now() int64 { return a.clock.Now().UnixMilli() }
