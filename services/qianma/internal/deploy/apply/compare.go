package apply

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/access/signin"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/control"
	"qianma/services/qianma/internal/province"
)

// change is one difference between the province as it is and the file.
type change struct {
	Kind    kind     `json:"kind"`
	Sign    string   `json:"sign"` // + - ~ or ?
	Hosts   []string `json:"hosts"`
	What    string   `json:"what"`
	Confirm bool     `json:"confirm,omitempty"` // apply asks first, or needs --yes

	// For kindSetting: the setting's name, and its old and new values as JSON.
	Setting string          `json:"setting,omitempty"`
	From    json.RawMessage `json:"from,omitempty"`
	To      json.RawMessage `json:"to,omitempty"`
}

type kind string

const (
	kindHost     kind = "host"  // a host or a process comes, goes or moves
	kindShard    kind = "shard" // a shard moves, or gets another leader
	kindSetting  kind = "setting"
	kindPackage  kind = "package"
	kindDelivery kind = "delivery" // keys and certificates
	kindRestart  kind = "restart"
	kindStart    kind = "start"
	kindFailing  kind = "failing"
	kindSilent   kind = "silent"
)

func (c change) String() string { return c.Sign + " " + list(c.Hosts) + ": " + c.What }

// needsPerson reports whether --unattended must refuse the change.
func (c change) needsPerson() bool {
	return c.Kind == kindHost || c.Kind == kindShard || c.Kind == kindSetting || c.Kind == kindPackage
}

// add records a change to a host. Hosts with the same change share one entry.
func (d *draft) add(host string, c change) {
	i := slices.IndexFunc(d.changes, func(o change) bool { return o.Kind == c.Kind && o.What == c.What })
	if i < 0 {
		i = len(d.changes)
		d.changes = append(d.changes, c)
	}
	if !slices.Contains(d.changes[i].Hosts, host) {
		d.changes[i].Hosts = append(d.changes[i].Hosts, host)
	}
}

// compare fills in d.changes with everything that apply would do, sorted by kind.
func (d *draft) compare(packageFiles []string, unattended bool) {
	d.compareHosts()
	d.compareShards()
	topologyChanged := len(d.changes) > 0
	for _, h := range d.site.Hosts {
		if !slices.ContainsFunc(d.before, func(old province.Host) bool { return machineOf(old) == machineOf(h) }) {
			continue
		}
		d.compareHost(h, topologyChanged, unattended)
	}
	if len(packageFiles) > 0 {
		d.addPackageChanges(packageFiles)
	}
	order := []kind{kindHost, kindShard, kindSetting, kindPackage, kindDelivery, kindStart, kindRestart, kindFailing, kindSilent}
	slices.SortStableFunc(d.changes, func(a, b change) int { return slices.Index(order, a.Kind) - slices.Index(order, b.Kind) })
}

// compareHost lists the deliveries, starts and restarts of a host that stays in the province.
func (d *draft) compareHost(h province.Host, topologyChanged, unattended bool) {
	a, answers := d.answer(h)
	current := a.manifest
	if current == nil {
		current = d.lastWrittenManifest(h, a)
	}
	if d.answers != nil && !answers {
		d.add(h.Name, change{Kind: kindSilent, Sign: "?", What: "no supervisor answers; compared by the folder that was written last, and yet to be installed or started"})
	}
	if !unattended {
		d.compareStates(h, a.states)
	}
	restarts := d.compareParcel(h, current, topologyChanged)
	restarts = slices.DeleteFunc(slices.Clone(h.Processes), func(name string) bool {
		return !slices.Contains(restarts, name) && !slices.Contains(without(a.Stale, a.Reload), name)
	})
	if len(restarts) > 0 && answers && !unattended {
		d.add(h.Name, change{Kind: kindRestart, Sign: "~", What: "restarts " + list(restarts) + ", one at a time"})
	}
}

func (d *draft) addPackageChanges(files []string) {
	for _, h := range d.site.Hosts {
		packageFile := packageFor(h, files)
		what := "gets the package " + filepath.Base(packageFile) + "; processes whose programs it replaces restart"
		if h.SSH == "" {
			what = "gets the package " + filepath.Base(packageFile) + " when you run install.sh of its folder: the file names no ssh"
		}
		d.add(h.Name, change{Kind: kindPackage, Sign: "+", What: what})
	}
}

