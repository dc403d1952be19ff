package main

import (
	"encoding/binary"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/tetratelabs/wazero/api"

	"qianma/cluster/simulated/contract"
)

var le = binary.LittleEndian

// The simulation implements these parts of WASI itself: time, randomness, polling, and standard input, on which
// processes receive messages from the host.
const (
	wasiOK    = 0
	wasiAgain = 6
	wasiBad   = 8
)

var wasiCalls = map[string]call{
	"clock_time_get": {"ili", "i", func(in *instance, mem api.Memory, s []uint64) {
		if s[0] == 0 {
			mem.WriteUint64Le(uint32(s[2]), uint64(in.wallClock()))
		} else {
			mem.WriteUint64Le(uint32(s[2]), uint64(in.tick()-in.began)+1)
		}
		s[0] = wasiOK
	}},
	"random_get": {"ii", "i", func(in *instance, mem api.Memory, s []uint64) {
		_, _ = in.random.Read(memoryAt(mem, s[0], s[1]))
		s[0] = wasiOK
	}},
	"sched_yield":         {"", "i", func(in *instance, _ api.Memory, s []uint64) { in.tick(); s[0] = wasiOK }},
	"poll_oneoff":         {"iiii", "i", pollOneOff},
	"fd_read":             {"iiii", "i", fdRead},
	"fd_fdstat_get":       {"ii", "i", fdStat},
	"fd_fdstat_set_flags": {"ii", "i", func(_ *instance, _ api.Memory, s []uint64) { s[0] = wasiOK }},
}

func fdStat(_ *instance, mem api.Memory, s []uint64) {
	if s[0] > 2 {
		s[0] = wasiBad
		return
	}
	const characterDevice, nonblock = 2, 4
	out := memoryAt(mem, s[1], 24)
	clear(out)
	out[0] = characterDevice
	if s[0] == 0 {
		out[2] = nonblock
	}
	le.PutUint64(out[8:], ^uint64(0))
	s[0] = wasiOK
}

func fdRead(in *instance, mem api.Memory, s []uint64) {
	if s[0] != 0 {
		s[0] = wasiBad
		return
	}
	if len(in.inbox) == 0 {
		s[0] = wasiAgain
		return
	}
	n := 0
	for i := range s[2] {
		v := memoryAt(mem, s[1]+8*i, 8)
		n += copy(memoryAt(mem, uint64(le.Uint32(v)), uint64(le.Uint32(v[4:]))), in.inbox[n:])
	}
	if in.inbox = in.inbox[n:]; len(in.inbox) == 0 {
		in.inbox = nil
	}
	mem.WriteUint32Le(uint32(s[3]), uint32(n))
	s[0] = wasiOK
}

// pollOneOff implements poll_oneoff: the process waits for a timeout or for its standard input.
func pollOneOff(in *instance, mem api.Memory, s []uint64) {
	const clock, read = 0, 1
	subs := memoryAt(mem, s[0], 48*s[2])
	timeout, reads := time.Duration(-1), false
	for i := 0; i < len(subs); i += 48 {
		switch subs[i+8] {
		case clock:
			timeout = time.Duration(min(le.Uint64(subs[i+24:]), 1<<62))
		case read:
			reads = true
		}
	}
	in.tick()
	if timeout != 0 && !(reads && len(in.inbox) > 0) {
		until := time.Duration(-1)
		if timeout > 0 {
			until = in.now + timeout
		}
		in.park(until, reads)
	}
	happened := func(i int) bool { return subs[i+8] == read && len(in.inbox) > 0 || subs[i+8] == clock }
	n := uint64(0)
	for i := 0; i < len(subs); i += 48 {
		if !happened(i) {
			continue
		}
		out := memoryAt(mem, s[1]+32*n, 32)
		clear(out)
		copy(out, subs[i:i+8])
		out[10] = subs[i+8]
		if subs[i+8] == read {
			le.PutUint64(out[16:], uint64(len(in.inbox)))
		}
		n++
	}
	mem.WriteUint32Le(uint32(s[3]), uint32(n))
	s[0] = wasiOK
}

