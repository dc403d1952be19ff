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

func TestTheRowOfATracelessErasureIsRead(t *testing.T) {
	rows := votesOnly{"~r\x9f\x9f\x51\x11\xf7\xb2\x7a\x78": []byte("\x00\x00\x00\x00\x00\x00\x00\x05")}
	if until := TracelessUntil(rows, Person([]byte("0123456789abcdef"))); until != 5 {
		t.Error(until)
	}
}

func TestARestatedCommandIsRead(t *testing.T) {
	stored := []byte("\x9a\x7d\x04swab")
	if d := Decide(votesOnly{}, 0, stored); !Is(stored) || string(d.Fact) != "swab" {
		t.Errorf("%+v", d)
	}
}

func TestAVoteWithLapsedTestsIsRead(t *testing.T) {
	stored := "\x82\x7d\x75\x53" + `{"carrier":"a","carriers":["a"],"number":1,"at":2,"trusted":3,"tests_from":{"0":4}}` + string(make([]byte, 33))
	if v, ok := DecodeVote([]byte(stored)); !ok || v.Preserved[0] != (Preserved{TestsFrom: 4}) || string(v.Fact()) != stored {
		t.Errorf("%+v", v)
	}
}

func TestAnUnevenVoteIsRead(t *testing.T) {
	stored := "\x82\x7d\x50\x4f" + `{"carrier":"a","carriers":["a"],"number":1,"at":2,"trusted":3,"uneven":{"1":4}}`
	if v, ok := DecodeVote([]byte(stored)); !ok || v.Uneven[Tests] != 4 || string(v.Fact()) != stored {
		t.Errorf("%+v", v)
	}
}

// The class 5 is Brief. Release 0.6 reads such a vote, and never writes one.
func TestAVoteWithUnevenFindingsIsRead(t *testing.T) {
	stored := "\x82\x7d\x56\x55" + `{"carrier":"a","carriers":["a"],"number":1,"at":2,"trusted":3,"uneven":{"1":4,"5":6}}`
	if v, ok := DecodeVote([]byte(stored)); !ok || v.Uneven[Tests] != 4 || v.Uneven[Brief] != 6 || string(v.Fact()) != stored {
		t.Errorf("%+v", v)
	}
}
