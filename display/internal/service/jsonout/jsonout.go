// Package jsonout appends JSON values without allocating, for answers that are written for every code.
package jsonout

import (
	"encoding/json/jsontext"
	"strconv"
)

// Seconds writes milliseconds as seconds, without zeros at the end of the fraction.
func Seconds(b []byte, ms int64) []byte {
	if ms < 0 {
		b = append(b, '-')
		ms = -ms
	}
	b = strconv.AppendInt(b, ms/1000, 10)
	ms %= 1000
	if ms > 0 {
		for b = append(b, '.'); ms > 0; ms = ms % 100 * 10 {
			b = append(b, byte('0'+ms/100))
		}
	}
	return b
}

// String quotes s as JSON.
func String(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // what is not UTF-8 becomes the replacement character
	return b
}

// Quoted appends the output of fn as a JSON string. It copies nothing unless the text needs escaping, which is rare.
func Quoted(b []byte, fn func([]byte) []byte) []byte {
	b = append(b, '"')
	start := len(b)
	b = fn(b)
	for _, x := range b[start:] {
		if x < ' ' || x == '"' || x == '\\' {
			text := string(b[start:])
			return String(b[:start-1], text)
		}
	}
	return append(b, '"')
}
