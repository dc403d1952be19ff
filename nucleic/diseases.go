package nucleic

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"qianma/cluster/catalog"
	"qianma/cluster/machine"
	"qianma/cluster/node"
	"qianma/nucleic/internal/findings"
	"qianma/nucleic/rules"
)

// askLimit is the timeout of a call to one display.
const askLimit = 2 * time.Second

// followDiseases makes each shard's leader commit the tests and outbreaks that this carrier's display has
// published. Uploads use the last committed state, so they work while display is down.
func followDiseases(n *node.Node) {
	stalled := make([]atomic.Bool, n.Replica.Shards())
	for shard := range stalled {
		first := 0 // the display that answered last
		var twins findings.TwinCursor
		n.WhileLeading(shard, func(ctx context.Context) {
			if n.Replica.Rules(shard) < rules.VersionFindings {
				return
			}
			answer, err := askDiseases(ctx, n, &first)
			if err == nil {
				err = copyDiseases(ctx, n, shard, answer)
			}
			err = errors.Join(err, commitTwins(ctx, n, shard, &twins))
			if !stalled[shard].Swap(err != nil) && err != nil {
				n.Log.Info("published tests and outbreaks do not reach this shard; uploads go by the last that did", "shard", shard, "reason", err)
			}
		})
	}
	n.Web.Metrics().MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "qianma_diseases_stalled", Help: "Shards led by this process that cannot learn the published tests and outbreaks from display.",
	}, func() (shards float64) {
		for shard := range stalled {
			if _, leads := n.Replica.Leader(shard); leads && stalled[shard].Load() {
				shards++
			}
		}
		return shards
	}))
}

// askDiseases tries this carrier's displays in turn, from the index *first, and leaves in *first the display that
// answered.
func askDiseases(ctx context.Context, n *node.Node, first *int) (answer []byte, err error) {
	displays := n.Current().Select(n.Config.Carrier, catalog.Governor)
	err = errors.New("this carrier has no display")
	for range displays {
		short, cancel := context.WithTimeout(ctx, askLimit)
		answer, err = n.Calls.Call(short, displays[*first%len(displays)].Name, findings.MethodDiseases, nil)
		if cancel(); err == nil {
			break
		}
		*first++
	}
	return answer, err
}

// copyDiseases commits the changes in display's response. Once a shard may store findings, its carrier votes on their expiry.
func copyDiseases(ctx context.Context, n *node.Node, shard int, answer []byte) error {
	v, err := n.Replica.View(ctx, shard, false)
	if err != nil {
		return err
	}
	news, err := findings.News(v, answer)
	mayStoreFindings := findings.ReadListing(v).MayKeep()
	if err = errors.Join(err, v.Close()); err == nil && len(news) > 0 {
		var receipt machine.Receipt
		receipt, err = n.Replica.Propose(ctx, shard, machine.Proposal{Commands: news})
		if slices.ContainsFunc(receipt.Rows, func(r machine.Row) bool { return r.Status == machine.Rejected }) {
			err = errors.New("display lists a disease or an outbreak that this build cannot store")
		}
	}
	if mayStoreFindings {
		err = errors.Join(err, n.ExpireBrief(ctx, shard))
	}
	return err
}

// commitTwins scans the next part of a shard, and registers swabs for the diseases that were found in them.
func commitTwins(ctx context.Context, n *node.Node, shard int, cursor *findings.TwinCursor) error {
	v, err := n.Replica.View(ctx, shard, false)
	if err != nil {
		return err
	}
	now := n.Clock.Now()
	commands := cursor.Advance(v.AsOf(), now, func(from []byte) ([][]byte, []byte) { return rules.Twins(v, now, from) })
	if err = v.Close(); err == nil && len(commands) > 0 {
		_, err = n.Replica.Propose(ctx, shard, machine.Proposal{Commands: commands})
	}
	return err
}
