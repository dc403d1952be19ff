package apply

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// bastion stands in for ssh through a default sshd, which has room for ten logins under way.
// It logs every login. Its hosts answer the probe, and have no agent that starts.
const bastion = `cd "$(dirname "$0")"
for slot in 0 1 2 3 4 5 6 7 8 9; do
	mkdir $slot 2>/dev/null || continue
	sleep 0.3
	echo accepted >>log
	printf 'time %s x86_64\nhas-agent\n' "$(date +%s)"
	exec rmdir $slot
done
echo dropped >>log
exit 255
`

func TestABastionDropsNoLogin(t *testing.T) {
	const hosts = 22
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(bastion), 0o600); err != nil {
		t.Fatal(err)
	}
	j := &job{Command: &Command{SSH: "sh " + filepath.Join(dir, "ssh"), Wait: time.Minute}, draft: &draft{}, out: term.New(t.Output(), t.Output())}
	for i := range hosts {
		j.site.Hosts = append(j.site.Hosts, province.Host{Name: fmt.Sprint("u", i), SSH: "root@127.0.0.1"})
	}
	err := j.checkHosts(t.Context())
	log, _ := os.ReadFile(filepath.Join(dir, "log"))
	if accepted := strings.Count(string(log), "accepted"); err != nil || accepted != 2*hosts {
		t.Errorf("%d logins of the probe and the preflight were accepted, want %d: %v", accepted, 2*hosts, err)
	}
}

func TestEveryFailedLoginIsNamed(t *testing.T) {
	ssh := filepath.Join(t.TempDir(), "ssh")
	if err := os.WriteFile(ssh, []byte(`case $1 in nobody@*) echo Permission denied; exit 255; esac`), 0o600); err != nil {
		t.Fatal(err)
	}
	j := &job{Command: &Command{SSH: "sh " + ssh, Wait: time.Minute}, draft: &draft{}, out: term.New(t.Output(), t.Output())}
	for i, user := range []string{"root", "nobody", "root", "nobody", "nobody"} {
		j.site.Hosts = append(j.site.Hosts, province.Host{Name: fmt.Sprint("u", i), SSH: user + "@127.0.0.1"})
	}
	err := j.checkHosts(t.Context())
	if !problem.Is(err, problem.Unavailable) {
		t.Fatalf("the hosts are not refused as unavailable: %v", err)
	}
	for text, want := range map[string]bool{"Permission denied": true, "u1": true, "u3": true, "u4": true, "u0": false, "u2": false} {
		if message := problem.From(err).Message; strings.Contains(message, text) != want {
			t.Errorf("has %q is %v, want %v:\n%s", text, !want, want, message)
		}
	}
}
