package grid

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// elements walks through the XML of a workbook. Names are without their namespaces,
// whose prefixes each program chooses for itself.
type elements struct {
	in    *xml.Decoder
	bound *Allowance
	depth int        // nesting depth of the open element, from 1
	attrs []xml.Attr // of the element that next last opened
	chars []byte     // the text that next last returned; valid until its next call
}

type tokenKind int

const (
	startTag tokenKind = iota
	endTag
	chars
)

// Allowance is a reader that fails once more than Most bytes have been read since the last Renew.
type Allowance struct {
	io.Reader
	Most, used int
	Past       error
}

func (a *Allowance) Read(p []byte) (int, error) {
	if a.used > a.Most {
		return 0, a.Past
	}
	n, err := a.Reader.Read(p)
	a.used += n
	return n, err
}

func (a *Allowance) Renew() { a.used = 0 }

var errElement = PastLimit("an element is larger than %d MiB; %s", maxElement>>20, copyTable)

func newElements(in io.Reader) *elements {
	x := &elements{bound: &Allowance{Reader: in, Most: maxElement, Past: errElement}}
	x.in = xml.NewDecoder(x.bound)
	x.in.CharsetReader = func(name string, in io.Reader) (io.Reader, error) {
		if !strings.HasPrefix(strings.ToLower(name), "gb") {
			return nil, errors.New("an unknown encoding")
		}
		x.in.CharsetReader = nil // a document declares its encoding only once
		return simplifiedchinese.GB18030.NewDecoder().Reader(in), nil
	}
	return x
}

// next returns the next start tag, end tag or text. The error is io.EOF once all elements are closed.
func (x *elements) next() (tokenKind, string, error) {
	for {
		t, err := x.in.RawToken()
		if err != nil {
			return 0, "", x.failed(err)
		}
		x.bound.Renew()
		switch t := t.(type) {
		case xml.StartElement:
			if x.depth++; x.depth > MaxDepth {
				return 0, "", TooMany(MaxDepth, "elements within one another")
			}
			x.attrs = t.Attr
			return startTag, t.Name.Local, nil
		case xml.EndElement:
			x.depth--
			return endTag, t.Name.Local, nil
		case xml.CharData:
			x.chars = t
			return chars, "", nil
		}
	}
}

func (x *elements) failed(err error) error {
	if bad, is := errors.AsType[*xml.SyntaxError](err); is { // its message may quote a cell
		return damaged(fmt.Errorf("its XML is broken in line %d", bad.Line))
	}
	switch {
	case !errors.Is(err, io.EOF):
		return damaged(err)
	case x.depth > 0:
		return damaged(io.ErrUnexpectedEOF)
	}
	return io.EOF
}

// Each calls fn with the name of every remaining start tag.
func (x *elements) Each(fn func(name string) error) error {
	for {
		kind, name, err := x.next()
		if err == nil && kind == startTag {
			err = fn(name)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (x *elements) attribute(name string) string {
	for _, a := range x.attrs {
		if a.Name.Local == name && a.Name.Space != "xmlns" {
			return a.Value
		}
	}
	return ""
}

func (x *elements) number(name string) int { return WholeNumber(x.attribute(name)) }

// WholeNumber parses an integer in markup. It returns 0 for invalid text, and clamps the value to 32 bits.
func WholeNumber(text string) int {
	if text == "" {
		return 0
	}
	n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	return int(n)
}

func (x *elements) isTrue(name string) bool {
	v := x.attribute(name)
	return v == "1" || v == "true"
}

// isZero reports whether a height or a width is given and is zero.
func isZero(length string) bool {
	if length == "" || length[0] != '0' {
		return false
	}
	v, err := strconv.ParseFloat(strings.TrimRight(length, "abcdefghijklmnopqrstuvwxyz% "), 64)
	return err == nil && v == 0
}
