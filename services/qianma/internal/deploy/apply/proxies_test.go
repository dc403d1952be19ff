package apply

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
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

// Goal: the timer gives a carrier's proxies one new ticket key, which nobody else gets, and a key is gone after two
// rotations. Method: a script in the place of ssh gives each proxy a folder, and a stand-in for nginx.
func TestTheTimerRotatesTicketKeys(t *testing.T) {
	dir := t.TempDir()
	hosts := []province.Host{{Carrier: "unicom", SSH: "u@1"}, {Carrier: "unicom", SSH: "u@2"}, {Carrier: "mobile", SSH: "m@1"}}
	err := errors.Join(
		os.WriteFile(dir+"/login", []byte(`mkdir -p `+dir+`/$1/qianma; PROXY=$1 PATH=`+dir+`:$PATH exec sh -c "$2"`), 0o600),
		os.WriteFile(dir+"/nginx", []byte(`[ "$1" = -V ] && touch `+dir+`/$PROXY/nginx.conf && echo --conf-path=`+dir+`/$PROXY/nginx.conf`), 0o700),
		saveProxyHosts(province.Layout(dir), hosts))
	if err != nil {
		t.Fatal(err)
	}
	j := &job{Command: &Command{Source: Source{Data: dir}, Unattended: true, SSH: "sh " + dir + "/login", Wait: time.Hour}, out: term.New(t.Output(), t.Output())}
	key := func(proxy, name string) string {
		path := filepath.Join(dir, proxy, "qianma/tickets", name+".key")
		raw, err := os.ReadFile(path)
		if info, _ := os.Stat(path); err != nil || len(raw) != ticketKeyBytes || info.Mode().Perm() != 0o600 {
			t.Fatalf("%s is not a secret key: %v", path, err)
		}
		return string(raw)
	}
	last := ""
	for day := range 3 {
		if err := j.updateProxiesAndTimers(t.Context()); err != nil {
			t.Fatal(err)
		}
		current := key("u@1", "current")
		if current == last || current != key("u@2", "current") || current == key("m@1", "current") {
			t.Errorf("day %d: the key is old, differs within a carrier, or is shared with the other carrier", day)
		}
		if key("u@1", "previous") != cmp.Or(last, current) {
			t.Errorf("day %d: the previous key is not the key of the day before", day)
		}
		last = current
	}
	if files, _ := filepath.Glob(dir + "/u@1/qianma/tickets/*"); len(files) != 3 {
		t.Errorf("want two keys and their configuration: %v", files)
	}
}
