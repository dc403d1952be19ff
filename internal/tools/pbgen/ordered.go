package main

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// ordered writes a reader without a loop for the form that Append writes. It takes
// fields for as long as they are in that form, and leaves the rest, and every fault, to
// the message's read.
func (w *writer) ordered(name string, fields []field) {
	w.p("\n// readOrdered reads the leading fields that are in order and short, and returns the rest.")
	w.p("func (m *%s) readOrdered(p []byte) []byte {", name)
	for _, f := range fields {
		switch kind := f.Kind(); {
		case f.IsList() || f.annotated || f.Number() > 15:
		case f.typ == "[]byte":
			valid := ""
			if kind == protoreflect.StringKind {
				valid = " && (isASCII(v) || utf8.Valid(v))"
			}
			w.p("if v := shortField(p, %s); v != nil%s {\nm.%s, p = v, p[2+len(v):]\n}", tag(f, protowire.BytesType), valid, f.name)
		case kind == protoreflect.Int64Kind, kind == protoreflect.Uint32Kind, kind == protoreflect.EnumKind:
			w.p("if len(p) > 1 && p[0] == %s {\nv, n := uint64(p[1]), 1\nif v >= 0x80 {", tag(f, protowire.VarintType))
			w.p("if v, n = protowire.ConsumeVarint(p[1:]); n < 0 {\nreturn p\n}\n}\nm.%s, p = %s(v), p[1+n:]\n}", f.name, f.typ)
		}
	}
	w.p("return p\n}")
}

// orderedHelpers is what those readers call.
const orderedHelpers = `
// shortField is the bytes of the field that p begins with, if it has the key and a length
// of one byte; else nil.
func shortField(p []byte, key byte) []byte {
	if len(p) < 2 || p[0] != key || p[1] >= 0x80 || 2+int(p[1]) > len(p) {
		return nil
	}
	return p[2 : 2+int(p[1]) : 2+int(p[1])]
}

func isASCII(p []byte) bool {
	var all uint32
	for ; len(p) >= 4; p = p[4:] {
		all |= binary.LittleEndian.Uint32(p)
	}
	for _, b := range p {
		all |= uint32(b)
	}
	return all&0x80808080 == 0
}
`
