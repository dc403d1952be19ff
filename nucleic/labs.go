package nucleic

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"qianma/cluster/node"
	"qianma/cluster/rpc"
	"qianma/nucleic/internal/labs"
)

const (
	methodLabs = "nucleic.Labs"
	labsFile   = "labs.json"
)

// openLabs loads this process's record of labs, keeps it saved, and shares it with the processes of both carriers.
func openLabs(n *node.Node) *labs.Register {
	register := &labs.Register{Peers: func(ctx context.Context) ([][]byte, bool) { return askLabs(ctx, n) }}
	path := filepath.Join(n.Config.Dir, labsFile)
	if saved, err := os.ReadFile(path); err == nil {
		register.Merge(saved)
	}
	n.Every(time.Minute, func() {
		if err := register.Save(path); err != nil {
			n.Log.Warn("the times of the labs' last results cannot be saved", "reason", err)
		}
	})
	n.RPC.Permit(map[string]rpc.Callers{methodLabs: {Kin: true}})
	n.RPC.Handle(methodLabs, func(context.Context, []byte) ([]byte, error) { return register.Encode(), nil })
	return register
}

func askLabs(ctx context.Context, n *node.Node) (records [][]byte, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	processes := n.Current().Processes
	records, errs := make([][]byte, len(processes)), make([]error, len(processes))
	var wg sync.WaitGroup
	for i, p := range processes {
		if p.Subsystem == n.Config.Subsystem && p.Name != n.Config.Name {
			wg.Go(func() { records[i], errs[i] = n.Calls.Call(ctx, p.Name, methodLabs, nil) })
		}
	}
	wg.Wait()
	return records, errors.Join(errs...) == nil
}
