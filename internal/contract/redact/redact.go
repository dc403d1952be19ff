// Package redact keeps stored ID numbers out of JSON answers.
//
// web.Decode masks the numbers in a request before anything is stored. Two kinds of number are still in the
// store: barcodes, and numbers that an earlier release stored unmasked. Facts are immutable, so those stay.
//
// Some hospitals print the patient's ID number as the barcode. A swab and its result find each other by equal codes, at
// either carrier, in either order and across releases, so the code is stored as printed. Answers have an alias in its
// place, which every request may name instead. Only booths and labs, who hold the tube, see the printed code.
package redact

import (
	"bytes"
	"net/http"
	"slices"
	"strings"

	"qianma/cluster/web"
	"qianma/internal/domain/identity"
)

// Redactor wraps the handlers of a subsystem.
type Redactor struct {
	// Hasher makes digests and aliases. Without one, every number is masked.
	Hasher *identity.Hasher
	// HoldsTubes reports whether a request's caller sees barcodes as printed. If it is nil, no caller does.
	HoldsTubes func(*http.Request) bool
}

// Routes wraps each route's handler, and returns the routes.
func (d Redactor) Routes(routes []web.Route) []web.Route {
	for i := range routes {
		routes[i].Handler = d.Handler(routes[i].Handler)
	}
	return routes
}

// Handler returns a handler that resolves the aliases in a request, and hides the numbers in its answer.
func (d Redactor) Handler(handle web.HandlerFunc) web.HandlerFunc {
	resolveBody := d.resolveBody
	return func(w http.ResponseWriter, r *http.Request) error {
		d.resolveURL(r)
		if r.Method == http.MethodPost {
			web.EditBody(r, resolveBody)
		}
		holdsTubes := d.HoldsTubes != nil && d.HoldsTubes(r)
		if holdsTubes && r.Method == http.MethodPost { // its answer repeats no stored text, and it must stay cheap
			return handle(w, r)
		}
		return handle(writer{w, d.Hasher, holdsTubes}, r)
	}
}

func (d Redactor) resolveURL(r *http.Request) {
	if code := r.PathValue("tube"); code != "" {
		r.SetPathValue("tube", d.Hasher.PrintedBarcode(code))
	}
	if !strings.Contains(r.URL.RawQuery, identity.AliasPrefix) {
		return
	}
	query := r.URL.Query()
	for _, name := range []string{"tube", "printed"} {
		for i, code := range query[name] {
			query[name][i] = d.Hasher.PrintedBarcode(code)
		}
	}
	r.URL.RawQuery = query.Encode()
}

func (d Redactor) resolveBody(body []byte) {
	if !bytes.Contains(body, []byte(identity.AliasPrefix)) {
		return
	}
	copy(body, replaceStrings(body, func(field, text []byte) (string, bool) {
		return d.Hasher.PrintedBarcode(string(text)), string(field) == "tube" || string(field) == "tubes"
	}))
}

type writer struct {
	http.ResponseWriter
	hasher     *identity.Hasher
	holdsTubes bool
}

// Write gets a whole document from web.WriteRaw. It keeps the length, which the header has announced.
func (w writer) Write(body []byte) (int, error) {
	if strings.HasPrefix(w.Header().Get("Content-Type"), web.JSON) {
		body = replaceStrings(body, w.hide)
	}
	return w.ResponseWriter.Write(body)
}

// hide masks only the listed fields, because other answers return a sender's own file, or a document to its holder.
func (w writer) hide(field, text []byte) (string, bool) {
	switch string(field) {
	case "tube", "tubes", "barcode", "decided_by", "about":
		return w.hasher.AliasBarcode(string(text)), !w.holdsTubes
	case "reference", "title", "evidence": // a title and evidence default to their reference
		if w.hasher != nil {
			return w.hasher.HideNumbers(string(text)), true
		}
		fallthrough
	case "approver", "batch", "cargo", "case", "device", "method", "note", "operator", "product", "reason", "sender", "text", "words":
		return identity.MaskNumbers(string(text)), true
	}
	return "", false
}

// Unwrap is for http.ResponseController.
func (w writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// shortest is the length of the shortest ID number.
const shortest = 15

// replaceStrings returns a JSON document of the same length, with the strings that replace chooses replaced by others
// that are no longer. The field of a string in an array is the array's. It does not change its argument.
func replaceStrings(document []byte, replace func(field, text []byte) (other string, chosen bool)) []byte {
	out, isCopy := document, false
	var field []byte
	for end := -1; ; {
		i := bytes.IndexByte(document[end+1:], '"')
		if i < 0 {
			return out
		}
		start := end + 1 + i + 1
		if end = closingQuote(document, start); end < 0 {
			return out
		}
		text := document[start:end]
		if after := bytes.TrimLeft(document[end+1:], " \t\r\n"); len(after) > 0 && after[0] == ':' {
			field = text
		} else if len(text) < shortest {
			continue
		} else if other, chosen := replace(field, text); chosen && other != string(text) {
			if !isCopy {
				out, isCopy = slices.Clone(document), true
			}
			copy(out[start:], other+`"`+strings.Repeat(" ", len(text)-len(other)))
		}
	}
}

// closingQuote returns the index of the quote that ends the string at start, or -1.
func closingQuote(document []byte, start int) int {
	for i := start; i < len(document); i++ {
		switch document[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return -1
}
