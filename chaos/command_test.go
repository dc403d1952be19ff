package chaos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// typed runs `qianma drill` with some arguments, and returns what it prints.
func typed(t *testing.T, args ...string) (string, error) {
	t.Helper()
	var out strings.Builder
	var command struct {
		Validate Validate `cmd:""`
		Lever    Lever    `cmd:""`
	}
	k, err := kong.Must(&command, kong.Writers(&out, &out)).Parse(args)
	if err != nil {
		t.Fatal(err)
	}
	err = k.Run()
	return out.String(), err
}

func TestValidateReportsEverythingAtOnce(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "x.yaml")
	const drill = `name: x
steady: soon
colour: red
objectives: {alert: QianmaNothing}
steps:
  - {at: 1s, fault: disk-slow, target: leader(nucleic@unicom), for: 5s}
  - {at: 10s, fault: kill, target: all(nucleic@unicom)}
  - {at: 20s, fault: melt, target: unicom-nucleic-9}
`
	if err := os.WriteFile(file, []byte(drill), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := typed(t, "validate", "--data", dir, file)
	for _, want := range []string{`line 2: "soon"`, "no field colour", "says is empty", "QianmaNothing", "a delay of 0s", "limits.processes", "take the quorum", `no fault "melt"`, "names nothing"} {
		if err == nil || strings.Count(err.Error(), want) != 1 {
			t.Errorf("want %s once in: %v", want, err)
		}
	}
}

func TestTheLeverSaysWhatItDid(t *testing.T) {
	dir := t.TempDir()
	for _, step := range [][2]string{{"engage", "qianma drill lever release"}, {"release", "may run"}, {"release", "may run"}} {
		if out, err := typed(t, "lever", step[0], "--data", dir); err != nil || !strings.Contains(out, step[1]) {
			t.Errorf("%s prints %q, %v", step[0], out, err)
		}
	}
}