// compareStates lists the processes that should be running but are not. Starting a process needs confirmation,
// because it may have been stopped for maintenance.
func (d *draft) compareStates(h province.Host, states []control.Process) {
	var stopped []string
	for _, p := range states {
		if !slices.Contains(h.Processes, p.Name) {
			continue
		}
		switch p.State {
		case control.Stopped:
			stopped = append(stopped, p.Name)
		case control.Backoff, control.Held, control.Paused:
			d.add(h.Name, change{Kind: kindFailing, Sign: "?", What: p.Name + " is in the state " + string(p.State) + ": apply waits for it, and fails unless it becomes ready"})
		}
	}
	if len(stopped) > 0 {
		d.stopped = append(d.stopped, stopped...)
		d.add(h.Name, change{Kind: kindStart, Sign: "~", What: "starts what was stopped: " + list(stopped), Confirm: true})
	}
}

// lastWrittenManifest returns the manifest of the folder last written for a host that reports no manifest itself.
func (d *draft) lastWrittenManifest(h province.Host, a answer) province.Manifest {
	dir := filepath.Join(d.home.HostFolder(h.Name), "parcel")
	if digest, err := province.Digest(dir); err == nil && a.Parcel != "" && a.Parcel != digest {
		d.add(h.Name, change{Kind: kindDelivery, Sign: "~", What: "gets the folder that was written last"})
	}
	m, _ := province.ReadManifest(dir) // unreadable files count as changed
	return m
}

const storesDeletedNote = "; their stores are deleted where the carrier has other copies"

// compareHosts lists the hosts and processes that are added, removed or moved.
func (d *draft) compareHosts() {
	note := func(sign, host, what string, confirm bool) {
		d.add(host, change{Kind: kindHost, Sign: sign, What: what, Confirm: confirm})
	}
	for _, h := range d.site.Hosts {
		old, known := findHost(d.before, h.Name)
		if !known {
			note("+", h.Name, h.Carrier+" at "+h.Address+", runs "+list(h.Processes), false)
		} else if added := without(h.Processes, old.Processes); len(added) > 0 {
			note("+", h.Name, "also runs "+list(added), false)
		}
	}
	for _, old := range slices.Backward(d.machines()) {
		last, _ := findHost(d.before, old.Name)
		isLatest := machineOf(last) == machineOf(old) && slices.Equal(last.Processes, old.Processes)
		confirm := isLatest || !d.former.Agreed // an earlier run may have confirmed the older changes
		h, stays := findHost(d.site.Hosts, old.Name)
		if !stays {
			note("-", old.Name, "leaves the province with "+list(old.Processes)+storesDeletedNote, confirm)
			continue
		}
		if old.Address != h.Address {
			note("~", h.Name, "another machine, at "+h.Address+" in place of "+old.Address+"; its peers fill it", confirm)
		} else if old.Control != h.Control {
			note("~", h.Name, "other ports, from "+h.Control+" on; all processes restart, one at a time", confirm)
		}
		if old.Folder != h.Folder {
			note("~", h.Name, "its data lies in "+h.Folder+", not in "+old.Folder, confirm)
		}
		if dropped := without(old.Processes, h.Processes); len(dropped) > 0 {
			note("-", h.Name, "no longer runs "+list(dropped)+storesDeletedNote, confirm)
		}
	}
}

func findHost(hosts []province.Host, name string) (province.Host, bool) {
	if i := slices.IndexFunc(hosts, func(h province.Host) bool { return h.Name == name }); i >= 0 {
		return hosts[i], true
	}
	return province.Host{}, false
}

// compareParcel lists the differences between a host's current and new parcels, and returns the processes that must
// restart. Settings are compared as generic JSON, so a new setting needs no code here.
func (d *draft) compareParcel(h province.Host, current province.Manifest, topologyChanged bool) (restarts []string) {
	var l province.Layout
	desired := d.home.Manifest(h)
	reported := d.compareSettings(h, current, desired)
	var changed, removed []string
	for _, name := range union(current, desired) {
		switch {
		case current[name].Digest == desired[name].Digest, name == l.Plan(), name == l.HostFile(), name == l.Endpoints():
		case name == l.Topology():
			restarts = append(restarts, d.cannotReload(h, current[name].Settings)...)
			listed := d.compareTopology(h, current[name].Settings, reported["access"])
			if !listed && !topologyChanged && current[name].Digest != "" {
				d.add(h.Name, change{Kind: kindHost, Sign: "~", What: "gets the list of processes as it is now"})
			}
		case current[name].Settings != nil && desired[name].Settings != nil:
			process := path.Base(path.Dir(name))
			restarts = append(slices.Clip(restarts), process)
			for _, c := range differences(current[name].Settings, desired[name].Settings) {
				if field, _, _ := strings.Cut(c.Setting, "."); !reported[field] {
					c.What = province.SubsystemOf(process) + "'s " + c.What
					d.add(h.Name, c)
				}
			}
		case desired[name].Digest == "":
			removed = append(removed, name)
		default:
			changed = append(changed, name)
		}
	}
	d.provider = d.provider || slices.Contains(slices.Concat(changed, removed), path.Join("secrets", signin.File))
	d.addFiles(h.Name, "gets other files: ", changed)
	d.addFiles(h.Name, "is delivered these no more: ", removed)
	return restarts
}

