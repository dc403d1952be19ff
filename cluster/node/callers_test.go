package node

import (
	"path/filepath"
	"testing"

	"qianma/cluster/clock"
	"qianma/cluster/member"
	"qianma/cluster/mux"
	"qianma/cluster/pki"
	"qianma/cluster/problem"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
)

func TestFollowersAloneReadTheFactsOfASubsystem(t *testing.T) {
	store := rpc.Caller{Carrier: "mobile", Subsystem: "middlestore"}
	for subsystem, may := range map[string]bool{"nucleic": true, "vaccine": true, "display": false} {
		if got := callersOf(subsystem)[replica.MethodBlocks].Has(rpc.Caller{Carrier: "unicom", Subsystem: subsystem}, store); got != may {
			t.Errorf("a middle store may read the facts of %s: %v", subsystem, got)
		}
	}
}

// TestCertificatesSayWhoMayCall calls a replica with the certificate of every kind of
// process, as releases before this one issued it too, and with those of a server that is
// not ours and of a supervisor.
func TestCertificatesSayWhoMayCall(t *testing.T) {
	p := newPair(t)
	for _, other := range []string{"middlestore", "backbone"} {
		p.top.Processes = append(p.top.Processes, topology.Process{Name: "unicom-" + other + "-1", Carrier: "unicom", Subsystem: other, Ordinal: 1})
	}
	must(t, p.top.Save(filepath.Join(p.dir, "topology.json")))
	to, _ := p.top.Find("unicom-words-1")
	p.openOne(to)
	ca, err := pki.LoadAuthority(filepath.Join(p.dir, "ca"))
	must(t, err)

	type issuer func(dir, name string, hosts ...string) (pki.Files, error)
	for _, c := range []struct {
		name  string
		issue issuer
		may   []string // of these methods:
	}{
		{"unicom-words-2", ca.Issue, []string{clock.Method, "gossip.access.Pull", methodMarks, "replica.hello", "replica.propose", replica.MethodBlocks, member.MethodChange}},
		{"unicom-words-7", ca.Issue, []string{clock.Method, "gossip.access.Pull", methodMarks, "replica.hello", "replica.propose", replica.MethodBlocks, member.MethodChange}}, // joined since
		{"mobile-words-1", ca.Issue, []string{clock.Method, "gossip.access.Pull", methodMarks, "replica.hello", replica.MethodBlocks}},
		{"unicom-middlestore-1", ca.Issue, []string{clock.Method, "gossip.access.Pull", replica.MethodBlocks}},
		{"unicom-backbone-1", ca.Issue, []string{clock.Method}},
		{"host-words-1", ca.Issue, nil},
		{"operator", ca.Issue, nil},
		{"unicom-words-3", ca.IssueServer, nil},
	} {
		files, err := c.issue(t.TempDir(), c.name, "127.0.0.1")
		must(t, err)
		config, err := pki.Client(files)
		must(t, err)
		dialer := &mux.Dialer{TLS: config, Resolve: func(string) (string, error) { return to.Node, nil }}
		calls := rpc.NewPool(dialer, rpc.PoolConfig{})
		may := map[string]bool{}
		for _, method := range c.may {
			may[method] = true
		}
		for _, method := range []string{clock.Method, "gossip.access.Pull", methodMarks, "replica.hello", "replica.propose", replica.MethodBlocks, member.MethodChange} {
			_, err := calls.Call(t.Context(), to.Name, method, nil)
			code := problem.Code("")
			if err != nil {
				code = problem.From(err).Code
			}
			if refused := code == problem.Unauthenticated || len(c.may) == 0 && (code == problem.Unavailable || code == problem.Unknown); refused == may[method] {
				t.Errorf("%s (%s) calls %s: %v, may: %v", c.name, files.Cert, method, err, may[method])
			}
		}
		must(t, calls.Close())
	}
}
