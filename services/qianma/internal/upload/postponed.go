package upload

import (
	"context"
	"errors"
	"time"

	"qianma/internal/sheet"
)

// While one carrier cannot be reached, an upload waits for replication in vain. The results that follow the upload
// must not wait with it, so it waits only briefly, and is finished after them.

// settleBriefly is enough for one more attempt at each carrier.
const settleBriefly = wait + time.Second

// hurry shortens the wait for the replication of swabs, results and doses.
func (c *Config) hurry() {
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

// finishPostponed resumes and reports the uploads. Once an upload has waited in vain, the others wait only briefly.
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
