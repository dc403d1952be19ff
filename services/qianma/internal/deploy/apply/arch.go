package apply

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/province"
)

var (
	archWord = regexp.MustCompile(`amd64|x86_64|arm64|aarch64`)
	goArch   = map[string]string{"x86_64": "amd64", "aarch64": "arm64"}
)

// archOf returns the processor that a package's file name states, or "".
func archOf(file string) string {
	word := archWord.FindString(filepath.Base(file))
	return cmp.Or(goArch[word], word)
}

// packageFor chooses a host's package, or returns "".
func packageFor(h province.Host, files []string) string {
	if len(files) == 1 && (h.Arch == "" || archOf(files[0]) == "") {
		return files[0]
	}
	if i := slices.IndexFunc(files, func(f string) bool { return archOf(f) == cmp.Or(h.Arch, "amd64") }); i >= 0 {
		return files[i]
	}
	return ""
}

// packageOf returns the package with which a host would be installed, or "".
func (j *job) packageOf(h province.Host) string {
	return cmp.Or(packageFor(h, j.Package), packageFor(h, packages(province.Layout(j.Data).Package())))
}

// checkPackages requires exactly one package for each host, if any package is named.
func checkPackages(hosts []province.Host, files []string) error {
	const fix = "name one package for each processor, under the file names that make package gives them"
	seen := map[string]bool{}
	for _, file := range files {
		if !isPackage(file) {
			return problem.New(problem.Invalid, file+" is no package", "name the .deb, .rpm or .tar.gz that make package writes")
		}
		if seen[archOf(file)] {
			return problem.New(problem.Invalid, "another package is for the same processor as "+file, fix)
		}
		seen[archOf(file)] = true
	}
	for _, h := range hosts {
		if len(files) > 0 && packageFor(h, files) == "" {
			return problem.New(problem.Invalid, "no package is for host "+h.Name+", whose arch is "+cmp.Or(h.Arch, "amd64"), fix)
		}
	}
	return nil
}

// checkArch compares a host's actual architecture with its package's, or else with the arch in province.yaml.
func checkArch(h province.Host, file, actual string) error {
	expected := cmp.Or(archOf(file), h.Arch, actual)
	if actual == "" || actual == expected {
		return nil
	}
	return problem.New(problem.Conflict, "it is "+actual+", not "+expected, "write arch: "+actual+" for the host, and add a --package for that processor")
}
