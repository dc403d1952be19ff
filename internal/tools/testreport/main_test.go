package main

import (
	"strings"
	"testing"
)

func TestFailuresAreShownAndPassesAreQuiet(t *testing.T) {
	const events = `
{"Action":"build-output","Output":"syntax error\n"}
{"Action":"output","Package":"p","Test":"TestGood","Output":"noise\n"}
{"Action":"output","Package":"p","Test":"TestBad","Output":"got 1, want 2\n","OutputType":"error"}
{"Action":"output","Package":"p","Test":"TestBad","Output":"  in row 3\n","OutputType":"error-continue"}
{"Action":"output","Package":"p","Test":"TestBad","Output":"a log\n"}
{"Action":"pass","Package":"p","Test":"TestGood","Elapsed":2}
{"Action":"fail","Package":"p","Test":"TestBad","Elapsed":3}
{"Action":"output","Package":"p","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"fail","Package":"p"}`
	const want = "syntax error\ngot 1, want 2\n  in row 3\na log\npanic: test timed out\n" +
		"slow    3.0s  p TestBad\nslow    2.0s  p TestGood\n" +
		"FAILED p TestBad\nFAILED     got 1, want 2\nFAILED     in row 3\nFAILED p \nFAILED     panic: test timed out\n"
	var got strings.Builder
	if err := run(strings.NewReader(events), &got, false); err != nil || got.String() != want {
		t.Errorf("%v: got\n%swant\n%s", err, &got, want)
	}
}
