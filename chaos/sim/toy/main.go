// Toy is a simulated process with a minimal state machine: a command is a key, and its fact sets that key.
package main

import (
	"qianma/cluster/machine"
	"qianma/cluster/simulated"
)

func main() { simulated.Run(func(int) machine.Machine { return toy{} }) }

type toy struct{}

func (toy) Reset() {}

// Sought makes every run test the Bloom filter too: a replica that mistakes an existing value for a new value ends up
// with a different history from the other replicas.
func (toy) Sought() []byte { return []byte("v") }

func row(command []byte) []byte { return append([]byte("v"), command...) }

func (toy) Decide(r machine.Reader, _ int64, command []byte) machine.Decision {
	if _, ok := r.Get(row(command)); ok {
		return machine.Decision{Status: machine.Duplicate}
	}
	return machine.Decision{Status: machine.Accepted, Fact: command}
}

func (toy) Fold(tx machine.Tx, fact []byte) error {
	tx.Set(row(fact), []byte{1})
	return nil
}
