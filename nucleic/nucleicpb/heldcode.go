package nucleicpb

import (
	"bytes"
	"cmp"
	"slices"
)

// A rejected positive is stored under a held code: a SiteTube of HeldNumber, whose suffix begins with a cause.

// The causes of rejection, as they appear in a held code.
const (
	CauseSites   = "SITES" // several sites use the number
	CausePatient = "OTHER" // the tube holds other people than the named patient
	CauseFault   = "FAULT" // something else is wrong with the row
)

// CauseOf returns the cause that a code names, or "" if it is no held code.
func CauseOf(code string) string {
	prefix, hasSuffix := CutSiteTube(code)
	if !hasSuffix {
		return ""
	}
	switch cause := code[len(prefix):][:len(CauseFault)]; cause {
	case CauseSites, CausePatient, CauseFault:
		return cause
	}
	return ""
}

// IsHeldCode reports whether a rejected positive is stored under the code.
func IsHeldCode(code string) bool { return CauseOf(code) != "" }

// HeldNumber returns a rejected row's tube number without the bytes that a code cannot contain, or "NONE" if none remain.
func HeldNumber(sent []byte) string {
	isForeign := func(b byte) bool { return !IsInTubeCode(b) }
	return cmp.Or(string(slices.DeleteFunc(bytes.Clone(sent), isForeign)), "NONE")
}

// IsInTubeCode reports whether a byte is allowed in a tube's code.
func IsInTubeCode(b byte) bool {
	return '0' <= b && b <= '9' || 'A' <= b && b <= 'Z' || 'a' <= b && b <= 'z' || b == '-'
}
