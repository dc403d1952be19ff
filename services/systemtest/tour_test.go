//go:build system

package systemtest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// tourRun is a tour that has ended.
type tourRun struct {
	output, report string
	code           int
}

// runTour runs a tour at a low rate, and checks that it leaves nothing behind. If interruptAt
// is not empty, it presses Ctrl-C at the first line that begins so.
func runTour(t *testing.T, interruptAt string, flags ...string) tourRun {
	t.Helper()
	temp, report := t.TempDir(), t.TempDir()
	cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "qianma"), append([]string{"tour", "--rate", "200", "--report", report}, flags...)...)
	cmd.Env = append(os.Environ(), "TMPDIR="+temp)
	lines, err := cmd.StdoutPipe()
	if cmd.Stderr = cmd.Stdout; err != nil || cmd.Start() != nil {
		t.Fatalf("the tour did not start: %v", err)
	}
	var output strings.Builder
	for scanner := bufio.NewScanner(lines); scanner.Scan(); {
		fmt.Fprintln(&output, scanner.Text())
		if interruptAt != "" && strings.HasPrefix(scanner.Text(), interruptAt) {
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
	_ = cmd.Wait() // its exit code is returned
	t.Log(output.String())

	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("the tour left %v", left)
	}
	processes, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, file := range processes {
		if line, _ := os.ReadFile(file); strings.Contains(string(line), temp) {
			t.Errorf("the tour left the process %q", line)
		}
	}
	return tourRun{output.String(), report, cmd.ProcessState.ExitCode()}
}

// passed says of each promise whether it passed. The terminal and the picture must say the same.
func (r tourRun) passed(t *testing.T) map[string]bool {
	t.Helper()
	var result struct {
		Promises []struct {
			ID, Says, Measured string
			Passed             bool
		}
	}
	readJSON(t, filepath.Join(r.report, "tour.json"), &result)
	picture, err := os.ReadFile(filepath.Join(r.report, "tour.svg"))
	if err != nil {
		t.Fatal(err)
	}
	passed := map[string]bool{}
	for _, p := range result.Promises {
		passed[p.ID] = p.Passed
		row := map[bool]string{true: "passed ", false: "FAILED "}[p.Passed] + p.Says + " " + p.Measured
		if !strings.Contains(strings.Join(strings.Fields(r.output), " "), row) || !strings.Contains(string(picture), ">"+p.Measured+"<") {
			t.Errorf("the terminal or the picture lacks %q", row)
		}
		if _, last, _ := strings.Cut(r.output, "the tour failed: "); strings.Contains(last, p.Says) == p.Passed {
			t.Errorf("the last line is wrong about %q: %s", p.Says, last)
		}
	}
	return passed
}

// TestTour allows a busy machine to miss the promises of speed, which exit with 1.
func TestTour(t *testing.T) {
	r := runTour(t, "")
	passed := r.passed(t)
	for _, promise := range []string{"return", "honesty", "delivery", "durability", "equality"} {
		if !passed[promise] {
			t.Errorf("the promise %s failed", promise)
		}
	}
	if r.code > 1 || !strings.Contains(r.output, "\n5/5 ") {
		t.Errorf("exit code %d", r.code)
	}
}

func TestTourFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("make tour-faults runs it")
	}
	for plant, c := range map[string]struct {
		promise string
		code    int
	}{"lose-tests": {"durability", 2}, "codes-wait": {"isolation", 1}} {
		t.Run(plant, func(t *testing.T) {
			if r := runTour(t, "", "--plant", plant); r.passed(t)[c.promise] || r.code != c.code {
				t.Errorf("exit code %d, want %d and a failure of %s", r.code, c.code, c.promise)
			}
		})
	}
	t.Run("interrupt", func(t *testing.T) {
		if r := runTour(t, "2/5"); r.code != 4 {
			t.Errorf("exit code %d", r.code)
		}
	})
}
