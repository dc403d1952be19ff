package web

import (
	"bytes"
	"encoding/binary"
	"encoding/json/jsontext"
	json "encoding/json/v2"
	"errors"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/domain/identity"
	"qianma/internal/domain/moment"
)

// Time is a time in a request body. It accepts every unambiguous spelling.
type Time = moment.Time

// Media types that batches come in.
const (
	JSON   = "application/json"
	NDJSON = "application/x-ndjson"
	Facts  = "application/x-qianma-facts" // length-prefixed facts of a contract
)

// strict rejects mistakes that a client may not notice: unknown field names, duplicate names, names
// in the wrong case, and invalid UTF-8.
var strict = json.JoinOptions(json.RejectUnknownMembers(true), jsontext.AllowDuplicateNames(false), jsontext.AllowInvalidUTF8(false))

// ReadJSON decodes the body, one JSON value of at most MaxJSON bytes, into v. It masks the ID numbers in v's
// texts, as identity.MaskFields says.
func ReadJSON(r *http.Request, v any) error {
	_, err := ReadMasked(r, v)
	return err
}

// ReadMasked is ReadJSON, and also reports whether a text had an ID number.
func ReadMasked(r *http.Request, v any) (masked bool, err error) {
	if t := MediaType(r); t != JSON {
		return false, wrongType(JSON)
	}
	raw, err := bodyOf(r).load(MaxJSON)
	if err != nil {
		return false, err
	}
	return DecodeMasked(raw, v)
}

// Decode decodes bytes, such as a row, as ReadJSON does.
func Decode(raw []byte, v any) error {
	_, err := DecodeMasked(raw, v)
	return err
}

// DecodeMasked is Decode, and also reports whether a text had an ID number.
func DecodeMasked(raw []byte, v any) (masked bool, err error) {
	if s := bytes.TrimSpace(raw); len(s) == 0 || string(s) == "null" {
		return false, problem.New(problem.Malformed, "there is no JSON value", "send the object that /openapi.yaml describes")
	}
	if err := json.Unmarshal(raw, v, strict); err != nil {
		return false, explain(err)
	}
	return identity.MaskFields(v), nil
}

// MediaType returns the body's media type. The default is JSON.
func MediaType(r *http.Request) string {
	v := r.Header["Content-Type"]
	if len(v) == 0 || v[0] == JSON {
		return JSON
	}
	t, _, err := mime.ParseMediaType(v[0])
	if err != nil {
		return ""
	}
	// curl -d sends this type by default.
	if t == "application/x-www-form-urlencoded" {
		return JSON
	}
	return t
}

func wrongType(want ...string) error {
	return problem.New(problem.Malformed, "the body's Content-Type is not one this endpoint reads", "send "+strings.Join(want, " or "))
}

// explain converts a decoder's error to a problem. It gives the position but never the value, which
// may be a person's number.
func explain(err error) error {
	var semantic *json.SemanticError
	var syntax *jsontext.SyntacticError
	var known *problem.Problem // from a value that validates itself, such as a Time
	switch {
	case errors.As(err, &semantic) && errors.As(err, &known):
		return problem.New(problem.Malformed, known.Message+atPointer(semantic.JSONPointer), known.Fix)
	case errors.As(err, &semantic) && errors.Is(err, json.ErrUnknownName):
		return problem.New(problem.UnknownField, "the body names a field that this endpoint does not have"+atPointer(semantic.JSONPointer), "check its spelling in /openapi.yaml, or leave it out")
	case errors.As(err, &semantic):
		return problem.New(problem.Malformed, "a value is not of the type it should be"+atPointer(semantic.JSONPointer), "see /openapi.yaml for the type of each field")
	case errors.As(err, &syntax) && errors.Is(err, jsontext.ErrDuplicateName):
		return problem.New(problem.Malformed, "a field appears twice"+atPointer(syntax.JSONPointer), "send each field once")
	case errors.As(err, &syntax):
		return problem.New(problem.Malformed, "the body is not valid JSON near byte "+strconv.FormatInt(syntax.ByteOffset, 10), "check brackets, quotes and commas, and that the text is UTF-8 and complete")
	}
	return problem.New(problem.Malformed, "the body cannot be read", "see /openapi.yaml for what this endpoint reads")
}

// atPointer formats a JSON pointer for a message, if it consists only of field names and indexes.
// Anything else in it is the client's own text.
func atPointer(p jsontext.Pointer) string {
	if p == "" || len(p) > 64 {
		return ""
	}
	for i := 0; i < len(p); i++ {
		c := p[i]
		if c != '/' && c != '_' && (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') {
			return ""
		}
	}
	return " at " + string(p)
}

