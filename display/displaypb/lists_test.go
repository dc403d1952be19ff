package displaypb_test

import (
	"encoding/hex"
	"reflect"
	"testing"

	"qianma/display/displaypb"
)

// Facts of lists as release 0.3 stores them.
func TestStoredFactsOfListsAreRead(t *testing.T) {
	const one, two = "01000000000000000000000000000000", "02000000000000000000000000000000"
	for stored, want := range map[string]displaypb.Body{
		"5a14" + "5a10" + one + "6001":                                             &displaypb.ListOpened{File: displaypb.ID{1}, Adds: true},
		"5a28" + "12024731" + "4a10" + one + "5210" + two:                          &displaypb.ListOpened{Reference: "G1", Upload: displaypb.ID{1}, Parent: displaypb.ID{2}},
		"ca0222" + "0a10" + one + "1206353230313033" + "180722016b2a0109":          &displaypb.ContactListed{Person: displaypb.Person{1}, Source: "520103", At: 7, KeyID: "k", Sealed: []byte{9}},
		"d20229" + "0a10" + one + "1210" + two + "1a016e2007":                      &displaypb.RowWithdrawn{Person: displaypb.Person{1}, Row: displaypb.ID{2}, Operator: "n", At: 7},
		"da0230" + "0a10" + one + "1210" + two + "1a080100000000000000" + "2007":   &displaypb.RowsSigned{List: displaypb.ID{1}, Digest: displaypb.ID{2}, Rows: []byte{1, 0, 0, 0, 0, 0, 0, 0}, At: 7},
		"e2021b" + "0a10" + one + "12016e" + "180220092807":                        &displaypb.ListSeen{List: displaypb.ID{1}, By: "n", People: 2, Digest: 9, At: 7},
		"ea0236" + "0a10" + one + "1210" + two + "1a10" + one:                      &displaypb.LeadMatched{Person: displaypb.Person{1}, List: displaypb.ID{2}, Restriction: displaypb.ID{1}},
		"ea023e" + "0a10" + one + "1210" + two + "1a10" + one + "2206353230313032": &displaypb.LeadMatched{Person: displaypb.Person{1}, List: displaypb.ID{2}, Restriction: displaypb.ID{1}, Division: "520102"},
		"8a0128" + "0a10" + one + "1210" + two + "4a024731":                        &displaypb.Lead{Person: displaypb.Person{1}, List: displaypb.ID{2}, Reference: "G1"},
		"6a24" + "0a10" + one + "2a10" + two:                                       &displaypb.ListApproved{List: displaypb.ID{1}, Signed: displaypb.ID{2}},
		"6a26" + "0a10" + one + "2a10" + two + "3002":                              &displaypb.ListApproved{List: displaypb.ID{1}, Signed: displaypb.ID{2}, Edition: 2},
	} {
		raw, _ := hex.DecodeString(stored)
		if got, err := displaypb.Decode(raw); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", stored, got, err)
		}
	}
}

func TestAStoredStatementIsRead(t *testing.T) {
	raw, _ := hex.DecodeString("0801" + "1001" + "1801" + "2001" + "2801" + "3001" + "3801" + "4003" + "4a0167" + "5002" + "5a0109")
	want := displaypb.Statement{
		Level: true, From: true, Until: true, Counted: true, EndsWith: true, Adds: true, Enforced: true, Least: displaypb.Orange, Rule: "g", RuleVersion: 2, Restriction: []byte{9},
	}
	var got displaypb.Statement
	if err := got.Decode(raw); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
	if err := got.Decode(append(raw, 0x72, 7, 0x08, 1, 0x12, 1, 'A', 0x18, 9, 0x78, 1)); err != nil || !got.Evidence || !reflect.DeepEqual(got.Others, []displaypb.OtherRow{{Cause: 1, Evidence: "A", LastContact: 9}}) {
		t.Errorf("with others: %+v, %v", got, err)
	}
}
