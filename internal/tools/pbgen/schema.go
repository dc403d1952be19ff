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

// schema is a .proto file with what its comments say about Go.
type schema struct {
	contract
	protoreflect.FileDescriptor
	handmade map[protoreflect.Name]bool // messages whose Go type is written by hand
	embedded map[protoreflect.Name]bool // messages that are decoded as a field of another
	reused   map[protoreflect.Name]bool // those of them that a decoder reads into used memory
}

// field is a field of a message as a field of a struct.
type field struct {
	protoreflect.FieldDescriptor
	name string // in Go
	typ  string // in Go, of one element
	own  bool   // typ is named in the comment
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
			if f.own && f.typ == string(name) {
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
			f.typ, f.own = n.typ, true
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

// typed is how a comment begins that names a type, and before it perhaps another name
// for the field: [Person], [Cause Cause].
var typed = regexp.MustCompile(`^\[(?:(\w+) )?(\w+)\]\s*`)

// note is what the comments of a declaration say: a Go type, a Go name, and text.
type note struct{ name, typ, above, beside string }

func (s *schema) note(d protoreflect.Descriptor) note {
	at := s.SourceLocations().ByDescriptor(d)
	n := note{above: strings.TrimSpace(at.LeadingComments), beside: strings.TrimSpace(at.TrailingComments)}
	for _, text := range []*string{&n.above, &n.beside} {
		if found := typed.FindStringSubmatch(*text); found != nil {
			n.name, n.typ, *text = found[1], found[2], (*text)[len(found[0]):]
		}
	}
	return n
}

// camel writes a name of a .proto file as Go does.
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

// unsupported names what this generator has no code for.
func unsupported(f field) error {
	return fmt.Errorf("field %s: no contract has a %s %s so far; teach internal/tools/pbgen/code.go to write it", f.FullName(), f.Cardinality(), f.Kind())
}
