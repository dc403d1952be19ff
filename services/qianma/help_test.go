package main

import (
	"slices"
	"strings"
	"testing"
)

func helpOf(t *testing.T, args string) string {
	t.Helper()
	var out strings.Builder
	if code := run(strings.Fields(args), &out, &out); code != 0 {
		t.Fatalf("qianma %s: exit status %d\n%s", args, code, &out)
	}
	return out.String()
}

func TestHelpFitsOneScreenAndOmitsNoCommand(t *testing.T) {
	overview, all, root := helpOf(t, "--help"), helpOf(t, "--help-all"), model(t)
	lines := strings.Split(overview, "\n")
	if len(lines) > 24 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
		t.Errorf("more than a screen:\n%s", overview)
	}
	for _, command := range root.Leaves(true) {
		if top := strings.Fields(command.Path())[0]; !slices.Contains(strings.Fields(overview), top) || !strings.Contains(all, command.Path()) {
			t.Errorf("the help lacks %s", command.Path())
		}
	}
}

func TestExamplesAreShownAndValid(t *testing.T) {
	root := model(t)
	for command, lines := range examples {
		help := helpOf(t, command+" --help")
		for _, args := range lines {
			example := "qianma " + command + " " + args
			if wrong := unknown(root, example); len(wrong) > 0 || !strings.Contains(help, example) {
				t.Errorf("%s: unknown %v, or not in:\n%s", example, wrong, help)
			}
		}
	}
}

func TestTheFirstCommandsExist(t *testing.T) {
	for _, command := range firstCommands {
		if help := helpOf(t, command.name+" --help"); !strings.HasPrefix(help, "Usage: qianma "+command.name) {
			t.Errorf("%s:\n%s", command.name, help)
		}
	}
}

func TestHelpIsACommand(t *testing.T) {
	for args, same := range map[string]string{
		"help":                    "--help",
		"help help":               "--help",
		"help --help":             "--help",
		"help drill":              "drill --help",
		"help upload results":     "upload results --help",
		"help load":               "load --help",
		"help down --data ./data": "down --help",
	} {
		if got, want := helpOf(t, args), helpOf(t, same); got != want {
			t.Errorf("qianma %s:\n%s\nwant:\n%s", args, got, want)
		}
	}
	var out strings.Builder
	if code := run([]string{"help", "stauts"}, &out, &out); code != usage || !strings.Contains(out.String(), `"status"`) {
		t.Errorf("a misspelt command: exit status %d\n%s", code, &out)
	}
}
