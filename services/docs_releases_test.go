package services_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// releaseHeading finds the releases in the changelog.
	releaseHeading = regexp.MustCompile(`(?m)^## (\d+\.\d+)`)
	// dottedNumber matches a number with dots, and a unit that makes the number a quantity.
	dottedNumber = regexp.MustCompile(`(\d+(?:\.\d+)+)( ?(?:%|秒|毫秒|倍)| (?:s|ms|µs|times|[KMG]i?B|[MG]bit)(?:\W|$))?`)
	// notProse matches examples, links' targets, and the tables that runs write.
	notProse = regexp.MustCompile("(?s)```.*?```|`[^`\n]+`|\\]\\([^)\\s]+\\)|<!-- results:.*?<!-- end -->")
)

// mayNameReleases reports whether a page is the changelog, an upgrade page, or generated.
func mayNameReleases(file, text string) bool {
	generated := strings.HasPrefix(file, "docs/reference/") && strings.Contains(text, "<!-- Generated ")
	return generated || file == "CHANGELOG.md" || strings.HasPrefix(file, "docs/operate/upgrade")
}

// releasesNamed returns the lines of a page's prose that have the number of a release without a unit.
func releasesNamed(text string, releases []string) (lines []string) {
	for line := range strings.Lines(notProse.ReplaceAllString(text, "")) {
		isRelease := func(m []string) bool { return m[2] == "" && slices.Contains(releases, m[1]) }
		if slices.ContainsFunc(dottedNumber.FindAllStringSubmatch(line, -1), isRelease) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// TestPagesNameNoRelease keeps the manual about today's product: a figure or a rule of another release makes it a diary.
func TestPagesNameNoRelease(t *testing.T) {
	var releases []string
	for _, m := range releaseHeading.FindAllSubmatch(read(t, "CHANGELOG.md"), -1) {
		releases = append(releases, string(m[1]))
	}
	if len(releases) == 0 {
		t.Fatal("CHANGELOG.md has no heading of a release")
	}
	for _, file := range open(t, root(t)).pages {
		text := string(read(t, file))
		if mayNameReleases(file, text) {
			continue
		}
		for _, line := range releasesNamed(text, releases) {
			t.Errorf("%s names a release: move that to the upgrade pages or the changelog, or give the number its unit:\n%s", file, line)
		}
	}
}

func TestReleaseNumbersAreSeen(t *testing.T) {
	for text, want := range map[string]int{
		"Release 0.4 served 5,428 codes.":            1,
		"| served, 0.4 | 0.5 |":                      1,
		"It was slower in 0.5.":                      1,
		"A 0.4 server refuses it.\nSo does 0.5's.":   2,
		"0.4 版单分片":                                   1,
		"It waits 0.4 s, or 0.5 秒, for 0.4% of all.": 0,
		"0.45, 10.4, 0.4.2 and 127.0.0.4":            0,
		"`--pages 0.4` and [a page](a.md#0.4)":       0,
		"```text\nhealthy; 0.5+dev\n```":             0,
	} {
		if got := releasesNamed(text, []string{"0.4", "0.5"}); len(got) != want {
			t.Errorf("%q: %d lines name a release, want %d", text, len(got), want)
		}
	}
}
