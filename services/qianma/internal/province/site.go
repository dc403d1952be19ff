package province

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/access/signin"
	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/seal"
	"qianma/cluster/topology"
	"qianma/display/token"
	"qianma/internal/contract/webhook"
	"qianma/internal/provincefiles"
)

// Host is one machine of a deployed province.
type Host struct {
	Name       string   `json:"name"`
	Carrier    string   `json:"carrier"`
	Address    string   `json:"address"`
	Listen     string   `json:"listen,omitempty"` // behind NAT: the IP address that it listens on
	Arch       string   `json:"arch,omitempty"`
	DNS        string   `json:"dns,omitempty"` // the DNS name from which Address was resolved
	Control    string   `json:"control"`       // host:port of its supervisor
	Folder     string   `json:"folder"`        // its data directory
	SSH        string   `json:"ssh,omitempty"`
	SSHPort    int      `json:"ssh_port,omitempty"`
	Sudo       bool     `json:"sudo,omitempty"`
	Rack       string   `json:"rack,omitempty"`
	Prefecture string   `json:"prefecture,omitempty"`
	Processes  []string `json:"processes"`
	Serves     []string `json:"serves,omitempty"` // what its display serves; empty means everything
}

// Site is a province on several hosts.
type Site struct {
	Wish         Wish
	Drills       bool
	LogLevel     string         // "" means info
	LastKnownMiB int            // for displays; 0 means the default
	Memory       map[string]int // MiB by subsystem; overrides the defaults
	Topology     *topology.Topology
	Hosts        []Host
}

// Files in the control machine's data directory, in addition to the files of a single-machine province.
func (l Layout) HostsFile() string          { return l.join("hosts.json") }
func (l Layout) HostFolder(h string) string { return l.join("hosts", h) }
func (l Layout) Operator() string           { return l.join("operator") }
func (l Layout) Package() string            { return l.join("package") } // a directory with the last applied packages

// Files on a host.
func (l Layout) Parcel() string             { return l.join("parcel") } // the files that apply delivered last
func (l Layout) HostFile() string           { return l.join("host.json") }
func (l Layout) Control(h string) string    { return l.join("control", h) } // the supervisor's certificate
func (l Layout) Program(name string) string { return l.join("programs", name) }
func (l Layout) Builds() string             { return l.join("builds") }

// OperatorName is the certificate name that supervisors accept commands from.
const OperatorName = "operator"

// SupervisorName returns the certificate name of a host's supervisor.
func SupervisorName(host string) string { return "host-" + host }

