package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The test's own binary stands in for a program.
func TestLinkedModulesAreListed(t *testing.T) {
	out := t.TempDir()
	if err := run("0.5", out, []string{os.Args[0], os.Args[0]}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"sbom.cdx.json":            `"purl": "pkg:golang/github.com/CycloneDX/cyclonedx-go@v`,
		"THIRD-PARTY-LICENSES.txt": "Version 2.0, January 2004",
	} {
		if content, err := os.ReadFile(filepath.Join(out, name)); err != nil || strings.Count(string(content), want) != 1 {
			t.Errorf("%s does not have %q once (%v)", name, want, err)
		}
	}
	if sbom, _ := os.ReadFile(filepath.Join(out, "sbom.cdx.json")); !strings.Contains(string(sbom), `"specVersion": "1.6"`) {
		t.Errorf("the list is not CycloneDX 1.6: %.200s", sbom)
	}
}

func TestEveryBrowserLibraryIsListed(t *testing.T) {
	t.Chdir("../../..")
	libraries, err := browserLibraries()
	if err != nil {
		t.Fatal(err)
	}
	licences, err := filepath.Glob(siteDir + "/*/LICENSE.txt")
	if err != nil || len(libraries) != len(licences) {
		t.Errorf("the pages have %q, and the list has %v (%v)", licences, libraries, err)
	}
	for _, library := range libraries {
		if _, err := readLicences(library.dir); err != nil {
			t.Errorf("%s: %v", library.name, err)
		}
	}
}

func TestAMissingLicenceIsAnError(t *testing.T) {
	if _, err := readLicences(t.TempDir()); err == nil {
		t.Error("a module without a licence is accepted")
	}
}
