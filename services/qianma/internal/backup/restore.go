package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"qianma/cluster/catalog"
	"qianma/cluster/fact"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// walk reads the origins that pick selects, and calls fn with each chunk's blocks in order. It verifies the running
// digest, except within compacted blocks. pick and fn may be nil.
func walk(f folder, b *Backup, keys keyring, pick func(fact.Origin) bool, fn func(o fact.Origin, blocks []fact.Block) error) error {
	for _, name := range b.sortedOrigins() {
		o, err := fact.ParseOrigin(name)
		if err != nil {
			return err
		}
		if pick != nil && !pick(o) {
			continue
		}
		var at fact.Mark
		for _, p := range b.Origins[name].Pieces {
			blocks, end, err := readPiece(f, p, keys, at)
			if err != nil {
				return fmt.Errorf("facts of %s: %w", name, err)
			}
			if fn != nil {
				if err := fn(o, blocks); err != nil {
					return fmt.Errorf("facts of %s: %w", name, err)
				}
			}
			at = end
		}
		if want, err := markOf(b.Origins[name].Seq, b.Origins[name].Digest); err != nil || at != want {
			return problem.Wrap(err, problem.Malformed, fmt.Sprintf("the backup has %d facts of %s, and should have %d", at.Seq, name, want.Seq), "use the backup before it")
		}
	}
	return nil
}

// readPiece decrypts a chunk, and verifies that its blocks continue from the watermark at.
func readPiece(f folder, p Piece, keys keyring, at fact.Mark) (blocks []fact.Block, end fact.Mark, err error) {
	raw, err := f.decrypt(p.File, keys)
	if err != nil {
		return nil, at, err
	}
	for len(raw) > 0 {
		var b fact.Block
		if b, raw, err = fact.Decode(raw); err != nil {
			return nil, at, err
		}
		if err := b.Follows(at); err != nil {
			return nil, at, problem.Wrap(err, problem.Malformed, "the chunks do not fit together", "use the backup before it")
		}
		blocks, at = append(blocks, b), b.Mark()
	}
	return blocks, at, nil
}

// verify reads and checks every chunk of the newest backup.
func (c *Command) verify(out *term.Output, f folder) error {
	b, err := openBackup(f, "", province.Layout(c.Data), c.Key)
	if err != nil {
		return err
	}
	if err := walk(f, b.Backup, b.keys, nil, nil); err != nil {
		return err
	}
	for _, blob := range b.stateBlobs() {
		if _, err := f.decrypt(blob.File, b.keys); err != nil {
			return err
		}
	}
	if err := collectErasures(f, b.Backup, b.keys, map[retention.Erasure]bool{}); err != nil {
		return err
	}
	out.Printf("whole: %d facts of %d origins, taken %s; each is what the replicas held\n", b.Facts(), len(b.Origins), b.Taken.UTC().Format(time.RFC3339))
	return c.report(verifiedMetric, b.Backup)
}

func secretsOf(f folder, b *Backup, keys keyring) (map[string][]byte, error) {
	raw, err := f.decrypt(b.Secrets, keys)
	if err != nil {
		return nil, err
	}
	var all map[string][]byte
	if err := json.Unmarshal(raw, &all); err != nil || sum(all["person.key"])[:32] != b.PersonKey {
		return nil, problem.Wrap(err, problem.Malformed, "the backup's secrets do not belong to its facts", "use the backup before it")
	}
	return all, nil
}

// Restore is `qianma restore`.
type Restore struct {
	Data      string        `help:"Data directory of the province to restore into, or the one it is run from. One that is not there is given the secrets and settings of the backup." default:"./data" placeholder:"DIR" type:"path" env:"QIANMA_DATA"`
	Folder    string        `arg:"" help:"Where the backups lie: a folder, or s3://BUCKET/PREFIX."`
	Backup    string        `help:"Which one; the newest by default." placeholder:"NAME"`
	Subsystem string        `help:"Restore this subsystem alone, such as nucleic." placeholder:"NAME"`
	Carrier   string        `help:"Restore to this carrier, from which the other replicates; default: the first reachable carrier." placeholder:"NAME"`
	Key       string        `help:"Key that opens backups; ca/backup.key of the data directory by default." placeholder:"FILE" type:"path"`
	Shards    []string      `help:"Restore into another number of shards: N for nucleic and vaccine, or such as nucleic=12." placeholder:"[NAME=]N"`
	Wait      time.Duration `help:"Longest wait for a group to lead, or for a process to receive more facts." default:"1m"`

	SkipUnreadErasures bool `help:"Restore although erasures of the newest backup cannot be read. Those people may return, and have to be erased again."`
}

