package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// commonFile has a document's header, and the components that several domains share.
const commonFile = "common.yaml"

const joinedHeader = "# Code generated from openapi/*.yaml by `make api`. DO NOT EDIT.\n"

func joinDocuments(output outputFunc) error {
	for _, folder := range splitDocuments {
		document, err := join(os.DirFS(folder))
		if err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
		if err := output(folder+".yaml", document); err != nil {
			return err
		}
	}
	return nil
}

// join merges the tags, paths and components of a folder's files into one document.
func join(folder fs.FS) ([]byte, error) {
	domains, err := fs.Glob(folder, "*.yaml")
	if err != nil {
		return nil, err
	}
	domains = slices.DeleteFunc(domains, func(name string) bool { return name == commonFile })

	document := &yaml.Node{Kind: yaml.MappingNode}
	for _, name := range append([]string{commonFile}, domains...) {
		if err := addFile(document, folder, name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	localiseReferences(document)

	out := bytes.NewBufferString(joinedHeader)
	encoder := yaml.NewEncoder(out)
	encoder.SetIndent(2)
	if err := encoder.Encode(document); err != nil {
		return nil, err
	}
	err = encoder.Close()
	return out.Bytes(), err
}

func addFile(document *yaml.Node, folder fs.FS, name string) error {
	text, err := fs.ReadFile(folder, name)
	if err != nil {
		return err
	}
	var file yaml.Node
	if err := yaml.Unmarshal(text, &file); err != nil || len(file.Content) == 0 {
		return err
	}
	return merge(document, file.Content[0], "")
}

// merge adds the entries of one mapping to another. parent is the mappings' own key.
func merge(into, from *yaml.Node, parent string) error {
	for entry := range slices.Chunk(from.Content, 2) {
		key, value := entry[0].Value, entry[1]
		switch existing := lookup(into, key); {
		case existing == nil:
			into.Content = append(into.Content, entry...)
		case key == "tags":
			existing.Content = append(existing.Content, value.Content...)
		case key == "paths", key == "components", parent == "components":
			if err := merge(existing, value, key); err != nil {
				return err
			}
		default:
			return fmt.Errorf("line %d: %s is already defined", entry[0].Line, key)
		}
	}
	return nil
}

// lookup returns the value of a key in a mapping, or nil.
func lookup(node *yaml.Node, key string) *yaml.Node {
	if node.Kind != yaml.MappingNode {
		return nil
	}
	for entry := range slices.Chunk(node.Content, 2) {
		if entry[0].Value == key {
			return entry[1]
		}
	}
	return nil
}

// localiseReferences turns "common.yaml#/components/…" into "#/components/…".
func localiseReferences(node *yaml.Node) {
	if reference := lookup(node, "$ref"); reference != nil {
		_, pointer, _ := strings.Cut(reference.Value, "#")
		reference.Value = "#" + pointer
	}
	for _, child := range node.Content {
		localiseReferences(child)
	}
}
