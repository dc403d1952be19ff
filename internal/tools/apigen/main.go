// Apigen writes the files that derive from the OpenAPI sources. It joins each subsystem's domain
// files into the document that the servers embed, and runs oapi-codegen for the Go clients.
//
// Run it from the repository's root with `make api`. See docs/internals/add-a-capability.md.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
)

// splitDocuments are the folders of domain files. Folder x is joined into x.yaml.
var splitDocuments = []string{"display/api/openapi", "nucleic/api/openapi", "internal/places/api/openapi"}

func main() {
	generator := flag.String("oapi-codegen", "oapi-codegen", "the generator's executable")
	check := flag.Bool("check", false, "write nothing, and fail if a file is out of date")
	flag.Parse()
	log.SetFlags(0)

	output := writeFile
	if *check {
		output = checkFile
	}
	if err := joinDocuments(output); err != nil {
		log.Fatal(err)
	}
	if err := generateClients(*generator, output); err != nil {
		log.Fatal(err)
	}
}

// outputFunc receives the content of a generated file.
type outputFunc func(name string, content []byte) error

func writeFile(name string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	return os.WriteFile(name, content, 0o644)
}

func checkFile(name string, want []byte) error {
	if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
		return fmt.Errorf("%s does not match its source: run make api", name)
	}
	return nil
}
