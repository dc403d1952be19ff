package peer

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Export is today's file, with all that is current.
func (p *Peer) Export() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, rows := In(0), map[string][]any{}
	for _, f := range p.asking {
		switch {
		case f.Until <= now:
		case f.Ended:
			rows["ends"] = append(rows["ends"], End{f.Handle})
		default:
			rows["questions"] = append(rows["questions"], f.Question)
		}
	}
	for _, f := range p.answering {
		if f.Until > now && !f.Ended {
			rows["statements"] = append(rows["statements"], p.state(f.Question, now))
		}
	}
	var messages []Message
	for _, kind := range []string{"questions", "ends", "statements"} {
		for some := range slices.Chunk(rows[kind], maxRows) {
			messages = append(messages, p.Message(kind, some...))
		}
	}
	return p.File(now, messages...)
}

// File dates messages, and writes them with their manifest.
func (p *Peer) File(at Time, messages ...Message) string {
	var file strings.Builder
	digest := sha256.New()
	for _, m := range slices.Concat(messages, []Message{p.Message("manifest")}) {
		if m.SentAt, m.Day = at, at.Day(); m.Type == "manifest" {
			m.Digest = hex.EncodeToString(digest.Sum(nil))
		}
		envelope := p.Seal(m)
		digest.Write(envelope)
		fmt.Fprintln(&file, base64.StdEncoding.EncodeToString(envelope))
	}
	return file.String()
}

// Import checks a whole file, then takes its rows. It returns the messages before the manifest.
func (p *Peer) Import(file string) (messages []Message, err error) {
	digest, lines := sha256.New(), strings.Split(strings.TrimSuffix(file, "\n"), "\n")
	for i, line := range lines {
		envelope, err := base64.StdEncoding.DecodeString(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		switch m, refused := p.open(envelope, Term); {
		case refused != nil:
			return nil, fmt.Errorf("line %d: %w", i+1, refused)
		case m.Day != m.SentAt.Day():
			return nil, fmt.Errorf("line %d was not sent on its day", i+1)
		case i < len(lines)-1 && takers[m.Type] != nil:
			messages = append(messages, m)
		case i < len(lines)-1 || m.Type != "manifest" || m.Digest != hex.EncodeToString(digest.Sum(nil)):
			return nil, errors.New("the file is not rows followed by their manifest")
		}
		digest.Write(envelope)
	}
	for _, m := range messages {
		p.take(m)
	}
	return messages, nil
}