// Hosts returns the hosts of a deployed province, or nil for a single-machine province.
func (l Layout) Hosts() ([]Host, error) {
	raw, err := os.ReadFile(l.HostsFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var hosts []Host
	if err := json.Unmarshal(raw, &hosts); err != nil {
		return nil, problem.Wrap(err, problem.Malformed, l.HostsFile()+" cannot be read", "write it again with: qianma apply")
	}
	return hosts, nil
}

// LockSite creates and locks the control machine's data directory.
func LockSite(dir string) (io.Closer, error) {
	layout, err := Make(dir)
	if err != nil {
		return nil, err
	}
	lock, err := takeLock(layout.Lock())
	if problem.Is(err, AlreadyRuns) {
		return nil, problem.Wrap(err, AlreadyRuns, dir+" is in use by another qianma apply, or by a province that runs on this machine; nothing was changed",
			"wait until that has ended, or name another directory with --data")
	}
	return lock, err
}

// DraftSite validates a site against the directory, and returns the resulting Home. Nothing is written until Commit.
func DraftSite(dir string, s Site) (*Home, error) {
	if err := Layout(dir).RefuseClosed(); err != nil {
		return nil, err
	}
	layout, err := At(dir)
	if errors.Is(err, fs.ErrNotExist) {
		layout, err = Layout(dir), nil
	}
	if err != nil {
		return nil, err
	}
	h := &Home{Layout: layout, Topology: s.Topology, site: &s}
	hosts, err := layout.Hosts()
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(layout.Topology()); err == nil && hosts == nil {
		return nil, problem.New(problem.Conflict, "the province in "+dir+" runs on this machine alone",
			"name another directory with --data; qianma backup and qianma restore take the data along")
	}
	if err := h.checkPersonKeyKept(); err != nil {
		return nil, err
	}
	if err := h.checkFitsBackup(); err != nil {
		return nil, err
	}
	if err := h.checkHTTPS(); err != nil {
		return nil, err
	}
	if h.Plan, err = nextPlan(layout, s.Wish); err != nil {
		if p := problem.From(err); p.Code == problem.Invalid {
			p.Fix = "put the former value back into the file, or restore a backup into another --data (backup.md#another-number-of-shards of the manual); nothing was changed"
		}
		return nil, err
	}
	for i := range h.Topology.Processes {
		p := &h.Topology.Processes[i]
		p.HTTPS = !strings.HasPrefix(p.HTTP, "127.")
	}
	return h, nil
}

// SetHosts replaces the hosts of a drafted site.
func (h *Home) SetHosts(hosts []Host) { h.site.Hosts = hosts }

// checkHTTPS rejects an HTTPS certificate that cannot be loaded. Running processes would keep the old certificate,
// but no process could start.
func (l Layout) checkHTTPS() error {
	cert, key := filepath.Join(l.Secrets(), pki.HTTPSCert), filepath.Join(l.Secrets(), pki.HTTPSKey)
	if _, err := os.Stat(cert); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if _, err := tls.LoadX509KeyPair(cert, key); err != nil {
		return problem.Wrap(err, problem.Invalid, cert+" and "+pki.HTTPSKey+" cannot be used: "+err.Error()+"; nothing was changed",
			"put the certificate with its chain, and its own key without a password, there as PEM; or remove both")
	}
	return nil
}

// Commit writes a drafted site to its directory, which the caller must have locked. It creates the CA, the secrets and
// the certificates of all processes and hosts, where they are missing.
func (h *Home) Commit() error {
	if err := replaceJSON(h.Layout.Plan(), h.Plan); err != nil {
		return err
	}
	if err := os.MkdirAll(h.Secrets(), 0o700); err != nil {
		return err
	}
	if err := h.makeSecrets(); err != nil {
		return err
	}
	if _, err := h.keeper().Shared(); err != nil {
		return err
	}
	if err := h.noteRemoved(h.site.Hosts); err != nil {
		return err
	}
	// Write the hosts first: without them the directory would look like a single-machine province.
	if err := replaceJSON(h.HostsFile(), h.site.Hosts); err != nil {
		return err
	}
	if err := h.Topology.Save(h.Layout.Topology()); err != nil {
		return err
	}
	if err := saveEndpoints(h.Layout, h.Topology, h.Plan); err != nil {
		return err
	}
	for _, p := range h.Topology.Processes {
		if _, _, err := h.keeper().Process(p); err != nil {
			return err
		}
	}
	_, err := h.keeper().renewControlCertificates()
	return err
}

// RefreshPublic generates the Public directory again.
func (l Layout) RefreshPublic() error {
	plan, planErr := l.ReadPlan()
	t, err := topology.Load(l.Topology())
	if err := errors.Join(planErr, err); err != nil {
		return err
	}
	return savePublic(l, t, plan)
}

// renewControlCertificates renews the certificates of the hosts' supervisors and of the operator.
func (k Keeper) renewControlCertificates() (done []string, err error) {
	hosts, err := k.Layout.Hosts()
	if len(hosts) == 0 || err != nil {
		return nil, err
	}
	type subject struct{ dir, name, address string }
	subjects := []subject{{k.Operator(), OperatorName, "127.0.0.1"}}
	for _, host := range hosts {
		subjects = append(subjects, subject{k.Control(host.Name), SupervisorName(host.Name), host.Address})
	}
	for _, s := range subjects {
		_, why, certErr := k.certify(s.dir, s.name, s.address)
		if certErr == nil && why != "" {
			done = append(done, s.name+" has a new certificate")
		}
		err = errors.Join(err, certErr)
	}
	return done, err
}

// OperatorFiles returns the operator's client certificate, key and CA.
func (l Layout) OperatorFiles() pki.Files {
	return pki.Files{CA: filepath.Join(l.CA(), "ca.pem"), Cert: filepath.Join(l.Operator(), OperatorName+".pem"), Key: filepath.Join(l.Operator(), OperatorName+".key")}
}

// SupervisorFiles returns a supervisor's server certificate, key and CA.
func (l Layout) SupervisorFiles(host string) pki.Files {
	dir, name := l.Control(host), SupervisorName(host)
	return pki.Files{CA: filepath.Join(l.CA(), "ca.pem"), Cert: filepath.Join(dir, name+".pem"), Key: filepath.Join(dir, name+".key")}
}

// Pack writes a host's parcel into dir: the configuration, certificates and secrets that its processes need, laid
// out like the host's data directory. Pack skips unchanged files, and removes obsolete files.
func (h *Home) Pack(host Host, dir string) error {
	p := &packer{dir: dir, packed: Manifest{}}
	h.pack(p, host)
	return errors.Join(p.err, p.removeObsolete())
}

// Manifest describes what Pack would write. Keys and certificates that Commit has not created yet appear as empty
// files.
func (h *Home) Manifest(host Host) Manifest {
	p := &packer{packed: Manifest{}}
	h.pack(p, host)
	return p.packed
}

func (h *Home) pack(p *packer, host Host) {
	at := Layout(host.Folder)
	rel := func(path string) string { r, _ := filepath.Rel(string(at), path); return r }

	p.json(rel(at.HostFile()), host)
	p.json(rel(at.Plan()), h.Plan)
	p.json(rel(at.Topology()), h.Topology)
	p.json(rel(at.Endpoints()), endpoints(at, h.Topology, ""))
	p.copy(rel(at.CA())+"/ca.pem", filepath.Join(h.CA(), "ca.pem"), 0o644)
	p.pair(h.SupervisorFiles(host.Name), rel(at.Control(host.Name)))
	for name := range h.secretsOf(host) {
		p.copy(filepath.Join(rel(at.Secrets()), name), filepath.Join(h.Secrets(), name), 0o600)
	}
	for _, name := range host.Processes {
		proc, ok := h.Topology.Find(name)
		if !ok {
			p.err = problem.New(problem.NotFound, "no process is called "+name, "write the hosts again with: qianma apply")
			return
		}
		tls := filepath.Join(at.Process(proc), "tls")
		files := pki.Files{CA: filepath.Join(at.CA(), "ca.pem"), Cert: filepath.Join(tls, name+".pem"), Key: filepath.Join(tls, name+".key")}
		p.json(rel(at.Config(proc)), h.configAt(at, proc, files))
		own := filepath.Join(h.Layout.Process(proc), "tls")
		p.pair(pki.Files{Cert: filepath.Join(own, name+".pem"), Key: filepath.Join(own, name+".key")}, rel(tls))
	}
	p.seed(h.Seed(), host)
}

// configAt returns a process's configuration for a host whose data directory is at.
func (h *Home) configAt(at Layout, p topology.Process, files pki.Files) config {
	onHost := *h
	onHost.Layout = at
	c := onHost.config(p, files)
	c.Procs, c.LogLevel = 0, h.site.LogLevel
	c.Drills = c.Drills && h.site.Drills
	if m := h.site.Memory[p.Subsystem]; m > 0 {
		c.MemoryMiB = m
	}
	for _, host := range h.site.Hosts {
		if p.Subsystem == "display" && slices.Contains(host.Processes, p.Name) {
			c.Serves = host.Serves
		}
	}
	if catalog.Of(p.Subsystem).Store() == catalog.Display {
		c.LastKnownMiB = h.site.LastKnownMiB
	}
	return c
}

// OldNames is the file of the earlier keys that encrypted names. It exists only after the first rotation.
var OldNames = seal.OldKeys("contact.key")

// secretsOf returns the names of the secret files that a host's processes read.
func (h *Home) secretsOf(host Host) map[string]bool {
	need := map[string]bool{access.IssuersFile: true}
	for _, name := range host.Processes {
		p, _ := h.Topology.Find(name)
		s := catalog.Of(p.Subsystem)
		var optional []string
		if s.Kind != catalog.Transport {
			need[access.IssuerFile(p.Carrier)] = true
			optional = append(signin.Files(filepath.Join(h.Secrets(), signin.File)), pki.HTTPSCert, pki.HTTPSKey)
			optional = append(optional, provincefiles.Names...)
		}
		for _, key := range s.Keys {
			need[key] = true
			optional = append(optional, seal.OldKeys(key))
		}
		if s.Name == catalog.Display {
			optional = append(optional, webhook.File)
		}
		if s.SignsTokens {
			need[token.KeySetFile], need[token.PrivateFile(p.Carrier)] = true, true
		}
		for _, file := range optional {
			if _, err := os.Stat(filepath.Join(h.Secrets(), file)); err == nil {
				need[file] = true
			}
		}
	}
	return need
}

// packer writes the files of a parcel, and records them in a manifest.
type packer struct {
	dir    string // if empty, only the manifest is built
	packed Manifest
	err    error // once set, no more files are written
}

func (p *packer) write(name string, raw []byte, mode os.FileMode) {
	p.packed.add(name, raw)
	if p.dir == "" {
		return
	}
	path := filepath.Join(p.dir, name)
	if p.err == nil {
		p.err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if p.err == nil {
		p.err = Replace(path, raw, mode)
	}
}

func (p *packer) json(name string, v any) {
	raw, err := json.MarshalIndent(v, "", "  ")
	p.err = errors.Join(p.err, err)
	p.write(name, append(raw, '\n'), 0o644)
}

func (p *packer) copy(name, from string, mode os.FileMode) {
	raw, err := os.ReadFile(from)
	p.err = errors.Join(p.err, err)
	p.write(name, raw, mode)
}

// pair copies a certificate and its key.
func (p *packer) pair(f pki.Files, dir string) {
	p.copy(filepath.Join(dir, filepath.Base(f.Cert)), f.Cert, 0o644)
	p.copy(filepath.Join(dir, filepath.Base(f.Key)), f.Key, 0o600)
}

// removeObsolete deletes the files that were not packed this time, so that a host keeps no secret that it does not
// need.
func (p *packer) removeObsolete() error {
	return filepath.WalkDir(p.dir, func(path string, d fs.DirEntry, err error) error {
		rel, _ := filepath.Rel(p.dir, path)
		if _, packed := p.packed[rel]; err != nil || d.IsDir() || packed {
			return err
		}
		return os.Remove(path)
	})
}