// compareSettings lists the changes to the province's and the host's settings. It returns the fields that
// need not be listed again for each process.
func (d *draft) compareSettings(h province.Host, current, desired province.Manifest) map[string]bool {
	var l province.Layout
	reported := map[string]bool{"processes": true} // fields that the configurations only repeat
	for _, name := range []string{l.Plan(), l.HostFile()} {
		for _, c := range differences(current[name].Settings, desired[name].Settings) {
			if c.Setting != "processes" {
				d.add(h.Name, c)
			}
			field, _, _ := strings.Cut(c.Setting, ".")
			reported[field] = true
		}
	}
	return reported
}

// cannotReload returns the host's processes that need a restart to use the new topology.
func (d *draft) cannotReload(h province.Host, current json.RawMessage) []string {
	var old topology.Topology
	if a, _ := d.answer(h); a.Reload == nil || json.Unmarshal(current, &old) != nil {
		return h.Processes
	}
	return slices.DeleteFunc(slices.Clone(h.Processes), func(name string) bool {
		return province.Reloadable(province.SubsystemOf(name), &old, d.site.Topology)
	})
}

// addFiles records a delivery of the named files, if there are any.
func (d *draft) addFiles(host, what string, names []string) {
	if len(names) > filesShown {
		names = append(names[:filesShown], "and more")
	}
	if len(names) > 0 {
		d.add(host, change{Kind: kindDelivery, Sign: "~", What: what + list(names)})
	}
}

// compareTopology lists the changes to the topology entries of a host's processes, and reports whether any entry or
// a setting of the topology has changed. It omits a change of https that results from a change of access.
func (d *draft) compareTopology(h province.Host, current json.RawMessage, accessChanges bool) (found bool) {
	var old topology.Topology
	if json.Unmarshal(current, &old) != nil {
		return false
	}
	settings := func(t *topology.Topology) json.RawMessage {
		raw, _ := json.Marshal(topology.Topology{MoveMiB: t.MoveMiB, CarrierNames: t.CarrierNames}) // cannot fail
		return raw
	}
	for _, c := range differences(settings(&old), settings(d.site.Topology)) {
		found = true
		d.add(h.Name, c)
	}
	for _, p := range d.site.Topology.Processes {
		was, ok := old.Find(p.Name)
		if !ok || was == p {
			continue
		}
		found = true
		from, _ := json.Marshal(was) // cannot fail
		to, _ := json.Marshal(p)
		for _, c := range differences(from, to) {
			if slices.Contains(h.Processes, p.Name) && !(accessChanges && c.Setting == "https") {
				c.What = p.Subsystem + "'s " + c.What
				d.add(h.Name, c)
			}
		}
	}
	return found
}

// filesShown is the maximum number of files that one change lists.
const filesShown = 4

// differences returns a change for each field in which two JSON objects differ, or nil if either object is missing.
func differences(from, to json.RawMessage) (out []change) {
	if from == nil || to == nil {
		return nil
	}
	oldValues, newValues := map[string]json.RawMessage{}, map[string]json.RawMessage{}
	flatten(oldValues, "", from)
	flatten(newValues, "", to)
	for _, name := range union(oldValues, newValues) {
		if bytes.Equal(oldValues[name], newValues[name]) {
			continue
		}
		a, b := province.Redact(string(oldValues[name])), province.Redact(string(newValues[name]))
		out = append(out, change{Kind: kindSetting, Sign: "~", Setting: name, From: []byte(a), To: []byte(b),
			What: name + " changes from " + cmp.Or(a, "none") + " to " + cmp.Or(b, "none")})
	}
	return out
}

// flatten adds the leaves of a JSON value to into, keyed by paths such as "traces.to".
func flatten(into map[string]json.RawMessage, prefix string, raw json.RawMessage) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(raw, &fields) == nil {
		for name, value := range fields {
			flatten(into, strings.TrimPrefix(prefix+"."+name, "."), value)
		}
		return
	}
	var value any
	if json.Unmarshal(raw, &value) == nil {
		into[prefix], _ = json.Marshal(value) // re-encode, so that equal values compare equal
	}
}

// union returns the sorted keys of both maps.
func union[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
