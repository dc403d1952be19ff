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

// parseShards reads --shards. A number alone is for every subsystem that can change.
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

// cutInto has the backup restored into the numbers of shards that are asked for; else into those
// of the restore that was begun in the directory; else into its own.
func (o *opened) cutInto(asked map[string]int, l province.Layout, made bool) (err error) {
	begun, err := l.InheritedShards()
	if err != nil {
		return err
	}
	shards := map[string]int{}
	for _, some := range []map[string]int{o.Backup.Shards, begun, asked} {
		maps.Copy(shards, some)
	}
	for s, n := range begun {
		if made && shards[s] != n { // its displays wait for the chains of that number
			return problem.New(problem.Conflict, fmt.Sprintf("this restore was begun with %d shards of %s, not %d", n, s, shards[s]),
				"leave --shards out; or take the province down, and begin again in a new directory")
		}
	}
	o.Plan.Shards = shards
	o.cut, err = reshard.New(o.ordered(), o.Backup.Shards, shards)
	return err
}

// fits refuses a province with other shards than the facts are cut for.
func (o *opened) fits(t *topology.Topology) error {
	for s, n := range o.Plan.Shards {
		if is := t.ShardsOf(s); is != n {
			return problem.New(problem.Conflict, fmt.Sprintf("%s was cut into %d shards, and is cut into %d here", s, n, is),
				fmt.Sprintf("add --shards %s=%d, or make the province with the shards of the backup", s, is))
		}
	}
	return nil
}

// leaveOldShards has a backup begin new chains where the last one had another number of shards.
// The province must hold all that those had: it was restored from them.
func (t *taker) leaveOldShards(b, last *Backup, found map[string]holders) error {
	now := maps.Clone(b.Shards)
	maps.DeleteFunc(now, func(s string, n int) bool { return last.Shards[s] == 0 || last.Shards[s] == n })
	if len(now) == 0 {
		return nil
	}
	refusal := problem.New(problem.Conflict, "the last backup here has another number of shards, and facts that this province lacks",
		"restore it into this province with --shards, or begin a new folder")
	cut, err := reshard.New(last.ordered(), last.Shards, now)
	if err != nil {
		return refusal
	}
	for name, seq := range cut.Marks(last.counts()) {
		_, existed := last.Origins[name]
		resharded := !existed || cut.Divides(name)
		if resharded && found[name].mark.Seq < seq {
			return refusal
		}
	}
	maps.DeleteFunc(last.Origins, func(name string, _ Chain) bool { return cut.Divides(name) })
	t.notes = append(t.notes, "the backup before has another number of shards: their facts were copied again")
	t.swept = t.swept || t.votes.Now > 0 // no piece is left to show what has been deleted since
	return nil
}
