package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/access"
	"qianma/cluster/access/desk"
	"qianma/cluster/access/signin"
	"qianma/cluster/gossip"
	"qianma/cluster/topology"
	"qianma/internal/domain/identity"
)

// Rules are the access rules of the routes that every process has.
var Rules = map[string]access.Rule{
	"GET /v1/doors":      access.Anyone,
	"GET /v1/status":     access.Only(access.SRE),
	"GET /v1/marks":      access.Only(access.SRE),
	"GET /v1/monitor":    access.Only(access.SRE),
	"POST /v1/diagnosis": access.Only(access.SRE),
	"GET /v1/mishaps":    access.Only(access.SRE),
	"GET /v1/audit":      access.Only(access.Auditor, access.Self).Within(access.ScopePerson).Strict(),
}

// openAccess creates the guard that checks callers, with its keys and grants.
func (b *Base) openAccess(metrics prometheus.Registerer) error {
	mode, err := access.ParseMode(b.Config.Access)
	if err != nil {
		return err
	}
	d := desk.Desk{Province: b.Topology.Province, Clock: b.Clock}
	if d.Keys, err = access.OpenKeys(b.Config.Secrets, b.Config.Carrier); err != nil {
		return fmt.Errorf("the issuers of passes: %w", err)
	}
	d.Grants = access.NewGrants(d.Keys, d.Province)
	d.Grants.Started = b.Clock.Now()
	if d.Grants.Policy, err = access.ParsePolicy(b.Config.Grants, b.Config.Division); err != nil {
		return err
	}
	limits, err := access.ParseHourlyLimits(b.Config.HourlyLimits)
	if err != nil {
		return err
	}
	d.Provider = signin.New(filepath.Join(b.Config.Secrets, signin.File), b.Clock)
	d.Provider.Log = b.Log
	if d.Guard, err = access.NewGuard(access.Config{
		Province: d.Province, Mode: mode, Keys: d.Keys, Grants: d.Grants, Clock: b.Clock, Metrics: metrics, HourlyLimits: limits,
	}); err != nil {
		return err
	}
	b.access = d
	return nil
}

// OnProviderDocument sets desk.Desk.KeepDocument. It is called before Serve.
func (b *Base) OnProviderDocument(keep func(context.Context, identity.Document)) {
	b.access.KeepDocument = keep
}

// GrantsNaming returns access.Grants.Namings, and whether this process can rely on its records yet.
func (b *Base) GrantsNaming(fits func(person string) bool) (all []access.Naming, settled bool) {
	settled = b.access.Lines.Settled()
	return b.access.Grants.Namings(b.Clock.Now(), fits), settled
}

// EraseGrant ends a grant, and makes all processes delete its records.
func (b *Base) EraseGrant(ctx context.Context, id string) error {
	line, err := b.access.Grants.Erase(id, b.Clock.Now())
	if err == nil {
		_, err = b.access.Lines.AddUrgent(ctx, line)
	}
	return err
}

// shareAccess replicates grants and revocations among all processes, by gossip.
func (b *Base) shareAccess() (err error) {
	peers := func(t *topology.Topology) (names []string) {
		for _, p := range t.Processes {
			if p.Name != b.Config.Name && p.Node != "" {
				names = append(names, p.Name)
			}
		}
		return names
	}
	if b.access.Lines, err = gossip.Open(gossip.Config{
		Name: "access", File: filepath.Join(b.Config.Dir, "access.records"), Peers: peers(b.Topology), Calls: b.Calls,
		Clock: b.Clock, Log: b.Log, Take: b.access.Grants.Take, Needed: b.access.Grants.Needed, Void: b.access.Grants.Void, Newest: b.access.Grants.Newest,
	}); err != nil {
		return err
	}
	b.OnTopology(func(t *topology.Topology) { b.access.Lines.SetPeers(peers(t)) })
	b.access.Lines.Register(b.RPC)
	b.RPC.Handle(methodReaders, b.serveReaders)
	b.access.Grants.Sync = b.access.Lines
	b.access.Register(b.Web)
	if b.access.Guard.Mode() == access.Enforce {
		b.Web.Check("grants", func(context.Context) error {
			if !b.access.Lines.Settled() {
				return errors.New("grants and revocations are being compared with the other processes")
			}
			return nil
		})
	}
	b.Web.Note(func() string {
		ago, ok := b.access.Lines.Heard()
		if !ok {
			return fmt.Sprintf("access: %d records; no other process has answered yet", b.access.Lines.Lines())
		}
		return fmt.Sprintf("access: %d records, compared with another process %v ago", b.access.Lines.Lines(), ago.Round(time.Millisecond))
	})
	return nil
}
