//go:build system

package systemtest

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/creack/pty"
)

const deployGuide = "docs/operate/deploy.md"

var shell = regexp.MustCompile("(?s)```sh\n(.*?)```")

// commandsOf are the shell commands that a page has under a heading.
func commandsOf(t testing.TB, page, heading string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("..", "..", page))
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(raw), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var out strings.Builder
	for _, m := range shell.FindAllStringSubmatch(section, -1) {
		out.WriteString(m[1])
	}
	if !found || out.Len() == 0 {
		t.Fatalf("%s has no commands under %q", page, heading)
	}
	return out.String()
}

// allCommandsOf returns every shell block of a page, in order.
func allCommandsOf(t *testing.T, page string) string {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join("..", "..", page))
	if err != nil {
		t.Fatal(err)
	}
	var script strings.Builder
	for _, m := range shell.FindAllSubmatch(raw, -1) {
		script.Write(m[1])
	}
	return script.String()
}

// follow runs a guide's commands in a folder that looks like a checkout with the province in ./data.
// Every command must succeed, and the output must contain each of the wanted texts.
func (w *world) follow(script string, wanted ...string) {
	w.t.Helper()
	w.followWith((*exec.Cmd).CombinedOutput, script, wanted...)
}

// inTerminal runs a command in a terminal at which nobody types: a question gets the end of input, and fails.
func inTerminal(c *exec.Cmd) ([]byte, error) {
	terminal, err := pty.StartWithSize(c, &pty.Winsize{Rows: 24, Cols: 80})
	if err != nil {
		return nil, err
	}
	defer terminal.Close()
	const endOfInput = "\x04"
	_, err = io.WriteString(terminal, strings.Repeat(endOfInput, 20))
	out, _ := io.ReadAll(terminal) // it ends with EIO
	return out, errors.Join(err, c.Wait())
}

func (w *world) followWith(run func(*exec.Cmd) ([]byte, error), script string, wanted ...string) {
	w.t.Helper()
	dir := w.t.TempDir()
	for name, target := range map[string]string{"data": w.data, "bin": bin} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			w.t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	script = strings.ReplaceAll(script, "--wait 60s", "--wait "+patience.String())
	c := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	c.Dir, c.Env = dir, append(environment(), "PATH="+bin+":"+os.Getenv("PATH"), "QIANMA_DATA="+w.data, "QIANMA_LANG=en")
	out, err := run(c)
	if err != nil {
		w.t.Fatalf("%v\n%s\n%s", err, script, out)
	}
	for _, want := range wanted {
		if !strings.Contains(string(out), want) {
			w.t.Fatalf("the guide's output lacks %q:\n%s", want, out)
		}
	}
}

// examplesWork follows the README, the quickstart and the guide to changing a rule.
func examplesWork(t *testing.T, w *world) {
	const quickstart = "docs/start/quickstart.md"
	if allCommandsOf(t, "docs/zh/quickstart.md") != allCommandsOf(t, quickstart) {
		t.Error("the Chinese quickstart has other commands than the English quickstart")
	}
	script := commandsOf(t, quickstart, "Upload a day of tests") + commandsOf(t, quickstart, "Turn a code red")
	w.followWith(inTerminal, strings.ReplaceAll(script, "/tmp/", "./"), "20000 at both carriers", "unicom: RED", "mobile: RED")
	needGuideTools(t)
	w.follow(commandsOf(t, "README.md", "First steps"), `"accepted":1`, `{"colour":"green","reason":"negative_valid"}`)
	w.follow(commandsOf(t, "docs/office/colours.md", "Changing a rule"), "guizhou@1  in_force")
}

// guidesWork follows the guides for a site and for a client developer, with access enforced.
func guidesWork(t *testing.T, w *world) {
	w.follow(allCommandsOf(t, "docs/sites/first-upload.md"), "2 of 2 rows read; 2 at both carriers", "1 of 1 rows read; 1 at both carriers")
	w.equal()
	needGuideTools(t)
	w.follow(allCommandsOf(t, "docs/clients/show-a-code.md"), `"negative_valid"`, `"offline_token"`, `"valid": true`)
}

func needGuideTools(t *testing.T) {
	t.Helper()
	for _, program := range []string{"curl", "jq"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("the guides need %s, which is not installed", program)
		}
	}
}

// deployByGuide follows the deployment guide. The test's file replaces the example, and its hosts need no package.
func (w *world) deployByGuide(file, login string) {
	w.t.Helper()
	script := commandsOf(w.t, deployGuide, "The file") + "cp '" + file + "' province.yaml\n" + commandsOf(w.t, deployGuide, "Plan and apply")
	script = strings.ReplaceAll(script, "> backup.env", "> '"+filepath.Dir(w.data)+"/backup.env'")
	w.follow(strings.ReplaceAll(script, "--package qianma.deb", "--ssh '"+login+"' --wait 60s"))
}
