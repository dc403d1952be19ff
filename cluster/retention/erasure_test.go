package retention

import "testing"

func TestBothFormsOfAnErasureAreRead(t *testing.T) {
	const who, zeros = "0123456789abcdef", "\x00\x00\x00\x00\x00\x00\x00"
	stored := []byte("\x8a\x7d\x20" + zeros + "\x02" + zeros + "\x09" + who + "\x8a\x7d\x18" + zeros + "\x05" + who)
	late, rest, _ := CutErasure(stored)
	early, rest, ok := CutErasure(rest)
	if !ok || len(rest) > 0 || string(append(late.Fact(), early.Fact()...)) != string(stored) {
		t.Fatalf("%v and %v", late, early)
	}
	if both := late.With(early); late.Covers(5, 10) || !both.Covers(5, 10) || both.Covers(6, 10) || !both.Covers(6, 9) {
		t.Errorf("together they are %v", both)
	}
}

func TestATracelessErasureIsRead(t *testing.T) {
	const stored = "\x8a\x7d\x19\x01\x00\x00\x00\x00\x00\x00\x00\x050123456789abcdef"
	if e, ok := DecodeErasure([]byte(stored)); !ok || !e.Traceless || e.Until != 5 || string(e.Fact()) != stored {
		t.Errorf("%+v", e)
	}
}
