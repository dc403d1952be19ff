package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"strings"
)

// configurations are the structs that configuration files are decoded into.
var configurations = []struct {
	title, intro, tag string
	structure         symbol
}{
	{"province.yaml", "`qianma apply` reads this file. See [deploying](../operate/deploy.md).",
		"yaml", symbol{"services/qianma/internal/deploy/inventory", "File"}},
	{"A host in province.yaml", "Each entry of `hosts` has these fields.",
		"yaml", symbol{"services/qianma/internal/deploy/inventory", "Host"}},
	{"A daemon's config.json", "Qianma overwrites this file. Edit it only if you [run the daemons yourself](hosts.md#running-daemons-without-the-supervisor).",
		"json", symbol{"cluster/node", "Config"}},
	{"A backbone's config.json", "`backboned` has a file of its own.",
		"json", symbol{"cluster/backbone", "Config"}},
}

var typeInWords = strings.NewReplacer("map[string]", "map of ", "[]", "list of ", "*", "", "float64", "number", "int64", "integer", "int", "integer", "bool", "boolean",
	"uint64", "integer", "fault.Duration", "duration", "Duration", "duration", "Shift", "duration")

func writeConfiguration(p *page, s *source) error {
	for _, c := range configurations {
		p.paragraph("## %s\n\n%s", c.title, c.intro)
		if err := writeFields(p, s, c.tag, c.structure); err != nil {
			return err
		}
	}
	return nil
}

// writeFields writes one table with the fields of the structs, under the names that they have in a tag.
func writeFields(p *page, s *source, tag string, structures ...symbol) error {
	p.table("Field", "Type", "Meaning")
	for _, structure := range structures {
		fields := fieldsOf(s, structure)
		if len(fields) == 0 {
			return fmt.Errorf("%s has no struct %s", structure.dir, structure.name)
		}
		for _, field := range fields {
			if field.Tag == nil || len(field.Names) == 0 {
				continue
			}
			name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get(tag), ",")
			if name == "-" {
				continue
			}
			meaning := plain(field.Doc.Text() + field.Comment.Text())
			if rest, ok := strings.CutPrefix(meaning, field.Names[0].Name+" "); ok && field.Doc != nil {
				meaning = literal(name) + " " + rest
			}
			p.row(literal(name), typeInWords.Replace(types.ExprString(field.Type)), meaning)
		}
	}
	return nil
}

func fieldsOf(s *source, id symbol) []*ast.Field {
	for _, f := range s.files {
		if f.dir != id.dir {
			continue
		}
		for node := range ast.Preorder(f.File) {
			if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == id.name {
				if structure, ok := spec.Type.(*ast.StructType); ok {
					return structure.Fields.List
				}
			}
		}
	}
	return nil
}
