// Package mllp takes messages of HL7 version 2 over the minimal lower layer protocol, and
// acknowledges them as their headers ask.
//
// The server acknowledges a message only after its handler has returned, and handles the messages of a
// connection in order. After a temporary failure it closes the connection without an acknowledgement: senders
// disagree on whether to retry after a negative acknowledgement, but all retry after a closed connection.
package mllp

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"
)

// The bytes that frame a message.
const (
	startBlock = 0x0b
	endBlock   = 0x1c
)

const (
	MaxMessage = 1 << 20
	FrameTime  = 30 * time.Second
)

// Server answers the messages of its connections.
type Server struct {
	// Handle processes a message. Faults refuse all or part of it. An error closes the connection without an
	// acknowledgement.
	Handle func(context.Context, *Message) ([]Fault, error)
	// Tell logs why a connection was closed or a message refused. The text quotes only the message's control id.
	Tell func(string)

	// BothAcks sends the accept and then the application acknowledgement if a message asks for both.
	BothAcks bool

	Allow       []netip.Prefix // the networks that may connect, in addition to loopback
	Connections int            // the maximum; a further connection evicts the longest idle connection
	FrameTime   time.Duration  // if 0, the constant FrameTime

	mu   sync.Mutex
	open map[net.Conn]time.Time // when each connection became idle; zero during a message
}

// Serve returns when ctx has ended, and no handler runs any more.
func (s *Server) Serve(ctx context.Context, l net.Listener) {
	s.open = map[net.Conn]time.Time{}
	var served sync.WaitGroup
	defer served.Wait()
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	for {
		c, err := l.Accept()
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil: // for example, out of file descriptors
			s.Tell(err.Error())
			select {
			case <-time.After(time.Second):
			case <-ctx.Done():
			}
			continue
		}
		if err := s.admit(c); err != nil {
			s.close(c, err)
			continue
		}
		served.Go(func() { s.close(c, s.serve(ctx, c)) })
	}
}

func host(c net.Conn) netip.Addr {
	from, _ := netip.ParseAddrPort(c.RemoteAddr().String()) // an invalid address matches no network
	return from.Addr().Unmap().WithZone("")
}

// admit registers a connection, or returns why it is refused.
func (s *Server) admit(c net.Conn) error {
	if from := host(c); !from.IsLoopback() && !slices.ContainsFunc(s.Allow, func(p netip.Prefix) bool { return p.Contains(from) }) {
		return errors.New("its address is not allowed")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.open) >= s.Connections {
		var idlest net.Conn
		for other, since := range s.open {
			if !since.IsZero() && (idlest == nil || since.Before(s.open[idlest])) {
				idlest = other
			}
		}
		if idlest == nil {
			return fmt.Errorf("%d others are sending", len(s.open))
		}
		delete(s.open, idlest)
		_ = idlest.Close() // its sender connects again with its next message
	}
	s.open[c] = time.Now()
	return nil
}

func (s *Server) setIdleSince(c net.Conn, idleSince time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.open[c]; ok {
		s.open[c] = idleSince
	}
}

func (s *Server) close(c net.Conn, why error) {
	s.mu.Lock()
	delete(s.open, c)
	s.mu.Unlock()
	if why != nil && !errors.Is(why, net.ErrClosed) {
		s.Tell(fmt.Sprintf("a connection from %s is closed without an answer: %v", host(c), why))
	}
	_ = c.Close() // nothing is left to write
}

// serve reads and acknowledges the messages of one connection.
func (s *Server) serve(ctx context.Context, c net.Conn) error {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	in, limit := bufio.NewReader(c), cmp.Or(s.FrameTime, FrameTime)
	for {
		switch b, err := in.ReadByte(); {
		case err != nil:
			return nil // the sender has left between two messages
		case b == '\r', b == '\n', b == ' ', b == 0:
			continue
		case b != startBlock: // this keeps a web page from delivering a message inside an HTTP request
			return errors.New("it sent something outside a frame; a message stands between the bytes 0x0B and 0x1C 0x0D")
		}
		if err := s.serveMessage(ctx, c, in, limit); err != nil {
			return err
		}
	}
}

// serveMessage reads and acknowledges one message, whose start byte has been read.
func (s *Server) serveMessage(ctx context.Context, c net.Conn, in *bufio.Reader, limit time.Duration) error {
	s.setIdleSince(c, time.Time{})
	_ = c.SetDeadline(time.Now().Add(limit)) // if this fails, so does the read
	raw, err := readFrame(in)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("a frame did not end within %s", limit)
	}
	if err != nil {
		return err
	}
	answer, err := s.answer(ctx, raw)
	if err == nil && answer != nil {
		_ = c.SetDeadline(time.Now().Add(limit))
		_, err = c.Write(answer)
	}
	if err != nil {
		return err
	}
	_ = c.SetDeadline(time.Time{})
	s.setIdleSince(c, time.Now())
	return nil
}

// readFrame reads a message after its start byte. It truncates an oversized message to MaxMessage+1 bytes.
func readFrame(in *bufio.Reader) (raw []byte, _ error) {
	for {
		part, err := in.ReadSlice(endBlock)
		if err == nil {
			part = part[:len(part)-1]
		}
		raw = append(raw, part[:min(len(part), MaxMessage+1-len(raw))]...)
		switch {
		case slices.Contains(part, startBlock):
			return nil, errors.New("a frame begins inside another")
		case err == nil:
			return raw, nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return nil, fmt.Errorf("a frame was cut off: %w", err)
		}
	}
}

// answer handles a message, and returns the framed acknowledgements, or nil if none is wanted.
func (s *Server) answer(ctx context.Context, raw []byte) ([]byte, error) {
	tooLarge := len(raw) > MaxMessage
	if tooLarge { // whole segments, so that no character is cut in two
		raw = raw[:bytes.LastIndexAny(raw, "\r\n")+1]
	}
	m, faults := parse(raw)
	if tooLarge {
		faults = []Fault{{TooLarge, "too_large", fmt.Sprintf("the message is larger than %d MiB; send it without its attachments", MaxMessage>>20)}}
	}
	if m.component(9, 1) == "ACK" {
		return nil, nil
	}
	if faults == nil {
		var err error
		if faults, err = s.Handle(ctx, m); err != nil {
			return nil, err
		}
	}
	if len(faults) > 0 {
		s.Tell(fmt.Sprintf("the message %q has %s", m.ControlID(), faults[0].Code))
	}
	var frames []byte
	for _, code := range m.answerCodes(faults, s.BothAcks) {
		frames = slices.Concat(frames, []byte{startBlock}, m.acknowledge(code, faults, time.Now()), []byte{endBlock, '\r'})
	}
	return frames, nil
}
