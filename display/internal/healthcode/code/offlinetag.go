package code

import (
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"time"

	"qianma/display/token"
)

// offlineTag describes an offline token. The phone sends it back, so that any display can tell
// whether the token is still good without keeping anything. It is not signed: a phone that
// changes it only decides when it gets its own next token.
type offlineTag struct {
	issued  uint32 // Unix seconds; 0: the phone has no token
	content uint32 // checksum of the person, colour and times that the token depends on
	stale   bool   // the token says that its data is old
}

// An encoded tag has issued and content in four big-endian bytes each, and then one byte for stale.
const (
	tagContentOffset = 4
	tagStaleOffset   = 8
	offlineTagSize   = 9
)

// tagOffline returns the tag that an offline token would have if it were signed now. Call it after Judge.
func (c *Evaluation) tagOffline(holder string) offlineTag {
	v := &c.Verdict
	content := c.body[:0] // the body is written later
	content = append(content, byte(v.Level), byte(v.Colour), bit(v.Managed), bit(holder != ""))
	content = append(content, c.Who[:]...)
	content = binary.BigEndian.AppendUint64(content, uint64(c.negativeSampled()))
	if c.statesValidity() {
		content = binary.BigEndian.AppendUint64(content, uint64(c.validUntil()))
	}
	if start := c.nextRestriction(); start != 0 {
		content = binary.BigEndian.AppendUint64(content, uint64(start))
	}
	return offlineTag{issued: uint32(c.Input.Now / 1000), content: crc32.ChecksumIEEE(content), stale: c.staleAtGate()}
}

// renewOfflineAfter is short, so that the day's last opening leaves a token that outlasts the next morning.
const renewOfflineAfter = time.Hour

// replaces reports whether the phone needs a new offline token with the tag t in place of its saved token.
func (t offlineTag) replaces(saved offlineTag) bool {
	age := time.Duration(int64(t.issued)-int64(saved.issued)) * time.Second
	due := age.Abs() >= renewOfflineAfter
	if t.stale && !saved.stale { // a gate trusts the saved token more, so the phone keeps it for longer
		due = age.Abs() >= token.Offline.Life()/2
	}
	fresher := saved.stale && !t.stale
	return due || fresher || t.content != saved.content
}

func (t offlineTag) append(dst []byte) []byte {
	var raw [offlineTagSize]byte
	binary.BigEndian.PutUint32(raw[:], t.issued)
	binary.BigEndian.PutUint32(raw[tagContentOffset:], t.content)
	raw[tagStaleOffset] = bit(t.stale)
	return hex.AppendEncode(dst, raw[:])
}

// parseOfflineTag decodes a tag. It returns the zero tag for invalid text, so that the phone gets a new token.
func parseOfflineTag(text string) offlineTag {
	var raw [offlineTagSize]byte
	if len(text) != hex.EncodedLen(len(raw)) {
		return offlineTag{}
	}
	if _, err := hex.Decode(raw[:], []byte(text)); err != nil {
		return offlineTag{}
	}
	return offlineTag{issued: binary.BigEndian.Uint32(raw[:]), content: binary.BigEndian.Uint32(raw[tagContentOffset:]), stale: raw[tagStaleOffset] != 0}
}

func bit(set bool) byte {
	if set {
		return 1
	}
	return 0
}
