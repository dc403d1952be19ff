package closing

import (
	"context"
	"time"

	"qianma/cluster/problem"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
)

// Command is `qianma close`.
type Command struct {
	province.Flags

	Order        string        `xor:"step" group:"Order it" help:"Propose the closing, for this reason. A second operator approves it." placeholder:"REASON"`
	After        time.Duration `group:"Order it" help:"Waiting time from the approval on; 72h by default." placeholder:"72h"`
	DosesTo      string        `group:"Order it" help:"Who gets the vaccination records." placeholder:"NAME"`
	DosesKey     string        `group:"Order it" help:"Their public key of age." placeholder:"AGE1…"`
	DestroyDoses bool          `group:"Order it" help:"Nobody gets the vaccination records: they are destroyed too."`
	Backup       []string      `group:"Order it" help:"Folder or s3://BUCKET/PREFIX whose backups are destroyed; --yes takes further ones. Repeatable." placeholder:"PLACE" sep:"none"`
	CallOff      bool          `xor:"step" group:"Order it" help:"Call the order off. One operator is enough."`

	Yes     bool              `xor:"step" group:"Carry it out" help:"Destroy the data. Without it, the command only says whether it would."`
	Doses   string            `group:"Carry it out" help:"New file for the vaccination records, outside the data directory." placeholder:"FILE" type:"path"`
	Removed []string          `group:"Carry it out" help:"A host or disk that once had data, and that the directory does not know. Repeatable." placeholder:"NAME" sep:"none"`
	Attest  map[string]string `group:"Carry it out" help:"Who states that a copy out of reach is destroyed. Repeatable." placeholder:"SUBJECT=WHO" mapsep:"none"`
	Wait    time.Duration     `group:"Carry it out" help:"Longest wait for all replicas to be ready and equal." default:"2m"`

	Check    string   `xor:"step" group:"Afterwards" help:"Verify this certificate, with no network." placeholder:"FILE" type:"path"`
	Keys     string   `group:"Afterwards" help:"For --check: secrets/issuers.json, as you got it before the closing." placeholder:"FILE" type:"path"`
	Ended    []string `group:"Afterwards" help:"For --check: a receipt of --end-audit. Repeat it for every host." placeholder:"FILE" sep:"none"`
	EndAudit string   `xor:"step" group:"Afterwards" help:"Delete the audit logs of this closed directory, once their time is over. Give today's date." placeholder:"YYYY-MM-DD"`
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, out *term.Output) error {
	switch {
	case c.Order == "" && (c.After != 0 || c.DosesTo+c.DosesKey != "" || c.DestroyDoses):
		return problem.New(problem.Invalid, "the waiting time and what becomes of doses are part of the order", "give them with --order REASON")
	case c.Check == "" && (c.Keys != "" || len(c.Ended) > 0):
		return problem.New(problem.Invalid, "--keys and --ended are for checking a certificate", "give them with --check FILE")
	case c.Order != "":
		return c.order(ctx, out)
	case c.CallOff:
		return c.callOff(ctx, out)
	case c.Check != "":
		return c.check(out)
	}
	j, err := c.open(out)
	if err != nil {
		return err
	}
	defer j.close()
	if c.EndAudit != "" {
		return j.endAudit(ctx)
	}
	return j.run(ctx)
}

// wrapProblem adds a prefix and a suffix to the message of err, and keeps its code and advice. It returns nil for nil.
func wrapProblem(prefix string, err error, suffix string) error {
	if err == nil {
		return nil
	}
	p, ok := problem.Find(err)
	if !ok {
		p = problem.New(problem.Unavailable, err.Error(), "fix that, and repeat the command")
	}
	return problem.Wrap(err, p.Code, prefix+p.Message+suffix, p.Fix)
}
