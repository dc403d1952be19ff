package api

import (
	"context"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/internal/domain/identity"
	"qianma/vaccine/rules"
	"qianma/vaccine/schedule"
)

// Bounds of requests.
const (
	// MaxRows is the most rows one request may carry.
	MaxRows = 1000
	// commitWait bounds how long a write waits for its commit. After that, the outcome is reported as
	// unknown, never as failed.
	commitWait = 15 * time.Second
)

// Config holds the API's dependencies.
type Config struct {
	Proposer machine.Proposer
	Hasher   *identity.Hasher
	Clock    clock.Clock // nil: the machine's
	// Catalogue returns the products in force. If it is nil, the built-in products apply.
	Catalogue func(context.Context) *schedule.Catalogue
	// Rules returns the version of the rules with which a shard validates commands. Nil: the newest.
	Rules func(shard int) uint32
	// HistoryFrom returns the time, in Unix ms, from which a citizen may see the sites of a person's doses. Nil: always.
	HistoryFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
}

// API answers requests. It is safe for concurrent use.
type API struct {
	proposer machine.Proposer
	intake   *intake.Intake
	hasher   *identity.Hasher
	clock    clock.Clock

	catalogue   func(context.Context) *schedule.Catalogue
	rules       func(shard int) uint32
	historyFrom func(context.Context, *access.Caller, identity.Person) (int64, error)
}

// New returns an API.
func New(c Config) *API {
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Catalogue == nil {
		c.Catalogue = func(context.Context) *schedule.Catalogue { return schedule.Shipped() }
	}
	if c.Rules == nil {
		c.Rules = func(int) uint32 { return rules.VersionImmunised }
	}
	in := &intake.Intake{Proposer: c.Proposer, Wait: commitWait, Look: "read the doses of the persons concerned"}
	return &API{proposer: c.Proposer, intake: in, hasher: c.Hasher, clock: c.Clock, catalogue: c.Catalogue, rules: c.Rules, historyFrom: c.HistoryFrom}
}
