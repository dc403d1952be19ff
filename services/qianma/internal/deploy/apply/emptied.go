package apply

import (
	"context"
	"maps"
	"os"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/operate/status"
	"qianma/services/qianma/internal/province"
)

// emptyFolderScript reads a folder's path from standard input, and prints "empty" if the folder holds no province.
const emptyFolderScript = `read -r d; %s test -e "$d/topology.json" || echo empty`

// held returns the directory that records which facts the province has had. It exists once the province has run.
func (j *job) held() topology.Held { return topology.HeldBeside(province.Layout(j.Data).Topology()) }

// noteHeld records on the control machine that the province has run, and which origins it has had. The record survives
// the loss of the hosts' disks.
func (j *job) noteHeld(r status.Report) error {
	return province.Layout(j.Data).NoteHeld(slices.Collect(maps.Keys(r.Expected()))...)
}

// refuseEmptied fails if the province has run before but no host has its data: it would start empty and show everybody
// as green. It changes nothing on any host.
func (j *job) refuseEmptied(ctx context.Context) error {
	if _, err := os.Stat(string(j.held())); err != nil || j.Unattended {
		return nil
	}
	if slices.ContainsFunc(j.site.Hosts, func(h province.Host) bool { _, answers := j.answer(h); return answers }) {
		return nil
	}
	var empty []string
	for _, h := range j.site.Hosts {
		if h.SSH == "" {
			continue
		}
		output, err := j.ssh(ctx, h, emptyFolderScript, strings.NewReader(h.Folder+"\n"))
		if err != nil || !slices.Contains(strings.Fields(output), "empty") {
			return err
		}
		empty = append(empty, h.Name)
	}
	switch {
	case len(empty) == 0:
		return nil
	case j.Lost:
		j.note("no host has the province's data: it begins without its facts, and shows everybody as green until a backup is restored")
		return os.RemoveAll(string(j.held()))
	}
	return problem.New(Risk, "the province has run, no host answers, and the folders of "+list(empty)+" are empty: it would begin without its facts and show everybody as green; nothing was changed",
		"mount the disks, or correct folder in the file; if all data is gone, qianma restore a backup into a new directory; to begin empty, add --lost")
}
