package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/getkin/kin-openapi/openapi3"

	"qianma/cluster/web"
)

const repositoryRoot = "../../.."

func TestJoinedDocumentsMatchTheirSources(t *testing.T) {
	t.Chdir(repositoryRoot)
	if err := joinDocuments(checkFile); err != nil {
		t.Error(err)
	}
}

func TestJoinRejectsDuplicates(t *testing.T) {
	for _, text := range []string{"paths: {/v1/notes: {}}", "components: {schemas: {Note: {}}}"} {
		file := &fstest.MapFile{Data: []byte(text)}
		_, err := join(fstest.MapFS{commonFile: file, "notes.yaml": file})
		if err == nil || !strings.Contains(err.Error(), "already defined") {
			t.Errorf("two files with %q: got %v", text, err)
		}
	}
}

// Joining drops the file names from references, so only this test notices a wrong file name.
func TestReferencesBetweenDomainsResolve(t *testing.T) {
	t.Chdir(repositoryRoot)
	for _, folder := range splitDocuments {
		files, _ := filepath.Glob(folder + "/*.yaml") // the pattern is valid
		loader := openapi3.NewLoader()
		loader.IsExternalRefsAllowed = true
		for _, file := range files {
			if _, err := loader.LoadFromFile(file); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
}

// Each document is checked as it is served, with the routes that every process has.
func TestServedDocumentsAreValidAndHaveExamples(t *testing.T) {
	t.Chdir(repositoryRoot)
	for _, name := range append([]string{"vaccine/api/openapi", "middle-store/serve/openapi"}, splitDocuments...) {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(name + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			document, err := openapi3.NewLoader().LoadFromData(web.Contract(text))
			if err != nil {
				t.Fatal(err)
			}
			if err := document.Validate(t.Context()); err != nil {
				t.Error(err)
			}
			for path, item := range document.Paths.Map() {
				for method, operation := range item.Operations() {
					if body := operation.RequestBody; body != nil {
						checkExamples(t, method+" "+path+", request", body.Value.Content)
					}
					for status, response := range operation.Responses.Map() {
						checkExamples(t, method+" "+path+", response "+status, response.Value.Content)
					}
				}
			}
		})
	}
}

// checkExamples requires a JSON body to have an example, and every example to match the schema.
func checkExamples(t *testing.T, where string, content openapi3.Content) {
	t.Helper()
	body := content["application/json"]
	if body == nil {
		return
	}
	var examples []any
	if body.Example != nil {
		examples = append(examples, body.Example)
	}
	for _, example := range body.Examples {
		examples = append(examples, example.Value.Value)
	}
	if len(examples) == 0 {
		t.Errorf("%s: add an example", where)
	}
	for _, example := range examples {
		if err := body.Schema.Value.VisitJSON(example); err != nil {
			t.Errorf("%s: the example does not match the schema: %v", where, err)
		}
	}
}
