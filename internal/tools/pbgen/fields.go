package main

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// encode writes the code that encodes a field where it is not empty.
func (w *writer) encode(f field) {
	v := "m." + f.name
	switch {
	case f.IsList() && f.Kind() == protoreflect.Fixed32Kind:
		w.p("if len(%s) > 0 {\ndst = protowire.AppendVarint(append(dst, %s), uint64(4*len(%s)))", v, tag(f, protowire.BytesType), v)
		w.p("for _, x := range %s {\ndst = protowire.AppendFixed32(dst, x)\n}\n}", v)
	case f.IsList():
		w.p("for i := range %s {\n%s\n}", v, w.append(f, v+"[i]"))
	case f.Message() != nil && !f.annotated && !f.HasOptionalKeyword():
		w.p("{\n%s\n}", w.append(f, v))
	case w.array(f) && !f.HasOptionalKeyword():
		w.p("%s", w.append(f, v))
	default:
		w.p("if %s {\n%s\n}", w.filled(f, v), w.append(f, v))
	}
}

// array reports whether the field is an id: bytes of one length.
func (w *writer) array(f field) bool { return f.annotated && f.Kind() == protoreflect.BytesKind }

// filled is the condition on which a field is written.
func (w *writer) filled(f field, v string) string {
	switch {
	case w.present(f):
		return "m.Has" + f.name
	case f.Message() != nil:
		return v + ".has()"
	case w.array(f):
		return fmt.Sprintf("%s != (%s{})", v, f.typ)
	case f.Kind() == protoreflect.BoolKind:
		return v
	case f.Kind() == protoreflect.StringKind, f.Kind() == protoreflect.BytesKind:
		return fmt.Sprintf("len(%s) > 0", v)
	}
	return v + " != 0"
}

// append is the code that encodes one value.
func (w *writer) append(f field, v string) string {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return fmt.Sprintf("b, start := open(dst, %d)\ndst = shut(%s.Append(b), start)", f.Number(), v)
	case protoreflect.BytesKind, protoreflect.StringKind:
		call := "AppendBytes"
		if w.array(f) {
			v += "[:]"
		} else if f.typ == "string" {
			call = "AppendString"
		}
		return fmt.Sprintf("dst = protowire.%s(append(dst, %s), %s)", call, tag(f, protowire.BytesType), v)
	case protoreflect.BoolKind:
		return fmt.Sprintf("dst = append(dst, %s, 1)", tag(f, protowire.VarintType))
	case protoreflect.Fixed32Kind:
		return fmt.Sprintf("dst = protowire.AppendFixed32(append(dst, %s), %s)", tag(f, protowire.Fixed32Type), v)
	case protoreflect.Int32Kind, protoreflect.Int64Kind, protoreflect.Uint32Kind, protoreflect.Uint64Kind, protoreflect.EnumKind:
		return fmt.Sprintf("dst = protowire.AppendVarint(append(dst, %s), uint64(%s))", tag(f, protowire.VarintType), v)
	}
	w.err = unsupported(f)
	return ""
}

// decode writes the cases that read a field.
func (w *writer) decode(f field) {
	v := "m." + f.name
	last := fmt.Sprintf("%s[len(%s)-1]", v, v)
	on := func(typ, format string, args ...any) {
		w.p("case %d<<3 | %s:\n%s", f.Number(), typ, fmt.Sprintf(format, args...))
	}
	switch kind := f.Kind(); {
	case f.IsList() && kind == protoreflect.Fixed32Kind:
		on("fixed32", "%s = append(%s, uint32(r.v))", v, v)
		on("length", "%s = r.numbers(%s)", v, v)
	case f.IsList() && f.Message() != nil:
		on("length", "%s = grow(%s)\n%s.Reset()\nr.check(%s.read(r.message()))", v, v, last, last)
	case f.IsList() && w.array(f):
		on("length", "%s = grow(%s)\nr.fill(%s[:])", v, v, last)
	case f.IsList():
		w.err = unsupported(f)
	case w.present(f):
		on("length", "m.Has%s = true\nr.check(%s.read(r.message()))", f.name, v)
	case f.Message() != nil:
		on("length", "r.check(%s.read(r.message()))", v)
	case w.array(f):
		on("length", "r.fill(%s[:])", v)
	case kind == protoreflect.BytesKind:
		on("length", "%s = r.bytes()", v)
	case kind == protoreflect.StringKind && f.typ == "string":
		on("length", "%s = r.string()", v)
	case kind == protoreflect.StringKind:
		on("length", "%s = r.text()", v)
	case kind == protoreflect.BoolKind:
		on("varint", "%s = r.v != 0", v)
	case kind == protoreflect.Fixed32Kind:
		on("fixed32", "%s = uint32(r.v)", v)
	case kind == protoreflect.Uint64Kind:
		on("varint", "%s = r.v", v)
	default:
		on("varint", "%s = %s(r.v)", v, f.typ)
	}
}
