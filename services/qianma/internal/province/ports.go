package province

import (
	"errors"
	"fmt"
	"hash/fnv"
	"net"
	"os"
	"strconv"
	"strings"

	"qianma/cluster/problem"
)

// Ports are allocated in blocks below the ephemeral range, so that no outgoing connection can take the port of a
// daemon that is restarting.
const (
	blockSize = 256
	portFirst = 10240
	portEnd   = 32768 // exclusive; the start of Linux's default ephemeral range
)

// Block is a reserved range of ports. The reservation is an abstract Unix socket: like the ports, it is scoped to
// the network namespace, and it is released when the process exits.
type Block struct {
	First int
	claim net.Listener
}

// Close gives the block up. It is safe to call twice.
func (b *Block) Close() error {
	if b == nil || b.claim == nil {
		return nil
	}
	err := b.claim.Close()
	b.claim = nil
	return err
}

// errClaimed means that another province holds the block.
var errClaimed = errors.New("another province on this machine holds the block of ports")

// claim takes a block, or fails with errClaimed.
func claim(first int) (*Block, error) {
	l, err := net.Listen("unix", "@qianma/ports/"+strconv.Itoa(first))
	if err != nil {
		return nil, errClaimed
	}
	return &Block{First: first, claim: l}, nil
}

// findBlock claims an unused block. The search starts at a hash of seed, so that provinces that start together try
// different blocks first.
func findBlock(seed string, unused func(first int) bool) (*Block, error) {
	end := firstEphemeralPort()
	count := (end - portFirst) / blockSize
	h := fnv.New32a()
	h.Write([]byte(seed))
	start := int(h.Sum32()>>1) % count
	for i := range count {
		b, err := claim(portFirst + (start+i)%count*blockSize)
		if err != nil {
			continue
		}
		if unused(b.First) {
			return b, nil
		}
		b.Close()
	}
	return nil, problem.New(problem.Unavailable, fmt.Sprintf("no %d ports in a row are free between %d and %d", blockSize, portFirst, end),
		"stop another province or what else listens there")
}

// firstEphemeralPort returns the upper bound for port blocks: normally the start of the kernel's ephemeral range.
func firstEphemeralPort() int {
	raw, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if err != nil {
		return portEnd
	}
	low, err := strconv.Atoi(strings.Fields(string(raw) + " x")[0])
	// If the ephemeral range leaves too little room below it, use the default range and rely on probing.
	if err != nil || low < portFirst+8*blockSize {
		return portEnd
	}
	return min(low, portEnd)
}

// firstTaken returns the first port in [from, to) that cannot be listened on, or 0 if all are free.
func firstTaken(host string, from, to int) int {
	for port := from; port < to; port++ {
		if !free(net.JoinHostPort(host, strconv.Itoa(port))) {
			return port
		}
	}
	return 0
}

func free(addr string) bool {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return false
	}
	return l.Close() == nil
}
