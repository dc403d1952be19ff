package client

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Error codes that the client produces itself. The province uses them with the same meaning.
const (
	CodeUnavailable = "unavailable"     // nothing was done
	CodeUnknown     = "unknown_outcome" // a write may have been done: repeat it with its key
)

// Error is an error response, or the lack of a response.
type Error struct {
	// Code is stable, and listed in /openapi.yaml. A response that is not from the province, such as a proxy's, has the
	// code http_ followed by its status.
	Code    string `json:"code"`
	Message string `json:"message"` // what happened
	Fix     string `json:"fix"`     // what to do
	// Details has values for programs. Its keys are as stable as the codes.
	Details map[string]string `json:"details,omitempty"`

	Status     int           `json:"-"` // the HTTP status; 0 if there was no response
	RetryAfter time.Duration `json:"-"` // how long the node asks the caller to wait
	Carrier    string        `json:"-"` // the node's carrier, if a Client chose the node

	cause error
}

func (e *Error) Error() string { return e.Code + ": " + e.Message }

// Unwrap returns the network's error, or the refusal that followed an unknown outcome.
func (e *Error) Unwrap() error { return e.cause }

// Temporary reports whether the same request may succeed later.
func (e *Error) Temporary() bool {
	switch e.Status {
	case 0, http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests:
		return true
	}
	return e.Status >= 500 && e.Status != http.StatusNotImplemented
}

// Problem returns the code, the message and the fix in the province's own terms.
func (e *Error) Problem() (code, message, fix string) {
	if e.Foreign() {
		return CodeUnavailable, e.Message, e.Fix
	}
	return e.Code, e.Message, e.Fix
}

const foreignPrefix = "http_"

// Foreign reports whether the answer was not the province's own.
func (e *Error) Foreign() bool { return strings.HasPrefix(e.Code, foreignPrefix) }

// ProposalEnded reports whether a decision was refused because its proposal is decided or has expired.
func (e *Error) ProposalEnded() bool {
	return cmp.Or(e.Details["cause"], e.Code) == "proposal_ended"
}

// final reports whether trying another node is pointless or not allowed. Most errors are not final, because a node may
// lack a route, or lag in facts and grants. A rate limit is final, so that a caller cannot evade it at the next node.
func (e *Error) final() bool {
	switch e.Status {
	case http.StatusBadRequest, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return true
	case http.StatusForbidden:
		return !e.Foreign()
	case http.StatusNotFound: // a carrier that missed the first decision would accept a second
		return e.ProposalEnded()
	}
	return e.Code == "rate_exceeded"
}

// showsOverload reports whether the node is alive, but refused the request or did not finish it in time.
func (e *Error) showsOverload() bool {
	return e.Status == http.StatusTooManyRequests || e.Status == http.StatusGatewayTimeout
}

// unsure reports whether a write may have been done. e may be nil.
func (e *Error) unsure() bool { return e != nil && e.Code == CodeUnknown }

// untrusted reports whether the node's certificate was refused, so that nothing was sent.
func (e *Error) untrusted() bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](e.cause)
	return ok
}

// then returns the result of a call's last attempt, given the error e of its earlier attempts. e may be nil.
func (e *Error) then(res *Response, err error) (*Response, error) {
	if res != nil && e.unsure() {
		res.repeat = true
	}
	return res, e.before(err)
}

// before combines e, the error of earlier attempts, with err, the error of a later attempt. e may be nil. If an earlier
// attempt may have taken effect, a later refusal does not rule that out: the result keeps the refusal's status and
// RetryAfter, but has CodeUnknown.
func (e *Error) before(err error) error {
	then, refused := errors.AsType[*Error](err)
	if err == nil || !e.unsure() || then.unsure() {
		return err
	}
	both := *e
	if refused {
		both = *then
	}
	both.Code, both.cause = CodeUnknown, err
	both.Message = "a try got no answer, and may have been done; the next met " + err.Error()
	both.Fix = "look whether it was done; if not: " + both.Fix
	return &both
}

// undone returns e without CodeUnknown, for a request that cannot have taken effect.
func (e *Error) undone() *Error {
	if !e.unsure() {
		return e
	}
	if then, ok := errors.AsType[*Error](e.cause); ok {
		return then
	}
	sure := *e
	sure.Code, sure.Message, sure.Fix = CodeUnavailable, "the node does not answer", "look for what is down with: qianma status"
	return &sure
}

// refusal converts an error response into an Error.
func refusal(method string, res *Response) *Error {
	e := new(Error)
	if json.Unmarshal(res.Body, e) != nil || e.Code == "" {
		status := strconv.Itoa(res.Status)
		*e = Error{Code: foreignPrefix + status, Message: "the answer has status " + status + " and is not one of this system", Fix: "see what listens there"}
		if method != http.MethodGet && (res.Status == http.StatusBadGateway || res.Status == http.StatusGatewayTimeout) {
			*e = Error{Code: CodeUnknown, Message: "a proxy got no answer (" + status + "), and it may have been done", Fix: "send the same again"}
		}
	}
	e.Status = res.Status
	var exact struct {
		MS int64 `json:"retry_after_ms"`
	}
	after := res.Header.Get("Retry-After")
	if json.Unmarshal(res.Body, &exact) == nil && exact.MS > 0 {
		e.RetryAfter = time.Duration(exact.MS) * time.Millisecond
	} else if seconds, err := strconv.ParseUint(after, 10, 31); err == nil {
		e.RetryAfter = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(after); err == nil {
		e.RetryAfter = max(time.Until(at), 0)
	}
	return e
}

// unanswered returns the Error for a request that got no complete response.
func unanswered(method string, err error) *Error {
	if u, ok := errors.AsType[*url.Error](err); ok {
		err = u.Err // drop the URL, whose query may name a person
	}
	if bad, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return &Error{Code: CodeUnavailable, Message: "the node's certificate is not trusted, and nothing was sent: " + bad.Err.Error(),
			Fix: "check this machine's clock, and ask the province's operators for their endpoints.json", cause: err}
	}
	if op, ok := errors.AsType[*net.OpError](err); method == http.MethodGet || ok && op.Op == "dial" {
		return &Error{Code: CodeUnavailable, Message: "the node does not answer", Fix: "look for what is down with: qianma status", cause: err}
	}
	return &Error{Code: CodeUnknown, Message: "no answer came, and it may have been done", Fix: "send the same again", cause: err}
}
