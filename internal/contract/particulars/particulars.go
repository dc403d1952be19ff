// Package particulars is the contract by which one subsystem stores the identity of a record's person, and another subsystem
// reads it. A person's particulars are their document, name and telephone.
//
// Particulars are encrypted before they become part of a fact, and cross the network encrypted. They open only
// for the pseudonym that they were sealed for. Everything is safe for concurrent use.
package particulars

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"unicode"

	"google.golang.org/protobuf/encoding/protowire"

	"qianma/internal/domain/identity"
)

// Limits in bytes.
const (
	MaxName  = 200
	MaxPhone = 64
)

// Particulars say who a person is. Any field may be empty.
type Particulars struct {
	Document    identity.Document // normalized
	Name, Phone string
}

// New normalises a sender's input. It truncates a text that is too long, because no record is rejected for its name.
func New(normalized identity.Document, name, phone string) Particulars {
	return Particulars{Document: normalized, Name: tidy(name, MaxName), Phone: tidy(phone, MaxPhone)}
}

func tidy(text string, limit int) string {
	if text == "" {
		return ""
	}
	text = strings.TrimSpace(text)
	text = strings.ToValidUTF8(text[:min(len(text), limit)], "")
	isGap := func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }
	return strings.Join(strings.FieldsFunc(text, isGap), " ")
}

// Format implements fmt.Formatter: no verb shows anything.
func (Particulars) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "[sealed]") }

// Or returns p with its empty fields taken from other.
func (p Particulars) Or(other Particulars) Particulars {
	return Particulars{
		Document: cmp.Or(p.Document, other.Document),
		Name:     cmp.Or(p.Name, other.Name),
		Phone:    cmp.Or(p.Phone, other.Phone),
	}
}

// Fields is a set of the fields of Particulars. The values are stored.
type Fields uint8

// The fields.
const (
	Document Fields = 1 << iota
	Name
	Phone

	All = Document | Name | Phone
)

// Fields returns the fields that are not empty.
func (p Particulars) Fields() (set Fields) {
	if p.Document.Number != "" {
		set |= Document
	}
	if p.Name != "" {
		set |= Name
	}
	if p.Phone != "" {
		set |= Phone
	}
	return set
}

// texts lists the stored texts in their order. The rarest come last, since empty texts at the end are omitted.
func (p *Particulars) texts() [5]*string {
	return [...]*string{&p.Document.Number, &p.Name, &p.Phone, (*string)(&p.Document.Kind), &p.Document.Country}
}

func (p Particulars) encode(dst []byte) []byte {
	if p.Document.Kind == identity.Resident {
		p.Document.Kind = ""
	}
	end := len(dst)
	for _, text := range p.texts() {
		dst = append(binary.AppendUvarint(dst, uint64(len(*text))), *text...)
		if *text != "" {
			end = len(dst)
		}
	}
	return dst[:end]
}

// decode reads what encode wrote. The cipher has authenticated it.
func decode(plain []byte) (p Particulars) {
	for _, text := range p.texts() {
		value, n := protowire.ConsumeString(plain)
		if n < 0 {
			break
		}
		*text, plain = value, plain[n:]
	}
	if p.Document.Number != "" {
		p.Document.Kind = cmp.Or(p.Document.Kind, identity.Resident)
	}
	return p
}
