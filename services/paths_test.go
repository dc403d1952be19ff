package services_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayWritePaths are the packages that compare builds with one another or with a model. Their
// requests must not follow this build's OpenAPI documents.
var mayWritePaths = []string{"chaos/internal/compare", "chaos/internal/history", "chaos/internal/town"}

// apiPath matches a string literal that is a path or a URL, and not a sentence that mentions a route.
var apiPath = regexp.MustCompile(`^[^\s^]*/v1/`)

func TestCommandsAndDrillsUseTheGeneratedClients(t *testing.T) {
	root := root(t)
	for _, file := range goFiles(t, root) {
		isCaller := insideAny(file, []string{"services/qianma", "chaos", "internal/admin"})
		isExempt := strings.HasSuffix(file, "_test.go") || slices.Contains(mayWritePaths, filepath.Dir(file))
		if !isCaller || isExempt {
			continue
		}
		for _, literal := range pathLiterals(t, filepath.Join(root, file), nil) {
			t.Errorf("%s has the path %s: call the generated client instead (docs/reference/extending.md)", file, literal)
		}
	}
}

func TestPathLiteralsAreSeen(t *testing.T) {
	const source = `package p; var _ = f("/v1/lists/"+id, "%s/v1/code", "see GET /v1/keys", "^/v1/(code|keys)$")`
	if got := pathLiterals(t, "planted.go", source); !slices.Equal(got, []string{`"/v1/lists/"`, `"%s/v1/code"`}) {
		t.Errorf("found %v", got)
	}
}

// pathLiterals returns the API paths in a hand-written file. If source is nil, the file is read.
func pathLiterals(t *testing.T, name string, source any) (found []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	if ast.IsGenerated(file) {
		return nil
	}
	for node := range ast.Preorder(file) {
		if literal, ok := node.(*ast.BasicLit); ok && apiPath.MatchString(literal.Value) {
			found = append(found, literal.Value)
		}
	}
	return found
}
