package backup

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/backup/reshard"
	"qianma/services/qianma/internal/province"
)

// parseShards parses --shards. A number without a name applies to every subsystem that can be resharded.
func parseShards(words []string) (map[string]int, error) {
	shards := map[string]int{}
	for _, word := range words {
		names, number := reshard.Subsystems(), word
		if name, after, named := strings.Cut(word, "="); named {
			names, number = []string{name}, after
		}
		n, err := strconv.Atoi(number)
		if err != nil {
			return nil, problem.New(problem.Invalid, strconv.Quote(word)+" is no number of shards", "write --shards 12, or --shards nucleic=12,vaccine=3")
		}
		for _, name := range names {
			shards[name] = n
		}
	}
	return shards, nil
}

// planResharding chooses the shard counts for the restore. --shards overrides the counts of an unfinished restore,
// which override the backup's.
func (o *opened) planResharding(requested map[string]int, l province.Layout, exists bool) (err error) {
	begun, err := l.InheritedShards()
	if err != nil {
		return err
	}
	shards := map[string]int{}
	for _, counts := range []map[string]int{o.Backup.Shards, begun, requested} {
		maps.Copy(shards, counts)
	}
	for s, n := range begun {
		if exists && shards[s] != n { // the displays already wait for the origins of that count
			return problem.New(problem.Conflict, fmt.Sprintf("this restore was begun with %d shards of %s, not %d", n, s, shards[s]),
				"leave --shards out; or take the province down, and begin again in a new directory")
		}
	}
	o.Plan.Shards = shards
	o.cut, err = reshard.New(o.sortedOrigins(), o.Backup.Shards, shards)
	return err
}

// checkShardCounts fails if the topology's shard counts differ from the restore's.
func (o *opened) checkShardCounts(t *topology.Topology) error {
	for s, n := range o.Plan.Shards {
		if actual := t.ShardsOf(s); actual != n {
			return problem.New(problem.Conflict, fmt.Sprintf("%s was cut into %d shards, and is cut into %d here", s, n, actual),
				fmt.Sprintf("add --shards %s=%d, or make the province with the shards of the backup", s, actual))
		}
	}
	return nil
}

// dropReshardedChains makes the backup start new chains for the subsystems whose shard count has changed. It fails
// unless the province has all facts of the old chains, as it does after a restore with --shards.
func (t *backupRun) dropReshardedChains(b, last *Backup, found map[string]holders) error {
	changed := maps.Clone(b.Shards)
	maps.DeleteFunc(changed, func(s string, n int) bool { return last.Shards[s] == 0 || last.Shards[s] == n })
	if len(changed) == 0 {
		return nil
	}
	refusal := problem.New(problem.Conflict, "the last backup here has another number of shards, and facts that this province lacks",
		"restore it into this province with --shards, or begin a new folder")
	plan, err := reshard.New(last.sortedOrigins(), last.Shards, changed)
	if err != nil {
		return refusal
	}
	for name, seq := range plan.Marks(last.counts()) {
		_, existed := last.Origins[name]
		resharded := !existed || plan.Divides(name)
		if resharded && found[name].mark.Seq < seq {
			return refusal
		}
	}
	maps.DeleteFunc(last.Origins, func(name string, _ Chain) bool { return plan.Divides(name) })
	t.notes = append(t.notes, "the backup before has another number of shards: their facts were copied again")
	t.swept = t.swept || t.votes.Now > 0 // no old chunk is left to compare, so assume a sweep
	return nil
}
