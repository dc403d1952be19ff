package nucleicpb

import (
	"crypto/sha256"
	"encoding/base32"
)

// The lengths of the parts of a SiteTube. With their hyphen they fill the 32 bytes of a tube's code.
const (
	siteTagSize   = 8
	numberSizeMax = 23
	numberKept    = 10 // of a longer number
)

// SiteTube returns the code of a tube whose printed number is unique only at its site, such as a hospital's date
// and serial. The code is SiteTubePrefix(number), followed by a digest of the site's ID. Such codes are stored,
// so the function never changes.
func SiteTube(site, number string) string {
	return SiteTubePrefix(number) + digest(site, siteTagSize)
}

// SiteTubePrefix returns how the SiteTube of a number begins at every site: with the number and a hyphen.
// The end of a number that is too long for that is replaced with a digest.
func SiteTubePrefix(number string) string {
	if len(number) > numberSizeMax {
		number = number[:numberKept] + digest(number, numberSizeMax-numberKept)
	}
	return number + "-"
}

// CutSiteTube returns the SiteTubePrefix in a code, and reports whether the code has the form of a SiteTube.
func CutSiteTube(code string) (prefix string, ok bool) {
	end := len(code) - siteTagSize
	if end < 1 || code[end-1] != '-' {
		return "", false
	}
	return code[:end], true
}

// IsSiteTube reports whether a code is a SiteTube of the site.
func IsSiteTube(code, site string) bool {
	prefix, ok := CutSiteTube(code)
	return ok && code[len(prefix):] == digest(site, siteTagSize)
}

func digest(text string, size int) string {
	sum := sha256.Sum256([]byte(text))
	return base32.StdEncoding.EncodeToString(sum[:])[:size]
}
