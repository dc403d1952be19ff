package node

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"qianma/cluster/audit"
	"qianma/cluster/member"
	"qianma/cluster/retention"
)

const (
	auditExpiryInterval = time.Minute
	// segmentSpan is the longest time that a segment is written to under a policy, and thus the
	// longest that an entry may outlast the horizon.
	segmentSpan = 6 * 24 * time.Hour
)

// followAuditHorizon removes expired audit entries until ctx ends.
func (b *Base) followAuditHorizon(ctx context.Context) {
	for failures := 0; ; {
		select {
		case <-b.Clock.After(auditExpiryInterval):
		case <-ctx.Done():
			return
		}
		var h retention.Horizons
		if b.askGovernor(ctx, methodHorizons, nil, &h) != nil || h[retention.Audit] == 0 {
			continue
		}
		err := b.expireAudit(ctx, time.UnixMilli(h[retention.Audit]))
		if failures++; err == nil {
			failures = 0
		} else if failures%60 == 1 {
			b.Log.Warn("expired entries of the audit cannot be removed: see qianma audit verify", "error", err)
		}
	}
}

// expireAudit truncates the process's own log only as far as a witness has recorded as allowed.
func (b *Base) expireAudit(ctx context.Context, before time.Time) error {
	err := errors.Join(
		b.audit.copies.Expire(before, b.audit.witness),
		b.expireDamagedLogs(before),
		b.audit.log.Rotate(b.Clock.Now().Add(-segmentSpan)),
	)
	if allowed := b.witnessedHorizon(ctx, before); !allowed.IsZero() {
		err = errors.Join(err, b.audit.log.Expire(allowed))
	}
	return err
}

// witnessedHorizon returns the earlier of this process's horizon and a witness's, or zero if no
// witness reports one.
func (b *Base) witnessedHorizon(ctx context.Context, own time.Time) time.Time {
	m, err := b.audit.log.Mark(b.Config.Name)
	if err != nil || m.Size == m.From {
		return time.Time{}
	}
	peers := b.auditPeers()
	if len(peers) == 0 {
		return own
	}
	req, _ := json.Marshal(&m) // a name, numbers and hashes
	for _, peer := range peers {
		short, cancel := context.WithTimeout(ctx, callTimeout)
		raw, err := b.Calls.Call(short, peer, methodAuditHorizon, req)
		cancel()
		var theirs time.Time
		if err == nil && json.Unmarshal(raw, &theirs) == nil && !theirs.IsZero() {
			return time.UnixMilli(min(own.UnixMilli(), theirs.UnixMilli()))
		}
	}
	return time.Time{}
}

func (b *Base) serveAuditHorizon(_ context.Context, req []byte) ([]byte, error) {
	var m audit.Mark
	if err := member.Read(req, &m); err != nil {
		return nil, err
	}
	return json.Marshal(b.audit.witness.Horizon(m.Log, m.First))
}

// expireDamagedLogs removes the damaged logs that openAudit set aside before a time.
func (b *Base) expireDamagedLogs(before time.Time) error {
	all, err := os.ReadDir(b.Config.Dir)
	for _, e := range all {
		stamp, damaged := strings.CutPrefix(e.Name(), "audit.damaged-")
		if at, parseErr := strconv.ParseInt(stamp, 10, 64); damaged && parseErr == nil && at < before.Unix() {
			err = errors.Join(err, os.RemoveAll(filepath.Join(b.Config.Dir, e.Name())))
		}
	}
	return err
}
