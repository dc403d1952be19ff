//go:build system

package systemtest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A host's private address is 10.188.C.N, and its elastic address is 10.199.C.N.
const cloudsFile = `province: guizhou
division: 520000
ssh: root
shards: {nucleic: 2}
carrier_names: {unicom: 电信云, mobile: 政务云}
public: {unicom: "https://a.code.example", mobile: "https://b.code.example"}
proxies: [10.188.1.5, 10.188.2.5]
proxy_ssh: {unicom: [root@10.188.1.5], mobile: [root@10.188.2.5]}
hosts:
  u1: {carrier: unicom, address: 10.199.1.11, listen: 10.188.1.11}
  u2: {carrier: unicom, address: 10.199.1.12, listen: 10.188.1.12, runs: [backbone]}
  u3: {carrier: unicom, address: 10.199.1.13, listen: 10.188.1.13, runs: [backbone]}
  m1: {carrier: mobile, address: 10.199.2.11, listen: 0.0.0.0}
`

// clouds is a lab whose hosts are behind NAT.
type clouds struct {
	*lab
	machines map[string]*machine
}

// on runs a line that has to work at a machine.
func (c *clouds) on(name, line string) {
	c.t.Helper()
	if out, err := c.machines[name].try(line); err != nil {
		c.t.Fatalf("%s$ %s\n%s%v", name, line, out, err)
	}
}

// translate gives a machine the elastic addresses, and takes the unrouted destinations from it.
func (c *clouds) translate(name, unrouted string) {
	c.t.Helper()
	c.on(name, `ip route add 10.199.0.0/16 dev eth0 && nft 'table ip cloud {
		chain unrouted { type filter hook output priority -150; ct state new ip daddr `+unrouted+` drop; };
		chain out { type nat hook output priority -100; ip daddr 10.199.0.0/16 dnat to ip daddr & 0.0.255.255 | 10.188.0.0; };
		chain post { type nat hook postrouting priority 100; };
		chain firewall { type filter hook input priority 0; }; }'`)
}

func (c *clouds) add(name, address, unrouted string) {
	c.t.Helper()
	c.machines[name] = c.machine(name, address)
	c.translate(name, unrouted)
}

// says runs a line at the control machine, and checks its outcome and its output.
func (c *clouds) says(succeeds bool, line string, texts ...string) {
	c.t.Helper()
	out, err := c.desk.try("export SSL_CERT_FILE=/root/public.pem; " + line)
	c.t.Logf("$ %s\n%s", line, out)
	if (err == nil) != succeeds {
		c.t.Fatalf("it ended with %v", err)
	}
	for _, text := range texts {
		if !strings.Contains(out, text) {
			c.t.Errorf("it does not say %q", text)
		}
	}
}

// What each kind of machine cannot reach. Unicom's NAT does not turn its own hosts' traffic back.
const (
	unroutedAtUnicom = "{ 10.188.2.0/24, 10.199.1.0/24 }"
	unroutedAtMobile = "10.188.1.0/24"
	unroutedOutside  = "{ 10.188.1.11-10.188.1.99, 10.188.2.11-10.188.2.99 } tcp dport != 22"
)

// TestTwoClouds deploys over a real sshd to bare hosts behind NAT, and to two proxies. It then loses a
// carrier together with the control directory, and follows docs/incidents/control-machine-lost.md.
func TestTwoClouds(t *testing.T) {
	if os.Getenv("QIANMA_CLOUDS") == "" {
		t.Skip("it runs with: make two-clouds")
	}
	c := &clouds{lab: newLab(t)}
	c.machines = map[string]*machine{"desk": c.desk}
	c.step("prepare", c.prepare)
	c.step("refuse", c.refuseFaultyHosts)
	c.step("deploy", c.deploy)
	c.step("lose", c.loseCarrierAndControl)
}

