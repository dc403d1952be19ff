// Package wire injects network faults below TCP, unlike package link. Each carrier gets its own network namespace, and the
// link between the two (the "line") drops, duplicates, reorders, corrupts and delays single packets. It needs root.
//
// If the kernel has netem, the link is a veth pair and the kernel injects the faults (tc). Otherwise it is a pair of TUN
// devices, and a userspace process forwards each packet and injects the same faults from a seed. Either way, the rules in
// force are read back from the link, and never assumed to have expired.
//
// Clients and tools reach a carrier through separate veth pairs (the "doors"), so a fault on the link does not affect a
// carrier's clients. The package knows nothing about processes or subsystems.
package wire

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"time"
)

// The two kinds of link.
const (
	Kernel = "kernel" // veth and netem
	Own    = "own"    // TUN devices and a userspace process
)

// End is one carrier's end of the line.
type End struct {
	Carrier string `json:"carrier"`
	NetNS   string `json:"netns"`
	Addr    string `json:"addr"` // where its processes listen
	Door    string `json:"door"` // the host's veth device that leads into the namespace
}

// Config describes how the two carriers are connected. It is stored in wire.json.
type Config struct {
	Kind  string `json:"kind"`
	HTTP  string `json:"http"`  // the control API of the userspace link
	Gate  string `json:"gate"`  // the host's address, from which clients connect
	Owner string `json:"owner"` // data directory
	Ends  [2]End `json:"ends"`
}

// Load reads a Config from a file.
func Load(path string) (*Config, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	c := new(Config)
	if err := json.Unmarshal(raw, c); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

// end returns the index of a carrier in Ends, or -1.
func (c *Config) end(carrier string) int {
	for i, e := range c.Ends {
		if e.Carrier == carrier {
			return i
		}
	}
	return -1
}

// Addr is where a carrier's processes listen.
func (c *Config) Addr(carrier string) string {
	if i := c.end(carrier); i >= 0 {
		return c.Ends[i].Addr
	}
	return ""
}

// NetNS returns the namespace in which a carrier's processes run.
func (c *Config) NetNS(carrier string) string {
	if i := c.end(carrier); i >= 0 {
		return c.Ends[i].NetNS
	}
	return ""
}

// Rule is a fault on the packets that leave one carrier for the other.
type Rule struct {
	ID        string        `json:"id"`
	From      string        `json:"from"`                // carrier
	Loss      float64       `json:"loss,omitempty"`      // share of packets
	Duplicate float64       `json:"duplicate,omitempty"` // share that is duplicated
	Corrupt   float64       `json:"corrupt,omitempty"`   // share with one bit flipped
	Reorder   float64       `json:"reorder,omitempty"`   // share that skips Delay, and so overtakes
	Delay     time.Duration `json:"delay_ns,omitempty"`
	Jitter    time.Duration `json:"jitter_ns,omitempty"`  // up to this much more or less
	BytesRate int           `json:"bytes_rate,omitempty"` // bytes per second
	Seed      uint64        `json:"seed,omitempty"`
	// Until is when the userspace link drops the rule. Kernel rules do not expire.
	Until time.Time `json:"until,omitzero"`
}

// Validate reports every fault at once.
func (r Rule) Validate() error {
	var faults []error
	if r.ID == "" || r.From == "" {
		faults = append(faults, errors.New("a rule needs an id, to be removed by, and a carrier that packets come from"))
	}
	for _, share := range []float64{r.Loss, r.Duplicate, r.Corrupt, r.Reorder} {
		if !(share >= 0 && share <= 1) {
			faults = append(faults, errors.New("a share of packets is 0 to 1"))
		}
	}
	if r.Delay < 0 || r.Jitter < 0 || r.Jitter > r.Delay || r.BytesRate < 0 {
		faults = append(faults, errors.New("delay, jitter and rate are not negative, and jitter is no more than the delay"))
	}
	if r.Reorder > 0 && r.Delay == 0 {
		faults = append(faults, errors.New("to be overtaken, packets need a delay"))
	}
	if r.Loss+r.Duplicate+r.Corrupt+r.Reorder == 0 && r.Delay == 0 && r.BytesRate == 0 {
		faults = append(faults, errors.New("the rule harms no packet"))
	}
	return errors.Join(faults...)
}

// Harm counts the packets that left one carrier, and the faults injected into them.
type Harm struct {
	From       string `json:"from"`
	Packets    int64  `json:"packets"`
	Lost       int64  `json:"lost"`
	Duplicated int64  `json:"duplicated"`
	Corrupted  int64  `json:"corrupted"`
	Reordered  int64  `json:"reordered"`
	Delayed    int64  `json:"delayed"`
	Overflowed int64  `json:"overflowed"` // dropped because the queue was full
}

// Line controls the faults on the link between the carriers.
type Line interface {
	// Set puts a rule in force. The userspace link drops it after the lease. A carrier's packets can have only one rule at a
	// time.
	Set(ctx context.Context, r Rule, lease time.Duration) error
	// Remove removes a rule. A rule that does not exist is not an error.
	Remove(ctx context.Context, r Rule) error
	// Rules returns the rules in force, as the link itself reports them. The kernel stores no IDs, so its rules have only
	// From.
	Rules(ctx context.Context) ([]Rule, error)
}

// Open returns the Line for this configuration.
func (c *Config) Open() Line {
	if c.Kind == Kernel {
		return kernel{c}
	}
	return userspaceClient{c}
}

// percent is a share as tc reads it.
func percent(share float64) string { return fmt.Sprintf("%g%%", math.Round(share*1e6)/1e4) }
