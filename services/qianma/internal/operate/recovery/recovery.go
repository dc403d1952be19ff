// Package recovery is `qianma recover`, which restores a raft group's quorum after most of its replicas lost their
// disks.
package recovery

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"qianma/cluster/clock"
	"qianma/cluster/member"
	"qianma/cluster/problem"
	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma recover`.
type Command struct {
	province.Flags
	Carrier   string        `help:"Groups of this carrier alone." placeholder:"NAME"`
	Subsystem string        `help:"Groups of this subsystem alone, such as nucleic." placeholder:"NAME"`
	DryRun    bool          `help:"Say what would be done, and do nothing."`
	Force     bool          `help:"Go on although the last replica holds what nobody else has."`
	Wait      time.Duration `help:"Longest wait until all replicas vote again." default:"5m"`
}

func (c *Command) Run(ctx context.Context, out *term.Output) error {
	if c.Endpoints != "" || len(c.Endpoint) > 0 {
		return problem.New(problem.Invalid, "endpoints do not lead to the groups", "run the command where the province's data directory is, with --data DIR")
	}
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	losses, err := c.findLosses(ctx, w)
	if err != nil {
		return err
	}
	if len(losses) == 0 {
		out.Println("every group that answers has a leader: there is nothing to recover")
		return nil
	}
	for _, l := range losses { // shards are independent, so continue after a failure
		recoverErr := c.recoverGroup(ctx, out, w, l)
		err = cmp.Or(err, recoverErr)
		if recoverErr != nil && len(losses) > 1 {
			out.Printf("%s at %s, shard %d, is not recovered: %s\n", l.Subsystem, l.Carrier, l.Shard, problem.From(recoverErr).Message)
		}
	}
	return err
}

// findLosses returns the selected groups that have lost most of their disks.
func (c *Command) findLosses(ctx context.Context, w *admin.World) (out []admin.Loss, err error) {
	known, replicated := false, w.Topology.Replicated()
	for _, carrier := range w.Topology.Carriers {
		for _, subsystem := range replicated {
			otherCarrier := c.Carrier != "" && c.Carrier != carrier
			otherSubsystem := c.Subsystem != "" && c.Subsystem != subsystem
			if otherCarrier || otherSubsystem {
				continue
			}
			known = true
			losses, err := w.Losses(ctx, carrier, subsystem)
			if err != nil {
				return nil, err
			}
			out = append(out, losses...)
		}
	}
	if !known {
		return nil, problem.New(problem.Invalid, "there is no such carrier or subsystem",
			"carriers are "+strings.Join(w.Topology.Carriers, ", ")+"; subsystems with groups are "+strings.Join(replicated, ", "))
	}
	return out, nil
}

// recoverGroup checks that a group can be recovered, prints the plan, and executes it unless --dry-run is set.
func (c *Command) recoverGroup(ctx context.Context, out *term.Output, w *admin.World, l admin.Loss) error {
	if err := w.Recover(ctx, l, member.Recover{Force: c.Force, Check: true}); err != nil {
		return err
	}
	for _, line := range plan(l) {
		out.Println(line)
	}
	if c.DryRun {
		out.Println("nothing was done")
		return nil
	}
	if err := w.Recover(ctx, l, member.Recover{Force: c.Force}); err != nil {
		return err
	}
	if err := awaitVoters(ctx, w, l); err != nil {
		return err
	}
	out.Println("done: all of them vote")
	return nil
}

func plan(l admin.Loss) []string {
	lost := strings.Join(l.Lost, " and ")
	lines := []string{
		fmt.Sprintf("%s at %s, shard %d: %s came back without their disks, and %s cannot lead without them.", l.Subsystem, l.Carrier, l.Shard, lost, l.Survivor),
		fmt.Sprintf("  %s goes on alone with all that it holds, then fills %s and gives them their votes.", l.Survivor, lost),
		"  What only they held comes from the other carrier.",
	}
	if l.Alone > 0 {
		lines = append(lines, fmt.Sprintf("  %d facts are on the disk of %s alone until then.", l.Alone, l.Survivor))
	}
	return lines
}

// awaitVoters waits until every replica is a voter again.
func awaitVoters(ctx context.Context, w *admin.World, l admin.Loss) error {
	for {
		votes := 0
		members, err := w.Members(ctx, l)
		for _, m := range members {
			if m.Voter {
				votes++
			}
		}
		if err == nil && votes == len(l.Kept)+len(l.Lost) {
			return nil
		}
		if !clock.Wait(ctx, clock.Real, 200*time.Millisecond) {
			return problem.New(problem.Unavailable, l.Survivor+" leads, and is still filling the others", "it goes on by itself: qianma status shows how far it is")
		}
	}
}
