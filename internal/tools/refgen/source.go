package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// productFolders hold the code that users run.
var productFolders = []string{"cluster", "internal", "nucleic", "vaccine", "middle-store", "display", "services", "chaos", "loadtest"}

// source is the repository, with the product's Go files parsed. Names are resolved
// by package only, without type checking, so loading takes about a second.
type source struct {
	fs.FS
	files     []*goFile
	yamlFiles []string
	constants map[symbol]constant
	functions map[symbol][]function // methods and named closures too, so a name can repeat
	methods   map[string][]function // of all packages
}

type goFile struct {
	*ast.File
	dir, base string
}

// symbol is a name in the package of a directory.
type symbol struct{ dir, name string }

type constant struct {
	file    *goFile
	value   ast.Expr
	comment string
}

type function struct {
	signature *ast.FuncType
	body      *ast.BlockStmt
}

func loadSource(root fs.FS) (*source, error) {
	s := &source{FS: root, constants: map[symbol]constant{}, functions: map[symbol][]function{}, methods: map[string][]function{}}
	return s, fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && !isProduct(name):
			return fs.SkipDir
		case strings.HasSuffix(name, "_test.go"), strings.HasSuffix(name, ".pb.go"):
		case path.Ext(name) == ".go":
			return s.parse(name)
		case path.Ext(name) == ".yaml":
			s.yamlFiles = append(s.yamlFiles, name)
		}
		return nil
	})
}

func isProduct(dir string) bool {
	if path.Dir(dir) == "." {
		return slices.Contains(productFolders, dir)
	}
	isTestHelper := strings.HasSuffix(dir, "test")
	return !isTestHelper && !slices.Contains([]string{"testdata", "node_modules", "refgen", "apigen"}, path.Base(dir))
}

// parse adds a file, and indexes its constants and functions.
func (s *source) parse(name string) error {
	text, err := fs.ReadFile(s, name)
	if err != nil {
		return err
	}
	tree, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	f := &goFile{tree, path.Dir(name), path.Base(name)}
	s.files = append(s.files, f)
	for _, decl := range tree.Decls {
		if group, ok := decl.(*ast.GenDecl); ok && group.Tok == token.CONST {
			s.addConstants(f, group)
		}
	}
	for node := range ast.Preorder(tree) {
		switch n := node.(type) {
		case *ast.FuncDecl:
			id := f.resolve(n.Name)
			s.functions[id] = append(s.functions[id], function{n.Type, n.Body})
			if n.Recv != nil {
				s.methods[id.name] = append(s.methods[id.name], function{n.Type, n.Body})
			}
		case *ast.AssignStmt:
			if closure, ok := n.Rhs[0].(*ast.FuncLit); ok {
				id := f.resolve(n.Lhs[0])
				s.functions[id] = append(s.functions[id], function{closure.Type, closure.Body})
			}
		}
	}
	return nil
}

func (s *source) addConstants(f *goFile, group *ast.GenDecl) {
	for _, spec := range group.Specs {
		spec := spec.(*ast.ValueSpec)
		comment := spec.Doc.Text() + spec.Comment.Text()
		if len(group.Specs) == 1 {
			comment += group.Doc.Text()
		}
		for i, value := range spec.Values {
			s.constants[f.resolve(spec.Names[i])] = constant{f, value, comment}
		}
	}
}

// resolve returns the symbol that an expression names. A method is assumed to be in the file's own package.
func (f *goFile) resolve(expr ast.Expr) symbol {
	switch e := expr.(type) {
	case *ast.Ident:
		return symbol{f.dir, e.Name}
	case *ast.SelectorExpr:
		qualifier := f.resolve(e.X).name
		for _, imported := range f.Imports {
			dir := strings.TrimPrefix(strings.Trim(imported.Path.Value, `"`), "qianma/")
			if path.Base(dir) == qualifier || imported.Name.String() == qualifier {
				return symbol{dir, e.Sel.Name}
			}
		}
		return symbol{f.dir, e.Sel.Name}
	}
	return symbol{}
}

// variable stands for a part of a text that is known only at run time.
const variable = "…"

var formatVerb = regexp.MustCompile(`%[-+#.\d\[\]]*[a-z]`)

// text evaluates a string expression as far as its literals and constants allow.
func (s *source) text(f *goFile, expr ast.Expr) string {
	switch e := expr.(type) {
	case nil:
		return ""
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return strings.ReplaceAll(formatVerb.ReplaceAllString(text, variable), "%%", "%")
		}
	case *ast.BinaryExpr:
		return strings.ReplaceAll(s.text(f, e.X)+s.text(f, e.Y), variable+variable, variable)
	case *ast.CallExpr:
		keepsText := slices.Contains([]string{"Sprintf", "string", "Code"}, f.resolve(e.Fun).name)
		if keepsText && len(e.Args) > 0 {
			return s.text(f, e.Args[0])
		}
	default:
		if c, ok := s.constants[f.resolve(e)]; ok {
			return s.text(c.file, c.value)
		}
	}
	return variable
}

// callees returns the functions that a call may mean. Without types, a method that
// the caller's package does not declare may be any method of that name.
func (s *source) callees(f *goFile, call *ast.CallExpr) []function {
	id := f.resolve(call.Fun)
	_, hasSelector := call.Fun.(*ast.SelectorExpr)
	if isMethod := hasSelector && id.dir == f.dir; isMethod && len(s.functions[id]) == 0 {
		return s.methods[id.name]
	}
	return s.functions[id]
}

// namedValues returns the fields of a struct literal or the arguments of a call, by their names in lower case.
func (s *source) namedValues(f *goFile, node ast.Node) map[string]ast.Expr {
	switch n := node.(type) {
	case *ast.CompositeLit:
		values := map[string]ast.Expr{}
		for _, element := range n.Elts {
			if field, ok := element.(*ast.KeyValueExpr); ok {
				values[strings.ToLower(f.resolve(field.Key).name)] = field.Value
			}
		}
		return values
	case *ast.CallExpr:
		values := map[string]ast.Expr{}
		for _, callee := range s.callees(f, n) {
			var names []*ast.Ident
			for _, parameter := range callee.signature.Params.List {
				names = append(names, parameter.Names...)
			}
			for i := range min(len(names), len(n.Args)) {
				values[strings.ToLower(names[i].Name)] = n.Args[i]
			}
		}
		return values
	}
	return nil
}

// eachFile visits the files that match a pattern, by name without folder and extension. No match is an error.
func eachFile(root fs.FS, pattern string, visit func(name string, text []byte) error) error {
	files, _ := fs.Glob(root, pattern) // a bad pattern matches nothing
	if len(files) == 0 {
		return fmt.Errorf("no file matches %s", pattern)
	}
	for _, file := range files {
		text, err := fs.ReadFile(root, file)
		if err == nil {
			err = visit(strings.TrimSuffix(path.Base(file), path.Ext(file)), text)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}
