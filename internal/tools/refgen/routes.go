package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// contracts says under which folder each subsystem's OpenAPI files are.
var contracts = []struct{ title, folder string }{
	{"Nucleic", "nucleic/"},
	{"Vaccine", "vaccine/"},
	{"Display", "display/"},
	{"Places", "internal/places/"},
	{"Middle store", "middle-store/"},
	{"Every process", "cluster/"},
}

func writeRoutes(p *page, s *source) error {
	p.paragraph("Each process serves its full OpenAPI description, with fields and examples, at `/openapi.yaml`.\n" +
		"See [the HTTP API](../clients/api.md) for conventions, and [access control](../operate/access.md#roles) for roles and scopes.")
	for _, contract := range contracts {
		p.paragraph("## %s", contract.title)
		start := p.Len()
		for _, file := range s.yamlFiles {
			if !strings.HasPrefix(file, contract.folder) {
				continue
			}
			if err := eachFile(s, file, func(_ string, text []byte) error { return writeOperations(p, file, text) }); err != nil {
				return err
			}
		}
		if p.Len() == start {
			return fmt.Errorf("%s has no OpenAPI file", contract.folder)
		}
	}
	return nil
}

func writeOperations(p *page, file string, text []byte) error {
	if strings.HasPrefix(string(text), "# Code generated") {
		return nil // its routes are listed under their domain files
	}
	var document struct {
		Paths map[string]map[string]yaml.Node
	}
	if err := yaml.Unmarshal(text, &document); err != nil || len(document.Paths) == 0 {
		return err
	}
	p.paragraph("From `%s`:", file)
	p.table("Route", "Roles", "Scope", "Summary")
	for _, route := range slices.Sorted(maps.Keys(document.Paths)) {
		for _, method := range []string{"get", "post", "put", "patch", "delete"} {
			node, ok := document.Paths[route][method]
			if !ok {
				continue
			}
			var operation struct {
				Summary string
				Roles   []string `yaml:"x-roles"`
				Scope   string   `yaml:"x-scope"`
			}
			if err := node.Decode(&operation); err != nil {
				return err
			}
			p.row(literal(strings.ToUpper(method)+" "+route), strings.Join(operation.Roles, ", "), operation.Scope, plain(operation.Summary))
		}
	}
	return nil
}