// Run implements the command. A restore into a new directory has two phases: the first run stages secrets and
// settings, and the second run, after the province has started, loads the facts.
func (c *Restore) Run(ctx context.Context, out *term.Output) error {
	if err := province.Layout(c.Data).RefuseClosed(); err != nil {
		return err
	}
	if err := c.checkSelection(); err != nil {
		return err
	}
	shards, err := parseShards(c.Shards)
	if err != nil {
		return err
	}
	f, err := openFolder(ctx, c.Folder)
	if err != nil {
		return err
	}
	l := province.Layout(c.Data)
	b, err := openBackup(f, c.Backup, l, c.Key)
	if err != nil {
		return err
	}
	erasures, err := c.erasures(out, b)
	if err != nil {
		return err
	}
	exists, err := c.provinceExists(b.Backup)
	if err == nil {
		err = b.planResharding(shards, l, exists)
	}
	if err == nil && !exists {
		err = b.seed(l)
	}
	if err != nil {
		return err
	}
	if installed, err := b.keys.install(l); err != nil {
		return err
	} else if installed {
		out.Println("the key is now " + KeyFile(l) + ": it opens the next backups too")
	}
	if !exists {
		out.Println("the secrets of " + b.Province + " are in " + c.Data + "\n  now start the province there, and restore again: " + b.upCommand(c.Data) +
			"\n  until then it shows nobody as green")
		out.Println("not given back:\n  " + strings.Join(b.omissions(), "\n  "))
		return nil
	}
	return c.restoreRunning(ctx, out, b, erasures)
}

// checkSelection validates --subsystem and --carrier.
func (c *Restore) checkSelection() error {
	if replicated := catalog.OfKind(catalog.Raft); c.Subsystem != "" && !slices.Contains(replicated, c.Subsystem) {
		return problem.New(problem.Invalid, "there are no facts of "+c.Subsystem, "facts are of "+strings.Join(replicated, ", "))
	}
	if c.Carrier != "" && !slices.Contains(province.Carriers, c.Carrier) {
		return problem.New(problem.Invalid, "there is no carrier "+c.Carrier, "the carriers are "+province.And(province.Carriers))
	}
	return nil
}

