package peer

import (
	"go/build"
	"slices"
	"strings"
	"testing"
)

// A peer that used Qianma's code or libraries would agree with it where the manual does not.
func TestNoCodeIsShared(t *testing.T) {
	pkg, err := build.ImportDir(".", 0)
	if err != nil || len(pkg.IgnoredGoFiles) > 0 || !slices.Contains(pkg.Imports, "crypto/ed25519") {
		t.Fatalf("the package was not read whole: %v %v", err, pkg.IgnoredGoFiles)
	}
	for _, path := range pkg.Imports {
		if first, _, _ := strings.Cut(path, "/"); first == "qianma" || strings.Contains(first, ".") && !strings.HasPrefix(path, "golang.org/x/crypto/") {
			t.Errorf("the peer imports %s", path)
		}
	}
}
