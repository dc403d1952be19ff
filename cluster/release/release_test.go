package release

import (
	"os"
	"strings"
	"testing"
)

func TestNumberIsTheChangelogsNewestRelease(t *testing.T) {
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	_, releases, found := strings.Cut(string(changelog), "\n## ")
	if !found {
		t.Fatal("CHANGELOG.md has no heading of a release")
	}
	if newest := strings.Fields(releases)[0]; newest != Number {
		t.Errorf("release.Number is %s, but the newest release in CHANGELOG.md is %s", Number, newest)
	}
}
