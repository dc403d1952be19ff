package upload

import (
	"context"
	"errors"
	"time"

	"qianma/internal/sheet"
)

// While a carrier is unreachable, replication cannot finish. Later files must not be delayed by that, so an upload that
// others follow waits only briefly for replication, and is resumed after the others.

// settleBriefly is enough for one more attempt at each carrier.
const settleBriefly = replicationWait + time.Second

// shortenReplicationWait shortens the wait for the replication of swabs, results and doses.
func (c *Config) shortenReplicationWait() {
	if _, isSendersKind := sheet.Kinds[c.Kind.Name]; isSendersKind {
		c.Settle = min(c.Settle, settleBriefly)
	}
}

// awaitsReplication reports whether an upload ended with all its rows committed, but not at both carriers.
func awaitsReplication(r *Report, err error) bool {
	return errors.Is(err, ErrSpooled) && r != nil && r.Decided() == r.Rows
}

// postponedUpload is a hurried upload that awaits replication, and has not been reported.
type postponedUpload struct {
	soFar  *Report
	err    error
	report func(*Report, error)
	joint  *jointRejects
}

// finishPostponed resumes and reports the uploads. After one wait for replication times out, the rest wait briefly.
func finishPostponed(ctx context.Context, cfg Config, carriers func(subsystem string) []Carrier, uploads []postponedUpload) {
	for _, u := range uploads {
		if cfg.partitioned {
			cfg.Settle = min(cfg.Settle, settleBriefly)
		}
		cfg.joint = u.joint
		r, err := resume(ctx, cfg, carriers, u.soFar.home)
		if r == nil { // another process has taken the upload over
			u.report(u.soFar, u.err)
			continue
		}
		r.Notes = u.soFar.Notes
		u.report(r, err)
		cfg.partitioned = cfg.partitioned || awaitsReplication(r, err)
	}
}
