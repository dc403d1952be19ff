package simulated

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"runtime"

	"qianma/cluster/machine"
	"qianma/cluster/mux"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/cluster/simulated/contract"
)

const noHost = "this process runs in the simulation alone: make sim"

// Exit statuses of a process that stops by itself.
const (
	exitBoot  = 3 // it could not start
	exitFatal = 4 // it had to stop: replica.Config.Fatal
)

// process is one replica with all that it needs.
type process struct {
	rules   func(shard int) machine.Machine
	replica *replica.Replica
	asked   chan asked // requests that came before the replica was open wait here
}

type asked struct {
	id  uint64
	raw []byte
}

// Run is the main function of a simulated process whose replica follows these rules.
// It returns when there is no simulation.
func Run(rules func(shard int) machine.Machine) {
	if runtime.GOOS != "wasip1" || len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, noHost)
		return
	}
	var boot contract.Boot
	if err := json.Unmarshal([]byte(os.Args[1]), &boot); err != nil {
		end(exitBoot, err)
	}
	p := &process{rules: rules, asked: make(chan asked, 1024)}
	n := newNetwork(boot.Name, func(id uint64, raw []byte) { p.asked <- asked{id, raw} })
	n.brought = func([]byte) {} // nobody follows yet
	go func() { end(exitBoot, n.dispatchFrames(os.Stdin)) }()
	if err := p.open(&boot, n); err != nil {
		end(exitBoot, err)
	}
	for a := range p.asked {
		go p.serve(a)
	}
}

func end(code int, why error) {
	fmt.Fprintln(os.Stderr, why)
	os.Exit(code)
}

func (p *process) open(boot *contract.Boot, n *network) (err error) {
	level := slog.LevelInfo
	if boot.Debug {
		level = slog.LevelDebug
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level, ReplaceAttr: withoutTime}))
	dialer := &mux.Dialer{Resolve: func(name string) (string, error) { return name, nil }, Connect: n.connect}
	door := mux.Serve(port{n}, nil)
	server := rpc.NewServer(rpc.ServerConfig{Logger: log})
	calls := rpc.NewPool(dialer, rpc.PoolConfig{})
	cfg := replica.Config{
		Name: boot.Name, Carrier: boot.Carrier, Subsystem: boot.Subsystem, Peers: boot.Peers,
		Dir: "replica", FS: disk{}, Machine: p.rules,
		Mux: door, Dialer: dialer, Calls: calls,
		Logger: log, Repeatable: true, Build: [16]byte{1}, // all are of one, and check their leader's samples
		Fatal: func(err error) { end(exitFatal, err) },
	}
	if err := json.Unmarshal(boot.Tuning, &cfg.Tuning); err != nil {
		return err
	}
	if p.replica, err = replica.Open(cfg); err != nil {
		return err
	}
	p.replica.Register(server)
	if boot.Other != "" {
		l := &line{r: p.replica, boot: boot, calls: calls, road: newRoad(), log: log}
		n.brought = l.road.brought
		if err := l.open(server); err != nil {
			return err
		}
	}
	go func() { end(exitBoot, server.Serve(door.RPC())) }()
	return nil
}

// withoutTime: the host knows when a line was written.
func withoutTime(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey {
		return slog.Attr{}
	}
	return a
}
