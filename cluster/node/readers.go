package node

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
)

// methodReaders returns a process's access.Guard.Readers as JSON.
const methodReaders = "access.Readers"

// readersWait is how long UnusualReaders waits for a process.
const readersWait = 2 * time.Second

func (b *Base) serveReaders(context.Context, []byte) ([]byte, error) {
	return json.Marshal(b.access.Guard.Readers())
}

// UnusualReaders adds up each principal's reads at all processes, and returns the unusual hours.
// silent names the processes that did not answer.
func (b *Base) UnusualReaders(ctx context.Context) (unusual []access.Reader, silent []string) {
	ctx, cancel := context.WithTimeout(ctx, readersWait)
	defer cancel()
	all := b.access.Guard.Readers()
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, name := range b.access.Lines.Peers() {
		calls.Go(func() {
			var theirs []access.Reader
			answer, err := b.Calls.Call(ctx, name, methodReaders, nil)
			if err == nil {
				err = json.Unmarshal(answer, &theirs)
			}
			mu.Lock()
			defer mu.Unlock()
			if all = append(all, theirs...); err != nil {
				silent = append(silent, name)
			}
		})
	}
	calls.Wait()
	slices.Sort(silent)
	return access.SumReaders(all), silent
}
