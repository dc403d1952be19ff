package main

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// schema is a parsed .proto file, with the Go types that its comments ask for.
type schema struct {
	contract
	protoreflect.FileDescriptor
	handmade map[protoreflect.Name]bool // messages whose Go type is written by hand
	embedded map[protoreflect.Name]bool // messages that are decoded as a field of another
	reused   map[protoreflect.Name]bool // embedded messages that are decoded over an earlier value
}

// field is a field of a message, with its name and type in the generated struct.
type field struct {
	protoreflect.FieldDescriptor
	name      string // in Go
	typ       string // in Go, of one element
	annotated bool   // typ comes from a typeAnnotation
}

func parse(root string, c contract) (*schema, error) {
	compiler := protocompile.Compiler{
		SourceInfoMode: protocompile.SourceInfoStandard,
		Resolver:       &protocompile.SourceResolver{ImportPaths: []string{filepath.Join(root, path.Dir(c.file))}},
	}
	files, err := compiler.Compile(context.Background(), path.Base(c.file))
	if err != nil {
		return nil, err
	}
	s := &schema{contract: c, FileDescriptor: files[0], handmade: map[protoreflect.Name]bool{}}
	s.embedded, s.reused = map[protoreflect.Name]bool{}, map[protoreflect.Name]bool{}
	for m := range each(s.Messages()) {
		for _, f := range s.fields(m) {
			if f.Message() == nil {
				continue
			}
			name := f.Message().Name()
			if f.annotated && f.typ == string(name) {
				s.handmade[name] = true
			}
			s.embedded[name] = true
			if f.IsList() || isUnion(m) && c.body == "" {
				s.reused[name] = true
			}
		}
	}
	return s, nil
}

func isUnion(m protoreflect.MessageDescriptor) bool {
	return m.Oneofs().Len() > 0 && !m.Oneofs().Get(0).IsSynthetic()
}

// each yields the members of a list of protoreflect.
func each[T any](list interface {
	Len() int
	Get(int) T
}) func(func(T) bool) {
	return func(yield func(T) bool) {
		for i := range list.Len() {
			if !yield(list.Get(i)) {
				return
			}
		}
	}
}

func (s *schema) fields(m protoreflect.MessageDescriptor) (all []field) {
	for fd := range each(m.Fields()) {
		f := field{FieldDescriptor: fd, name: camel(string(fd.Name())), typ: s.goType(fd)}
		if n := s.note(fd); n.typ != "" {
			f.typ, f.annotated = n.typ, true
			f.name = cmp.Or(n.name, f.name)
		}
		all = append(all, f)
	}
	return all
}

func (s *schema) goType(fd protoreflect.FieldDescriptor) string {
	switch fd.Kind() {
	case protoreflect.StringKind:
		return s.text
	case protoreflect.BytesKind:
		return "[]byte"
	case protoreflect.Fixed32Kind:
		return "uint32"
	case protoreflect.EnumKind:
		return string(fd.Enum().Name())
	case protoreflect.MessageKind:
		return string(fd.Message().Name())
	}
	return fd.Kind().String()
}

// typeAnnotation matches [Type] or [Name Type] at the start of a comment in a .proto file. It overrides the Go type,
// and the Go name if given: `uint32 reason = 3; // [Cause Cause]` becomes the field `Cause Cause`, not `Reason uint32`.
var typeAnnotation = regexp.MustCompile(`^\[(?:(\w+) )?(\w+)\]\s*`)

// note holds a declaration's typeAnnotation, and the rest of the comments above and beside it.
type note struct{ name, typ, above, beside string }

func (s *schema) note(d protoreflect.Descriptor) note {
	at := s.SourceLocations().ByDescriptor(d)
	n := note{above: strings.TrimSpace(at.LeadingComments), beside: strings.TrimSpace(at.TrailingComments)}
	for _, text := range []*string{&n.above, &n.beside} {
		if found := typeAnnotation.FindStringSubmatch(*text); found != nil {
			n.name, n.typ, *text = found[1], found[2], (*text)[len(found[0]):]
		}
	}
	return n
}

// camel converts a protobuf name to a Go name: list_id becomes ListID.
func camel(s string) string {
	words := strings.Split(strings.ToLower(s), "_")
	for i, w := range words {
		switch w {
		case "id", "ok", "crc":
			words[i] = strings.ToUpper(w)
		default:
			words[i] = strings.ToUpper(w[:1]) + w[1:]
		}
	}
	return strings.Join(words, "")
}

// unsupported returns the error for a field that this generator cannot encode.
func unsupported(f field) error {
	return fmt.Errorf("field %s: no contract has a %s %s so far; teach internal/tools/pbgen/code.go to write it", f.FullName(), f.Cardinality(), f.Kind())
}
