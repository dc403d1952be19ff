// Command affected reads the paths of changed files from standard input, one a line, and prints
// the packages whose tests the change can affect. Run it from the root of the repository.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("affected: ")
	changed, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	packages, err := listPackages()
	if err != nil {
		log.Fatal(err)
	}
	for _, importPath := range packages.affectedBy(strings.Split(string(changed), "\n")) {
		fmt.Println("." + strings.TrimPrefix(importPath, modulePath))
	}
}

func listPackages() (graph, error) {
	list := exec.Command("go", "list", "-tags=system", "-json=ImportPath,Deps,TestImports,XTestImports,Dir,TestGoFiles,XTestGoFiles", "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	packages := graph{}
	for stream := json.NewDecoder(bytes.NewReader(out)); stream.More(); {
		var p goPackage
		if err := stream.Decode(&p); err != nil {
			return nil, err
		}
		for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			source, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return nil, err
			}
			p.testSource += string(source)
		}
		packages[p.ImportPath] = p
	}
	return packages, nil
}
