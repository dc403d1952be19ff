package main

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/alecthomas/kong"

	"qianma/services/qianma/internal/cli/locale"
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
