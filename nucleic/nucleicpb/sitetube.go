package nucleicpb

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

// The lengths of the parts of a SiteTube. With their hyphen they fill the 32 bytes of a tube's code.
const (
	siteTagSize   = 8
	numberSizeMax = 23
	numberKept    = 10 // bytes kept of a longer number
)

// SiteTube returns the code of a tube whose printed number is unique only at its site, such as a hospital's date
// and serial. The code is SiteTubePrefix(number), followed by a digest of the site's ID. Such codes are stored,
// so the function never changes.
func SiteTube(site, number string) string {
	return string(AppendSiteTube(make([]byte, 0, numberSizeMax+1+siteTagSize), []byte(site), []byte(number)))
}

// AppendSiteTube appends a SiteTube to dst.
func AppendSiteTube(dst, site, number []byte) []byte {
	return appendDigest(appendPrefix(dst, number), site, siteTagSize)
}

// SiteTubePrefix returns how the SiteTube of a number begins at every site: with the number and a hyphen.
// The end of a number that is too long for that is replaced with a digest.
func SiteTubePrefix(number string) string {
	return string(appendPrefix(nil, []byte(number)))
}

func appendPrefix(dst, number []byte) []byte {
	if len(number) > numberSizeMax {
		return append(appendDigest(append(dst, number[:numberKept]...), number, numberSizeMax-numberKept), '-')
	}
	return append(append(dst, number...), '-')
}

// CutSiteTube returns the SiteTubePrefix in a code, and reports whether the code has the form of a SiteTube.
func CutSiteTube(code string) (prefix string, ok bool) {
	end := len(code) - siteTagSize
	if end < 1 || code[end-1] != '-' {
		return "", false
	}
	return code[:end], true
}

// NumberOf returns the number in a code, and reports whether the code has the form of a SiteTube. A long number comes
// back as SiteTubePrefix has shortened it.
func NumberOf(code string) (number string, ok bool) {
	prefix, ok := CutSiteTube(code)
	return strings.TrimSuffix(prefix, "-"), ok
}

// IsSiteTube reports whether a code is a SiteTube of the site.
func IsSiteTube(code, site string) bool {
	prefix, ok := CutSiteTube(code)
	return ok && code[len(prefix):] == string(appendDigest(nil, []byte(site), siteTagSize))
}

func appendDigest(dst, text []byte, size int) []byte {
	sum := sha256.Sum256(text)
	var encoded [16]byte
	base32.StdEncoding.Encode(encoded[:], sum[:10])
	return append(dst, encoded[:size]...)
}
