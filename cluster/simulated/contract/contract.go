// Package contract defines the messages between a simulated process and the host of the simulation.
//
// The host writes frames to the process's standard input; the process calls the
// host's functions (cluster/simulated). The host decides when either happens.
package contract

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"qianma/cluster/fact"
	"qianma/cluster/machine"
	"qianma/cluster/retention"
)

// Boot is a process's one argument, as JSON.
type Boot struct {
	Name      string
	Carrier   string
	Subsystem string
	Peers     []string
	Other     string          // the other carrier; "" for none
	Others    []string        // its processes
	Tuning    json.RawMessage // of replica.Tuning
	Debug     bool            // log everything; this changes the course of the run
}

// Kind is the type of a frame.
type Kind byte

// The kinds of frames. The id is the connection's, or the request's.
const (
	Opened   Kind = 1 + iota // a connection that this process asked for
	Refused                  // the port it asked for is closed
	Incoming                 // somebody else's connection
	Data                     // bytes of a connection
	Closed                   // a connection has ended
	Brought                  // a block from the other carrier
	Asked                    // a Request, as JSON; the answer goes to the host's function
)

// FrameHead is the size of a frame's head: kind, id, length of the body.
const FrameHead = 1 + 8 + 4

// AppendFrame puts a frame behind dst.
func AppendFrame(dst []byte, kind Kind, id uint64, body []byte) []byte {
	dst = append(dst, byte(kind))
	dst = binary.LittleEndian.AppendUint64(dst, id)
	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(body)))
	return append(dst, body...)
}

// ReadHead reads the head that AppendFrame writes before a body.
func ReadHead(head []byte) (kind Kind, id uint64, size int) {
	return Kind(head[0]), binary.LittleEndian.Uint64(head[1:]), int(binary.LittleEndian.Uint32(head[9:]))
}

// Request is the host's request to a process. It stands in for a user or another process.
type Request struct {
	Do       string        // one of the verbs
	Patience time.Duration // how long the process may take

	Key, Body [16]byte // Propose
	Commands  [][]byte // Propose
	Facts     [][]byte // Holds
	Newest    bool     // Holds, State: a linearizable view is asked

	Point string // DieAt
	To    string // HandOver: a process

	Receipt machine.Receipt // Await

	Ballot *retention.Ballot `json:",omitempty"` // Vote

	Origin string // Facts
	After  uint64 // Facts
}

// The verbs of a Request.
const (
	Propose = "propose"
	Holds   = "holds" // which of some facts it knows
	Await   = "await" // until a receipt is replicated
	State   = "state" // all a replica holds, and who it believes leads
	Facts   = "facts" // of Origin behind After
	Vote    = "vote"  // if one is due
	DieAt   = "die"   // at a point of cluster/mishap, when it next comes there

	HandOver = "hand over" // the lead, to another process
	Stand    = "stand"     // for election
	Renew    = "renew"     // raft is stopped and started, as its guards do
	Fill     = "fill"      // an entry that changes nothing is written
)

// Answer is the result of a Request.
type Answer struct {
	Sent    time.Duration `json:"-"` // when the turn began in which it was sent, by the host's clock
	Problem string        // code of the problem; "" when all was well
	Detail  string

	Receipt machine.Receipt
	Holds   []bool

	Leader string
	Leads  bool
	Marks  map[string]fact.Mark
	Own    string
	Digest string // of the machine's keys and values

	Differs uint64 // samples that the leader judged otherwise

	Facts [][]byte
	Seqs  []uint64 `json:",omitempty"` // of each
	Last  uint64   `json:",omitempty"` // of the blocks that they are from
}
