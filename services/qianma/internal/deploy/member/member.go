// Package member is `qianma member`, which changes the voters of a running province's raft groups.
package member

import (
	"context"
	"time"

	"qianma/internal/admin"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma member`.
type Command struct {
	Add    Add    `cmd:"" help:"Make a process a voter in the groups of its cluster, once it is synchronised."`
	Remove Remove `cmd:"" help:"Remove a process from the voters of its cluster; it keeps running."`
}

// Who has the arguments that add and remove share.
type Who struct {
	province.Flags
	Name string        `arg:"" help:"Name of the process, such as unicom-nucleic-1."`
	Wait time.Duration `help:"Longest wait for the change to be committed." default:"2m"`
}

// Add is `qianma member add`.
type Add struct{ Who }

func (c *Add) Run(ctx context.Context, out *term.Output) error { return c.change(ctx, out, true) }

// Remove is `qianma member remove`.
type Remove struct{ Who }

func (c *Remove) Run(ctx context.Context, out *term.Output) error { return c.change(ctx, out, false) }

func (c *Who) change(ctx context.Context, out *term.Output, add bool) error {
	w, err := admin.Open(c.Data)
	if err != nil {
		return err
	}
	defer w.Close()
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	if err := w.ChangeMember(ctx, c.Name, add); err != nil {
		return err
	}
	if p, _ := w.Topology.Find(c.Name); add && p.Nonvoter {
		out.Println(c.Name + " follows without a vote, as province.yaml says")
	} else if add {
		out.Println(c.Name + " votes")
	} else {
		out.Println(c.Name + " has no vote any more")
	}
	return nil
}