// hostCalls implements the imports of cluster/simulated/host_wasip1.go. Each call reads its arguments from the stack s,
// in the order of that file's declaration, and writes its result to s[0]. A string or a byte slice takes two slots.
var hostCalls = map[string]call{
	"dial": {"ii", "l", func(in *instance, mem api.Memory, s []uint64) {
		s[0] = in.h.w.network.dial(in, string(memoryAt(mem, s[0], s[1])))
	}},
	"send": {"lii", "", func(in *instance, mem api.Memory, s []uint64) {
		p := append([]byte(nil), memoryAt(mem, s[1], s[2])...)
		in.h.w.hashValues('s', uint64(in.tick()), s[0], xxhash.Sum64(p))
		in.h.w.network.send(in, s[0], contract.Data, p)
	}},
	"hangup": {"l", "", func(in *instance, _ api.Memory, s []uint64) { in.h.w.network.send(in, s[0], contract.Closed, nil) }},
	"answer": {"lii", "", func(in *instance, mem api.Memory, s []uint64) {
		p := append([]byte(nil), memoryAt(mem, s[1], s[2])...)
		in.h.w.hashValues('a', uint64(in.tick()), s[0], xxhash.Sum64(p))
		in.h.w.traffic.answered(in, s[0], p)
	}},
	"publish": {"iiiilii", "l", func(in *instance, mem api.Memory, s []uint64) {
		block := append([]byte(nil), memoryAt(mem, s[5], s[6])...)
		in.tick()
		if in.h.w.broker.publish(in, string(memoryAt(mem, s[0], s[1])), string(memoryAt(mem, s[2], s[3])), s[4], block) {
			s[0] = 0
		} else {
			s[0] = ^uint64(0)
		}
	}},
	"published": {"ii", "l", func(in *instance, mem api.Memory, s []uint64) {
		road := in.h.w.broker
		if s[0] = road.last[string(memoryAt(mem, s[0], s[1]))]; road.down > 0 {
			s[0] = ^uint64(0)
		}
	}},
	"open": {"iii", "l", func(in *instance, mem api.Memory, s []uint64) {
		s[0] = uint64(in.open(int(s[0]), string(memoryAt(mem, s[1], s[2]))))
	}},
	"close": {"l", "", func(in *instance, _ api.Memory, s []uint64) { delete(in.files, int64(s[0])) }},
	"read": {"llii", "l", func(in *instance, mem api.Memory, s []uint64) {
		data := in.files[int64(s[0])].data
		s[0] = uint64(copy(memoryAt(mem, s[2], s[3]), data[min(s[1], uint64(len(data))):]))
	}},
	"write": {"llii", "l", func(in *instance, mem api.Memory, s []uint64) {
		s[0] = uint64(in.write(in.files[int64(s[0])], int(s[1]), memoryAt(mem, s[2], s[3])))
	}},
	"size":    {"l", "l", func(in *instance, _ api.Memory, s []uint64) { s[0] = uint64(len(in.files[int64(s[0])].data)) }},
	"syncing": {"l", "l", func(in *instance, _ api.Memory, s []uint64) { s[0] = uint64(in.h.disk.syncDuration()) }},
	"sync":    {"l", "l", func(in *instance, _ api.Memory, s []uint64) { s[0] = uint64(in.sync(in.files[int64(s[0])])) }},
	"change": {"iiiii", "l", func(in *instance, mem api.Memory, s []uint64) {
		s[0] = uint64(in.change(int(s[0]), string(memoryAt(mem, s[1], s[2])), string(memoryAt(mem, s[3], s[4]))))
	}},
	"list": {"iiii", "l", func(in *instance, mem api.Memory, s []uint64) {
		names, n := in.h.disk.list(string(memoryAt(mem, s[0], s[1])))
		if n >= 0 {
			n = int64(len(names))
			copy(memoryAt(mem, s[2], s[3]), names)
		}
		s[0] = uint64(n)
	}},
	"stat": {"ii", "l", func(in *instance, mem api.Memory, s []uint64) {
		s[0] = uint64(in.h.disk.stat(string(memoryAt(mem, s[0], s[1]))))
	}},
}
