package identity

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The lengths of a resident number, and of its form before 1999.
const residentLength, oldResidentLength = 18, 15

// ReplaceNumbers returns a text with each resident number replaced. replace gets the number without gaps, in ASCII.
//
// Case numbers are often a county, a date of the 2020s and a serial, which is also the form of a resident number. With
// such a date, a number counts only if its check digit fits. With an earlier date, it also counts if the check digit is
// wrong, or if it is valid and a part of a longer number.
func ReplaceNumbers(text string, replace func(number string) string) string {
	var out []byte
	done, afterDigit := 0, false
	for i, r := range text {
		if len(text)-i < oldResidentLength {
			break
		}
		if i < done {
			continue
		}
		isDigit := digit(narrow(r))
		if isDigit {
			if number, size := numberAt(text[i:], afterDigit); size > 0 {
				out = append(append(out, text[done:i]...), replace(number)...)
				done, isDigit = i+size, false
			}
		}
		afterDigit = isDigit
	}
	if done == 0 {
		return text
	}
	return string(out) + text[done:]
}

// MaskNumbers masks each resident number in a text.
func MaskNumbers(text string) string { return ReplaceNumbers(text, MaskNumber) }

// MaskBytes is MaskNumbers for a field of a fact. It does not change its argument.
func MaskBytes(text []byte) []byte {
	digits := 0
	for _, c := range text {
		if digit(c) || c >= utf8.RuneSelf {
			digits++
		}
	}
	if digits < oldResidentLength {
		return text
	}
	return []byte(MaskNumbers(string(text)))
}

// narrow returns the character of a resident number that r stands for, a space for a gap, and otherwise 0.
func narrow(r rune) byte {
	switch {
	case r >= '0' && r <= '9':
		return byte(r)
	case r >= '０' && r <= '９':
		return byte(r - '０' + '0')
	}
	switch r {
	case 'X', 'x', '×', 'Ｘ', 'ｘ':
		return 'X'
	case ' ', '\u00a0', '\u3000', '-', '－', '—':
		return ' '
	}
	return 0
}

// gapPlaces are the positions where people split a number: after the county, the year, the month, the day and the serial.
var gapPlaces = []int{6, 10, 12, 14, 17}

// numberAt returns the resident number with which a text begins, and its size there. The size is 0 if there is none.
func numberAt(text string, afterDigit bool) (number string, size int) {
	var read [residentLength]byte
	count, following, afterGap, hasGaps := 0, 0, false, false
scan:
	for i, r := range text {
		switch c := narrow(r); {
		case count == residentLength && digit(c) && following < 2:
			following++
		case count == residentLength:
			break scan
		case digit(c), c == 'X' && count == residentLength-1:
			read[count], count, size, afterGap = c, count+1, i+utf8.RuneLen(r), false
		case c == ' ' && !afterGap && slices.Contains(gapPlaces, count):
			afterGap, hasGaps = true, true
		default:
			break scan
		}
	}
	var found bool
	switch n := string(read[:count]); count {
	case oldResidentLength: // it has no check digit, so only years from 1930 count
		found = !afterDigit && !hasGaps && hasProvince(n) && n[6] >= '3' && checkBirthDate("19"+n[6:]) == 0
	case residentLength:
		isValid, isEarlier := mod11(n) == 0, hasProvince(n) && n[6:10] < "2020"
		if afterDigit || following > 1 { // one digit may follow: a typo, or a child's birth order after the guardian's number
			found = isValid && isEarlier && hasBirthDate(n)
		} else {
			found = (isValid && n[0] != '0' || isEarlier) && hasBirthDate(n)
		}
	}
	if !found {
		return "", 0
	}
	return string(read[:count]), size
}

func hasBirthDate(n string) bool {
	return (n[6:8] == "19" || n[6:8] == "20") && checkBirthDate(n[6:]) == 0
}

