package code

import (
	"strings"
	"testing"
)

func TestAnUnknownReachIsNoDate(t *testing.T) {
	if unknown, known := describeAsOf(0), describeAsOf(1646136000); !strings.Contains(unknown, "not known") || !strings.Contains(known, "2022-03-0") {
		t.Errorf("%q, %q", unknown, known)
	}
}
