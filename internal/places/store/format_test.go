package store

import (
	"bytes"
	"encoding/hex"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"qianma/cluster/machine/machinetest"
	"qianma/internal/places/daykeys"
	"qianma/internal/places/factpb"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/facts-0.3.txt anew")

// The sample has each kind with every field set. Its key seals nothing else.
func TestFactsOfRelease03KeepTheirMeaning(t *testing.T) {
	p, m := factpb.Person{1}, Rules{}
	bodies := []factpb.Body{
		&factpb.Consent{Person: p, Purpose: "venues", Agreed: true, After: 2, At: 3},
		&factpb.Venue{County: "520103", Code: "a", Until: 2, Name: "b", Type: "shop", Minutes: 3, Ended: true, Operator: "c", At: 4},
		&factpb.Tally{Day: 2, Office: "520103", Name: "a", Refused: true, Found: 3},
		&factpb.Stay{Person: p, City: "510100", Type: "rail", Source: "a", Detail: "b"},
		&factpb.Disowned{Person: p, City: "510100"},
		&factpb.Visit{Person: p, At: 2, Received: 3, Venue: "a", Type: "shop", Minutes: 4, Cell: 5},
		&factpb.Asked{Person: p, Search: "a", Office: "520103", SampledAt: 2, Metres: 3, Operator: "b", At: 4},
		&factpb.Ran{Search: "a", Approver: "b", At: 2, Whole: true},
		&factpb.Found{Person: p, Search: "a", Office: "520103", Stay: "b", Type: "shop", At: 2},
		&factpb.Outbreaks{From: 2, Until: 3, Revision: 4},
	}
	dir := t.TempDir()
	_ = os.WriteFile(filepath.Join(dir, "4b4b33140ff5a25a.key"), bytes.Repeat([]byte("K"), 34), 0o600)
	keys, _, err := daykeys.Load(dir)
	if len(keys) != 1 {
		t.Fatal("the key's file is not read", err)
	}
	const path = "testdata/facts-0.3.txt"
	sample, _ := os.ReadFile(path)
	if *rewrite {
		sample = nil
		for i, body := range bodies {
			sample = fmt.Appendf(sample, "%x\n", Record{Group: "g", Name: fmt.Sprint(i), Index: fmt.Sprint(i), Body: body}.Seal(keys[0]))
		}
		t.Log(os.WriteFile(path, sample, 0o644))
	}
	rows := machinetest.NewMem()
	for line := range strings.FieldsSeq(string(sample)) {
		if fact, _ := hex.DecodeString(line); m.Fold(rows, fact) != nil || bytes.Contains(fact, p[:]) {
			t.Error("not folded, or not sealed:", line)
		}
	}
	for i, want := range bodies {
		if got := Indexed[factpb.Body](Held{rows, keys}, fmt.Sprint(i)); len(got) != 1 || !reflect.DeepEqual(got[0], want) {
			t.Errorf("%v is read as %v", want, got)
		}
	}
}

func TestTheTimesOfCovidKeepTheirMeaning(t *testing.T) {
	sample, _ := hex.DecodeString("5a0a08021003180420052806")
	if got := factpb.Decode(sample); !reflect.DeepEqual(got, &factpb.Outbreaks{From: 2, Until: 3, Revision: 4, CovidFrom: 5, CovidUntil: 6}) {
		t.Errorf("it is read as %v", got)
	}
}

func TestTheRunOfAMeetingKeepsItsMeaning(t *testing.T) {
	sample, _ := hex.DecodeString("52160a100100000000000000000000000000000030023803")
	if got := factpb.Decode(sample); !reflect.DeepEqual(got, &factpb.Found{Person: factpb.Person{1}, At: 2, RanAt: 3}) {
		t.Errorf("it is read as %v", got)
	}
}