// restoreRunning is the second phase of a restore: it loads the backup into a running province.
func (c *Restore) restoreRunning(ctx context.Context, out *term.Output, b *opened, erasures []retention.Erasure) error {
	l, f := province.Layout(c.Data), b.f
	if err := b.checkFloor(l.Seed()); err != nil {
		return err
	}
	if _, err := checkDirectoryCurrent(ctx, l); err != nil {
		return err
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	if err := b.checkShardCounts(w.Topology); err != nil {
		return err
	}
	if err := c.replaceLost(ctx, out, w, b.Backup); err != nil {
		return err
	}
	if c.Subsystem == "" {
		_ = b.sendRecords(ctx, w) // apply revocations early; finish sends them again and reports errors
	}
	if err := c.erase(ctx, out, w, erasures); err != nil {
		return err
	}
	restored, err := c.restore(ctx, out, w, f, b.Backup, b.keys)
	if err == nil && c.Subsystem == "" {
		err = b.finish(ctx, out, w)
	}
	if err != nil {
		return err
	}
	return c.awaitServing(ctx, out, w, restored)
}

// provinceExists reports whether the directory has a province. It fails if the person key differs from the backup's.
func (c *Restore) provinceExists(b *Backup) (bool, error) {
	l := province.Layout(c.Data)
	personKey, err := os.ReadFile(filepath.Join(l.Secrets(), "person.key"))
	if err == nil && sum(personKey)[:32] != b.PersonKey {
		return false, problem.New(problem.Conflict, "the province in "+c.Data+" has another person key: nobody's restored results would be found",
			"restore into a new directory, named with --data, before its first start")
	}
	if err == nil {
		_, err = os.Stat(l.Topology())
	}
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// batchBytes is the approximate size of a batch of facts.
const batchBytes = 4 << 20

// blockOverhead is the approximate size of a block without its facts.
const blockOverhead = 128

// restore loads the facts, and returns the last sequence number of each origin that it has loaded.
func (c *Restore) restore(ctx context.Context, out *term.Output, w *admin.World, f folder, b *Backup, keys keyring) (map[fact.Origin]uint64, error) {
	pool := w.Calls()
	defer pool.Close()
	pick := func(o fact.Origin) bool { return c.Subsystem == "" || o.Subsystem == c.Subsystem }
	loader := &factLoader{command: c, world: w, calls: pool, backup: b, sent: map[fact.Origin]uint64{}}
	err := walkShards(ctx, f, b, keys, pick, loader.load)
	loader.printSummary(out)
	return loader.sent, err
}

// factLoader sends a backup's facts to the leaders of their groups, and counts them.
type factLoader struct {
	command *Restore
	world   *admin.World
	calls   member.Calls
	backup  *Backup

	mu                sync.Mutex // guards the fields below
	sent              map[fact.Origin]uint64
	restored, repeats uint64
	mayPause          bool // expiry may be paused; also set without new facts, which an interrupted run may have sent
}

// load splits an origin's blocks among the new shards, and sends them in batches.
func (l *factLoader) load(ctx context.Context, o fact.Origin, blocks []fact.Block) error {
	parts, err := l.backup.cut.Split(o, blocks)
	if err != nil {
		return err
	}
	for _, rest := range parts {
		for len(rest) > 0 {
			n := batchLen(rest)
			if err := l.send(ctx, rest[:n]); err != nil {
				return err
			}
			rest = rest[n:]
		}
	}
	return nil
}

// batchLen returns how many leading blocks fit into one call. The first block always fits.
func batchLen(blocks []fact.Block) int {
	size := 0
	for n, b := range blocks {
		if n > 0 && size+len(b.Body) >= batchBytes {
			return n
		}
		size += blockOverhead + len(b.Body)
	}
	return len(blocks)
}

func (l *factLoader) send(ctx context.Context, batch []fact.Block) error {
	origin := batch[0].Origin
	pause := l.backup.pause(origin)
	fresh, err := l.command.sendToLeader(ctx, l.world, l.calls, origin, batch, pause)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sent[origin] = batch[len(batch)-1].Last()
	for _, block := range batch {
		var contents Contents
		contents.add(&block)
		facts := uint64(block.Count) - contents.Gone
		if fresh {
			l.restored += facts
		} else {
			l.repeats += facts
		}
	}
	l.mayPause = l.mayPause || pause != 0
	return nil
}

func (l *factLoader) printSummary(out *term.Output) {
	out.Printf("%d facts restored, %d were there already\n", l.restored, l.repeats)
	if l.restored+l.repeats > l.backup.Facts() {
		out.Printf("the backup has %d: a fact that several shards now hold counts once for each\n", l.backup.Facts())
	}
	if l.mayPause {
		out.Println("preservation orders and policies since " + term.Time(l.backup.Taken) + " are not in this backup" +
			"\n  repeat the orders and liftings that the province lacks; qianma retention show says whether the restore has paused deletion" +
			"\n  if it has, nothing more expires until the policy is published again: qianma retention publish" +
			"\n  where there is no policy, publish the empty one, " + `{"days":{}}`)
	}
}

// sendToLeader sends blocks to their group's leader at either carrier, and retries for --wait. fresh is false if the
// leader already had them.
func (c *Restore) sendToLeader(ctx context.Context, w *admin.World, calls member.Calls, o fact.Origin, blocks []fact.Block, pause retention.Restore) (fresh bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	for {
		for _, carrier := range w.Topology.Carriers {
			if c.Carrier != "" && c.Carrier != carrier {
				continue
			}
			leader := w.Leader(ctx, carrier, o.Subsystem, int(o.Shard))
			if leader == "" {
				continue
			}
			m, marksErr := w.Marks(ctx, leader)
			if last := blocks[len(blocks)-1]; marksErr == nil && m.Origins[o.String()].Seq >= last.Last() {
				if err = checkSameHistory(ctx, calls, leader, last); err == nil || problem.Is(err, problem.Conflict) {
					return false, err
				}
				continue
			}
			if err = sendBlocks(ctx, calls, leader, blocks, pause); err == nil {
				return true, nil
			}
			retryable := problem.Is(err, problem.Unavailable) || problem.Is(err, problem.Overloaded) || problem.Is(err, problem.Unknown)
			if !retryable {
				return false, err
			}
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return false, problem.Wrap(errors.Join(err, ctx.Err()), problem.Unavailable, "nobody leads "+o.Subsystem+" to take the facts in", "qianma status says why; restoring again goes on from here")
		}
	}
}

// pause returns the marker that pauses expiry before an origin's facts are restored, or 0 if the origin does not
// affect retention.
func (b *Backup) pause(o fact.Origin) retention.Restore {
	governsRetention := o.Subsystem == catalog.Governor && o.Shard == 0
	mayDelete := b.Retention.Now != 0 || b.Retention.Surveyed != 0
	if !governsRetention || !mayDelete {
		return 0
	}
	return retention.Restore(max(b.Taken.UnixMilli(), b.Retention.Surveyed, b.Retention.Now)) // the backup machine's clock may have been behind
}

func sendBlocks(ctx context.Context, calls member.Calls, leader string, blocks []fact.Block, pause retention.Restore) error {
	if pause != 0 {
		if err := member.PauseExpiry(ctx, calls, leader, pause); err != nil {
			return err
		}
	}
	return member.Restore(ctx, calls, leader, int(blocks[0].Origin.Shard), blocks)
}

// checkSameHistory verifies that a process has the same digest at the end of b, and therefore the same earlier
// facts. Equal sequence numbers alone would not prove that.
func checkSameHistory(ctx context.Context, calls member.Calls, process string, b fact.Block) error {
	held, err := member.Facts{Shard: int(b.Origin.Shard), Origin: b.Origin.String(), After: b.Last() - 1, Bytes: 1}.Ask(ctx, calls, process)
	switch {
	case err != nil || len(held) == 0:
		return problem.Wrap(err, problem.Unavailable, process+" does not hand out its facts", "restore again")
	case held[0].Compacted() && held[0].Last() > b.Last(): // a sweep has left no digest to compare
	case held[0].Mark() != b.Mark():
		return problem.New(problem.Conflict, "the province holds other facts than the backup at the same addresses", "restore into a new directory, and compare")
	}
	return nil
}
