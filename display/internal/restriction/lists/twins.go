package lists

import (
	"context"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/internal/restriction/editions"
	"qianma/display/rules"
)

// During a partition, each carrier may open a list for the same upload. Such twins keep their own ids,
// but a withdrawal covers all twins that its carrier knows. A twin that the withdrawal missed becomes a
// conflict task.

// withTwins returns l's twins followed by l, omitting the lists that are withdrawn.
func (h *Handler) withTwins(ctx context.Context, l *rules.List) (lists []rules.List, err error) {
	err = h.ReadNewest(ctx, rules.ListShard, func(v machine.View) { lists = editions.Kin(h.Lists.Finder, v, l.Opened) })
	return slices.DeleteFunc(append(editions.Twins(l, lists), *l), func(one rules.List) bool { return one.Withdrawn != nil }), err
}
