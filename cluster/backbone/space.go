package backbone

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
)

// etcdQuota is the size at which etcd refuses writes, and raises an alarm that stays until it is cleared.
const etcdQuota = 128 << 20

// alarmClearPercent is the highest use of the quota at which the alarm is cleared. With less room it would return at once.
const alarmClearPercent = 80

func (h *etcdHost) quota() int64 {
	if h.cfg.EtcdQuota > 0 {
		return h.cfg.EtcdQuota
	}
	return etcdQuota
}

func (h *etcdHost) running() *embed.Etcd {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.e
}

// makeRoom ends this member's alarm for want of space, if there is one: it drops the history, which
// nobody here asks for, and gives the file's empty pages back. If the remaining data still fills
// the quota, the alarm stays and is reported.
func (h *etcdHost) makeRoom(ctx context.Context) error {
	e := h.running()
	if e == nil || !slices.ContainsFunc(e.Server.Alarms(), func(a *pb.AlarmMember) bool {
		return a.Alarm == pb.AlarmType_NOSPACE && a.MemberID == uint64(e.Server.MemberID())
	}) {
		return nil
	}
	h.log.Warn("etcd has used up its quota and takes no writes: dropping its history")
	_, err := e.Server.Compact(ctx, &pb.CompactionRequest{Revision: e.Server.KV().Rev(), Physical: true})
	if err != nil && !errors.Is(err, mvcc.ErrCompacted) { // another member was first
		return fmt.Errorf("making room: %w", err)
	}
	if err := e.Server.Backend().Defrag(); err != nil {
		return fmt.Errorf("making room: %w", err)
	}
	if used := e.Server.Backend().SizeInUse(); used > h.quota()/100*alarmClearPercent {
		return fmt.Errorf("etcd takes no writes: %d of %d MiB hold what is stored now, not its history; delete the keys outside /qianma/ and it goes on by itself", used>>20, h.quota()>>20)
	}
	_, err = e.Server.Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE, MemberID: uint64(e.Server.MemberID()), Alarm: pb.AlarmType_NOSPACE})
	if err == nil {
		h.log.Info("etcd has room again and takes writes")
	}
	return err
}

// alarms returns the names of the whole cluster's alarms, each once.
func alarms(e *embed.Etcd) (names []string) {
	for _, a := range e.Server.Alarms() {
		names = append(names, strings.ToLower(a.Alarm.String()))
	}
	slices.Sort(names)
	return slices.Compact(names)
}
