package main

import (
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// union writes a message that is one of several: the kinds, and what tells and holds
// them.
func (w *writer) union(m protoreflect.MessageDescriptor) {
	name, fields := string(m.Name()), w.fields(m)
	w.p("\n// Kind says which message a %s holds: the number of its field.\ntype Kind uint8\n\n// The kinds.\nconst (\nKindUnknown Kind = 0", name)
	names := make([]string, fields[len(fields)-1].Number()+1)
	for i := range names {
		names[i] = strconv.Quote("unknown")
	}
	for _, f := range fields {
		w.p("Kind%s Kind = %d", f.typ, f.Number())
		names[f.Number()] = strconv.Quote(string(f.Name()))
	}
	w.p("\nkindLast = Kind%s\n)\n\nvar kindNames = [...]string{%s}", fields[len(fields)-1].typ, strings.Join(names, ", "))
	w.p("%s", strings.ReplaceAll(split, "FACT", name))
	if w.body != "" {
		w.bodies(fields)
		return
	}
	for _, f := range fields {
		w.p("\n// Append%s encodes the message as a whole %s behind dst.\nfunc (m *%s) Append%s(dst []byte) []byte {", name, name, f.typ, name)
		w.p("dst, start := open(dst, %d)\nreturn shut(m.Append(dst), start)\n}", f.Number())
	}
	w.p("\n// %s is any of the messages: Kind says which one is filled.\ntype %s struct {\nKind Kind", name, name)
	for _, f := range fields {
		w.p("%s %s", f.name, f.typ)
	}
	w.p("}\n\n// Append encodes the message that Kind names behind dst.\nfunc (f *%s) Append(dst []byte) []byte {\nswitch f.Kind {", name)
	for _, f := range fields {
		w.p("case Kind%s:\nreturn f.%s.Append%s(dst)", f.typ, f.name, name)
	}
	w.p("}\nreturn dst\n}\n\n// decode reads a message of the kind; no other one is written to.\nfunc (f *%s) decode(kind Kind, p []byte) error {\nf.Kind = kind\nok := false\nswitch kind {", name)
	for _, f := range fields {
		if w.hasDecode(f.Message()) {
			w.p("case Kind%s:\nreturn f.%s.Decode(p)", f.typ, f.name)
		} else {
			w.p("case Kind%s:\nf.%s.Reset()\nok = f.%s.read(%s)", f.typ, f.name, f.name, w.newReader(f.Message()))
		}
	}
	w.p("}\nif !ok {\nreturn ErrMalformed\n}\nreturn nil\n}")
}

// bodies lets each message stand by itself, behind an interface.
func (w *writer) bodies(fields []field) {
	w.p("%s", strings.ReplaceAll(bodyCoder, "BODY", w.body))
	w.p("\n// new%s is an empty message of the kind; nil: there is none.\nfunc new%s(kind Kind) %s {\nswitch kind {", w.body, w.body, w.body)
	for _, f := range fields {
		w.p("case Kind%s:\nreturn new(%s)", f.typ, f.typ)
	}
	w.p("}\nreturn nil\n}\n")
	for _, f := range fields {
		w.p("\n// Kind is the number of the message.\nfunc (*%s) Kind() Kind { return Kind%s }", f.typ, f.typ)
	}
	w.p("\n// PersonOf is whom a fact is about: its field person, or the zero Person without one.")
	w.p("func PersonOf(f %s) Person {\nswitch m := f.(type) {", w.body)
	for _, f := range fields {
		if f.Message().Fields().ByName("person") != nil {
			w.p("case *%s:\nreturn m.Person", f.typ)
		}
	}
	w.p("}\nreturn Person{}\n}")
}

// bodyCoder encodes and decodes every message behind the interface.
const bodyCoder = `
// message is the coder that every BODY has.
type message interface {
	Append(dst []byte) []byte
	read(r reader) bool
}

// Append encodes f as a whole fact behind dst, in canonical form.
func Append(dst []byte, f BODY) []byte {
	dst, start := open(dst, protowire.Number(f.Kind()))
	return shut(f.Append(dst), start)
}

// decode reads p into f, which must be empty. The byte slices of f alias p.
func decode(f BODY, p []byte) bool { return f.read(reader{buf: p, copied: string(p), end: len(p)}) }`

// split is the same for every oneof.
const split = `
// String is the kind's name in the contract.
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return kindNames[0]
}

// split finds the one message of a FACT, of a kind up to last; KindUnknown: only a
// newer build knows it. Two are a fault.
func split(p []byte, last Kind) (kind Kind, body []byte, ok bool) {
	if len(p) >= 2 && p[0]|p[1] < 0x80 && uint64(p[0]&7) == length && int(p[1]) == len(p)-2 && Kind(p[0]>>3)-1 < last {
		return Kind(p[0] >> 3), p[2:len(p):len(p)], true // one short field, as nearly always
	}
	r := reader{buf: p, end: len(p)}
	for r.next() {
		if r.key>>3 <= uint64(last) {
			r.check(kind == KindUnknown && r.key&7 == length)
			kind, body = Kind(r.key>>3), r.bytes()
		}
	}
	return kind, body, !r.bad
}`