func (c *clouds) prepare() {
	c.translate("desk", unroutedOutside)
	for i := 1; i <= 3; i++ {
		c.add(fmt.Sprint("u", i), fmt.Sprint("10.188.1.1", i), unroutedAtUnicom)
	}
	c.add("m1", "10.188.2.11", unroutedAtMobile)
	c.add("pu", unicomProxy, unroutedOutside)
	c.add("pm", mobileProxy, unroutedOutside)
	c.file(c.desk, "root/province.yaml", cloudsFile)
	c.file(c.desk, "root/backup.env", "BACKUP_FOLDER=none\n")
	publicCertificate(c.t, filepath.Join(c.desk.disk, "root/certificate"), "a.code.example", "b.code.example")
	// Every machine sees this machine's programs, so the package needs only a link.
	c.types(`set -e; echo StrictHostKeyChecking accept-new >>.ssh/config
		printf '` + unicomProxy + ` a.code.example\n` + mobileProxy + ` b.code.example\n' >>/etc/hosts
		mkdir -p package/bin; ln -s ` + bin + `/qianma package/bin/; tar -czf qianma.tar.gz package; cp -P package/bin/qianma /usr/local/bin/
		install -d -m 700 data/secrets; cp certificate/https.pem public.pem; cp public.pem data/secrets/proxy.pem; cp certificate/https.key data/secrets/proxy.key`)
}

func (c *clouds) refuseFaultyHosts() {
	c.on("m1", "nft add rule ip cloud firewall ip saddr 10.188.1.11 tcp dport 7121 reject")
	c.on("u1", "nft add rule ip cloud firewall ip saddr 10.188.2.11 ip length gt 1400 drop")
	c.on("u2", "mount -t tmpfs -o size=1g tmpfs /var/lib/qianma")
	c.on("u3", `printf '#!/bin/sh\necho 1000000000\n' >/usr/local/bin/date && chmod +x /usr/local/bin/date`)
	c.says(false, "qianma apply --package qianma.tar.gz",
		"u1: network: cannot reach m1 at 10.199.2.11:7121;", "m1: network: small packets reach u1", "u2: disk:", "u3: clock:")
	for _, host := range []string{"u1", "u2", "u3", "m1"} {
		c.on(host, `! command -v qianma && ! find /root /var/lib/qianma -mindepth 1 | grep . && nft flush chain ip cloud firewall`)
	}
	c.on("u2", "umount /var/lib/qianma")
	c.on("u3", "rm /usr/local/bin/date")
}

func (c *clouds) deploy() {
	c.says(true, "qianma apply --package qianma.tar.gz", "proxy 10.188.1.5: started", "proxy 10.188.2.5: started")
	c.says(true, "qianma probe", "at mobile after", "at unicom after")
	c.says(true, "curl -sSk https://a.code.example/v1/doors", "电信云") // the probe has verified the certificate
	c.says(true, "qianma doctor", "reaches all")
	eventually(c.t, "the supervisors see their processes ready", func() bool {
		return !strings.Contains(c.types("qianma processes"), "starting")
	})
	c.says(true, "qianma backup backups && mkdir safe && cp -R data/ca data/secrets safe/")

	c.on("pu", "mkdir /etc/nginx/qianma/local && echo 'mistake;' >/etc/nginx/qianma/local/own.conf")
	c.says(false, "qianma apply", `unknown directive "mistake"`, "proxy 10.188.2.5: unchanged")
	// A port that is taken passes nginx -t, and fails only in the master.
	c.on("pu", "echo 'listen 22;' >/etc/nginx/qianma/local/own.conf && echo >>/etc/nginx/nginx.conf")
	c.says(false, "qianma apply", "nginx refused to reload")
	c.on("pu", "rm /etc/nginx/qianma/local/own.conf")
	c.on("m1", "nft add rule ip cloud firewall ip saddr 10.188.1.11 ip length gt 1400 drop")
	c.says(false, "qianma doctor", "small packets reach m1")
}

func (c *clouds) loseCarrierAndControl() {
	c.burn(c.machines["m1"])
	c.types("rm -r data && mv safe data")
	c.says(false, "qianma status", "qianma adopt")
	c.says(true, "qianma adopt", "m1 does not answer")
	c.says(true, "qianma status", "served by unicom")
	c.says(true, "qianma backup backups")

	c.add("m1", "10.188.2.21", unroutedAtMobile)
	c.types("sed -i s/10.199.2.11/10.199.2.21/ province.yaml")
	c.says(true, "qianma apply --lost --yes --package qianma.tar.gz", "proxy 10.188.2.5: reloaded", "equal:")
	c.says(true, "qianma probe", "at mobile after", "at unicom after")
}
