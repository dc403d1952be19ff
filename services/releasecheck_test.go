package services_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// TestReleaseCheckResumes runs the script in a repository whose three suites pass, fail and skip a test.
// The last suite can also edit the tree.
func TestReleaseCheckResumes(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	repository := t.TempDir()
	if err := os.CopyFS(filepath.Join(repository, ".ci"), os.DirFS(filepath.Join(root(t), ".ci"))); err != nil {
		t.Fatal(err)
	}
	const makefile = "good:\n\ttrue\nbad:\n\ttest -e bin/fixed\nidle:\n\ttest -e bin/fixed || echo '--- SKIP: TestX'\n\ttest ! -e bin/edits || touch edited\n"
	if err := os.WriteFile(filepath.Join(repository, "Makefile"), []byte(makefile), 0o600); err != nil {
		t.Fatal(err)
	}
	const commit = "git add . && git -c user.name=test -c user.email=test@example.com commit -qm test"
	for _, step := range []struct {
		before, output string
		passes         bool
	}{
		{"git init -q && echo bin >.gitignore && " + commit, `good +passed.*\nbad +FAILED.*\nidle +SKIPPED`, false},
		{"touch bin/fixed", `^== bad.*\n== idle.*\n\nSUITE.*\ngood +passed`, true},
		{"touch change", `commit or remove your changes`, false},
		{commit + " && touch bin/edits", `^== good(?s:.*)\nidle +CHANGED`, false},
		{"rm bin/edits edited", `^== idle`, true},
	} {
		shell := exec.Command("bash", "-c", step.before+" && .ci/release-check good bad idle")
		shell.Dir, shell.Env = repository, []string{"PATH=" + os.Getenv("PATH")}
		out, err := shell.CombinedOutput()
		if (err == nil) != step.passes || !regexp.MustCompile(step.output).Match(out) {
			t.Fatalf("after %q: %v, want %q in:\n%s", step.before, err, step.output, out)
		}
	}
}
