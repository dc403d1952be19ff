package up

import (
	"log/slog"

	"qianma/services/qianma/internal/host/cgroup"
)

// enableCgroups returns the service's cgroup, or "" if the host has to do without cgroups.
func enableCgroups(log *slog.Logger) cgroup.Tree {
	tree, err := cgroup.OfService()
	if err == nil {
		err = tree.Enable()
	}
	if err != nil {
		log.Warn("processes get no cgroups, so only niceness and this supervisor limit them: " + err.Error())
		return ""
	}
	return tree
}

// releaseCgroups lets systemd start the next supervisor.
func releaseCgroups() {
	if tree, err := cgroup.OfService(); err == nil {
		_ = tree.Disable() // it fails only where Enable has failed too
	}
}
