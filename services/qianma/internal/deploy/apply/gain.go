package apply

import (
	"slices"

	"qianma/cluster/catalog"
	"qianma/cluster/problem"
	"qianma/services/qianma/internal/host/control"
)

// includeDefaults adds the default subsystems to a new province, which keeps them even if its file does not name them.
// For an older province, it adds a note on how to get them.
func (d *draft) includeDefaults() {
	for _, s := range catalog.Defaults() {
		switch {
		case len(d.old.Processes) == 0 || d.old.Runs(s):
			d.file.Include(s)
		case !slices.Contains(d.file.With, s):
			d.notes = append(d.notes, "new provinces run "+s+", and this one does not: when the upgrade is finished, add it to the file as with: ["+s+"]")
		}
	}
}

// missingSubsystems returns the subsystems of this build that the existing province does not run yet.
func (d *draft) missingSubsystems() []catalog.Subsystem {
	return slices.DeleteFunc(catalog.With(d.file.With...), func(s catalog.Subsystem) bool {
		return len(d.old.Processes) == 0 || !s.Added() || d.old.Runs(s.Name)
	})
}

// postponeNewSubsystems removes from the draft the new subsystems that the province cannot run yet, so that renewals
// and repairs still work. A subsystem is added only by an apply without --unattended, once every host has its program.
// It is an error if the file names the subsystem in a host's runs before every host has the program.
func (d *draft) postponeNewSubsystems(hosts map[string]control.Host, unattended bool) error {
	for _, s := range catalog.Optional() {
		if d.old.Runs(s) && !slices.Contains(d.file.With, s) {
			return problem.New(problem.Conflict, "the province runs "+s+", and the file does not ask for it; nothing was changed", "write with: ["+s+"]; a subsystem cannot be taken away")
		}
	}
	for _, s := range d.missingSubsystems() {
		why := ""
		if late := d.hostsLacking(hosts, s); len(late) > 0 {
			why = "it is not known that " + list(late) + " can run " + s.Program()
		}
		const fix = "install the package of this build there, then apply again"
		switch {
		case d.file.Places(s.Name) && why != "":
			return problem.New(problem.Conflict, "the file names "+s.Name+", and "+why+"; nothing was changed", fix)
		case d.file.Places(s.Name):
		case why != "":
			d.leaveOut(s.Name, why+"; "+fix)
		case unattended:
			d.leaveOut(s.Name, "qianma apply without --unattended adds it")
		}
	}
	return nil
}

// hostsLacking returns the remaining hosts that have not reported that they can run the subsystem.
func (d *draft) hostsLacking(hosts map[string]control.Host, s catalog.Subsystem) (out []string) {
	for _, h := range d.before {
		if d.file.Hosts[h.Name] != nil && !slices.Contains(hosts[h.Name].Subsystems, s.Name) {
			out = append(out, h.Name)
		}
	}
	return out
}

func (d *draft) leaveOut(subsystem, why string) {
	for _, h := range d.file.Hosts {
		h.Runs = without(h.Runs, []string{subsystem})
	}
	d.file.With = without(d.file.With, []string{subsystem})
	d.notes = append(d.notes, subsystem+" is left out: "+why)
}
