package textfile

import (
	"strings"
	"testing"

	"qianma/cluster/problem"
)

func TestDecode(t *testing.T) {
	long := strings.Repeat("a,b\r\n", 5000)
	for raw, want := range map[string]string{
		"":                         "",
		"湖南\ufffd":                 "湖南\ufffd",
		"\ufeff湖南":                 "湖南",
		"\xba\xfe\xc4\xcf":         "湖南",
		long + "\xba\xfe\xc4\xcf":  long + "湖南",
		"\xff\xfe\x56\x6e\x57\x53": "湖南",
		"\xfe\xff\x6e\x56\x53\x57": "湖南",
	} {
		if got, err := Decode([]byte(raw)); err != nil || string(got) != want {
			t.Errorf("%.20q: got %.20q, %v", raw, got, err)
		}
	}
}

func TestUndecodableBytesAreRefusedWithTheirLine(t *testing.T) {
	for name, raw := range map[string]string{
		"UTF-8":        "湖南省,\n长沙市,\n湖\xe5\x8d,\n",
		"marked UTF-8": "\ufeff湖南省,\n长沙市,\n湖\xe5\x8d,\n",
		"GB18030":      "\xba\xfe,\r\n\xc4\xcf,\r\n\xba,\r\n",
		"HL7":          "MSH\rPID\rOBX|\xff\r",
	} {
		_, err := Decode([]byte(raw))
		if !problem.Is(err, problem.Malformed) || !strings.Contains(err.Error(), "line 3 ") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
