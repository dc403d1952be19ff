package client

import (
	"bytes"
	"cmp"
	"strconv"
	"time"

	"qianma/internal/domain/synthetic"
)

// browserHeaders are those of a same-origin fetch that bypasses the cache. Servers pay for parsing them.
const browserHeaders = "\r\nUser-Agent: Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Mobile Safari/537.36 " + synthetic.UserAgent +
	"\r\nAccept: */*\r\nAccept-Encoding: gzip, deflate, br\r\nAccept-Language: zh-CN,zh;q=0.9" +
	"\r\nCache-Control: no-cache\r\nPragma: no-cache" +
	"\r\nSec-Fetch-Dest: empty\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Site: same-origin"

// appendRequest writes the call as HTTP/1.1, with prefix before its path.
func appendRequest(dst []byte, host, prefix string, c *Call) []byte {
	if c.Post {
		dst = append(dst, "POST "...)
	} else {
		dst = append(dst, "GET "...)
	}
	dst = append(dst, prefix...)
	dst = append(dst, c.Path...)
	dst = append(dst, " HTTP/1.1\r\nHost: "...)
	dst = append(dst, host...)
	if c.Post {
		dst = append(dst, "\r\nContent-Type: "...)
		dst = append(dst, c.Type...)
		dst = append(dst, "\r\nContent-Length: "...)
		dst = strconv.AppendInt(dst, int64(len(c.Body)), 10)
	}
	if c.Browser {
		dst = append(dst, browserHeaders...)
		if c.Post {
			dst = append(append(dst, "\r\nOrigin: https://"...), host...)
		}
	} else if !c.Post { // keeps codes out of the official count
		dst = append(dst, "\r\nUser-Agent: "+synthetic.UserAgent...)
	}
	if c.Pass != "" {
		dst = append(dst, "\r\nAuthorization: "...)
		dst = append(append(dst, cmp.Or(c.AuthScheme, "Bearer")...), ' ')
		dst = append(dst, c.Pass...)
	}
	if len(c.Key) > 0 {
		dst = append(dst, "\r\nIdempotency-Key: "...)
		dst = append(dst, c.Key...)
	}
	dst = append(dst, "\r\n\r\n"...)
	return append(dst, c.Body...)
}

// answer is one HTTP response as far as it has arrived.
type answer struct {
	status     int
	retryAfter time.Duration
	body       []byte
	leader     []byte // the node that later writes should go to; empty: not given
	last       bool   // the server closes the connection after this answer
}

type parseState int

const (
	incomplete parseState = iota // incomplete
	complete                     // a complete answer, with no bytes after it
	malformed                    // not an answer
)

// parse reads an answer from the front of p. ended says that the server has
// closed its side, so nothing more will come. It starts anew at each call:
// nearly every answer arrives in one piece.
func parse(p []byte, ended bool, out *answer) parseState {
	for {
		head := bytes.Index(p, crlf2)
		if head < 0 {
			return truncated(ended)
		}
		h, ok := parseHead(p[:head+2])
		if !ok {
			return malformed
		}
		rest := p[head+4:]
		if h.status >= 100 && h.status < 200 && h.status != 101 {
			p = rest // an interim answer; the real one follows
			continue
		}
		out.status, out.retryAfter, out.leader, out.last = h.status, h.retryAfter, h.leader, h.close
		return parseBody(h, rest, ended, out)
	}
}

func parseBody(h head, rest []byte, ended bool, out *answer) parseState {
	switch {
	case h.status == 204 || h.status == 304:
		out.body = rest[:0]
		return exact(len(rest) == 0)
	case h.chunked:
		return parseChunks(rest, ended, out)
	case h.length >= 0:
		if len(rest) < h.length {
			return truncated(ended)
		}
		out.body = rest[:h.length]
		return exact(len(rest) == h.length)
	default: // it ends when the connection does
		out.body, out.last = rest, true
		if ended {
			return complete
		}
		return incomplete
	}
}

func truncated(ended bool) parseState {
	if ended {
		return malformed
	}
	return incomplete
}

// exact rejects bytes after an answer: with one request in flight, they cannot belong to another request.
func exact(ok bool) parseState {
	if ok {
		return complete
	}
	return malformed
}

