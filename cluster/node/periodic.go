package node

import "time"

// Every calls step at an interval, and once more when the node closes.
func (n *Node) Every(interval time.Duration, step func()) {
	n.wg.Go(func() {
		defer step()
		for {
			select {
			case <-n.Clock.After(interval):
				step()
			case <-n.stop:
				return
			}
		}
	})
}
