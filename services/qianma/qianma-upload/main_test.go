package main

import (
	"bufio"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/term"
)

func TestTheUploaderLinksNoServer(t *testing.T) {
	for _, system := range []string{"linux", "windows"} {
		list := exec.Command("go", "list", "-deps", "-tags", "standalone", ".")
		list.Env = append(os.Environ(), "GOOS="+system)
		packages, err := list.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, packages)
		}
		if server := regexp.MustCompile(`.*(pebble|raft|nats|etcd|esbuild|cluster/web|internal/province).*`).Find(packages); server != nil {
			t.Errorf("%s: it links %s", system, server)
		}
	}
}

func TestAllHelpIsTranslated(t *testing.T) {
	locale.SetChinese(true)
	defer locale.SetChinese(false)
	chinese := regexp.MustCompile(`\p{Han}`)
	for _, command := range kong.Must(new(commands), kong.PostBuild(translateHelp)).Model.Children {
		if !chinese.MatchString(command.Help) {
			t.Error(command.Name)
		}
		for _, flag := range command.Flags {
			onlyWithoutTag := flag.Name == "data" || flag.Name == "endpoint"
			if !onlyWithoutTag && !chinese.MatchString(flag.Help) {
				t.Error(command.Name, flag.Name)
			}
		}
	}
}

func TestANewComputerIsAskedForItsCode(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	var shown strings.Builder
	p := &program{out: term.New(&shown, &shown), keyboard: bufio.NewScanner(strings.NewReader("q\n"))}
	if p.run(t.Context(), nil); !strings.Contains(shown.String(), "Type your one-time code") {
		t.Error(&shown)
	}
}
