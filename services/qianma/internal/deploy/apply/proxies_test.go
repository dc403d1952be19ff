package apply

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Goal: several proxies share a carrier, although nginx cannot bind another machine's address.
// Method: the script runs among stand-ins for the machine's programs, and installs into a temporary folder.
func TestAProxyListensOnItsOwnReservedAddresses(t *testing.T) {
	const listeners = "listen 10.0.0.6:443 ssl;\nlisten 10.0.0.60:443 ssl;\nlisten 8443 ssl;\nlisten [2001:db8::6]:443 ssl;\nlisten [::]:443 ssl;\n"
	for _, c := range []struct{ own, nonlocalBind, want string }{
		{"10.0.0.6", "0", "10.0.0.6:443 8443 [::]:443"},
		{"10.0.0.60", "0", "10.0.0.60:443 8443 [::]:443"},
		{"2001:db8::6", "0", "8443 [2001:db8::6]:443 [::]:443"},
		{"10.0.0.7", "1", "10.0.0.6:443 10.0.0.60:443 8443 [2001:db8::6]:443 [::]:443"},
		{"10.0.0.7", "0", ""}, // refused
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"sent/install.sh":                  string(installProxy),
			"sent/nginx/nginx.conf":            "",
			"sent/nginx/qianma/https.pem":      "",
			"sent/nginx/qianma/admission.conf": listeners,
			"etc/nginx.conf":                   "",
			"bin/nginx":                        `case ${1:-} in -V) echo --conf-path=` + dir + `/etc/nginx.conf ;; -s) exit 1 ;; esac`,
			"bin/systemctl":                    "true",
			"bin/sysctl":                       "echo " + c.nonlocalBind,
			"bin/ip":                           `[ "$3" = ` + c.own + ` ] && echo "local $3 dev lo" || echo "$3 dev eth0"`,
		} {
			path := filepath.Join(dir, name)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		install := exec.Command("sh", filepath.Join(dir, "sent/install.sh"))
		install.Env = []string{"PATH=" + dir + "/bin:/usr/bin:/bin"}
		said, err := install.CombinedOutput()
		installed, _ := os.ReadFile(filepath.Join(dir, "etc/qianma/admission.conf"))
		got := strings.Join(regexp.MustCompile(`\S*443`).FindAllString(string(installed), -1), " ")
		refused := err != nil && strings.Contains(string(said), "none of the reserved addresses")
		if got != c.want || refused != (c.want == "") {
			t.Errorf("%+v: listens on %q: %v\n%s", c, got, err, said)
		}
	}
}
