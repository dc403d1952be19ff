package scan

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"

	"qianma/cluster/retention"
)

// Kind classifies a match. A Tombstone or an Audit match may outlive an erasure; a Copy must not.
type Kind string

// A match that is not recognised as another kind is a Copy.
const (
	Copy      Kind = "copy"
	Tombstone Kind = "tombstone"
	Audit     Kind = "audit"
)

var auditSegment = regexp.MustCompile(`/audit[^/]*/([^/]+/){0,2}[0-9]{16}\.log$`)

func isAudit(path string) bool { return auditSegment.MatchString(filepath.ToSlash(path)) }

var erasureForms = []retention.Erasure{{}, {Measured: 1}, {Traceless: true}, {Measured: 1, Traceless: true}}

// inTombstone reports whether p[at:end] is the person of an erasure.
func inTombstone(p []byte, at, end int) bool {
	ends := func(form retention.Erasure) bool {
		_, ok := retention.DecodeErasure(p[max(0, end-len(form.Fact())):end])
		return ok
	}
	return end-at == len(retention.Person{}) && (slices.ContainsFunc(erasureForms, ends) || inErasureDecision(p[:at]))
}

// inErasureDecision reports whether the bytes before a pseudonym are the start of an encoded displaypb.PersonErased.
// The encoding is: the fact's field tag, a length, the person, and then each linked document.
func inErasureDecision(before []byte) bool {
	const fact, person, joined = "\xca\x04", "\x0a\x10", "\x12\x10"
	ends := func(text string, skip int) bool {
		return bytes.HasSuffix(before[:max(0, len(before)-skip)], []byte(text))
	}
	for ends(joined, 0) {
		before = before[:max(0, len(before)-len(joined)-len(retention.Person{}))]
	}
	return ends(person, 0) && (ends(fact, len(person)+1) || ends(fact, len(person)+2))
}

// isTombstoneKey reports whether the bytes before a pseudonym are the key prefix of an erasure's rows.
func isTombstoneKey(before []byte) bool {
	const timeSize = 8 // the size of the key's time, which is negated and so begins with 0xff 0xff
	return bytes.HasSuffix(before, []byte{retention.Table, 'e'}) ||
		bytes.HasSuffix(before[:max(0, len(before)-timeSize+2)], []byte{retention.Table, 't', 0xff, 0xff})
}
