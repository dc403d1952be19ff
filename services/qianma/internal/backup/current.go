package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/fleet"
	"qianma/services/qianma/internal/province"
)

// checkDirectoryCurrent fails if the data directory lacks keys that its hosts have. It returns the hosts' keys and
// manifests.
func checkDirectoryCurrent(ctx context.Context, l province.Layout) ([]fleet.Holding, error) {
	hosts, err := fleet.Current(ctx, l)
	if err == nil && hosts != nil {
		_ = province.PassesIn(string(l)).Fresh() // keys may have been copied in; a refused token is reported when it is used
	}
	return hosts, err
}

// markIncomplete notes why this backup may lack data that earlier backups have. No backup is then pruned.
func (t *backupRun) markIncomplete(why string) {
	t.notes, t.maybeIncomplete = append(t.notes, why), true
}

// compareHosts marks the backup as incomplete if the hosts' keys are unknown, or if their processes or secrets
// differ from the data directory's.
func (t *backupRun) compareHosts() {
	l := province.Layout(t.w.Data)
	var uncompared, unknown, differing []string
	for _, h := range t.hosts {
		if h.Keys == nil {
			uncompared = append(uncompared, h.Name)
		}
		var hostTopology topology.Topology
		_ = json.Unmarshal(h.Manifest[province.Layout("").Topology()].Settings, &hostTopology) // an unreachable host yields an empty topology
		for _, p := range nodes(&hostTopology) {
			if _, known := t.w.Topology.Find(p.Name); !known {
				unknown = append(unknown, p.Name)
			}
		}
		differing = append(differing, differingSecrets(l, h)...)
	}
	join := func(names []string) string { slices.Sort(names); return province.And(slices.Compact(names)) }
	if len(uncompared) > 0 {
		t.markIncomplete("this directory's keys were not compared with those of " + join(uncompared) + ", whose supervisors are unreachable or of an earlier release")
	}
	if len(unknown) > 0 {
		t.markIncomplete("hosts list " + join(unknown) + ", which this directory does not have, so their audit logs are not in this backup: see qianma plan")
	}
	if len(differing) > 0 {
		t.markIncomplete("hosts have another " + join(differing) + " than this directory and this backup: see qianma plan")
	}
}

// differingSecrets returns the host's secrets that the data directory lacks or has with other contents.
// It skips key files, which are compared by fingerprint.
func differingSecrets(l province.Layout, h fleet.Holding) (names []string) {
	for name, f := range h.Manifest {
		if dir, base := path.Split(name); dir == "secrets/" && !province.Fingerprinted(base) {
			if raw, err := os.ReadFile(filepath.Join(l.Secrets(), base)); err != nil || !f.Holds(raw) {
				names = append(names, base)
			}
		}
	}
	return names
}

// effectivePlan returns the directory's settings, or a host's settings if all hosts that report theirs differ from
// the directory.
func (t *backupRun) effectivePlan() (province.Plan, error) {
	l := province.Layout(t.w.Data)
	dirPlan, err := l.ReadPlan()
	if err != nil {
		return dirPlan, err
	}
	want, _ := json.Marshal(dirPlan) // cannot fail
	hostPlan, names := dirPlan, []string{}
	for _, h := range t.hosts {
		var p province.Plan
		if json.Unmarshal(h.Manifest[province.Layout("").Plan()].Settings, &p) != nil {
			continue
		}
		if has, _ := json.Marshal(p); bytes.Equal(has, want) {
			return dirPlan, nil
		}
		hostPlan, names = p, append(names, h.Name)
	}
	if len(names) > 0 {
		t.notes = append(t.notes, "the settings of "+province.And(names)+" are not this directory's, and the backup has those of "+names[len(names)-1]+": see qianma plan")
	}
	return hostPlan, nil
}

// compareHeld marks the backup as incomplete if it lacks facts that the directory held/ says the province once had.
func (t *backupRun) compareHeld(b *Backup) error {
	had, err := topology.HeldBeside(province.Layout(t.w.Data).Topology()).Facts()
	var lacking []string
	for name, seq := range had {
		if strings.Contains(name, "/") && b.Origins[name].Seq < seq {
			lacking = append(lacking, name)
		}
	}
	if len(lacking) > 0 {
		slices.Sort(lacking)
		t.markIncomplete("the province has had facts of " + province.And(lacking) + " that are not in this backup: see qianma status")
	}
	return err
}

// compareRestore rejects a backup that lacks the facts of an unfinished restore. A province restored from that
// backup would not wait for them, and would show everybody as green. It also notes facts that only the backup has.
func (t *backupRun) compareRestore(b *Backup, found map[string]holders) error {
	if err := b.checkFloor(province.Layout(t.w.Data).Seed()); problem.Is(err, problem.Conflict) {
		return problem.New(problem.Conflict, "a restore of this province is not finished, and this backup would lack its facts", "run qianma restore again, then take the backup")
	} else if err != nil {
		return err
	}
	var lacked uint64
	for name, c := range b.Origins {
		lacked += c.Seq - min(c.Seq, found[name].mark.Seq)
	}
	if lacked > 0 {
		t.notes = append(t.notes, fmt.Sprintf("no process showed %d facts of the backup before, which stay in this one: qianma restore gives them back", lacked))
	}
	return nil
}

// noteHeld records on the control machine which origins have facts at both carriers, so that hosts installed on
// empty disks know to expect them.
func (t *backupRun) noteHeld(found map[string]holders) error {
	if t.hosts == nil {
		return nil
	}
	var shared []string
	for name, h := range found {
		carriers := map[string]bool{}
		for _, process := range h.names {
			p, _ := t.w.Topology.Find(process)
			carriers[p.Carrier] = true
		}
		if h.mark.Seq > 0 && len(carriers) > 1 {
			shared = append(shared, name)
		}
	}
	return province.Layout(t.w.Data).NoteHeld(shared...)
}

// checkSupervisorsReached fails if no supervisor responded. The backup is still kept, because it has the facts.
func (t *backupRun) checkSupervisorsReached() error {
	if t.hosts == nil || slices.ContainsFunc(t.hosts, func(h fleet.Holding) bool { return h.Answers }) {
		return nil
	}
	return problem.New(problem.Unavailable, "no host's supervisor answers: this backup has the facts, but no new grants, revocations or audit entries, and its keys may be old",
		"start the service qianma on the hosts, then take the backup again")
}

// checkKeysPresent fails if the directory lacks keys that the backup's names or access tokens need.
func (o *opened) checkKeysPresent(l province.Layout) error {
	inDirectory, err := l.Fingerprints()
	inBackup := province.FingerprintsOf(func(name string) []byte { return o.secrets[name] })
	inBackup.Tokens, inBackup.Signers = nil, nil // no fact or record depends on them
	if files := inDirectory.Lacks(inBackup); err == nil && len(files) > 0 {
		return problem.New(problem.Conflict, "the facts are restored, but the backup has keys that this data directory lacks, in "+province.And(files)+": names sealed with them cannot be read, and keys distrusted since count again",
			"restore into an empty directory, copy the files of its secrets/ into "+l.Secrets()+", apply them on several hosts, and restore again")
	}
	return err
}
