package main

import (
	"encoding/binary"
	"time"

	"qianma/display/displaypb"
	"qianma/nucleic/nucleicpb"
	"qianma/vaccine/vaccinepb"
)

// subsystem is a program that simulated processes run, with a generator of its commands.
type subsystem struct {
	program string
	command func(n uint64) []byte // the nth command that clients write; all are distinct
}

var subsystems = map[string]subsystem{
	"toy":     {"./chaos/sim/toy", func(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }},
	"nucleic": {"./services/nucleicd/simulated", registered},
	"vaccine": {"./services/vaccined/simulated", dose},
	"display": {"./services/displayd/simulated", declared},
}

// person returns a 16-byte value that looks like a person's ID digest.
func person(n uint64) (p [16]byte) {
	binary.BigEndian.PutUint64(p[:], n*0x9e3779b97f4a7c15) // an odd factor, so that all values are distinct
	binary.BigEndian.PutUint64(p[8:], n*n*0xbf58476d1ce4e5b9)
	return p
}

// registered returns the nth registration. Five consecutive people share a tube for ten.
func registered(n uint64) []byte {
	who := person(n)
	m := nucleicpb.Registered{
		Tube: barcode(n / 5), Person: who[:], Pool: nucleicpb.PoolTen,
		Site: []byte("S-1"), SampledAt: epoch.Add(-6 * time.Hour).UnixMilli(), Channel: nucleicpb.ChannelCode,
	}
	return m.AppendFact(nil)
}

// barcode returns the barcode of the nth tube.
func barcode(n uint64) []byte {
	code := []byte("T000000000")
	for i := len(code) - 1; n > 0; i, n = i-1, n/10 {
		code[i] += byte(n % 10)
	}
	return code
}

func dose(n uint64) []byte {
	return (&vaccinepb.DoseGiven{
		Person: person(n), Dose: 1, Product: "P", Batch: "B", Site: "S-1", Day: int32(epoch.Unix()/86400) - 2,
	}).AppendFact(nil)
}

func declared(n uint64) []byte {
	return displaypb.Append(nil, &displaypb.Declared{Person: person(n), At: epoch.Add(-6 * time.Hour).UnixMilli()})
}
