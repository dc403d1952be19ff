package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// root is the folder of go.mod.
const root = "../../.."

// TestCodeMatchesItsSource generates every contract anew.
func TestCodeMatchesItsSource(t *testing.T) {
	for _, c := range contracts {
		want, err := generate(root, c)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(filepath.Join(root, c.target())); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s is not what %s says (%v): run make generate", c.target(), c.file, err)
		}
	}
}

// TestStrangeFieldsAreNamed: what the generator cannot write it refuses, and says
// which field it is.
func TestStrangeFieldsAreNamed(t *testing.T) {
	for field, src := range map[string]string{
		"M.far":   "message M { string far = 64; }",
		"M.real":  "message M { double real = 1; }",
		"M.names": "message M { repeated string names = 1; }",
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "x.proto"), []byte("syntax = \"proto3\";\n"+src), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := generate(dir, contract{file: "x.proto", text: "string"}); err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: %v", src, err)
		}
	}
	if _, err := generate(t.TempDir(), contract{file: "x.proto"}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}
