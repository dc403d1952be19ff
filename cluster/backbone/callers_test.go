package backbone_test

import (
	"crypto/tls"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"qianma/cluster/backbone"
	"qianma/cluster/broker"
	"qianma/cluster/feed/feedtest"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// Goal: who holds one process's certificate reaches that process's facts alone.
func TestCertificatesSayWhichSubjects(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1)
	p.start("unicom-backbone-1")
	proc, _ := p.topo.Find("unicom-backbone-1")
	feedtest.Eventually(t, "there are streams", func() bool {
		_, err := p.connectAs("unicom", "unicom-backbone-1").Ensure(bounded(t), false)
		return err == nil
	})
	connect := func(conf *tls.Config) (*nats.Conn, error) {
		return nats.Connect("nats://"+proc.NATS, nats.Secure(conf), nats.Timeout(10*time.Second))
	}
	for _, test := range []struct {
		process     string
		may, mayNot []string // publish or ask
	}{
		{"unicom-nucleic-1",
			[]string{"fact.unicom.nucleic.0", "$JS.API.STREAM.INFO.OUT_unicom", "$JS.API.DIRECT.GET.OUT_unicom.fact.unicom.nucleic.0"},
			[]string{"fact.unicom.vaccine.0", "fact.mobile.nucleic.0", "$JS.API.STREAM.DELETE.OUT_unicom", "$JS.API.STREAM.PURGE.OUT_unicom", "$JS.API.STREAM.UPDATE.OUT_unicom",
				"$JS.API.STREAM.MSG.GET.OUT_unicom", "$JS.API.DIRECT.GET.OUT_unicom.fact.unicom.display.0", "$JS.API.CONSUMER.CREATE.OUT_unicom.x.fact.unicom.display.0", "$JS.API.CONSUMER.CREATE.OUT_unicom.x"}},
		{"unicom-middlestore-1",
			[]string{"$JS.API.DIRECT.GET.OUT_unicom.fact.unicom.nucleic.0"},
			[]string{"fact.unicom.nucleic.0", "$JS.API.DIRECT.GET.OUT_unicom.fact.unicom.display.0"}},
	} {
		for subject, want := range union(test.may, test.mayNot) {
			c, err := connect(p.client(test.process))
			if err != nil {
				t.Fatalf("%s: %v", test.process, err)
			}
			if err := errors.Join(c.Publish(subject, nil), c.FlushTimeout(time.Minute)); err != nil {
				t.Fatal(err)
			}
			if got := !errors.Is(c.LastError(), nats.ErrPermissionViolation); got != want {
				t.Errorf("%s at %s: allowed %v (%v), want %v", test.process, subject, got, c.LastError(), want)
			}
			c.Close()
		}
	}

	// Answers to others are theirs.
	c, err := connect(p.client("unicom-nucleic-1"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.SubscribeSync(broker.Inbox("unicom-middlestore-1") + ".>"); err != nil {
		t.Fatal(err)
	}
	if err := c.FlushTimeout(time.Minute); err != nil {
		t.Fatal(err)
	}
	if !errors.Is(c.LastError(), nats.ErrPermissionViolation) {
		t.Errorf("a process may listen where another is answered: %v", c.LastError())
	}

	server, err := p.auth.IssueServer(filepath.Join(p.dir, "pki"), "nats-1.example", "127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	outside, err := pki.Client(server)
	if err != nil {
		t.Fatal(err)
	}
	for who, conf := range map[string]*tls.Config{"a server that is not ours": outside, "a process of the other carrier": p.client("mobile-nucleic-1"), "a supervisor": p.client("operator")} {
		if c, err := connect(conf); err == nil {
			c.Close()
			t.Errorf("%s was let in", who)
		}
	}
}

func union(may, mayNot []string) map[string]bool {
	out := map[string]bool{}
	for _, s := range may {
		out[s] = true
	}
	for _, s := range mayNot {
		out[s] = false
	}
	return out
}

// Goal: when the topology file gives a name to another host, neither NATS nor etcd serves the earlier host, and both
// serve its successor. The backbone is not restarted.
func TestAReplacedHostIsRefused(t *testing.T) {
	t.Parallel()
	const name, earlier, successor = "unicom-nucleic-1", "192.0.2.12", "192.0.2.22"
	p := newProvince(t, 1)
	file := filepath.Join(p.dir, "topology.json")
	p.tuned = func(c *backbone.Config) { c.Topology = file }
	p.start("unicom-backbone-1")
	feedtest.Eventually(t, "the backbone is ready", p.ready("unicom-backbone-1"))
	proc, _ := p.topo.Find("unicom-backbone-1")
	for _, current := range []string{earlier, successor} {
		moved := topology.Topology{Province: "test", Carriers: []string{"unicom"}, Processes: []topology.Process{
			{Name: name, Carrier: "unicom", Subsystem: "nucleic", Ordinal: 1, HTTP: current + ":7110"},
		}}
		if err := moved.Save(file); err != nil {
			t.Fatal(err)
		}
		for _, host := range []string{earlier, successor} {
			files, err := p.auth.Issue(t.TempDir(), name, host, "127.0.0.1")
			if err != nil {
				t.Fatal(err)
			}
			conf, err := pki.Client(files)
			if err != nil {
				t.Fatal(err)
			}
			c, natsErr := nats.Connect("nats://"+proc.NATS, nats.Secure(conf), nats.Timeout(time.Minute))
			c.Close()
			cli, err := clientv3.New(clientv3.Config{Endpoints: []string{"https://" + proc.Etcd}, TLS: conf, Logger: zap.NewNop()})
			if err != nil {
				t.Fatal(err)
			}
			_, putErr := cli.Put(bounded(t), "key", host)
			stream, streamErr := etcdserverpb.NewMaintenanceClient(cli.ActiveConnection()).Snapshot(bounded(t), new(etcdserverpb.SnapshotRequest))
			if streamErr == nil {
				_, streamErr = stream.Recv()
			}
			cli.Close()
			for what, err := range map[string]error{"NATS": natsErr, "a call of etcd": putErr, "a stream of etcd": streamErr} {
				if (err == nil) != (host == current) {
					t.Errorf("%s from %s, while the name is at %s: %v", what, host, current, err)
				}
			}
		}
	}
}
