package main

import (
	"cmp"
	"debug/buildinfo"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"
)

// component is a piece of third-party software.
type component struct {
	ecosystem     string // the type of its package URL
	name, version string
	source        string // where its source code can be found
	dir           string // has its licence files
}

func (c component) packageURL() string {
	return "pkg:" + c.ecosystem + "/" + c.name + "@" + url.QueryEscape(c.version)
}

// findComponents returns the Go modules that the programs link and, if a program serves pages, the pages' libraries.
func findComponents(programs []string) (all []component, err error) {
	env, err := exec.Command("go", "env", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	goRoot, moduleCache, _ := strings.Cut(strings.TrimSpace(string(env)), "\n")
	for _, program := range programs {
		info, err := buildinfo.ReadFile(program)
		if err != nil {
			return nil, err
		}
		all = append(all, component{"golang", "stdlib", strings.TrimPrefix(info.GoVersion, "go"), "https://go.dev/dl/", goRoot})
		for _, dep := range info.Deps {
			dep = cmp.Or(dep.Replace, dep)
			path, pathErr := module.EscapePath(dep.Path)
			version, versionErr := module.EscapeVersion(dep.Version)
			if err := errors.Join(pathErr, versionErr); err != nil {
				return nil, err
			}
			source := "go mod download " + dep.Path + "@" + dep.Version
			all = append(all, component{"golang", dep.Path, dep.Version, source, filepath.Join(moduleCache, path+"@"+version)})
		}
		if info.Path == "qianma/services/displayd" {
			libraries, err := browserLibraries()
			if err != nil {
				return nil, err
			}
			all = append(all, libraries...)
		}
	}
	slices.SortFunc(all, func(a, b component) int { return cmp.Compare(a.packageURL(), b.packageURL()) })
	return slices.Compact(all), nil
}

const siteDir = "internal/pages/site"

// pinnedLibrary matches a library's paragraph in the script that pins it: name, version and folder in siteDir.
var pinnedLibrary = regexp.MustCompile(`(?m)^fetch (\S+) (\S+) (?:.+\n)+?carried \S+ \$site/([^/]+)/LICENSE`)

func browserLibraries() (all []component, err error) {
	script, err := os.ReadFile("services/package/libraries")
	for _, match := range pinnedLibrary.FindAllStringSubmatch(string(script), -1) {
		name, version, folder := match[1], match[2], match[3]
		all = append(all, component{"npm", name, version, "npm pack " + name + "@" + version, filepath.Join(siteDir, folder)})
	}
	return all, err
}

var licenceFile = regexp.MustCompile(`(?i)licen[cs]e|^copying|^notice|^patents`)

// readLicences joins the licence and notice files of a folder.
func readLicences(dir string) (text []byte, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		isText := !entry.IsDir() && filepath.Ext(entry.Name()) != ".go"
		if !isText || !licenceFile.MatchString(entry.Name()) {
			continue
		}
		content, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		text = append(append(text, content...), '\n')
	}
	if text == nil {
		return nil, errors.New("it has no licence file, so it must not be shipped")
	}
	return text, nil
}
