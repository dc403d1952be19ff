package main

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const pebble = "github.com/cockroachdb/pebble/v2"

//go:embed testdata/pebble
var files embed.FS

// missingFiles lists the OS-specific files that Pebble lacks for wasip1. It maps each path in Pebble to the source here.
var missingFiles = map[string]string{
	"vfs/default_wasip1.go":              "testdata/pebble/vfs_wasip1.go",
	"internal/rawalloc/rawalloc_wasm.go": "testdata/pebble/rawalloc_wasm.go",
}

// build compiles the program of a subsystem (rules) and returns its file. It must run in the module's root, and leaves
// no files there.
func build(rules, cache string) (file string, err error) {
	modfile, err := writeModfile(cache)
	if err != nil {
		return "", err
	}
	tmp := filepath.Dir(modfile)
	defer os.RemoveAll(tmp)
	file = filepath.Join(cache, rules+".wasm")
	built := filepath.Join(tmp, "program")
	list, err := writeOverlay(tmp)
	if err != nil {
		return "", err
	}
	cmd := exec.Command("go", "build", "-trimpath", "-pgo=off", "-tags=grpcnotrace", "-ldflags=-s -w", "-modfile="+modfile, "-overlay="+list, "-o", built, subsystems[rules].program)
	cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0")
	if said, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, said)
	}
	return file, os.Rename(built, file)
}

// writeModfile writes a go.mod that replaces Pebble with a copy from the module cache, to which the lacking files are added.
func writeModfile(cache string) (modfile string, err error) {
	said, err := exec.Command("go", "list", "-m", "-f", "{{.Version}} {{.Dir}}", pebble).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("where is Pebble? %w\n%s", err, said)
	}
	version, dir, _ := strings.Cut(strings.TrimSpace(string(said)), " ")
	sum := sha256.New()
	for _, to := range slices.Sorted(maps.Keys(missingFiles)) {
		raw, err := files.ReadFile(missingFiles[to])
		if err != nil {
			return "", err
		}
		sum.Write(raw)
	}
	copied := filepath.Join(cache, fmt.Sprintf("pebble-%s-%x", version, sum.Sum(nil)[:6]))
	if _, err := os.Stat(copied); err != nil {
		if err := copyAndPatch(dir, copied); err != nil {
			return "", err
		}
	}
	tmp, err := os.MkdirTemp(cache, "mod-")
	if err != nil {
		return "", err
	}
	modfile = filepath.Join(tmp, "go.mod")
	for _, name := range []string{"go.mod", "go.sum"} {
		raw, err := os.ReadFile(name)
		if err != nil {
			return "", err
		}
		if name == "go.mod" {
			raw = fmt.Appendf(raw, "\nreplace %s => %s\n", pebble, copied)
		}
		if err := os.WriteFile(filepath.Join(tmp, name), raw, 0o600); err != nil {
			return "", err
		}
	}
	return modfile, nil
}

// copyAndPatch copies a module and adds the lacking files. The copy appears atomically.
func copyAndPatch(from, to string) error {
	tmp := to + fmt.Sprint(".", os.Getpid())
	defer os.RemoveAll(tmp)
	src := os.DirFS(from)
	err := fs.WalkDir(src, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && d.Name() == "testdata":
			return fs.SkipDir
		case d.IsDir():
			return os.MkdirAll(filepath.Join(tmp, name), 0o700)
		case strings.HasSuffix(name, "_test.go"):
			return nil
		}
		raw, err := fs.ReadFile(src, name)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(tmp, name), raw, 0o600)
	})
	if err != nil {
		return err
	}
	for name, ours := range missingFiles {
		raw, err := files.ReadFile(ours)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(tmp, name), raw, 0o600); err != nil {
			return err
		}
	}
	if err := os.Rename(tmp, to); err != nil {
		if _, there := os.Stat(to); there != nil {
			return err
		}
	}
	return nil
}