// hasProvince reports whether a number begins with a province's code of GB/T 2260, or as a foreigner's does.
func hasProvince(n string) bool {
	const lastInRegion = "053764513" // region 1 has the provinces 11 to 15
	return n[0] == '9' || n[1] != '0' && n[1] <= lastInRegion[n[0]-'0'] || n[:2] == "50"
}

// A mask could make two references or barcodes equal, so their numbers are replaced by keyed texts of the same length. The
// kinds keep those texts apart from pseudonyms. None of these constants may ever change.
const (
	DigestPrefix      = "ID_"
	digestKind   Kind = "reference"
	AliasPrefix       = "ID-"
	aliasKind    Kind = "barcode"
)

// Digest returns the keyed text that replaces a document's number in a reference. length is at most 29.
func (h *Hasher) Digest(number string, length int) string {
	return (DigestPrefix + h.Person(Document{Kind: digestKind, Number: number}).String()[len(prefix):])[:length]
}

// HideNumbers returns a reference with a digest in place of each resident number.
func (h *Hasher) HideNumbers(reference string) string {
	return ReplaceNumbers(reference, func(number string) string { return h.Digest(number, len(number)) })
}

// An alias, such as ID-K5WQ2MZT7H-002X, is a resident number's first 14 digits, enciphered, and the rest, which a mask shows too.
const (
	hiddenDigits  = 14
	aliasLetters  = 10 // of 5 bits
	aliasAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
)

// AliasBarcode returns a tube's code with an alias in place of each valid resident number of 18 characters. The code
// stays valid, and keeps its length. A nil Hasher masks the number instead.
func (h *Hasher) AliasBarcode(code string) string {
	for i := 0; i+residentLength <= len(code); i++ {
		number := code[i : i+residentLength]
		if !isBarcodeOfPerson(number) {
			continue
		}
		alias := MaskNumber(number)
		if h != nil {
			digits, _ := strconv.ParseUint(number[:hiddenDigits], 10, 64)
			bits := h.permute(digits, number[hiddenDigits:], 0, 1)
			var letters [aliasLetters]byte
			for i := range letters {
				letters[i] = aliasAlphabet[bits>>(5*i)&31]
			}
			alias = AliasPrefix + string(letters[:]) + "-" + number[hiddenDigits:]
		}
		code = code[:i] + alias + code[i+residentLength:]
	}
	return code
}

// PrintedBarcode undoes AliasBarcode. It leaves every other code as it is.
func (h *Hasher) PrintedBarcode(code string) string {
	for i := 0; h != nil && i+residentLength <= len(code); i++ {
		alias, ok := strings.CutPrefix(code[i:i+residentLength], AliasPrefix)
		if !ok || alias[aliasLetters] != '-' || strings.Trim(alias[:aliasLetters], aliasAlphabet) != "" {
			continue
		}
		var bits uint64
		for i := range aliasLetters {
			bits |= uint64(strings.IndexByte(aliasAlphabet, alias[i])) << (5 * i)
		}
		rest := alias[aliasLetters+1:]
		if number := fmt.Sprintf("%0*d%s", hiddenDigits, h.permute(bits, rest, rounds-1, -1), rest); isBarcodeOfPerson(number) {
			code = code[:i] + number + code[i+residentLength:]
		}
	}
	return code
}

func isBarcodeOfPerson(n string) bool {
	return len(n) == residentLength && allDigits(n[:17]) && hasProvince(n) && hasBirthDate(n) && mod11Digit(n) == narrow(rune(n[17]))
}

const rounds, halfBits = 10, 5 * aliasLetters / 2

// permute is a Feistel network over 50 bits. Its rounds in reverse order undo it.
func (h *Hasher) permute(bits uint64, tweak string, round, step int) uint64 {
	const half = 1<<halfBits - 1
	left, right := bits>>halfBits, bits&half
	for ; round >= 0 && round < rounds; round += step {
		mac := h.Person(Document{Kind: aliasKind, Number: fmt.Sprintf("%d %d %s", round, right, tweak)})
		left, right = right, left^binary.BigEndian.Uint64(mac[:])&half
	}
	return right<<halfBits | left
}