// parseChunks joins the chunks in place, over their own framing. It only
// writes once the last chunk is there, because parse may be called again.
func parseChunks(p []byte, ended bool, out *answer) parseState {
	end, state := walkChunks(p, nil)
	if state == incomplete {
		return truncated(ended)
	}
	if state == malformed || end != len(p) {
		return malformed
	}
	n := 0
	walkChunks(p, func(chunk []byte) { n += copy(p[n:], chunk) })
	out.body = p[:n]
	return complete
}

func walkChunks(p []byte, visit func([]byte)) (end int, state parseState) {
	for at := 0; ; {
		line := bytes.Index(p[at:], crlf)
		if line < 0 {
			return 0, incomplete
		}
		text, _, _ := bytes.Cut(p[at:at+line], []byte{';'})
		size, err := strconv.ParseUint(string(bytes.TrimSpace(text)), 16, 31)
		if err != nil {
			return 0, malformed
		}
		at += line + 2
		if size == 0 {
			return endOfChunks(p, at)
		}
		if len(p)-at < int(size)+2 {
			return 0, incomplete
		}
		chunk := p[at : at+int(size)]
		at += int(size)
		if p[at] != '\r' || p[at+1] != '\n' {
			return 0, malformed
		}
		at += 2
		if visit != nil {
			visit(chunk)
		}
	}
}

// endOfChunks skips trailers up to the empty line.
func endOfChunks(p []byte, at int) (int, parseState) {
	for {
		line := bytes.Index(p[at:], crlf)
		if line < 0 {
			return 0, incomplete
		}
		at += line + 2
		if line == 0 {
			return at, complete
		}
	}
}

var (
	crlf  = []byte("\r\n")
	crlf2 = []byte("\r\n\r\n")
)

type head struct {
	status     int
	length     int // -1: no Content-Length
	chunked    bool
	close      bool
	retryAfter time.Duration
	leader     []byte // the leader's base address; empty: not given
}

// parseHead reads the status line and the five headers that matter here.
// Every line of p ends in CRLF.
func parseHead(p []byte) (head, bool) {
	h := head{length: -1, retryAfter: -1}
	// "HTTP/1.1 200": the reason phrase may be missing.
	if len(p) < 14 || string(p[:7]) != "HTTP/1." || p[8] != ' ' {
		return h, false
	}
	http10 := p[7] == '0'
	h.close = http10
	for _, d := range p[9:12] {
		if d < '0' || d > '9' {
			return h, false
		}
		h.status = h.status*10 + int(d-'0')
	}
	first := bytes.Index(p, crlf)
	if bytes.IndexByte(p[:first], '\n') >= 0 {
		return h, false // a bare LF, which other parsers would read as a line break
	}
	for p = p[first+2:]; len(p) > 0; {
		end := bytes.Index(p, crlf)
		if bytes.IndexByte(p[:end], '\n') >= 0 || !h.line(p[:end]) {
			return h, false
		}
		p = p[end+2:]
	}
	if http10 && h.chunked {
		return h, false // HTTP/1.0 has no chunks
	}
	return h, h.status >= 100
}

func (h *head) line(l []byte) bool {
	colon := bytes.IndexByte(l, ':')
	if colon < 0 {
		return false
	}
	// The length tells most headers apart before any byte is compared.
	switch name := l[:colon]; {
	case colon == len("content-length") && bytes.EqualFold(name, []byte("content-length")):
		n, ok := number(l[colon+1:])
		h.length = n
		return ok
	case colon == len("transfer-encoding") && bytes.EqualFold(name, []byte("transfer-encoding")):
		h.chunked = bytes.EqualFold(bytes.TrimSpace(l[colon+1:]), []byte("chunked"))
		return h.chunked
	case colon == len("connection") && bytes.EqualFold(name, []byte("connection")):
		h.close = h.close || bytes.EqualFold(bytes.TrimSpace(l[colon+1:]), []byte("close"))
	case colon == len("retry-after") && bytes.EqualFold(name, []byte("retry-after")):
		if n, ok := number(l[colon+1:]); ok {
			h.retryAfter = time.Duration(n) * time.Second
		}
	case colon == len("x-leader") && bytes.EqualFold(name, []byte("x-leader")):
		h.leader = bytes.TrimSpace(l[colon+1:])
	}
	return true
}

func number(p []byte) (int, bool) {
	p = bytes.TrimSpace(p)
	n := 0
	for _, d := range p {
		if d < '0' || d > '9' || n > 1<<40 {
			return -1, false
		}
		n = n*10 + int(d-'0')
	}
	return n, len(p) > 0
}
