package api

import (
	"context"
	"io/fs"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"qianma/cluster/access"
	"qianma/cluster/clock"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/trace"
	"qianma/cluster/web"
	"qianma/display/internal/codepath"
	"qianma/display/internal/exchange/exchanger"
	"qianma/display/internal/outbreak/tracing"
	"qianma/display/internal/person/messages"
	"qianma/display/internal/privacy/closing"
	"qianma/display/internal/privacy/datapolicy"
	"qianma/display/internal/privacy/export"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/keyring"
	"qianma/display/internal/service/swabbed"
	"qianma/display/internal/store/forget"
	"qianma/display/minutes"
	"qianma/display/source"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Config holds the dependencies of the API. Where a field may be nil or zero, its comment says what that means.
type Config struct {
	Name    string // this process's name, shown as served_by
	Carrier string // issuer of tokens
	// Division is this province's code. If it is "", every restriction affects colours, whatever its scope.
	Division string
	// CodesOnly leaves out the office's routes and the jobs that go with them.
	CodesOnly bool
	Proposer  machine.Proposer
	// Chains reads the replica's log of facts. Nil: no retention plan can be made.
	Chains datapolicy.Chains
	// Heard returns when this process last heard from a shard's raft majority. Its restrictions are complete
	// up to that time. Nil: always now.
	Heard func(shard int) time.Time
	// Others returns the time up to which this process has the other carriers' facts of a shard, or the zero
	// time if that is unknown. applies is false if there is no other carrier. Nil: there is no other carrier.
	Others func(shard int) (at time.Time, applies bool)
	// CatchingUp reports whether this process is still fetching a shard's missed facts. Nil: never.
	CatchingUp func(shard int) bool
	// Starting reports whether a shard that is catching up has been doing so since this process
	// started, as opposed to after a stall. Nil: it always has.
	Starting func(shard int) bool
	// Sync waits until this process holds what the other carriers hold of a shard now, and
	// reports whether it does. Nil: it always does.
	Sync   func(ctx context.Context, shard int) bool
	Source *source.Source
	Hasher *identity.Hasher
	Vault  *vault.Vault
	Keys   *Keyring
	Cache  *Cache
	// IssuePass signs the access token of a citizen's session. Nil: nobody can sign in.
	IssuePass func(c access.Caller, life time.Duration) (string, error)
	Pages     *web.Static // the web pages; nil: only /plain
	Doors     []string    // the origins of the endpoints that the pages may call
	// DoorsNow replaces Doors if processes can be added or removed.
	DoorsNow func() []string
	// DoorsVersion changes whenever the list of GET /v1/doors does. Nil: the list never changes.
	DoorsVersion func() string
	// Runs has the folders with the reports of drills and load runs, under the keys "drill" and "load".
	Runs map[string]fs.FS
	// AskCounts calls TellCounts of the process that counts everybody for this carrier; ok is
	// false if that is this process, or it does not answer. Nil: this process counts.
	AskCounts func(context.Context) (answer []byte, ok bool)
	// HurryLeader calls HurryCount of the same process. It may be nil.
	HurryLeader func(context.Context)
	// AskTubes calls TellTubes of the process that reads a wave's positive tubes for this carrier. ok is
	// as for AskCounts. Nil: this process reads all tubes.
	AskTubes func(ctx context.Context, request []byte) (reply []byte, ok bool)
	// Closing is what the warrant of `qianma close` needs. Zero: none is signed.
	Closing Closing
	// Exchange is what sending to other provinces needs. Zero: nothing is sent.
	Exchange Exchange
	// Webhook is what sending messages to people needs. Zero: nothing is sent.
	Webhook Webhook
	// ListReader reads the files of lists. Nil: this process reads none.
	ListReader ListReader
	// AreaReader reads the files of risk areas. Nil: this process reads none.
	AreaReader AreaReader
	// SenderFiles reads the files of clinics and schools, and makes templates. Nil: this process does neither.
	SenderFiles SenderFiles
	// LooksDir is where this process keeps the looks of gates; "": it keeps none.
	LooksDir string
	// Tasks is where this process keeps the tasks of positives; zero: in memory.
	Tasks TaskStorage
	// SweepFiles has jobs take what is erased or expired out of the looks, the tasks and the last-known copy.
	SweepFiles bool
	// AskLooks calls TellLooks of every other display, and names those that did not answer.
	// Nil: there is none.
	AskLooks func(ctx context.Context, question []byte) (answers [][]byte, silent []string)
	// UnusualReaders asks all processes who has read unusually much. Nil: nobody has.
	UnusualReaders func(context.Context) (unusual []access.Reader, silent []string)
	// SearchAudit reads the audit logs for a person's data export. Nil: no export is complete.
	SearchAudit export.AuditSearch
	// Reminders supply the bookings and the notices of searches in a code's next steps.
	Reminders codepath.Reminders
	// AskBookings reads a person's bookings for the data export. Nil: there are none.
	AskBookings export.AskBookings
	// AskParticulars reads the document, name and telephone of swabs at each carrier. Nil: swabs have none.
	AskParticulars []swabbed.Ask
	// RunsPlaces reports whether the province runs places, and AskPlaces reads its part of an export. Nil: it does not.
	RunsPlaces func() bool
	AskPlaces  export.AskPlaces
	// AskBasis calls placespb.MethodBasis. Nil: there are no searches.
	AskBasis tracing.Method
	// Grants are erased with the people whom they name. Nil: there are none.
	Grants datapolicy.Grants
	// Version returns the version of the state machine with which a shard validates commands. Nil: the newest.
	Version func(shard int) uint32
	// LegacyProposals is the file in which an earlier release may have left proposals; "": there is none.
	LegacyProposals string

	Minutes *minutes.Log // figures by the minute; nil: none are kept
	Shown   *minutes.Log // codes shown by the minute; nil: none are kept
	Clock   clock.Clock  // nil: the machine's
	Logger  *slog.Logger
	Traces  *trace.Tracer // nil: no tube is followed
}

// fill sets the defaults of the fields that are nil.
func (c *Config) fill() {
	if c.Clock == nil {
		c.Clock = clock.Real
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.IssuePass == nil {
		c.IssuePass = func(access.Caller, time.Duration) (string, error) {
			return "", problem.New(problem.Unavailable, "this display issues no passes", "ask another display")
		}
	}
	if c.Cache == nil {
		c.Cache = NewCache(0, 0)
		c.Cache.changes.Lists = nil // no state machine reports changes to this cache
		c.Cache.appeals.Unwatched, c.Cache.help.Unwatched = true, true
	}
	if c.Version == nil {
		newest := forget.New(allKinds, nil).RulesNewest()
		c.Version = func(int) uint32 { return newest }
	}
	if c.AskLooks == nil {
		c.AskLooks = func(context.Context, []byte) ([][]byte, []string) { return nil, nil }
	}
	if c.Heard == nil {
		c.Heard = func(int) time.Time { return c.Clock.Now() }
	}
	if c.Others == nil {
		c.Others = func(int) (time.Time, bool) { return time.Time{}, false }
	}
	if c.DoorsVersion == nil {
		c.DoorsVersion = func() string { return "" }
	}
	if c.Sync == nil {
		c.Sync = func(context.Context, int) bool { return true }
	}
	if c.Starting == nil {
		c.Starting = func(int) bool { return true }
	}
	if c.CatchingUp == nil {
		c.CatchingUp = func(int) bool { return false }
	}
}

// codePath returns the part of the configuration that showing codes needs.
func (c *Config) codePath() codepath.Config {
	return codepath.Config{
		Core: core.Config{
			Name: c.Name, Carrier: c.Carrier, Division: c.Division, Proposer: c.Proposer, Changes: &c.Cache.changes,
			Heard: c.Heard, Others: c.Others, CatchingUp: c.CatchingUp, Starting: c.Starting, Sync: c.Sync,
			Source: c.Source, Hasher: c.Hasher, Vault: c.Vault, Clock: c.Clock, Logger: c.Logger,
		},
		OtherCarriers: c.Closing.Topology.Others(c.Carrier),
		Keys:          c.Keys, Cache: c.Cache.codes, IssuePass: c.IssuePass,
		Pages: c.Pages, PageOrigins: c.doors, DoorsVersion: c.DoorsVersion, Reminders: c.Reminders,
		LooksDir: c.LooksDir, AskLooks: c.AskLooks, SweepFiles: c.SweepFiles, Shown: c.Shown, Traces: c.Traces,
	}
}

func (c *Config) doors() []string {
	if c.DoorsNow == nil {
		return c.Doors
	}
	return c.DoorsNow()
}

// Closing holds what closing the province needs: the topology, and a way to sign for this carrier.
type Closing = closing.Config

// Exchange says whether this process sends to other provinces, and at which URLs they reach this province.
type Exchange = exchanger.Config

// Webhook says where the webhook's settings and messages are stored, and how this process reaches its leader.
type Webhook = messages.Config

// Keyring is this carrier's private token key and every carrier's public ones.
type Keyring = keyring.Keyring

// OpenKeyring reads the files of a secrets directory.
func OpenKeyring(dir, carrier string) (*Keyring, error) { return keyring.Open(dir, carrier) }

// TaskStorage configures the store of tasks: a dedicated directory, and the size of its cache.
type TaskStorage struct {
	FS         vfs.FS
	Dir        string
	CacheBytes int64
}
