// Command notices lists the third-party software in built programs. It writes their licences to
// THIRD-PARTY-LICENSES.txt, and a CycloneDX bill of materials to sbom.cdx.json.
// Run it from the root of the repository:
//
//	notices -version 0.5 -out FOLDER PROGRAM...
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// specVersion is not the library's default, 1.7, which tools such as Dependency-Track refuse.
const specVersion = cdx.SpecVersion1_6

func main() {
	version := flag.String("version", "", "the version of the programs")
	out := flag.String("out", ".", "the `folder` to write to")
	flag.Parse()
	if err := run(*version, *out, flag.Args()); err != nil {
		log.SetFlags(0)
		log.Fatal("notices: ", err)
	}
}

func run(version, out string, programs []string) error {
	components, err := findComponents(programs)
	if err != nil {
		return err
	}
	var licences bytes.Buffer
	for _, c := range components {
		text, err := readLicences(c.dir)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Fprintf(&licences, "%s\n%s %s\nSource: %s\n\n%s\n", strings.Repeat("=", 80), c.name, c.version, c.source, text)
	}
	var sbom bytes.Buffer
	encoder := cdx.NewBOMEncoder(&sbom, cdx.BOMFileFormatJSON).SetPretty(true)
	if err := encoder.EncodeVersion(billOfMaterials(version, components), specVersion); err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(filepath.Join(out, "THIRD-PARTY-LICENSES.txt"), licences.Bytes(), 0o644),
		os.WriteFile(filepath.Join(out, "sbom.cdx.json"), sbom.Bytes(), 0o644))
}

func billOfMaterials(version string, components []component) *cdx.BOM {
	var listed []cdx.Component
	for _, c := range components {
		listed = append(listed, cdx.Component{Type: cdx.ComponentTypeLibrary, BOMRef: c.packageURL(), PackageURL: c.packageURL(), Name: c.name, Version: c.version})
	}
	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Component: &cdx.Component{Type: cdx.ComponentTypeApplication, Name: "qianma", Version: version}}
	bom.Components = &listed
	return bom
}