// EachRow calls fn with each row of a batch: the elements of {"rows":[…]}, or the lines of NDJSON.
// An element is one well-formed JSON value; a line is passed unchecked, for Decode to validate. The
// bytes are valid until the handler returns. An error of fn ends the walk and is returned as it is.
func EachRow(r *http.Request, maxRows int, fn func(i int, raw []byte) error) error {
	raw, err := Body(r)
	if err != nil {
		return err
	}
	switch MediaType(r) {
	case JSON:
		return eachElement(raw, maxRows, fn)
	case NDJSON:
		return eachLine(raw, maxRows, fn)
	}
	return wrongType(JSON, NDJSON)
}

func eachElement(raw []byte, maxRows int, fn func(int, []byte) error) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(raw), strict)
	if err := readRowsStart(d); err != nil {
		return err
	}
	n := 0
	for ; d.PeekKind() != ']'; n++ {
		row, err := d.ReadValue()
		switch {
		case err != nil:
			return explain(err)
		case n >= maxRows:
			return tooMany(maxRows)
		case len(row) > MaxRow:
			return rowTooLarge(n)
		}
		if err := fn(n, row); err != nil {
			return err
		}
	}
	return readRowsEnd(d, n)
}

// readRowsStart reads up to the first row.
func readRowsStart(d *jsontext.Decoder) error {
	t, err := d.ReadToken()
	switch {
	case err != nil:
		return explain(err)
	case t.Kind() != '{':
		return notRows()
	}
	if t, err = d.ReadToken(); err != nil {
		return explain(err)
	}
	if t.Kind() != '"' {
		return notRows()
	}
	if t.String() != "rows" {
		return unknownBeside()
	}
	if t, err = d.ReadToken(); err != nil {
		return explain(err)
	}
	if t.Kind() != '[' {
		return notRows()
	}
	return nil
}

// readRowsEnd checks that only the two closing brackets follow the last row.
func readRowsEnd(d *jsontext.Decoder, rows int) error {
	if _, err := d.ReadToken(); err != nil {
		return explain(err)
	}
	t, err := d.ReadToken()
	if err != nil {
		return explain(err)
	}
	if t.Kind() != '}' {
		return unknownBeside()
	}
	if d.PeekKind() != 0 || len(bytes.TrimSpace(d.UnreadBuffer())) != 0 {
		return problem.New(problem.Malformed, "there is something after the end of the body's JSON", "send one object with the list of rows, and nothing behind it")
	}
	if rows == 0 {
		return noRows()
	}
	return nil
}

func notRows() error {
	return problem.New(problem.Malformed, "the body is not a list of rows", `send {"rows":[…]}, or one JSON object a line with Content-Type application/x-ndjson`)
}

func unknownBeside() error {
	return problem.New(problem.UnknownField, `the body names a field other than "rows"`, `send {"rows":[…]} and nothing beside it`)
}

func noRows() error {
	return problem.New(problem.Malformed, "there are no rows", "send at least one")
}

func tooMany(bound int) error {
	n := strconv.Itoa(bound)
	return problem.New(problem.TooLarge, "there are more than "+n+" rows", "send at most "+n+" at a time")
}

func rowTooLarge(i int) error {
	return problem.New(problem.TooLarge, "row "+strconv.Itoa(i)+" is over the bound of a row", "check for a missing quote or line break; a row has at most 64 KiB")
}

func eachLine(raw []byte, maxRows int, fn func(int, []byte) error) error {
	n := 0
	for len(raw) > 0 {
		var line []byte
		if i := bytes.IndexByte(raw, '\n'); i >= 0 {
			line, raw = raw[:i], raw[i+1:]
		} else {
			line, raw = raw, nil
		}
		line = bytes.TrimSpace(line)
		switch {
		case len(line) == 0:
			continue
		case n >= maxRows:
			return tooMany(maxRows)
		case len(line) > MaxRow:
			return rowTooLarge(n)
		}
		if err := fn(n, line); err != nil {
			return err
		}
		n++
	}
	if n == 0 {
		return noRows()
	}
	return nil
}

// EachFact is EachRow for machines: facts of a contract, each prefixed with its length as a
// uvarint.
func EachFact(r *http.Request, maxRows int, fn func(i int, fact []byte) error) error {
	if MediaType(r) != Facts {
		return wrongType(Facts)
	}
	raw, err := Body(r)
	if err != nil {
		return err
	}
	n := 0
	for ; len(raw) > 0; n++ {
		size, w := binary.Uvarint(raw)
		switch {
		case w <= 0 || size > uint64(len(raw)-w):
			return problem.New(problem.Malformed, "fact "+strconv.Itoa(n)+" is longer than the body", "write each fact behind its length as a uvarint")
		case n >= maxRows:
			return tooMany(maxRows)
		case size > MaxRow:
			return rowTooLarge(n)
		}
		end := w + int(size)
		if err := fn(n, raw[w:end:end]); err != nil {
			return err
		}
		raw = raw[end:]
	}
	if n == 0 {
		return noRows()
	}
	return nil
}
