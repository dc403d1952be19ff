package mllp

import (
	"bufio"
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// serve answers with a fault where a message has "bad", and with none where it has "later".
func serve(t *testing.T, s *Server) (dial func() peer) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.Tell, s.Connections = func(string) {}, max(s.Connections, 2)
	s.Handle = func(_ context.Context, m *Message) ([]Fault, error) {
		switch text := string(m.Text); {
		case strings.Contains(text, "bad"):
			return []Fault{{BadData, "invalid", "结果: a|b^c\rd"}}, nil
		case strings.Contains(text, "later"):
			return nil, errors.New("the disk is full")
		}
		return nil, nil
	}
	done := make(chan struct{})
	go func() { s.Serve(t.Context(), l); close(done) }()
	t.Cleanup(func() { <-done })
	return func() peer {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return peer{c, bufio.NewReader(c)}
	}
}

type peer struct {
	net.Conn
	in *bufio.Reader
}

func (p peer) send(text string) { _, _ = p.Write([]byte(text)) } // the answer tells

// answer is the next one behind its header; "closed" at the end.
func (p peer) answer() string {
	text, err := p.in.ReadString(endBlock)
	if err != nil {
		return "closed"
	}
	_, rest, _ := strings.Cut(strings.Trim(text, "\x0b\x1c\r"), "\r")
	return rest
}

func framed(id, acks, rest string) string {
	return "\x0bMSH|^~\\&|LIS|L|Q|P|20220110130000||ORU^R01|" + id + "|P|2.5.1|||" + acks + "\r" + rest + "\x1c\r"
}

func TestAnswersAreThoseThatTheHeaderAsksFor(t *testing.T) {
	p := serve(t, &Server{})()
	const refused = `MSA|AE|1|invalid` + "\r" + `ERR|^^^102&invalid||102^Data type error^HL70357|E|invalid|||结果: a\F\b\S\c d`
	for _, c := range [][3]string{
		{"", "", "MSA|AA|1"}, {"AL|NE", "", "MSA|CA|1"}, {"AL|AL", "", "MSA|CA|1"}, {"NE|AL", "", "MSA|AA|1"}, {"SU|NE", "", "MSA|CA|1"},
		{"NE|NE", "", ""}, {"ER|ER", "", ""}, {"NE|NE", "bad", ""}, {"SU|NE", "bad", ""},
		{"", "bad", refused}, {"ER|NE", "bad", strings.Replace(refused, "AE", "CE", 1)},
	} {
		p.send(framed("1", c[0], c[1]) + framed("next", "", "")) // in one read
		if c[2] != "" {
			if got := p.answer(); got != c[2] {
				t.Errorf("%q: %q", c, got)
			}
		}
		if got := p.answer(); got != "MSA|AA|next" {
			t.Fatalf("%q: then %q", c, got)
		}
	}
}

func TestWhatIsNoResultMessageIsRejected(t *testing.T) {
	p, good := serve(t, &Server{})(), framed("1", "", "")
	for text, want := range map[string]string{
		"\x0bhello\x1c\r": "MSA|AR||malformed",
		"\x0b\x1c\r":      "MSA|AR||malformed",
		strings.Replace(good, "|P|2.5", "|T|2.5", 1):          "MSA|AR|1|not_production",
		framed("1", "", strings.Trim(good, "\x0b\x1c\r")):     "MSA|AR|1|malformed",
		strings.Replace(good, `&|`, `&#|`, 1):                 "MSA|AA|1",
		strings.ReplaceAll(good, "|", "!"):                    "MSA!AA!1",
		strings.Replace(good, "ORU^R01|1", "ACK|0", 1) + good: "MSA|AA|1",
	} {
		if p.send(text); !strings.HasPrefix(p.answer(), want) {
			t.Errorf("%q is not answered with %s", text, want)
		}
	}
}

// The second byte of 億 is that of the field separator.
func TestGB18030InPieces(t *testing.T) {
	p := serve(t, &Server{})()
	raw, err := simplifiedchinese.GB18030.NewEncoder().String(strings.Replace(framed("7", "", "bad"), "|L|", "|億检|", 1))
	if err != nil || strings.Count(raw, "|") != strings.Count(framed("", "", ""), "|")+1 {
		t.Fatal(raw, err)
	}
	for i := range len(raw) {
		p.send(raw[i : i+1])
	}
	got, err := simplifiedchinese.GB18030.NewDecoder().String(p.answer())
	if err != nil || !strings.HasPrefix(got, "MSA|AE|7|") || !strings.Contains(got, "结果") {
		t.Error(got, err)
	}
}

func TestAFaultThatMayPassGetsNoAnswer(t *testing.T) {
	dial := serve(t, &Server{FrameTime: time.Hour})
	good := framed("1", "", "")
	for name, text := range map[string]string{
		"the handler's":   framed("1", "", "later"),
		"outside a frame": "POST / HTTP/1.1\r\n\r\n" + good,
		"begun twice":     "\x0bMSH|" + good,
	} {
		p := dial()
		if p.send(text); p.answer() != "closed" {
			t.Errorf("%s: there is an answer", name)
		}
	}
	p := dial()
	if p.send(framed("1", "", strings.Repeat("x", MaxMessage-len(good)+3))); p.answer() != "MSA|AA|1" {
		t.Error("a message of the greatest size is not taken")
	}
	p = serve(t, &Server{FrameTime: time.Millisecond})()
	if p.send("\x0bMSH|"); p.answer() != "closed" {
		t.Error("a frame without an end is answered")
	}
}

func TestAnIdleConnectionGivesWay(t *testing.T) {
	dial := serve(t, &Server{Connections: 2})
	first, _, last := dial(), dial(), dial()
	if last.send(framed("1", "", "")); last.answer() != "MSA|AA|1" || first.answer() != "closed" {
		t.Error("the third connection has not taken the place of the first")
	}
}

type from struct {
	net.Conn
	at string
}

func (f from) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(f.at)) }

func TestWhoIsAdmitted(t *testing.T) {
	s := &Server{Connections: 2, Allow: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/28")}, open: map[net.Conn]time.Time{}}
	for _, c := range []struct {
		at   string
		want bool
	}{{"192.0.2.16:1", false}, {"192.0.2.7:1", true}, {"[::1]:1", true}, {"192.0.2.8:1", false}} {
		if err := s.admit(from{at: c.at}); (err == nil) != c.want {
			t.Errorf("%s: %v", c.at, err)
		}
		s.setIdleSince(from{at: c.at}, time.Time{})
	}
}

func TestEnhancedModeAndAMessageOverTheLimit(t *testing.T) {
	p, large := serve(t, &Server{BothAcks: true})(), strings.Repeat("x", 2*MaxMessage)
	for _, c := range [][3]string{
		{"AL|AL", "", "CA|1 AA|1"}, {"AL|AL", "bad", "CA|1 AE|1"}, {"AL|ER", "", "CA|1"},
		{"", large, "AR|1|too_large"}, {"AL|NE", large, "CR|1|too_large"}, {"AL|AL", large, "CR|1|too_large"}, {"", "", "AA|1"},
	} {
		p.send(framed("1", c[0], c[1]))
		for want := range strings.FieldsSeq(c[2]) {
			if got := p.answer(); !strings.HasPrefix(got, "MSA|"+want) {
				t.Fatalf("%s: %q, want %s", c[0], got, want)
			}
		}
	}
}
