package registry

import (
	"slices"
	"strings"
)

// Alarms returns the names of etcd's active alarms. With nospace it takes no writes: no process can
// register anew, and no pointer changes.
func (r *Registry) Alarms() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.alarms)
}

// askAlarms looks for alarms as often as everything is read again. If etcd does not report them to
// this process, the last known alarms stay.
func (r *Registry) askAlarms() {
	ctx, cancel := r.call(r.ctx)
	defer cancel()
	got, err := r.cli.AlarmList(ctx)
	if err != nil {
		return
	}
	var names []string
	for _, a := range got.Alarms {
		names = append(names, strings.ToLower(a.Alarm.String()))
	}
	slices.Sort(names)
	names = slices.Compact(names)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(names, r.alarms) {
		if len(names) > 0 {
			r.cfg.Logger.Error("etcd has raised an alarm; with nospace it takes no writes until somebody has compacted and defragmented it and disarmed the alarm", "alarms", names)
		} else {
			r.cfg.Logger.Info("etcd's alarms are over")
		}
	}
	r.alarms = names
}
