package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// configFolder has oapi-codegen's configuration, templates and overlays.
const configFolder = "internal/tools/apigen/"

// callers are the folders whose calls decide which operations are generated.
var callers = []string{"services/qianma", "chaos", "internal/admin"}

// client is a package that is generated from one document.
type client struct {
	name  string   // of the package, and of its overlay
	files []string // the document, in parts
}

var clients = []client{
	{"displayapi", []string{"display/api/openapi.yaml"}},
	{"nucleicapi", []string{"nucleic/api/openapi.yaml"}},
	{"vaccineapi", []string{"vaccine/api/openapi.yaml"}},
	{"placesapi", []string{"internal/places/api/openapi.yaml"}},
	{"nodeapi", []string{"cluster/web/shared.yaml", configFolder + "shared-rest.yaml"}},
}

func generateClients(generator string, output outputFunc) error {
	var source string
	for _, caller := range callers {
		text, err := readGoFiles(caller)
		if err != nil {
			return err
		}
		source += text
	}
	for _, c := range clients {
		code, err := c.generate(generator, c.usedOperations(source))
		if err != nil {
			return fmt.Errorf("generating %s: %w", c.name, err)
		}
		if err := output(filepath.Join("internal/api", c.name, "client.gen.go"), code); err != nil {
			return err
		}
	}
	return nil
}

// readGoFiles returns the text of all Go files below a folder.
func readGoFiles(folder string) (string, error) {
	var all strings.Builder
	err := filepath.WalkDir(folder, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".go" {
			return err
		}
		text, err := os.ReadFile(name)
		all.Write(text)
		return err
	})
	return all.String(), err
}

// usedOperations returns the operation ids that source refers to: showList for displayapi.ShowList.
// Type names are returned too, and match no operation.
func (c client) usedOperations(source string) []string {
	var ids []string
	for _, match := range regexp.MustCompile(c.name+`\.([A-Z])(\w*)`).FindAllStringSubmatch(source, -1) {
		ids = append(ids, strings.ToLower(match[1])+match[2])
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// generate runs oapi-codegen, and returns the Go code for the given operations.
func (c client) generate(generator string, operations []string) ([]byte, error) {
	temp, err := os.MkdirTemp("", "apigen")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)

	// oapi-codegen takes a single overlay, so the client's actions are appended to the common actions.
	document, overlay, config := filepath.Join(temp, "openapi.yaml"), filepath.Join(temp, "overlay.yaml"), filepath.Join(temp, "config.yaml")
	values := strings.NewReplacer("${PACKAGE}", c.name, "${OPERATIONS}", strings.Join(operations, ", "), "${OVERLAY}", overlay)
	err = errors.Join(
		expand(document, values, c.files...),
		expand(overlay, values, configFolder+"overlays/common.yaml", configFolder+"overlays/"+c.name+".yaml"),
		expand(config, values, configFolder+"oapi-codegen.yaml"))
	if err != nil {
		return nil, err
	}

	var stderr bytes.Buffer
	command := exec.Command(generator, "-config", config, document)
	command.Stderr = &stderr
	code, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, &stderr)
	}
	return code, nil
}

// expand concatenates files into target, and fills in their placeholders.
func expand(target string, values *strings.Replacer, files ...string) error {
	var all []byte
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		all = append(all, values.Replace(string(text))...)
	}
	return writeFile(target, all)
}
