package web

import (
	"encoding/json/jsontext"
	json "encoding/json/v2"
	"net/http"
	"strconv"
	"sync"

	"qianma/cluster/problem"
)

// Header values that responses share. They must not be modified.
var (
	typeJSON = []string{"application/json"}
	noStore  = []string{"no-store"}
	noSniff  = []string{"nosniff"}
)

var buffers = sync.Pool{New: func() any { b := make([]byte, 0, 2048); return &b }}

// putBuffer returns a buffer to the pool, unless a large response has grown it too much.
func putBuffer(b *[]byte) {
	if cap(*b) <= 64<<10 {
		buffers.Put(b)
	}
}

// WriteJSON answers with v.
func WriteJSON(w http.ResponseWriter, status int, v any) error {
	raw, err := json.Marshal(v, json.Deterministic(true))
	if err != nil {
		return problem.Wrap(err, problem.Internal, "something went wrong on our side", "try again; if it stays, tell operations the time and the request id")
	}
	WriteRaw(w, status, raw)
	return nil
}

// WriteRaw answers with JSON that is already encoded. The bytes are free again
// when it returns.
func WriteRaw(w http.ResponseWriter, status int, raw []byte) {
	h := w.Header()
	h["Content-Type"] = typeJSON
	h["Cache-Control"] = noStore
	h["X-Content-Type-Options"] = noSniff
	h["Content-Length"] = []string{strconv.Itoa(len(raw))}
	w.WriteHeader(status)
	_, _ = w.Write(raw) // a client that has gone is not a server error
}

// writeProblem answers with a problem and a status.
func writeProblem(w http.ResponseWriter, p *problem.Problem, status int) {
	b := buffers.Get().(*[]byte)
	defer putBuffer(b)
	*b = append(appendProblem((*b)[:0], p, RequestID(w)), '}', '\n')
	finishProblem(w, p, status, *b)
}

func finishProblem(w http.ResponseWriter, p *problem.Problem, status int, raw []byte) {
	if p.RetryAfter > 0 {
		w.Header()["Retry-After"] = []string{retryAfter(p.RetryAfter)}
	}
	WriteRaw(w, status, raw)
}

// appendProblem writes an object and leaves it open.
func appendProblem(b []byte, p *problem.Problem, id string) []byte {
	b = appendField(b, `{"code":`, string(p.Code))
	b = appendField(b, `,"message":`, p.Message)
	b = appendField(b, `,"fix":`, p.Fix)
	b = appendField(appendDetails(b, p), `,"side":`, string(p.Side()))
	if p.RetryAfter > 0 {
		b = strconv.AppendInt(append(b, `,"retry_after_ms":`...), p.RetryAfter.Milliseconds(), 10)
	}
	if id != "" {
		b = appendField(b, `,"request_id":`, id)
	}
	return b
}

func appendDetails(b []byte, p *problem.Problem) []byte {
	before, end := `,"details":{`, ""
	for name, value := range p.Details {
		b = appendField(appendField(b, before, name), ":", value)
		before, end = ",", "}"
	}
	return append(b, end...)
}

func appendField(b []byte, name, value string) []byte {
	return appendString(append(b, name...), value)
}

// appendString quotes s; invalid UTF-8 becomes the replacement character.
func appendString(b []byte, s string) []byte {
	out, err := jsontext.AppendQuote(b, s)
	if err != nil { // invalid UTF-8: the quoted form is written all the same
		return out
	}
	return out
}
